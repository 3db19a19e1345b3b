"""The WireGuard interface between the two nodes."""

import base64
import hmac
import os
import shutil
import time

from relais.ingress.machine import TUNNEL, Settings, call, ensure, try_call
from relais.system.files import read_text
from relais.system.process import Failed

NODE_KEY = "/etc/relais/node-key/node.key"
# Leaves room for WireGuard over IPv6 on a line with 1,460 bytes.
MTU = 1380
# Only where the kernel has no WireGuard, as in some containers.
UNIT = "relais-tunnel.service"
# Marks the public address of a node behind NAT, which Corosync and the databases listen on.
LABEL = "lo:relais"
# Two handshakes that cross both fail. WireGuard repeats one after 5 s and a random time, but a keepalive of
# 5 s comes first, and has no random part: ends that began at the same moment would never connect.
KEEPALIVE_S_BY_NODE = {1: 7, 2: 11}


def keep(settings: Settings, addresses: dict[str, list[str]]) -> None:
    if settings.private is not None and settings.own not in addresses["lo"]:
        call("ip", "address", "add", f"{settings.own}/32", "dev", "lo", "label", LABEL)
    if TUNNEL not in addresses:
        make_interface()
    secret = read_text(NODE_KEY)
    if not secret:
        raise Failed(f"{NODE_KEY} is missing")
    ensure(
        "tunnel",
        f"{secret} {settings.number} {settings.other} {settings.port}",
        lambda: try_call("wg", "show", TUNNEL, "allowed-ips"),
        lambda: call("wg", "setconf", TUNNEL, "/dev/stdin", stdin=configuration(settings, secret)),
    )
    for family in settings.families:
        if family.own_end not in addresses.get(TUNNEL, []):
            # The nodes change places if the admin changes their order in the file.
            try_call("ip", "address", "delete", f"{family.other_end}/{family.prefix}", "dev", TUNNEL)
            call("ip", "address", "add", f"{family.own_end}/{family.prefix}", "dev", TUNNEL)
        # `relais leave` has left them there, and this machine has served alone since.
        if family.address in addresses["lo"]:
            try_call("ip", "address", "add", f"{family.address}/{family.prefix}", "dev", TUNNEL)
        for left in {family.address, family.own_end, family.other_end} & set(addresses["lo"]):
            call("ip", "address", "delete", f"{left}/{32 if family.number == 4 else 128}", "dev", "lo")
    is_up = int(read_text(f"/sys/class/net/{TUNNEL}/flags") or "0", 16) & 1
    if not is_up or read_text(f"/sys/class/net/{TUNNEL}/mtu") != f"{MTU}\n":
        call("ip", "link", "set", TUNNEL, "mtu", str(MTU), "up")


def make_interface() -> None:
    try_call("ip", "link", "add", TUNNEL, "type", "wireguard")
    if os.path.exists(f"/sys/class/net/{TUNNEL}"):
        return
    # Debian 12 has it under the second name.
    program = shutil.which("wireguard-go") or "wireguard"
    try_call("systemctl", "stop", UNIT)
    properties = ["--property=Before=pacemaker.service", "--property=Nice=-10", "--service-type=exec"]
    call("systemd-run", "--quiet", "--collect", f"--unit={UNIT}", *properties, program, "--foreground", TUNNEL)
    for _ in range(200):
        if os.path.exists(f"/run/wireguard/{TUNNEL}.sock") and os.path.exists(f"/sys/class/net/{TUNNEL}"):
            return
        time.sleep(0.05)
    raise Failed(f"the kernel has no WireGuard, and wireguard-go does not start: journalctl -u {UNIT}")


def configuration(settings: Settings, secret: str) -> str:
    """Both nodes have the nodes' key, so each can derive the keys of both ends."""

    def key_of(number: int) -> str:
        return base64.b64encode(hmac.digest(secret.encode(), f"tunnel {number}".encode(), "sha256")).decode()

    other = f"[{settings.other}]" if ":" in settings.other else settings.other
    return f"""[Interface]
PrivateKey = {key_of(settings.number)}
ListenPort = {settings.port}
[Peer]
PublicKey = {call("wg", "pubkey", stdin=key_of(3 - settings.number)).strip()}
Endpoint = {other}:{settings.port}
AllowedIPs = 0.0.0.0/0, ::/0
PersistentKeepalive = {KEEPALIVE_S_BY_NODE[settings.number]}
"""


def take_down() -> None:
    try_call("ip", "link", "delete", TUNNEL)
    try_call("systemctl", "stop", UNIT)
    try_call("ip", "address", "flush", "dev", "lo", "label", LABEL)
