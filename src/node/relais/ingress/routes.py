"""Routing: forwarding for the ingress, the way back through the tunnel, and the guard."""

import json
import os
import re
from dataclasses import replace

from relais.ingress.machine import HEALTH_PORTS, MARK, TUNNEL, Family, Settings, call, ensure, try_call
from relais.system.files import read_json, read_text, write_file
from relais.system.paths import INGRESS

# ip-rule(8): before those of the admin. systemd-networkd deletes rules of others, except with the protocol `kernel`.
BACK, EXEMPT, GUARD, AFTER = 21, 22, 23, 24
ROUTES = "21992"
FORWARDING = f"{INGRESS}/forwarding"


def keep(settings: Settings, *, is_guarded: bool) -> None:
    for family in settings.families:
        keep_family(f"-{family.number}", rule_lines(settings, family, is_guarded=is_guarded))


def without_ports_in_use(settings: Settings) -> Settings:
    """Leaves out a new port until its connections from before the ingress have ended. The guard would cut them."""
    guarded = re.findall(r"ipproto (?:tcp|6) sport (\d+) ", " ".join([*own_rules("-4"), *own_rules("-6")]))
    ips = [ip for each in settings.families for ip in each.arrivals]
    sources = " or ".join(f"src [{ip}]" if ":" in ip else f"src {ip}" for ip in ips)

    def is_in_use(protocol: str, number: int) -> bool:
        is_new = protocol == "tcp" and str(number) not in guarded
        return is_new and try_call("ss", "-Htn", "state", "established", f"sport = :{number} and ( {sources} )") != ""

    return replace(settings, ports=[each for each in settings.ports if not is_in_use(*each)])


def keep_family(option: str, lines: list[str]) -> None:
    def inspect() -> str:
        return "".join(own_rules(option)) + try_call("ip", option, "route", "show", "table", ROUTES)

    def install() -> None:
        delete_rules(option)
        call("ip", option, "-batch", "-", stdin="".join(f"rule add protocol kernel {line}\n" for line in lines))
        call("ip", option, "route", "replace", "default", "dev", TUNNEL, "table", ROUTES)

    def is_whole(state: str) -> bool:
        return f"default dev {TUNNEL}" in state and len(own_rules(option)) >= len(lines)

    ensure(f"routes{option}", "\n".join(lines), inspect, install, is_whole)


def rule_lines(settings: Settings, family: Family, *, is_guarded: bool) -> list[str]:
    """Visitors are answered from the address in the tunnel. The guard drops answers from the ingress itself, so a
    node whose nftables rules are gone serves nobody, instead of serving by itself."""
    guard = [
        f"priority {AFTER} nop",
        *(f"priority {EXEMPT} to {other} ipproto tcp dport {HEALTH_PORTS} goto {AFTER}" for other in family.other),
        *(
            f"priority {GUARD} from {arrival} ipproto {protocol} sport {number} blackhole"
            for arrival in family.arrivals
            for protocol, number in settings.ports
        ),
    ]
    return [f"priority {BACK} fwmark {MARK:#x}/{MARK:#x} lookup {ROUTES}", *(guard if is_guarded else [])]


def own_rules(option: str) -> list[str]:
    priorities = tuple(f"{each}:" for each in (BACK, EXEMPT, GUARD, AFTER))
    lines = try_call("ip", option, "-details", "rule", "show").splitlines()
    return [line for line in lines if line.startswith(priorities) and "proto kernel" in line]


def delete_rules(option: str) -> None:
    lines = [f"rule delete priority {line.split(':')[0]} protocol kernel\n" for line in own_rules(option)]
    try_call("ip", option, "-force", "-batch", "-", stdin="".join(lines))


# ---- Forwarding ----
def setting(family: int, interface: str, name: str) -> str:
    return f"/proc/sys/net/ipv{family}/conf/{interface}/{name}"


def put_setting(path: str, value: str) -> None:
    with open(path, "w") as file:
        file.write(value)


def change(path: str, value: str) -> bool:
    """Returns whether it had another value."""
    if read_text(path).strip() == value:
        return False
    put_setting(path, value)
    return True


def is_bridge(interface: str) -> bool:
    return os.path.exists(f"/sys/class/net/{interface}/bridge")


def read_forwarding() -> dict[str, list[str]]:
    """Returns the interfaces that did not forward before, for each family."""
    found: dict[str, list[str]] = read_json(FORWARDING, {})
    return found


def keep_forwarding(settings: Settings, addresses: dict[str, list[str]]) -> None:
    noted = read_forwarding()
    change(setting(4, TUNNEL, "forwarding"), "1")
    # Visitors' packets come out of the tunnel, although the route to them is another one.
    change(setting(4, TUNNEL, "rp_filter"), "2")
    for family in settings.families:
        arrivals = [name for name, own in addresses.items() if set(own) & set(family.arrivals)]
        if family.number == 4:
            opened = [name for name in arrivals if change(setting(4, name, "forwarding"), "1")]
        else:
            opened = forward_ipv6([name for name in addresses if name not in ("lo", TUNNEL) and not is_bridge(name)])
        if opened:
            noted[str(family.number)] = sorted({*noted.get(str(family.number), []), *opened})
            write_file(FORWARDING, json.dumps(noted), is_durable=False)


def forward_ipv6(interfaces: list[str]) -> list[str]:
    """IPv6 forwards on all interfaces or on none. A router ignores advertisements, unless accept_ra is 2."""
    if read_text(setting(6, "all", "forwarding")).strip() == "1":
        return []
    for name in interfaces:
        if read_text(setting(6, name, "accept_ra")).strip() == "1":
            put_setting(setting(6, name, "accept_ra"), "2")
    put_setting(setting(6, "all", "forwarding"), "1")
    return interfaces


def take_down() -> None:
    for option in ("-4", "-6"):
        delete_rules(option)


def end_forwarding() -> None:
    """Containers that were started in the meantime still need it."""
    noted = read_forwarding()
    if read_text("/proc/sys/net/ipv4/ip_forward").strip() == "0":
        for name in noted.get("4", []):
            try_call("sysctl", "--quiet", f"net/ipv4/conf/{name}/forwarding=0")
    if noted.get("6") and not any(is_bridge(name) for name in os.listdir("/sys/class/net")):
        put_setting(setting(6, "all", "forwarding"), "0")
