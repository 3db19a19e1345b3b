"""
A node that was away for so long that the others no longer have the log it needs.

Patroni makes a new copy where a rewind failed, or the folder is empty.
A node that only lacks a piece of the log asks for it for ever (Patroni's documentation, "patronictl reinit").
"""

import os
import re
import time
from collections.abc import Iterator

from relais.postgresql.cluster import Cluster
from relais.postgresql.generation import is_forked, read_fork
from relais.postgresql.patroni.rewind import is_half_rewound
from relais.postgresql.position import parse_lsn, search, write_position
from relais.postgresql.queries import WRITER, rows
from relais.postgresql.set_aside import folder_mb, set_aside
from relais.postgresql.settings import data_folder, server_setting
from relais.postgresql.state import ROOM_MB, free_mb, look
from relais.postgresql.steps import note, read_output, run_or_exit
from relais.system.files import write_file
from relais.system.paths import DATABASE

BLOCKED = f"{DATABASE}/needs-copy"

# A query on a standby may hold the log up for 30 s (max_standby_archive_delay).
STANDS_STILL_S = 40


def catch_up() -> None:
    """Gets a new copy where nothing else helps. The watcher calls it again and again while this node lacks writes."""
    cluster = Cluster()
    state = look(cluster)["state"]
    leader = cluster.find_other_leader()
    if leader is None or cluster.ask("/patroni", node=leader).get("pause"):
        return
    if state in ("behind", "starting") and is_half_rewound():
        copy_again(cluster, leader, "pg_rewind was cut off")
    elif state in ("behind", "standby", "starting") and is_forked():
        copy_again(cluster, leader, "The WAL here is that of a snapshot")
    elif (state == "behind" and lacks_log()) or (state == "starting" and can_not_start()):
        copy_again(cluster, leader, f"{leader} no longer has the log that PostgreSQL needs here")
    elif os.path.exists(BLOCKED):
        os.remove(BLOCKED)


def can_not_start() -> bool:
    """
    It reads its log from the last checkpoint on, and a file is missing there that the others have removed, too.
    So it ends for a server that accepted writes, was rewound to follow the others,
    and has to read their log from then on.
    """
    folder = data_folder()

    def read_files() -> tuple[list[str], str]:
        names = sorted(os.listdir(f"{folder}/pg_wal"))
        return names, read_output(f"{server_setting('BIN_DIR')}/pg_controldata", folder)

    try:
        before = files, control = read_files()
        first = search(r"REDO WAL file:\s*(\w+)", control)[1]
        if os.path.exists(f"{folder}/backup_label"):
            with open(f"{folder}/backup_label") as file:
                first = search(r"\(file ([0-9A-F]{24})\)", file.read())[1]
        numbers = {each[8:] for each in files if re.fullmatch("[0-9A-F]{24}", each)}
        missing = next(each for each in names_from(first[8:]) if each not in numbers)
        if missing >= oldest_file():
            return False
        # An archive may still bring it.
        time.sleep(STANDS_STILL_S)
        return read_files() == before
    except (OSError, LookupError):
        return False


def names_from(name: str) -> Iterator[str]:
    """Names of the log's files without the timeline: two halves, of which the second one has as many values as
    files make 4 GB.
    """
    high, low = int(name[:8], 16), int(name[8:], 16)
    each = 2**32 // file_bytes()
    while True:
        yield f"{high:08X}{low:08X}"
        high, low = (high, low + 1) if low + 1 < each else (high + 1, 0)


def file_bytes() -> int:
    return int(rows("SELECT setting FROM pg_settings WHERE name = 'wal_segment_size'", WRITER)[0])


def oldest_file() -> str:
    """Name of the first file of the log on the node that accepts writes, without the timeline."""
    return rows("SELECT min(right(name, 16)) FROM pg_ls_waldir() WHERE name ~ '^[0-9A-F]{24}$'", WRITER)[0]


def lacks_log() -> bool:
    """Nothing arrives here any more, and the oldest file of the other server's log begins after the end of
    this node's data.
    """
    end = "SELECT pg_wal_lsn_diff(greatest(pg_last_wal_replay_lsn(), pg_last_wal_receive_lsn()), '0/0')::numeric(30)"
    receives = "SELECT count(*) FROM pg_stat_wal_receiver WHERE status = 'streaming'"
    try:
        bytes_each = file_bytes()
        before = rows(end)
        # The name of a file is the timeline, and its number in two halves.
        high, low = divmod(int(before[0]) // bytes_each, 2**32 // bytes_each)
        if f"{high:08X}{low:08X}" >= oldest_file():
            return False
        # After a start it has a log of its own to read.
        time.sleep(STANDS_STILL_S)
        return rows(end) == before and rows(receives) == ["0"]
    except (OSError, ValueError, IndexError):
        return False


def copy_again(cluster: Cluster, leader: str, why: str) -> None:
    """Looks once more at what would be replaced: rows that no other node has are kept,
    and a copy that can't fit is not begun.
    """
    folder = data_folder()
    try:
        needed = (
            int(rows("SELECT sum(pg_database_size(oid)) FROM pg_database", WRITER, limit_s=60)[0]) >> 20
        ) + ROOM_MB * 10
        drop_slot(cluster.own)
    except (OSError, ValueError, IndexError) as error:
        blocked(f"{leader} does not answer ({error})")
        return
    # Rows that were acknowledged are set aside before pg_rewind begins: see `keep`.
    is_own = not is_half_rewound() and has_own_rows(folder)
    room = free_mb() + (0 if is_own else folder_mb(folder))
    if room < needed:
        blocked(f"there is no room for it: {needed} MB are needed, and {room} MB are free")
        return
    note(f"{why}: this node gets a new copy")
    if is_own:
        run_or_exit("systemctl", "stop", "patroni.service")
        set_aside(folder)
        run_or_exit("systemctl", "start", "patroni.service")
        return
    status, text = cluster.patroni("POST", "/reinitialize", {"force": True}, limit_s=30)
    if status != 200:
        blocked(f"Patroni refuses it ({text.strip()})")


def blocked(why: str) -> None:
    """For `relais status`."""
    write_file(BLOCKED, why, is_durable=False)


def drop_slot(node: str) -> None:
    """Patroni before 4.1.4 keeps one that has lost its log, and the new copy could not follow by it.
    It makes another one.
    """
    name = re.sub("[^a-z0-9_]", lambda found: "_" if found[0] in "-." else f"u{ord(found[0]):04d}", node.lower())[:63]
    lost = f"slot_name = '{name}' AND wal_status = 'lost' AND NOT active"
    rows(f"SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE {lost}", WRITER)


def has_own_rows(folder: str) -> bool:
    """Whether there are commits after the place where the others went on without this node.
    Data that can't be read may have some.
    """
    try:
        timeline, write = read_fork() or write_position(folder)
        now = int(rows("SELECT timeline_id FROM pg_control_checkpoint()", WRITER)[0])
        if timeline == now:
            return False
        lines = rows(f"SELECT pg_read_file('pg_wal/{now:08X}.history')", WRITER)
        ends = {
            int(found[1]): found[2]
            for found in (re.match(r"(\d+)\s+([0-9A-F]+/[0-9A-F]+)", line) for line in lines)
            if found
        }
        return write >= parse_lsn(ends[timeline])
    except (OSError, ValueError, LookupError):
        return True
