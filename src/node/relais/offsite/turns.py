"""Decides which node sends.

A node that sends without trouble says so in a node attribute, which ends with the node.
A node without visitors goes before one with them, and else the first in relais.yaml. Two at once do no harm.
A node that has not caught up with the others leaves it to the one with the visitors: see `catch_up`.
"""

import time
from contextlib import suppress
from typing import NamedTuple

from relais.offsite.caught_up import last_apply, why_behind
from relais.offsite.chain import refuse_old_log
from relais.offsite.engines import ENGINES
from relais.offsite.programs import FAILURES, Refused, succeeds_soon
from relais.offsite.snapshots import IDLE_S, list_snapshots, refuse_other_site
from relais.offsite.state import SETTINGS, note, read_state, recall
from relais.offsite.times import has_passed
from relais.offsite.volumes import refuse_old_volumes
from relais.system.addresses import find_present
from relais.system.pacemaker import read_attribute

# Folders under also: are not copied between the nodes, so with them the node with the visitors goes first.
SERVING_SENDS = any(each["kind"] == "also" for each in SETTINGS.get("folders", []))
ATTRIBUTE = "relais-offsite"
APPLIED_ATTRIBUTE = "relais-offsite-applied"
# Sessions and SQLite's databases follow within seconds, and do not report it.
SETTLE_S = 10


class Turn:
    """The findings of `take_turns`, which the threads of the jobs read. Times are those of time.monotonic."""

    def __init__(self) -> None:
        self.is_own = False
        self.is_serving = True
        # The other nodes that send, with their roles, and those that have left the cluster.
        self.others: dict[str, str] = {}
        self.gone: list[str] = []
        # It counts up whenever a node begins or ends to send.
        self.changes = 0
        self.changed_at: float | None = None
        self.senders: object = None
        self.published_at: float | None = None
        # It gets data from another node.
        self.is_learning = False
        # It counts up whenever this node may have missed something.
        self.absences = 0
        # The count at which it last had all, and the count and the time at which its files were first found complete.
        self.caught_up: int | None = None
        self.complete: tuple[int, float] | None = None
        self.applied_elsewhere: dict[str, str] = {}


class Era(NamedTuple):
    number: int
    # Those of the turn when the store was asked.
    changes: int
    asked_at: float
    # By the clock.
    used_at: float


TURN = Turn()
eras: dict[str, Era] = {}


def take_turns() -> None:
    own, nodes = SETTINGS["node"], SETTINGS["nodes"]
    held = [bool(find_present([ip])) for ip in SETTINGS["addresses"]] if len(nodes) > 1 else [True]
    is_serving = any(held)
    roles = ask_attribute(ATTRIBUTE) if len(nodes) > 1 else {}
    role = "serving" if is_serving else "standby"
    others = {node: each for node, each in roles.items() if node != own and node in nodes and each != "no"}
    is_first = all(rank(own, role) < rank(node, each) for node, each in others.items())
    # A node that is cut off has old files. So has one that served alone while the other one did, too.
    is_member = own in roles and succeeds_soon("corosync-quorumtool", "-s")
    TURN.is_learning = is_member and not (is_serving and all(held))
    TURN.absences += not TURN.is_learning
    if len(nodes) > 1:
        exchange_applies()
    is_own = is_first and (TURN.caught_up == TURN.absences or (is_serving and (SERVING_SENDS or not others)))
    wanted = role if is_own and is_sending() else "no"
    # Also each minute, because another node may have missed the change: see docs/decisions/address.md.
    if len(nodes) > 1 and (roles.get(own) != wanted or has_passed(60, TURN.published_at)):
        succeeds_soon("attrd_updater", "--private", "--name", ATTRIBUTE, "--update", wanted)
        TURN.published_at = time.monotonic()
    senders = (is_own, wanted, others)
    if senders != TURN.senders:
        TURN.senders, TURN.changed_at = senders, time.monotonic()
        TURN.changes += 1
    TURN.is_serving, TURN.others = is_serving, others
    TURN.gone = [node for node in nodes if node not in roles and own in roles]
    # Last, because the jobs begin with it.
    TURN.is_own = is_own
    note(role="sends" if is_own else "waits")


