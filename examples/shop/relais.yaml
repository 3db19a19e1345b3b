# yaml-language-server: $schema=../../relais.schema.json
# A small shop with its database and uploads on two machines.
cluster: shop
nodes:
  web1: 192.168.78.133
  web2: 192.168.78.134
arbiter: 192.168.78.140 # any third Debian machine: decides which of the two continues, and keeps the backups
fencing: none
services:
  web:
    address: 192.168.78.139/24
    database: { engine: mariadb, names: [shop] } # the same orders on both machines
    sync: [/var/www/uploads] # and the same files
    apache:
      packages: [php-mysql]
      sites:
        shop.test:
          root: ./site
          php: yes
          drill: { page: /orders.php, form: "item=tea&name=" } # relais drill orders here, and counts what is lost
