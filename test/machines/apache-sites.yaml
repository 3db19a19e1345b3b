cluster: c
nodes: { one: 192.0.2.11, two: 192.0.2.12 }
arbiter: 192.0.2.30
fencing: none
accept: [asynchronous-files:web]
services:
  web:
    address: [{ ip: 192.0.2.9/24, nic: eth0 }, { ip: 2001:db8::9/64, nic: eth1 }]
    prefer: one
    apache:
      packages: [php-gd]
      modules: [auth_openidc]
      sites:
        www.example.org: { root: ./site, aliases: [example.org], expect: { path: /health, status: 200, text: Welcome } }
        app.example.org: { proxy: http://127.0.0.1:3000/ }
        wiki.example.org: { conf: ./wiki.conf, php: yes }
        blog.example.org: { root: ./blog, replaces: [/etc/apache2/sites-enabled/blog.conf] }
        shop.example.org: { root: ./app, public: public, php: yes }
    tls: { issuer: own, redirect: no, hsts: yes }
    sync: [{ folder: /srv/data, site: shop.example.org, except: [cache] }]
    jobs:
      mail: { at: "Mon..Fri 07:00", run: 'php bin/mail.php "50%" $HOME', site: shop.example.org }
      index: { every: 5 minutes, run: ./index, user: search, folder: /srv/search, repeat: yes }
    workers:
      queue: { run: php artisan queue:work, site: shop.example.org }
      figures: { unit: collector, everywhere: yes }
  app: { unit: { name: app, file: ./app.service, environment: ./app.env }, expect: http://127.0.0.1:3000/ }
  jobs: { address: 192.0.2.10/24, prefer: two, unit: jobs, once: yes, ports: [8080] }
  spare: { address: 192.0.2.13/24, prefer: two }
