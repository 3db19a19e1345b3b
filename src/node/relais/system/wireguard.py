"""A WireGuard interface between two nodes. Both have the nodes' key, so each can derive the keys of both ends."""

import base64
import hmac
import os
import shutil
import time

from relais.system.files import read_text
from relais.system.process import Failed, run, succeeds

NODE_KEY = "/etc/relais/node-key/node.key"
# Leaves room for WireGuard over IPv6 on a line with 1,460 bytes.
MTU = 1380
# Two handshakes that cross both fail. WireGuard repeats one after 5 s and a random time, but a keepalive of
# 5 s comes first, and has no random part: ends that began at the same moment would never connect.
KEEPALIVE_S_BY_NODE = {1: 7, 2: 11}


def read_node_key() -> str:
    secret = read_text(NODE_KEY)
    if not secret:
        raise Failed(f"{NODE_KEY} is missing")
    return secret


def make_interface(name: str, unit: str) -> None:
    """`unit` runs wireguard-go where the kernel has no WireGuard, as in some containers."""
    succeeds("ip", "link", "add", name, "type", "wireguard", limit_s=20)
    if os.path.exists(f"/sys/class/net/{name}"):
        return
    # Debian 12 has it under the second name.
    program = shutil.which("wireguard-go") or "wireguard"
    succeeds("systemctl", "stop", unit, limit_s=20)
    properties = ["--property=Before=pacemaker.service", "--property=Nice=-10", "--service-type=exec"]
    run("systemd-run", "--quiet", "--collect", f"--unit={unit}", *properties, program, "--foreground", name, limit_s=20)
    for _ in range(200):
        if os.path.exists(f"/run/wireguard/{name}.sock") and os.path.exists(f"/sys/class/net/{name}"):
            return
        time.sleep(0.05)
    raise Failed(f"the kernel has no WireGuard, and wireguard-go does not start: journalctl -u {unit}")


def derive_key(secret: str, purpose: str) -> str:
    return base64.b64encode(hmac.digest(secret.encode(), purpose.encode(), "sha256")).decode()


def configuration(secret: str, purpose: str, number: int, other: str, port: int) -> str:
    """For wg(8). `number` is that of this end, 1 or 2, and `other` the address of the other node."""
    public = run("wg", "pubkey", stdin=derive_key(secret, f"{purpose} {3 - number}"), limit_s=20).strip()
    return f"""[Interface]
PrivateKey = {derive_key(secret, f"{purpose} {number}")}
ListenPort = {port}
[Peer]
PublicKey = {public}
Endpoint = {f"[{other}]" if ":" in other else other}:{port}
AllowedIPs = 0.0.0.0/0, ::/0
PersistentKeepalive = {KEEPALIVE_S_BY_NODE[number]}
"""
