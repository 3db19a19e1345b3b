# yaml-language-server: $schema=../../relais.schema.json
# A Node program behind nginx with HTTPS, on two machines.
cluster: cluster-ha
nodes:
  web1: 192.168.78.133
  web2: 192.168.78.134
fencing: none
failover: balanced
services:
  web:
    address: 192.168.78.139/24
    tls: own # or auto: Let's Encrypt
    nginx:
      sites:
        app.test: { proxy: "http://127.0.0.1:3000" }
  app: # without an address: it runs on both machines, each nginx asks its own
    unit:
      name: app
      file: ./app.service
      folder: ./app # is /srv/relais/app/current on the machines
      packages: [nodejs]
    expect: http://127.0.0.1:3000/health # if this fails, visitors move to the other machine
