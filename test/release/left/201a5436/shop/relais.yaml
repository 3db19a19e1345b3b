cluster: shop
nodes: { one: 10.213.0.11, two: 10.213.0.12 }
arbiter: 10.213.0.13
fencing: none
failover: patient
services:
  web:
    address: 10.213.0.100/24
    database: { engine: postgresql, names: [shop] }
    nginx: { sites: { shop.test: { root: ./site, php: yes } } }
