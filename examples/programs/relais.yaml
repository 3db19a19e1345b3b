# yaml-language-server: $schema=../../relais.schema.json
# Ten programs on two machines. Keep the lines of those that you want.
cluster: programs
nodes:
  web1: 192.168.78.133
  web2: 192.168.78.134
arbiter: 192.168.78.140 # any third Debian machine: decides which copy of the database continues
fencing: none
services:
  web:
    address: 192.168.78.139/24
    database: mariadb
    valkey: yes # for the sessions of Django
    sync: [{ folder: /srv/django-files, site: django.test }] # for the uploads of Django
    apache: # or nginx
      packages: [php-laravel-framework, php-symfony-framework-bundle, php-symfony-dotenv, php-symfony-mime]
      sites:
        blog.test: { program: wordpress }
        wiki.test: { program: mediawiki }
        notes.test: { program: dokuwiki }
        mail.test: { program: roundcube }
        sql.test: { program: phpmyadmin }
        graphs.test: { program: cacti }
        zabbix.test: { program: zabbix }
        laravel.test: { root: ./laravel, public: public, php: yes, writable: yes, expect: /up }
        symfony.test: { root: ./symfony, public: public, php: yes, writable: yes }
        django.test: { proxy: "http://127.0.0.1:8000" }
  django:
    unit: { name: django, file: ./django.service, folder: ./django, packages: [gunicorn, python3-django, python3-redis] }
    expect: http://127.0.0.1:8000/
