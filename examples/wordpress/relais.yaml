# yaml-language-server: $schema=../../relais.schema.json
# WordPress with its database and its pictures on two machines.
cluster: blog
nodes:
  web1: 192.168.78.133
  web2: 192.168.78.134
arbiter: 192.168.78.140 # any third Debian machine: decides which copy of the database continues, and keeps the backups
fencing: none
services:
  web:
    address: 192.168.78.139/24
    database: # the same data on both machines; WordPress connects to localhost
      engine: mariadb
      names: [wordpress]
    apache:
      modules: [rewrite] # for WordPress's links
      packages: [php-mysql, php-curl, php-gd, php-intl, php-mbstring, php-xml, php-zip]
      sites:
        blog.test:
          root: ./wordpress
          php: yes
          writable: yes # uploads, plugins, themes and updates: mirrored to the other machine
