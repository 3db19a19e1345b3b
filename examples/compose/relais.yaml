# yaml-language-server: $schema=../../relais.schema.json
# A compose.yaml with a program and its database, on two machines.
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
    compose:
      file: ./compose.yaml
      volumes: { uploads: sync }
