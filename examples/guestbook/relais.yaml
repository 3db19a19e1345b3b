# yaml-language-server: $schema=../../relais.schema.json
# A guestbook with pictures and an SQLite file on two machines.
cluster: cluster-ha
nodes:
  web1: 192.168.78.133
  web2: 192.168.78.134
arbiter: 192.168.78.140 # any third Debian machine: decides which of the two continues, and keeps the backups
fencing: none
failover: balanced
services:
  web:
    address: 192.168.78.139/24
    sync: [/var/www/guestbook] # what the program writes: pictures, and guestbook.db
    apache: # or nginx: the same fields
      packages: [php-sqlite3]
      sites:
        guests.test:
          root: ./site
          php: yes
          expect: { path: /, status: 200, text: Guestbook } # a node whose page says anything else gets no visitors
          drill: { page: "/?all", form: "name=drill&text=" } # relais drill writes here, and counts what is lost
