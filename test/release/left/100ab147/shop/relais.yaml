cluster: shop
nodes: { one: 10.213.0.11, two: 10.213.0.12 }
arbiter: 10.213.0.13
fencing: none
failover: patient
backups: arbiter
services:
  web:
    address: 10.213.0.100/24
    sync: [/var/www/uploads]
    jobs:
      mail: { every: 1 minute, run: "true" }
      report: { every: 1 minute, run: exit 3 }
    nginx: { packages: [php-bcmath], sites: { shop.test: { root: ./site, php: yes } } }
  notes:
    address: 10.213.0.101/24
    database: { engine: mariadb, names: [shop] }
    valkey: yes
    compose: { file: ./compose.yaml, volumes: { /usr: no, files: sync } }
