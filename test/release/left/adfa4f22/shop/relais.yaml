cluster: shop
nodes: { one: 10.251.1.10, two: 10.251.2.20 }
arbiter: 10.251.3.30
fencing: none
failover: patient
services:
  web:
    address: { name: at.shop.test }
    nginx: { sites: { shop.test: { root: ./site } } }
