# yaml-language-server: $schema=../../relais.schema.json
# A PHP site on two machines.
cluster: cluster-ha
nodes:
  web1: 192.168.78.133
  web2: 192.168.78.134
arbiter: 192.168.78.140 # any third Debian machine: decides which of the two continues
fencing: none
failover: balanced
services:
  web:
    address: 192.168.78.139/24
    apache: # or nginx: the same fields
      packages: [php-mbstring] # what your program needs in addition to PHP
      sites:
        shop.test:
          root: ./site
          php: yes
          expect: { path: /, status: 200, text: Open } # a node whose page says anything else gets no visitors
