# yaml-language-server: $schema=../../relais.schema.json
# Two bare Debian machines, one address, one web site with HTTPS.
cluster: cluster-ha
nodes:
  web1: 192.168.78.133
  web2: 192.168.78.134
arbiter: 192.168.78.140 # any third Debian machine that is always on: when the two lose each other, it decides which one continues
fencing: # what switches each machine off when it hangs: here its BMC (iDRAC, iLO, …). Without one: docs/safety.md
  web1: { ipmi: 192.168.79.133, username: ha, password: { file: ./bmc-password }, cipher: 3 }
  web2: { ipmi: 192.168.79.134, username: ha, password: { file: ./bmc-password }, cipher: 3 }
failover: balanced
services:
  web:
    address: 192.168.78.139/24
    # prefer: web1 # goes back there by itself after a failure; without it, it stays where it is
    tls: own # the cluster's own CA: `relais ca` prints what browsers have to trust. For a name on the internet: auto
    apache:
      sites:
        inform.test: { root: ./site }
