# yaml-language-server: $schema=../../relais.schema.json
# HAProxy on two machines, before two backends.
cluster: cluster-ha
nodes:
  web1: 192.168.78.133
  web2: 192.168.78.134
fencing: none
failover: balanced
services:
  front:
    address: 192.168.78.139/24
    haproxy: { conf: ./haproxy.cfg }
    expect: http://127.0.0.1/alive # if HAProxy itself does not answer, visitors move to the other machine
  pages: # two backends for a test, on the same machines; remove them when haproxy.cfg names yours
    unit: { name: pages, file: ./pages.service, folder: ./site, packages: [python3] }
    expect: http://127.0.0.1:8080/
    ports: [8080]
