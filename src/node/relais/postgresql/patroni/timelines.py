"""
Gives no two primaries the same timeline: see docs/decisions/postgresql.md.

PostgreSQL takes the first number for which it has no history file. A standby that stays in the key `sync` may be
promoted before it has got the file of the last primary. Neither Patroni nor pg_rewind would notice that their WAL
differs. So that primary notes its number in etcd, and the standby writes the missing file itself.
"""

import base64
import os
import re

from relais.postgresql.patroni.patching import Patroni
from relais.system.files import write_file


def reserve_timeline(ha: Patroni, timeline: int) -> None:
    ha.dcs.retry(ha.dcs._client.put, ha.dcs.client_path("timeline"), f"{ha.state_handler.sysid} {timeline}")


def skip_reserved_timelines(ha: Patroni) -> int:
    """Before a promotion. Returns the timeline that it will begin."""
    server = ha.state_handler
    names = os.listdir(server.wal_dir)
    newest = max(int(name[:8], 16) for name in names if re.fullmatch(r"[0-9A-F]{8}(\.history|[0-9A-F]{16})", name))
    found = ha.dcs.retry(ha.dcs._client.range, ha.dcs.client_path("timeline")).get("kvs", [])
    system, reserved = base64.b64decode(found[0]["value"]).decode().split() if found else ("", "0")
    # An upgrade of PostgreSQL begins again with timeline 1, and another identifier.
    if int(reserved) <= newest or system != server.sysid:
        return newest + 1
    write_histories(server.wal_dir, newest, int(reserved), server.replayed_location())
    return int(reserved) + 1


def write_histories(folder: str, newest: int, reserved: int, position: int) -> None:
    """Each of these timelines ends where it begins. Its file is archived, because a restore stops at a missing one."""
    history = ""
    if newest > 1:
        with open(f"{folder}/{newest:08X}.history") as file:
            history = file.read()
    for parent in range(newest, reserved):
        history += f"{parent}\t{position >> 32:X}/{position & 0xFFFFFFFF:X}\tbegun by a node that was lost\n"
        write_file(f"{folder}/{parent + 1:08X}.history", history)
        write_file(f"{folder}/archive_status/{parent + 1:08X}.history.ready", "")
