"""Lets the tunnel's packets through other firewalls. ufw and Docker drop what a machine forwards.

A packet has to pass every chain at the forward hook, so each gets two rules. They are not saved anywhere: watch.py adds
them again after a reload. The chain `passed_on` decides what may use the tunnel. firewalld lets nobody change its
table, and accepts translated connections anyway.
"""

import json
from typing import Any

from relais.ingress.machine import TABLE, TUNNEL, try_call
from relais.system.files import read_text

COMMENT = '"relais door"'


def listed(kind: str, *words: str) -> list[dict[str, Any]]:
    answer = json.loads(try_call("nft", "--json", "list", *words) or "{}")
    return [each[kind] for each in answer.get("nftables", []) if kind in each]


def forward_chains() -> list[tuple[str, str, str]]:
    return [
        (chain["family"], chain["table"], chain["name"])
        for chain in listed("chain", "chains")
        if chain.get("hook") == "forward" and chain["family"] in ("ip", "ip6", "inet") and chain["table"] != TABLE
    ]


def is_own(rule: dict[str, Any]) -> bool:
    """iptables-restore writes a saved comment in another form, so the interface counts."""
    expressions = [each for each in rule["expr"] if "counter" not in each and "xt" not in each]
    matches = [each.get("match", {}).get("right") for each in expressions]
    return matches == [TUNNEL, None] and "accept" in expressions[1]


def legacy_tools() -> list[str]:
    """A question to the old backend of iptables would make its table."""
    tools = {"ip": "iptables-legacy", "ip6": "ip6tables-legacy"}
    return [tool for word, tool in tools.items() if "filter" in read_text(f"/proc/net/{word}_tables_names").split()]


def keep() -> None:
    for chain in forward_chains():
        if sum(is_own(rule) for rule in listed("rule", "chain", *chain)) < 2:
            for side in ("iifname", "oifname"):
                try_call("nft", "insert", "rule", *chain, side, TUNNEL, "counter", "accept", "comment", COMMENT)
    for tool in legacy_tools():
        rules = try_call(tool, "--wait", "--list-rules", "FORWARD")
        for side in ("-i", "-o"):
            if f"-A FORWARD {side} {TUNNEL} -j ACCEPT" not in rules:
                try_call(tool, "--wait", "--insert", "FORWARD", side, TUNNEL, "-j", "ACCEPT")


def take_down() -> None:
    for chain in forward_chains():
        for rule in filter(is_own, listed("rule", "chain", *chain)):
            try_call("nft", "delete", "rule", *chain, "handle", str(rule["handle"]))
    for tool in legacy_tools():
        for side in ("-i", "-o"):
            try_call(tool, "--wait", "--delete", "FORWARD", side, TUNNEL, "-j", "ACCEPT")
