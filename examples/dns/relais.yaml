# yaml-language-server: $schema=../../relais.schema.json
# Name service for a house or an office, on two machines: dnsmasq, with your names and a list of blocked ones.
cluster: cluster-ha
nodes:
  web1: 192.168.78.133
  web2: 192.168.78.134
fencing: none
failover: balanced
services:
  dns:
    address: 192.168.78.139/24 # what your DHCP server gives out as the DNS server
    unit:
      name: dns
      file: ./dns.service
      folder: ./dns # is /srv/relais/dns/current on the machines
      packages: [dnsmasq-base]
    ports: [53/udp, 53]
