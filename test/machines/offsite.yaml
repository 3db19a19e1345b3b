cluster: shop
nodes: { one: 192.0.2.11, two: 192.0.2.12 }
arbiter: 192.0.2.13
fencing: none
backups: arbiter
services:
  web:
    address: 192.0.2.20/24
    database: { engine: postgresql, names: [shop] }
    apache: { packages: [php-pgsql], sites: { shop.test: { root: ./shop, php: yes } } }
