"""The nodes make their backups one after the other.

The database itself decides whose turn it is: of two nodes that change the row at once, one fails or finds it changed.
The statements are the same for MariaDB and PostgreSQL. A single server waits for nobody, and gets no table of relais.
"""

import time
from contextlib import suppress
from typing import NamedTuple

from relais.contracts.nightly import LastBackup
from relais.nightly.database import sql
from relais.nightly.folder import Folder, is_in_future
from relais.nightly.settings import NODE, read_settings

# The node that has the turn renews it. If it does not, another node may take it. The node itself need not wait.
RENEW_EVERY_S, TURN_ENDS_S = 10, 45

HAS_TABLE = (
    "SELECT COUNT(*) FROM information_schema.columns "
    "WHERE table_schema = 'relais' AND table_name = 'backup_turn' AND column_name = 'good_on'"
)
MAKE_TABLE = """CREATE SCHEMA IF NOT EXISTS relais;
CREATE TABLE IF NOT EXISTS relais.backup_turn
  (id INT PRIMARY KEY, node VARCHAR(255) NOT NULL, seen_at BIGINT NOT NULL, good_at BIGINT NOT NULL);
ALTER TABLE relais.backup_turn ADD COLUMN IF NOT EXISTS good_on VARCHAR(255) NOT NULL DEFAULT '';
INSERT INTO relais.backup_turn (id, node, seen_at, good_at)
  SELECT 1, '', 0, 0 FROM (SELECT 1 AS one) AS always WHERE NOT EXISTS (SELECT 1 FROM relais.backup_turn);
"""


class Turn(NamedTuple):
    node: str = ""
    # By another node.
    is_taken: bool = False
    # When the last good backup of any node began.
    good_at: int = 0


def read_turn() -> Turn | None:
    """Returns None if the database does not answer."""
    if read_settings()["isSingle"]:
        return Turn()
    if (count := sql(HAS_TABLE)) is None:
        return None
    make = MAKE_TABLE if count.strip() in ("", "0") else ""
    if (row := sql(f"{make}SELECT node, good_on, seen_at, good_at FROM relais.backup_turn WHERE id = 1")) is None:
        return None
    if not row:
        return Turn()
    node, _, renewed_at, good_at = row.split("\t")
    is_taken = node not in ("", NODE) and abs(int(renewed_at) - int(time.time())) < TURN_ENDS_S
    return Turn(node, is_taken, 0 if is_in_future(int(good_at)) else int(good_at))


def take_turn(folder: Folder) -> bool:
    """With the lock, a turn in this node's name is that of a backup that was killed."""
    # make_backup reports a folder that can't be used.
    with suppress(OSError):
        if not folder.lock():
            return False
    if read_settings()["isSingle"]:
        return True
    at = int(time.time())
    is_free = f"(node IN ('', '{NODE}') OR ABS(seen_at - {at}) >= {TURN_ENDS_S})"
    row = sql(
        f"UPDATE relais.backup_turn SET node = '{NODE}', seen_at = {at} WHERE id = 1 AND {is_free}; "
        "SELECT node, seen_at FROM relais.backup_turn WHERE id = 1"
    )
    if row == f"{NODE}\t{at}\n":
        return True
    folder.unlock()
    return False


def renew_turn() -> None:
    update_turn(f"seen_at = {int(time.time())}")


def end_turn(good_at: float | None) -> None:
    update_turn("node = ''" if good_at is None else f"node = '', good_at = {good_at}, good_on = '{NODE}'")


def update_turn(assignments: str) -> None:
    if not read_settings()["isSingle"]:
        sql(f"UPDATE relais.backup_turn SET {assignments} WHERE id = 1 AND node = '{NODE}'")


def read_last_backup() -> LastBackup | None:
    """All nodes know who made the last one, also where that node is away."""
    if read_settings()["isSingle"]:
        return None
    row = (sql("SELECT good_at, good_on FROM relais.backup_turn WHERE id = 1 AND good_on <> ''", 2) or "").split()
    return {"at": int(row[0]), "node": row[1]} if len(row) > 1 and not is_in_future(int(row[0])) else None
