"""
Keeps data that can't be trusted from becoming a synchronous standby: see docs/decisions/postgresql.md.

pg_rewind changes files in place. If it is cut off, they are a mix of two servers that may even start. Patroni does
not remember that, so a file does.
"""

import fcntl
import os

from relais.postgresql.generation import is_forked
from relais.postgresql.patroni.patching import Method, Patroni, find_complete, override
from relais.postgresql.patroni.reach import is_reachable
from relais.system.files import sync_path, write_file

# Locked while pg_rewind runs. database-copy deletes it.
REWINDING = "/var/lib/postgresql/relais-rewinding"


def guard_rewinds(ha_class: Patroni, rewind_class: Patroni) -> None:
    is_diverged = False

    @override(ha_class)
    def _handle_rewind_or_reinitialize(plain: Method, ha: Patroni) -> object:
        """A node in the key `sync` may be promoted at any moment, so its data must stay whole."""
        nonlocal is_diverged
        is_complete = ha.state_handler.name in find_complete(ha)
        is_diverged = is_complete and ha._rewind.rewind_or_reinitialize_needed_and_possible(ha.cluster.leader)
        if not is_complete:
            return plain(ha)
        return "pg_rewind waits until this node is no synchronous standby" if is_diverged else None

    @override(rewind_class)
    def _check_timeline_and_lsn(plain: Method, rewind: Patroni, leader: Patroni) -> object:
        """Patroni's loop would wait 3 s for a lost primary in each turn, while this node has to take over."""
        return plain(rewind, leader) if is_reachable(leader, 0.5) else None

    @override(ha_class)
    def get_effective_tags(plain: Method, ha: Patroni) -> object:
        is_unfit = is_diverged or is_forked() or os.path.exists(REWINDING)
        return {**plain(ha), "nosync": True} if is_unfit else plain(ha)

    @override(rewind_class)
    def pg_rewind(plain: Method, rewind: Patroni, connection: object) -> bool:
        """After a failure, Patroni makes a new copy as soon as the primary answers."""
        if os.path.exists(REWINDING):
            return False
        write_file(REWINDING, "")
        with open(REWINDING) as mark:
            fcntl.flock(mark, fcntl.LOCK_EX)
            # pg_rewind syncs the folder before it ends.
            if not plain(rewind, connection):
                return False
            os.remove(REWINDING)
            sync_path(os.path.dirname(REWINDING))
        return True


def is_half_rewound() -> bool:
    try:
        with open(REWINDING) as mark:
            fcntl.flock(mark, fcntl.LOCK_SH | fcntl.LOCK_NB)
            return os.path.exists(REWINDING)
    except (FileNotFoundError, BlockingIOError):
        return False
