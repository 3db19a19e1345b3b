"""Routing: forwarding for the door, the way back through the tunnel, and the guard."""

import json
import os
import re
from dataclasses import replace

from relais_door.machine import HEALTH_PORTS, MARK, RUN, TUNNEL, Family, Settings, attempt, ensure, read, run, write

# ip-rule(8): before those of the admin. systemd-networkd deletes rules of others, except with the protocol `kernel`.
BACK, EXEMPT, GUARD, AFTER = 21, 22, 23, 24
ROUTES = "21992"
FORWARDING = f"{RUN}/forwarding"


def keep(settings: Settings, *, is_guarded: bool) -> None:
    for family in settings.families:
        keep_family(f"-{family.number}", rule_lines(settings, family, is_guarded=is_guarded))


def without_ports_in_use(settings: Settings) -> Settings:
    """Leaves out a new port until the connections that began without the door have ended. The guard would cut them."""
    guarded = re.findall(r"ipproto (?:tcp|6) sport (\d+) ", " ".join([*own_rules("-4"), *own_rules("-6")]))
    doors = " or ".join(f"src [{ip}]" if ":" in ip else f"src {ip}" for each in settings.families for ip in each.doors)

    def is_in_use(protocol: str, number: int) -> bool:
        is_new = protocol == "tcp" and str(number) not in guarded
        return is_new and attempt("ss", "-Htn", "state", "established", f"sport = :{number} and ( {doors} )") != ""

    return replace(settings, ports=[each for each in settings.ports if not is_in_use(*each)])


def keep_family(option: str, lines: list[str]) -> None:
    def inspect() -> str:
        return "".join(own_rules(option)) + attempt("ip", option, "route", "show", "table", ROUTES)

    def install() -> None:
        delete_rules(option)
        run("ip", option, "-batch", "-", text="".join(f"rule add protocol kernel {line}\n" for line in lines))
        run("ip", option, "route", "replace", "default", "dev", TUNNEL, "table", ROUTES)

    def is_whole(state: str) -> bool:
        return f"default dev {TUNNEL}" in state and len(own_rules(option)) >= len(lines)

    ensure(f"routes{option}", "\n".join(lines), inspect, install, is_whole)


def rule_lines(settings: Settings, family: Family, *, is_guarded: bool) -> list[str]:
    """Visitors are answered from the address in the tunnel. The guard drops answers from the door itself, so a node
    whose nftables rules are gone serves nobody, instead of serving by itself."""
    guard = [
        f"priority {AFTER} nop",
        *(f"priority {EXEMPT} to {other} ipproto tcp dport {HEALTH_PORTS} goto {AFTER}" for other in family.other),
        *(
            f"priority {GUARD} from {door} ipproto {protocol} sport {number} blackhole"
            for door in family.doors
            for protocol, number in settings.ports
        ),
    ]
    return [f"priority {BACK} fwmark {MARK:#x}/{MARK:#x} lookup {ROUTES}", *(guard if is_guarded else [])]


def own_rules(option: str) -> list[str]:
    priorities = tuple(f"{each}:" for each in (BACK, EXEMPT, GUARD, AFTER))
    lines = attempt("ip", option, "-details", "rule", "show").splitlines()
    return [line for line in lines if line.startswith(priorities) and "proto kernel" in line]


def delete_rules(option: str) -> None:
    lines = [f"rule delete priority {line.split(':')[0]} protocol kernel\n" for line in own_rules(option)]
    attempt("ip", option, "-force", "-batch", "-", text="".join(lines))


# ---- Forwarding ----
def setting(family: int, interface: str, name: str) -> str:
    return f"/proc/sys/net/ipv{family}/conf/{interface}/{name}"


def change(path: str, value: str) -> bool:
    """Returns whether it had another value."""
    if read(path).strip() == value:
        return False
    write(path, value)
    return True


def is_bridge(interface: str) -> bool:
    return os.path.exists(f"/sys/class/net/{interface}/bridge")


def forwarding_for_door() -> dict[str, list[str]]:
    """Returns the interfaces that did not forward before, for each family."""
    found: dict[str, list[str]] = json.loads(read(FORWARDING) or "{}")
    return found


def keep_forwarding(settings: Settings, addresses: dict[str, list[str]]) -> None:
    noted = forwarding_for_door()
    change(setting(4, TUNNEL, "forwarding"), "1")
    # Visitors' packets come out of the tunnel, although the route to them is another one.
    change(setting(4, TUNNEL, "rp_filter"), "2")
    for family in settings.families:
        doors = [name for name, own in addresses.items() if set(own) & set(family.doors)]
        if family.number == 4:
            opened = [name for name in doors if change(setting(4, name, "forwarding"), "1")]
        else:
            opened = forward_ipv6([name for name in addresses if name not in ("lo", TUNNEL) and not is_bridge(name)])
        if opened:
            noted[str(family.number)] = sorted({*noted.get(str(family.number), []), *opened})
            write(f"{FORWARDING}.new", json.dumps(noted))
            os.replace(f"{FORWARDING}.new", FORWARDING)


def forward_ipv6(interfaces: list[str]) -> list[str]:
    """IPv6 forwards on all interfaces or on none. A router ignores advertisements, unless accept_ra is 2."""
    if read(setting(6, "all", "forwarding")).strip() == "1":
        return []
    for name in interfaces:
        if read(setting(6, name, "accept_ra")).strip() == "1":
            write(setting(6, name, "accept_ra"), "2")
    write(setting(6, "all", "forwarding"), "1")
    return interfaces


def take_down() -> None:
    for option in ("-4", "-6"):
        delete_rules(option)


def end_forwarding() -> None:
    """Containers that were started in the meantime still need it."""
    noted = forwarding_for_door()
    if read("/proc/sys/net/ipv4/ip_forward").strip() == "0":
        for name in noted.get("4", []):
            attempt("sysctl", "--quiet", f"net/ipv4/conf/{name}/forwarding=0")
    if noted.get("6") and not any(is_bridge(name) for name in os.listdir("/sys/class/net")):
        write(setting(6, "all", "forwarding"), "0")
