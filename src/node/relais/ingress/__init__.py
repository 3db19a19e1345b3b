"""Visitors come to either node's own address, its ingress, and reach the node that serves.

The address that Pacemaker moves is inside a WireGuard tunnel (tunnel.py). nftables sends each new connection there, or
through the tunnel to the other node (rules.py, table.py). routes.py has the way back, and the guard that keeps a node
without these rules from answering. firewalls.py lets the packets through the admin's firewall, and names.py looks after
the name servers. ports.py adds the web server's ports to those of the settings. watch.py restores all that when
somebody removes it. commands.py has the commands, and serving.py answers a load balancer.
"""
