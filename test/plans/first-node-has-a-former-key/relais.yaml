cluster: cluster-ha
nodes:
  one: 192.0.2.11
  two: 192.0.2.12
fencing: none
failover: balanced
services:
  web:
    address: 192.0.2.20/24
    prefer: one
    apache:
      sites:
        inform.test: { root: ./site }
