# yaml-language-server: $schema=../../relais.schema.json
# A Node program that keeps its entries in PostgreSQL, behind nginx, on two machines.
cluster: entries
nodes:
  web1: 192.168.78.133
  web2: 192.168.78.134
arbiter: 192.168.78.140 # any third Debian machine: remembers which node has the newest entries, and keeps the backups
fencing: none
services:
  web:
    address: 192.168.78.139/24
    database: # the same data on both machines; this address is where it accepts entries
      engine: postgresql
      names: [entries]
    nginx:
      sites:
        entries.test: { proxy: "http://127.0.0.1:3000" }
  app: # without an address: it runs on both machines, each nginx asks its own
    unit:
      name: entries
      file: ./entries.service
      folder: ./app # is /srv/relais/app/current on the machines
      packages: [nodejs, node-pg]
    expect: http://127.0.0.1:3000/health
