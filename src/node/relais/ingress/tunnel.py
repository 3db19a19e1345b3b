"""The WireGuard interface between the two nodes."""

from relais.ingress.machine import TUNNEL, Settings, call, ensure, try_call
from relais.system.files import read_text
from relais.system.wireguard import MTU, configuration, make_interface, read_node_key

# Only where the kernel has no WireGuard, as in some containers.
UNIT = "relais-tunnel.service"
# The keys of both ends are derived with it.
PURPOSE = "tunnel"
# Marks the public address of a node behind NAT, which Corosync and the databases listen on.
LABEL = "lo:relais"


def keep(settings: Settings, addresses: dict[str, list[str]]) -> None:
    if settings.private is not None and settings.own not in addresses["lo"]:
        call("ip", "address", "add", f"{settings.own}/32", "dev", "lo", "label", LABEL)
    if TUNNEL not in addresses:
        make_interface(TUNNEL, UNIT)
    secret = read_node_key()
    ends = settings.number, settings.other, settings.port
    ensure(
        "tunnel",
        f"{secret} {settings.number} {settings.other} {settings.port}",
        lambda: try_call("wg", "show", TUNNEL, "allowed-ips"),
        lambda: call("wg", "setconf", TUNNEL, "/dev/stdin", stdin=configuration(secret, PURPOSE, *ends)),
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


def take_down() -> None:
    try_call("ip", "link", "delete", TUNNEL)
    try_call("systemctl", "stop", UNIT)
    try_call("ip", "address", "flush", "dev", "lo", "label", LABEL)
