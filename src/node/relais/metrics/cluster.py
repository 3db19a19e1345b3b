"""The metrics of Pacemaker and Corosync, with the names and labels of ClusterLabs/ha_cluster_exporter."""

import re
from collections.abc import Iterator
from xml.etree.ElementTree import Element, ParseError, fromstring

from relais.metrics.text import Sample
from relais.system.process import Failed, attempt


def read_output(*words: str) -> str:
    """Returns what it prints, whatever its exit code; nothing if it is missing."""
    try:
        return attempt(*words).text
    except Failed:
        return ""


def sample_cluster(own: str) -> Iterator[Sample]:
    try:
        status = fromstring(read_output("crm_mon", "--one-shot", "--inactive", "--output-as=xml"))
    except ParseError:
        status = Element("pacemaker-result")
    nodes, controller = status.findall("nodes/node"), status.find("summary/current_dc")
    # Where the cluster does not run, this node is in no state.
    for node in nodes or [Element("node", name=own)]:
        yield from sample_node(node, "" if controller is None else controller.get("name", ""))
    yield from sample_resources(status)
    if (options := status.find("summary/cluster_options")) is not None:
        yield Sample("ha_cluster_pacemaker_stonith_enabled", has(options, "stonith-enabled", "fencing-enabled"), {})
    yield from sample_quorum()
    if nodes:
        # To a node whose cluster is stopped all links are down: that is no news.
        online = {node.get("id") for node in nodes if has(node, "online")}
        down = re.findall(r"^\s+nodeid:\s*(\d+):\s+disconnected", read_output("corosync-cfgtool", "-s"), re.M)
        yield Sample("ha_cluster_corosync_ring_errors", sum(each in online for each in down), {})


def has(element: Element, *flags: str) -> bool:
    return any(element.get(flag) == "true" for flag in flags)


def sample_node(node: Element, controller: str) -> Iterator[Sample]:
    name = node.get("name", "")
    states = {
        "unclean": has(node, "unclean"),
        "pending": has(node, "pending"),
        "offline": not has(node, "online"),
        "shutdown": has(node, "shutdown"),
        "maintenance": has(node, "maintenance"),
        "standby": has(node, "standby", "standby_onfail"),
    }
    state = next((each for each, applies in states.items() if applies), "online")
    applies = {state: True, "dc": name == controller, "online": state not in ("unclean", "pending", "offline")}
    for status in ("online", "standby", "maintenance", "pending", "unclean", "shutdown", "dc"):
        labels = {"node": name, "status": status, "type": "member"}
        yield Sample("ha_cluster_pacemaker_nodes", applies.get(status, False), labels)


def sample_resources(status: Element) -> Iterator[Sample]:
    # A clone's instances are one resource that is active on several nodes.
    found: dict[tuple[str, str], tuple[Element, dict[str, str], list[tuple[str, str]]]] = {}
    for top in status.findall("resources/*"):
        within = "" if top.tag == "resource" else top.get("id", "")
        for resource, parents in find_resources(top, {"within": within, "group": "", "clone": ""}):
            _, _, places = found.setdefault((within, resource.get("id", "")), (resource, parents, []))
            places += [(node.get("name", ""), resource.get("role", "").lower()) for node in resource.findall("node")]
    for resource, parents, places in found.values():
        flag = next((each for each in ("blocked", "failed", "orphaned", "removed") if has(resource, each)), "")
        trouble = "orphaned" if flag == "removed" else flag
        about = {"agent": resource.get("resource_agent", ""), "managed": resource.get("managed", "")}
        for node, role in places or [("", "stopped")]:
            for each in ("active", "orphaned", "blocked", "failed"):
                labels = {**about, "node": node, "resource": resource.get("id", ""), "role": role, "status": each}
                applies = each == trouble or (each == "active" and bool(places))
                yield Sample("ha_cluster_pacemaker_resources", applies, {**labels, **parents})


def find_resources(element: Element, parents: dict[str, str]) -> Iterator[tuple[Element, dict[str, str]]]:
    if element.tag == "resource":
        yield element, parents
    inner = {**parents, element.tag: element.get("id", "")} if element.tag in ("group", "clone") else parents
    for child in element:
        yield from find_resources(child, inner)


def sample_quorum() -> Iterator[Sample]:
    fields = dict(re.findall(r"^(\w[\w ]*):[ \t]*(\w+)", read_output("corosync-quorumtool", "-s"), re.M))
    if "Quorate" not in fields or "Quorum" not in fields:
        return
    yield Sample("ha_cluster_corosync_quorate", fields["Quorate"] == "Yes", {})
    for kind, field in (("expected_votes", "Expected votes"), ("total_votes", "Total votes"), ("quorum", "Quorum")):
        if fields.get(field, "").isdecimal():
            yield Sample("ha_cluster_corosync_quorum_votes", int(fields[field]), {"type": kind})