def rank(node: str, role: str) -> tuple[bool, int]:
    return (role == "serving") != SERVING_SENDS, SETTINGS["nodes"].index(node)


def ask_attribute(name: str) -> dict[str, str]:
    """Returns its value on each node. Nothing where Pacemaker does not run."""
    with suppress(OSError):
        return read_attribute(name)
    return {}


def exchange_applies() -> None:
    """Notes the last apply of each other node. It is empty for one that has published only its role."""
    applied, own = ask_attribute(APPLIED_ATTRIBUTE), last_apply()
    if applied.pop(SETTINGS["node"], None) != own:
        succeeds_soon("attrd_updater", "--private", "--name", APPLIED_ATTRIBUTE, "--update", own)
    TURN.applied_elsewhere = applied or {node: "" for node in ask_attribute(ATTRIBUTE) if node != SETTINGS["node"]}


def catch_up() -> float:
    """Lets this node take its turn once it has all that the others have. What it sends becomes the newest state."""
    absences, first_seen = TURN.absences, TURN.complete
    TURN.complete = None
    if not TURN.is_learning or TURN.caught_up == absences:
        return 2
    if SETTINGS["addresses"] and not TURN.applied_elsewhere:
        raise Refused("No other node says what it has, so this node can't know whether its data are the newest.")
    has_valkey = any(each["path"] in ("/var/lib/valkey", "/var/lib/relais-valkeys") for each in SETTINGS["folders"])
    copied = {"files": SETTINGS["servicesWithFiles"], "valkey": has_valkey}
    if why := why_behind(TURN.applied_elsewhere, {name for name, is_there in copied.items() if is_there}):
        raise Refused(why)
    refuse_old_volumes()
    if first_seen is None or first_seen[0] != absences:
        first_seen = (absences, time.monotonic())
    TURN.complete = first_seen
    # The jobs base and log report what is wrong with the database.
    with suppress(*FAILURES):
        if has_passed(SETTLE_S, first_seen[1]):
            for engine in ENGINES:
                refuse_old_log(engine)
            TURN.caught_up = absences
    return SETTLE_S


def is_sending() -> bool:
    """Whether the store has all that this node had a moment ago."""
    troubles = read_state().get("troubles", {})
    limits_s = {"files": IDLE_S, **{engine.log: 120 for engine in ENGINES}}
    return all(
        job not in troubles and abs(time.time() - recall(job, {}).get("at", 0)) < limit_s
        for job, limit_s in limits_s.items()
    )


# ---- Eras ----
def era_of(repository: str) -> int:
    """Higher than that of any other node, and than the own one before a clock was set back."""
    known = eras.get(repository)
    if known is None or not is_current(known):
        changes, found = TURN.changes, list_snapshots(repository)
        refuse_other_site(found)
        last = found[-1]["era"] if found else 0
        continues = last > 0 and found[-1]["node"] == SETTINGS["node"] and found[-1]["at"] <= time.time()
        known = Era(last if continues else last + 1, changes, time.monotonic(), 0)
    eras[repository] = known._replace(used_at=time.time())
    return known.number


def is_current(era: Era) -> bool:
    if era.changes != TURN.changes or has_passed(IDLE_S, era.asked_at) or era.used_at > time.time():
        return False
    # For a while after a change, a snapshot that the other node had begun may still arrive.
    return has_passed(120, TURN.changed_at)


def era_by_hand(repository: str) -> int:
    """A command on a node whose turn it is not must not outrank the node that sends."""
    return 0 if read_state().get("role") == "waits" and len(SETTINGS["nodes"]) > 1 else era_of(repository)
