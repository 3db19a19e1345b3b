# yaml-language-server: $schema=../../relais.schema.json
# Five services of a compose.yaml on two machines: a proxy, a program, a worker, PostgreSQL and Redis.
cluster: notes
nodes:
  web1: 192.168.78.133
  web2: 192.168.78.134
arbiter: 192.168.78.140 # any third Debian machine: remembers which node has the newest entries
fencing: none
services:
  web:
    address: 192.168.78.139/24
    database: postgresql # instead of the service db
    valkey: yes # instead of the service redis
    compose:
      file: ./compose.yaml
      volumes: { uploads: sync, cache: no }
      writes-as: { app: root } # it runs as an ordinary user then
