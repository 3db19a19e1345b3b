"""The table in nftables. NAT looks only at the first packet, so a connection stays where it began."""

from typing import Literal

from relais.ingress.machine import HEALTH_PORTS, MARK, TABLE, TUNNEL, Family, Settings
from relais.system.wireguard import MTU

# `waiting`: a server that ran before the cluster still serves by itself. `starting`: its last connections end.
Stage = Literal["waiting", "starting", "on"]

MSS = MTU - 60
# How long the serving node waits for a visitor at its own ingress, after it has named that ingress to a resolver.
PATIENCE_S = 8


def table_text(settings: Settings, stage: Stage, forwarding: dict[str, list[str]]) -> str:
    """Replaces the table in one transaction. `forwarding` has the interfaces that forward only for visitors."""
    families = settings.families
    visitors = [] if stage == "waiting" else visitor_rules(settings, stage)
    own_calls = [] if stage == "waiting" else own_call_rules(settings)
    mark = f"meta mark set meta mark | {MARK:#x}"
    chains = [
        chain("visitors", "nat hook prerouting priority dstnat - 5", [*inbound_nat(settings), *visitors]),
        chain("own_calls", "nat hook output priority -105", own_calls),
        chain("sources", "nat hook postrouting priority srcnat - 5", [*tunnel_nat(settings), *outbound_nat(settings)]),
        # For filters of the reverse path, such as firewalld's.
        chain(
            "through_tunnel",
            "filter hook prerouting priority mangle",
            [f'iifname "{TUNNEL}" {each.word} daddr {each.own_end} {mark}' for each in families],
        ),
        # Answers go back through the node that the visitor came to.
        chain(
            "answers",
            "route hook output priority mangle",
            [f"ct direction reply ct original {each.word} daddr {each.own_end} {mark}" for each in families],
        ),
        chain("containers", "filter hook prerouting priority dstnat + 5", container_rules(families[0], mark)),
        chain("passed_on", "filter hook forward priority filter - 5", forward_rules(settings, forwarding)),
    ]
    return f"""table inet {TABLE}
delete table inet {TABLE}
table inet {TABLE} {{
  set open {{ type ct_dir; comment "not empty while this node serves"; }}
  set held {{ type ct_dir; comment "not empty while it has the address, also during a move"; }}
  set unheard {{ type ct_dir; comment "not empty while the serving name server does not answer"; }}
  set reached {{ type ct_dir; size 1024; flags dynamic,timeout; timeout {PATIENCE_S}s; }}
  set named {{ type ct_dir; size 1024; flags dynamic,timeout; timeout 1m; }}
{"".join(chains)}}}
"""


def chain(name: str, hook: str, rules: list[str]) -> str:
    return f"  chain {name} {{\n    type {hook};\n" + "".join(f"    {rule}\n" for rule in rules) + "  }\n"


def listed(values: list[str]) -> str:
    return f"{{ {', '.join(values)} }}"


def skip_other_ports(settings: Settings) -> list[str]:
    ports = listed([f"{protocol} . {number}" for protocol, number in settings.ports])
    return ["meta l4proto != { tcp, udp } accept", f"meta l4proto . th dport != {ports} accept"]


def visitor_rules(settings: Settings, stage: Stage) -> list[str]:
    return [
        *skip_other_ports(settings),
        # Conntrack takes the next packet of an older connection for a first one.
        *(["tcp flags & syn == 0 accept"] if stage == "starting" else []),
        *(rule for family in settings.families for rule in rules_of_family(settings, family)),
    ]


def rules_of_family(settings: Settings, family: Family) -> list[str]:
    """`ct direction` is always `original` here, so each set is a flag."""
    word, own_end = family.word, family.own_end
    at_end = f"{word} daddr {own_end}"
    rules = [f"{at_end} ct direction != @open drop"]
    if settings.name is not None:
        # A resolver asks through the other node, and nobody has come to this one since it was last named: its
        # own ingress may be cut off. Then the name server at the tunnel's end answers, which names the other ingress.
        asked = f"{at_end} th dport 53"
        rules.append(f"{asked} ct direction != @named add @named {{ ct direction }} update @reached {{ ct direction }}")
        rules.append(f"{asked} ct direction != @reached update @named {{ ct direction }} accept")
    rules.append(f"{at_end} dnat {word} to {family.address}")
    # For the containers of this node.
    rules.extend(stay_here(family))
    if not family.arrivals:
        return rules
    arrives = f"{word} daddr {listed(family.arrivals)}"
    if family.other:
        rules.append(f"{arrives} {word} saddr {listed(family.other)} tcp sport {HEALTH_PORTS} accept")
    if settings.name is not None:
        stranger = f" {word} saddr != {listed(family.peers)}" if family.peers else ""
        rules.append(f"{arrives}{stranger} update @reached {{ ct direction }} delete @named {{ ct direction }}")
    return [
        *rules,
        f"{arrives} ct direction @open dnat {word} to {family.address}",
        *([] if settings.name is None else [f"{arrives} th dport 53 ct direction @unheard dnat {word} to {own_end}"]),
        f"{arrives} dnat {word} to {family.other_end}",
    ]


