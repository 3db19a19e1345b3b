"""Lets containers reach other machines through a firewall that drops forwarded packets.

A packet has to pass every chain at the forward hook: nft(8). These rules are not saved. rules.py adds them again.
"""

import glob
import json
import os
import re
from collections.abc import Callable
from contextlib import suppress
from typing import Any

from relais.system import nftables
from relais.system.process import Failed, run

COMMENT = "relais stack"
OF_IPTABLES = ("ip", "filter", "FORWARD")
FIREWALLD = "org.fedoraproject.FirewallD1"

Listed = dict[str, Any]


def allow_forwarding(bridge: str) -> None:
    """Does what it can: a firewall may be in the middle of its reload."""
    with suppress(Failed):
        allow_in_iptables(bridge)
    add_to_chains(lambda chain, rules: missing_rules(chain, rules, bridge))


def allow_ports(bridge: str) -> None:
    """For `ports:` in relais.yaml. The rule for iptables and firewalld itself accept translated connections anyway."""

    def find_missing(chain: Listed, rules: list[Listed]) -> list[str]:
        own = [json.dumps(rule["expr"]) for rule in rules if rule.get("comment") == COMMENT]
        is_there = any(f'"{bridge}"' in each and '"dnat"' in each for each in own)
        return [] if is_there else before_default(chain, rules, f'oifname "{bridge}" ct status dnat')

    add_to_chains(find_missing)
    # With br_netfilter, a container's call to its own port has to leave the bridge where it came in: bridge(8).
    for path in glob.glob(f"/sys/class/net/{bridge}/brif/*"):
        with suppress(Failed):
            run("bridge", "link", "set", "dev", os.path.basename(path), "hairpin", "on")


def add_to_chains(find_missing: Callable[[Listed, list[Listed]], list[str]]) -> None:
    with suppress(Failed, ValueError):
        for chain in filter(is_of_admin, nftables.list_objects("chain", "chains")):
            with suppress(Failed):
                rules = nftables.list_objects("rule", "chain", chain["family"], chain["table"], chain["name"])
                if lines := find_missing(chain, rules):
                    nftables.load("".join(f"{line}\n" for line in lines))


def allow_in_iptables(bridge: str) -> None:
    """For ufw and Docker."""
    try:
        present = run("iptables", "-w", "-S", "FORWARD")
    except Failed:
        # iptables can add to a chain of that name which nft has made, but may be unable to read it.
        present = run("nft", "list", "chain", *OF_IPTABLES)
    for side, more in (("i", ()), ("o", ("-m", "conntrack", "--ctstate", "DNAT,RELATED,ESTABLISHED"))):
        if not re.search(rf'(FORWARD -{side} {bridge} -[jm]|{side}ifname "{bridge}").* (?i:accept)', present):
            run("iptables", "-w", "-I", "FORWARD", f"-{side}", bridge, *more, "-j", "ACCEPT")


def is_of_admin(chain: Listed) -> bool:
    where = chain["family"], chain["table"], chain["name"]
    is_managed = where == OF_IPTABLES or re.match(r"(firewalld|netavark|relais_)", chain["table"])
    return chain.get("hook") == "forward" and chain["family"] in ("ip", "inet") and not is_managed


def missing_rules(chain: Listed, rules: list[Listed], bridge: str) -> list[str]:
    """Returns commands of nft. They replace only the chain's default, so the admin's rules and bans still hold."""
    for rule in rules:
        # An admin who has rules for podman has decided what containers may do.
        sign = f'"{bridge}"(?!.*"dnat")' if rule.get("comment") == COMMENT else r'"podman|"10\.89\.'
        if re.search(sign, json.dumps(rule["expr"])):
            return []
    matches = (
        f'iifname "{bridge}" oifname != "podman*"',
        f'iifname "{bridge}" oifname "{bridge}"',
        f'oifname "{bridge}" ct state established,related',
    )
    return before_default(chain, rules, *matches)


def before_default(chain: Listed, rules: list[Listed], *matches: str) -> list[str]:
    last = next(filter(refuses_all, rules), None)
    if last is None and chain.get("policy") != "drop":
        return []
    where = f"rule {chain['family']} {chain['table']} {chain['name']}"
    verb = f"insert {where} position {last['handle']}" if last else f"add {where}"
    return [f'{verb} {each} accept comment "{COMMENT}"' for each in matches]


def refuses_all(rule: Listed) -> bool:
    return {word for each in rule["expr"] for word in each} - {"counter", "log"} in ({"drop"}, {"reject"})


def allow_in_firewalld(subnet: str) -> None:
    """podman does the same at a container's start, and a reload forgets it. See firewalld.dbus(5)."""
    if not os.path.exists("/usr/sbin/firewalld"):
        return
    call = ("busctl", "--auto-start=no", "call", FIREWALLD, "/org/fedoraproject/FirewallD1", f"{FIREWALLD}.zone")
    with suppress(Failed):
        if run(*call, "getZoneOfSource", "s", subnet, limit_s=10).strip() == 's ""':
            run(*call, "addSource", "ss", "trusted", subnet, limit_s=10)
