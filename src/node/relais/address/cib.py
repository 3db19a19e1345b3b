"""Reads the addresses that Pacemaker would start on another node, from its file: Pacemaker itself may hang."""

from typing import NamedTuple
from xml.etree import ElementTree

PATH = "/var/lib/pacemaker/cib/cib.xml"
AGENTS = ("address", "provider-address")
# Pacemaker Explained, "Option Value Types"
TRUE, FALSE = {"true", "on", "yes", "y", "1"}, {"false", "off", "no", "n", "0"}


class Resource(NamedTuple):
    id: str
    agent: str
    # The agent's parameters, by name.
    parameters: dict[str, str]

    def list_ips(self) -> list[str]:
        words = [self.parameters.get("ip", ""), *self.parameters.get("more", "").split()]
        return [word.split("/")[0] for word in words if word]


def read_resources(text: bytes) -> list[Resource]:
    """In maintenance mode there are none: Corosync may stop then, and the addresses have to stay."""
    cib = ElementTree.fromstring(text)
    properties = read_pairs(cib, "configuration/crm_config/cluster_property_set")
    if properties.get("maintenance-mode", "").lower() in TRUE:
        return []
    if properties.get("no-quorum-policy", "").lower() in ("ignore", "freeze"):
        return []
    defaults = read_pairs(cib, "configuration/rsc_defaults/meta_attributes")
    return [
        Resource(each.get("id", ""), each.get("type", ""), read_pairs(each, "instance_attributes"))
        for each in cib.iterfind("configuration/resources/primitive[@provider='relais']")
        if each.get("type") in AGENTS and is_managed({**defaults, **read_pairs(each, "meta_attributes")})
    ]


def is_managed(meta: dict[str, str]) -> bool:
    return meta.get("is-managed", "").lower() not in FALSE and meta.get("maintenance", "").lower() not in TRUE


def read_pairs(parent: ElementTree.Element, sets: str) -> dict[str, str]:
    return {pair.get("name", ""): pair.get("value", "") for pair in parent.iterfind(f"{sets}/nvpair")}