def own_call_rules(settings: Settings) -> list[str]:
    """A site or a job that calls the site's name may get the address of either node."""
    rules = [*skip_other_ports(settings), f"tcp sport {HEALTH_PORTS} accept", "tcp flags & syn == 0 accept"]
    for family in settings.families:
        rules.extend(stay_here(family))
        if family.public:
            to_itself = f"{family.word} daddr {listed(family.public)}"
            rules.append(f"{to_itself} ct direction != @held dnat {family.word} to {family.address}")
    return rules


def stay_here(family: Family) -> list[str]:
    """The other node can't pass a call back to its sender: the kernel drops a packet with its own address as source."""
    to_other = f"{family.word} daddr {listed(family.other_public)}"
    return [f"{to_other} ct direction @held dnat {family.word} to {family.address}"] if family.other_public else []


def container_rules(family: Family, mark: str) -> list[str]:
    """A stack translates its further ports itself. Only the answers of its container belong into the tunnel."""
    through_tunnel = f"ct original ip daddr {family.own_end}"
    return [
        f'iifname "podman*" ct direction reply {through_tunnel} {mark}',
        f'iifname "{TUNNEL}" {through_tunnel} ip daddr != {listed([family.own_end, family.address])} '
        f"meta mark set meta mark & {~MARK & 0xFFFFFFFF:#x}",
    ]


def tunnel_nat(settings: Settings) -> list[str]:
    """The answer to a call of this node has to come back through the tunnel."""
    return [
        f'oifname "{TUNNEL}" {each.word} daddr {each.address} ct status dnat snat {each.word} to {each.own_end}'
        for each in settings.families
    ]


def inbound_nat(settings: Settings) -> list[str]:
    """The other machines of the cluster reach a node behind NAT at its public address, as they do any other."""
    if settings.private is None:
        return []
    to_node = f"ip daddr {settings.private} ip saddr {listed(settings.families[0].peers)}"
    rules = []
    for protocol, first in (("tcp", " tcp flags & (syn | ack) == syn"), ("udp", "")):
        ports = [str(number) for each, number in settings.ports if each == protocol]
        others = f"{protocol} dport != {listed(ports)}" if ports else f"meta l4proto {protocol}"
        rules.append(f"{to_node} {others}{first} dnat ip to {settings.own}")
    return rules


def outbound_nat(settings: Settings) -> list[str]:
    if settings.private is None:
        return []
    return [f'ip saddr {settings.own} oifname != {{ "lo", "{TUNNEL}" }} snat ip to {settings.private}']


def forward_rules(settings: Settings, forwarding: dict[str, list[str]]) -> list[str]:
    clamp = f"tcp flags & syn == syn tcp option maxseg size > {MSS} tcp option maxseg size set {MSS}"
    sides = (f'iifname "{TUNNEL}"', f'oifname "{TUNNEL}"')
    quoted = {family: [f'"{name}"' for name in names] for family, names in forwarding.items() if names}
    return [
        *(f"{side} {clamp}" for side in sides),
        *(f'oifname "{TUNNEL}" {each.word} daddr {each.other_end} ct status dnat accept' for each in settings.families),
        f'iifname "{TUNNEL}" ct direction reply ct status dnat accept',
        f'iifname "{TUNNEL}" oifname "podman*" ct status dnat accept',
        f'iifname "podman*" oifname "{TUNNEL}" ct direction reply ct status dnat accept',
        *(f"{side} drop" for side in sides),
        # The machine does not become a router for others. Published ports of containers still work.
        "ct state established,related accept",
        "ct status dnat accept",
        *(f"meta nfproto ipv{family} iifname {listed(names)} drop" for family, names in sorted(quoted.items())),
    ]
