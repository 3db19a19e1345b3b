cluster: shop
nodes: { one: 10.213.0.11, two: 10.213.0.12 }
arbiter: 10.213.0.13
fencing: none
failover: patient
# Without backups off the site.
services:
  web:
    address: 10.213.0.100/24
    database: { engine: mariadb, names: [shop] }
    valkey: yes
    sync: [{ folder: /var/www/uploads, site: shop.test }]
    jobs:
      mail: { every: 1 minute, run: "true", site: shop.test }
      report: { every: 1 minute, run: exit 3, site: shop.test }
    nginx:
      packages: [php-mysql, php-sqlite3]
      sites:
        shop.test: { root: ./site, php: yes, user: shop, database: shop, migrate: php migrate.php }
        blog.test: { root: ./blog, php: yes, user: blog, migrate: php migrate.php }
