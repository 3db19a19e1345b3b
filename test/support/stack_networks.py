"""The real rules of stacks and of the ingress, in network namespaces. Run it under `unshare --net --mount`."""

import ctypes
import json
import os
import socket
import subprocess
import sys
import threading
from contextlib import suppress
from types import SimpleNamespace

from relais.compose.isolation import connections, packet_filter
from relais.compose.network import ports
from relais.ingress import machine, routes, rules

ONE, TWO, CLIENT = "192.0.2.1", "198.51.100.1", "203.0.113.9"
# A pair of veth without ARP stands for the tunnel.
NETWORKS = f"""mount -t tmpfs none /run
for name in client one two app; do echo "netns add $name"; done | ip -batch -
on() {{ name=$1; shift; printf '%s\\n' 'link set lo up' "$@" | ip -n $name -batch -; }}
same='address 02:00:00:00:00:01'
on client 'link add one up type veth peer name eth0 netns one' 'link add two up type veth peer name eth0 netns two' \\
  'address add 192.0.2.9/24 dev one' 'address add 198.51.100.9/24 dev two' 'address add {CLIENT} dev lo'
on one "link add relais0 $same type veth peer name relais0 $same netns two" 'link set relais0 arp off up' \\
  'link add podman1 up type veth peer name eth0 netns app' 'address add 10.89.0.1/24 dev podman1' \\
  'address add 169.254.219.1/28 dev relais0' 'address add 169.254.219.10/28 dev relais0' \\
  'link set eth0 up' 'address add {ONE}/24 dev eth0' 'route add default via 192.0.2.9'
on two 'link set relais0 arp off up' 'address add 169.254.219.2/28 dev relais0' \\
  'link set eth0 up' 'address add {TWO}/24 dev eth0' 'route add default via 198.51.100.9'
on app 'link set eth0 up' 'address add 10.89.0.10/24 dev eth0' 'route add default via 10.89.0.1'
for name in client one two; do
  ip netns exec $name sh -c 'cd /proc/sys/net/ipv4; echo 1 >ip_forward; echo 2 >conf/all/rp_filter'
done
"""


def run(*words, text=""):
    subprocess.run(words, input=text, text=True, check=True)


def enter(name):
    with open(f"/run/netns/{name}") as file:
        assert ctypes.CDLL(None).setns(file.fileno(), 0) == 0


def open_door(number, own, other):
    ends = f"169.254.219.{number}", f"169.254.219.{3 - number}"
    family = machine.Family(4, ports.IN_TUNNEL, *ends, 28, [own], [other], [other], [own], [other])
    settings = machine.Settings(number, own, None, other, 0, [family], [("tcp", 222), ("udp", 222)], None)
    flags = [f"add element inet relais_door {name} {{ original }}\n" for name in ("open", "held") if number == 1]
    run("nft", "-f", "-", text=rules.table_text(settings, "on", {"4": ["eth0"]}) + "".join(flags))
    lines = "".join(f"rule add {line}\n" for line in routes.rule_lines(settings, family, is_guarded=True))
    run("ip", "-batch", "-", text=f"{lines}route add default dev relais0 table {routes.ROUTES}\n")


def answer_tcp(server):
    while True:
        connection, (ip, _) = server.accept()
        with connection:
            connection.send(ip.encode())


def answer_udp(server):
    while True:
        sender = server.recvfrom(9)[1]
        server.sendto(sender[0].encode(), sender)


def ask(who, ip, kind=socket.SOCK_STREAM, limit_s=10):
    """Returns the address that the container sees, or the error."""
    enter(who)
    with socket.socket(type=kind) as client:
        client.settimeout(limit_s)
        try:
            client.bind((CLIENT if who == "client" else "", 0))
            client.connect((ip, 222))
            client.send(b"?" * (kind == socket.SOCK_DGRAM))
            return client.recv(99).decode()
        except OSError as error:
            return type(error).__name__


def further_ports():
    run("sh", "-ec", NETWORKS)
    enter("app")
    datagrams = socket.socket(type=socket.SOCK_DGRAM)
    datagrams.bind(("", 22))
    for answer, server in (answer_tcp, socket.create_server(("", 22))), (answer_udp, datagrams):
        threading.Thread(target=answer, args=(server,), daemon=True).start()
    enter("two")
    open_door(2, TWO, ONE)
    enter("one")
    open_door(1, ONE, TWO)
    further = [{"protocol": each, "published": 222, "target": 22} for each in ("tcp", "udp")]
    app = SimpleNamespace(name="app", ip="10.89.0.10", facts={"further": further})
    stack = SimpleNamespace(service="git", subnet="10.89.0.0/24", facts={"addresses": [ports.IN_TUNNEL]})
    stack.containers = {"app": app}
    ports.read_text = lambda _: json.dumps({"families": [{"public": [ONE], "other_public": [TWO]}]})
    packet_filter.find_networks = lambda: [packet_filter.Network("git", "podman1", stack.subnet)]
    settings = {"isolated": ["git"], "reaching": [], "valkeys": {}, "isReachedByNode": False}
    packet_filter.Table("isolation").keep(packet_filter.rules_for(settings))
    run("nft", "-f", "-", text=ports.commands_for(stack, ["app"]))
    ways = [(ip, kind) for ip in (ONE, TWO) for kind in (socket.SOCK_STREAM, socket.SOCK_DGRAM)]
    found = {"held": [ask("client", *way, limit_s=0.3) for way in ways]}
    enter("one")
    run("nft", "-f", "-", text=ports.commands_for(stack, []))
    return found | {who: [ask(who, *way) for way in ways] for who in ("client", "one", "two", "app")}


def shares():
    """Returns how many connections each of two stacks gets, one after the other."""
    run("ip", "link", "set", "lo", "up")
    packet_filter.Table("connections").keep(connections.rules_for({"mariadb": ["a", "b"]}, {"mariadb": 40}))
    kept = {"a": [], "b": [], "not isolated": []}
    with socket.create_server(("127.0.0.1", 3306), backlog=200):
        for name, own in kept.items():
            os.setegid(connections.group_of(name))
            with suppress(TimeoutError):
                while len(own) < 40:
                    own.append(socket.create_connection(("127.0.0.1", 3306), 0.5))
    return {name: len(own) for name, own in kept.items()}


print(json.dumps({"ports": further_ports, "shares": shares}[sys.argv[1]]()))
