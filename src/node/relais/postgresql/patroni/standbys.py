"""
Keeps a standby synchronous through a switchover and a restart: see docs/decisions/postgresql.md.

Patroni takes a standby out of the key `sync` whenever it is not connected, and the primary acknowledges writes alone.
Here it stays in the key, and commits wait for it, as long as its machine answers and it is about to be back.
"""

import logging
import math
import time
from dataclasses import dataclass, field

from relais.postgresql.patroni.patching import (
    LEADING_ROLES,
    Method,
    Patroni,
    find_complete,
    is_primary,
    override,
    replaced,
)
from relais.postgresql.patroni.reach import is_reachable
from relais.postgresql.patroni.timelines import reserve_timeline, skip_reserved_timelines
from relais.postgresql.steps import read_output

# A restart takes about a second. After this time, the primary goes on alone.
PATIENCE_S = 30
# A standby has this tag from before its restart until the primary has surely looked.
RESTARTING = "restarting"
TAG_S = 10
FAILED_STATES = ("start failed", "restart failed", "creating replica")

logger = logging.getLogger("patroni.relais")


@dataclass
class Awaited:
    """The standbys that are about to connect. All times are those of time.monotonic()."""

    until: dict[str, float] = field(default_factory=dict)
    is_new_primary: bool = False

    def expect_all(self) -> None:
        """Their time begins at the next look: the start of this server does not count against them."""
        self.until, self.is_new_primary = {}, True

    def find(self, missing: list[str], restarting: list[str], now: float) -> list[str]:
        """`missing` are in `sync`, but not connected. Returns those for which commits go on waiting."""
        expected = [name for name in missing if self.is_new_primary or name in self.until or name in restarting]
        self.until = {name: self.until.get(name, now + PATIENCE_S) for name in expected}
        self.is_new_primary = False
        return [name for name, limit in self.until.items() if now < limit]


def keep_standbys(ha_class: Patroni, server_class: Patroni) -> None:
    awaited = Awaited()
    is_switchover = False

    @override(ha_class)
    def process_unhealthy_cluster(plain: Method, ha: Patroni) -> object:
        """Patroni deletes the key `failover` before it promotes."""
        nonlocal is_switchover
        is_switchover = bool(ha.cluster.failover and ha.cluster.failover.leader)
        try:
            return plain(ha)
        finally:
            is_switchover = False

    @override(ha_class)
    def enforce_primary_role(plain: Method, ha: Patroni, *words: object) -> object:
        server = ha.state_handler
        if server.role in LEADING_ROLES or is_primary(server) or not ha.is_synchronous_mode():
            return plain(ha, *words)
        timeline = skip_reserved_timelines(ha)
        # A former primary that has not stopped in order needs pg_rewind first.
        kept = choose_standbys(ha) if is_switchover or ha.cluster.sync.leader == server.name else []
        if not kept or not make_commits_wait(server, kept):
            return plain(ha, *words)
        reserve_timeline(ha, timeline)
        awaited.expect_all()
        write = ha.dcs.write_sync_state
        with (
            replaced(ha.dcs, "write_sync_state", lambda own, _, *rest, **named: write(own, kept, *rest, **named)),
            replaced(server.sync_handler, "set_synchronous_standby_names", lambda *_: None),
        ):
            return plain(ha, *words)

    @override(ha_class)
    def restart(plain: Method, ha: Patroni, *words: object, **named: object) -> object:
        with replaced(ha, "while_not_sync_standby", lambda work: announce_restart(ha, work)):
            return plain(ha, *words, **named)

    @override(server_class)
    def start(plain: Method, server: Patroni, *words: object, **named: object) -> object:
        """A primary that restarts has ended the connections of its standbys."""
        awaited.expect_all()
        return plain(server, *words, **named)

    @override(ha_class)
    def process_sync_replication(plain: Method, ha: Patroni) -> object:
        # Patroni's copy of the keys may be from before the promotion.
        if ha.cluster.sync.leader != ha.state_handler.name:
            return plain(ha)
        missing = find_missing(ha)
        members = [member for member in ha.cluster.members if member.name in missing]
        restarting = [member.name for member in members if member.tags.get(RESTARTING)]
        names = awaited.find([member.name for member in members], restarting, time.monotonic())
        if not any(member.name in names and may_come_back(member) for member in members):
            return plain(ha)
        logger.info("Commits wait for %s, which is about to connect", ", ".join(names))
        return None


def find_missing(ha: Patroni) -> list[str]:
    """Returns the standbys of the key `sync` for which the server waits, and which Patroni would now give up."""
    server = ha.state_handler
    if not server.config._server_parameters.get("synchronous_standby_names"):
        return []
    rows = server.pg_stat_replication()
    connected = {row["application_name"] for row in rows if row["flush_lsn"] and row["sync_state"] == "sync"}
    running = {member.name for member in ha.cluster.members if member.is_running}
    return [name for name in find_complete(ha) if name != server.name and name not in connected & running]


def choose_standbys(ha: Patroni) -> list[str]:
    complete, own = find_complete(ha), ha.state_handler.name
    others = [member for member in ha.cluster.members if member.name in complete and member.name != own]
    return sorted(member.name for member in others if may_come_back(member)) if own in complete else []


def may_come_back(member: Patroni) -> bool:
    has_failed = str(member.data.get("state")).startswith(FAILED_STATES)
    return not member.tags.get("nosync") and not has_failed and is_reachable(member, 1)


def make_commits_wait(server: Patroni, names: list[str]) -> bool:
    """Commits heed the setting only after the checkpointer has read it (SyncRepUpdateSyncStandbysDefined)."""
    server.sync_handler.set_synchronous_standby_names(names)
    return server.checkpoint() is None


def refuse_stale_primaries(ha_class: Patroni) -> None:
    @override(ha_class)
    def is_healthiest_node(plain: Method, ha: Patroni) -> object:
        """Patroni gives a free lock to any server that accepts writes. It may have slept, or come from a snapshot."""
        complete, server = find_complete(ha), ha.state_handler
        is_stale = bool(complete) and server.name not in complete and not ha.is_paused() and is_primary(server)
        return not is_stale and plain(ha)


# ---- On the standby ----
@dataclass
class Tag:
    # A Patroni that has just started may be in the middle of `systemctl restart`.
    until: float = field(default_factory=lambda: time.monotonic() + TAG_S)


tag = Tag()


def announce_restarts(ha_class: Patroni) -> None:
    @override(ha_class)
    def get_effective_tags(plain: Method, ha: Patroni) -> object:
        return {**plain(ha), RESTARTING: True} if time.monotonic() < tag.until else plain(ha)

    @override(ha_class)
    def while_not_sync_standby(plain: Method, ha: Patroni, work: Method) -> object:
        """Patroni is stopping. Unless it starts again at once, the primary must not wait for this node."""
        return announce_restart(ha, work) if is_unit_restarting() else plain(ha, work)


def announce_restart(ha: Patroni, work: Method) -> object:
    tag.until = math.inf
    try:
        ha.touch_member()
        return work()
    finally:
        tag.until = time.monotonic() + TAG_S


def is_unit_restarting() -> bool:
    return "restart" in read_output("systemctl", "list-jobs", "--no-legend", "patroni.service", limit_s=5)
