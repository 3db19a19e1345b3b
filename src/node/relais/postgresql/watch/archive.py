"""The archive of the log, where the admin has one (archive_command)."""

import os
import time

from relais.clients.postgresql import ask_once
from relais.postgresql.queries import rows
from relais.postgresql.settings import WATCH_UNIT, Json, data_folder
from relais.postgresql.state import ROOM_MB, free_mb
from relais.postgresql.steps import as_postgres, note, read_output
from relais.system.files import write_file
from relais.system.paths import PROGRAMS

# The archive lacks a part of the log. The admin removes the file after a full backup.
GAP = "/var/lib/relais/archive-gap"

RELEASE = 'cd "$1" && set -- *.ready && [ -e "$1" ] && for file; do mv "$file" "${file%.ready}.done"; done && echo $#'

NOTED = [0.0]


def look_at_archive() -> dict[str, int]:
    """How many files wait because the last try failed, or for longer than 5 minutes.
    They stay on the disk, until that is full.
    """
    waits = "last_failed_time > coalesce(last_archived_time, '-infinity') OR modification < now() - interval '5 min'"
    waiting = (
        f"SELECT count(*) FROM pg_ls_archive_statusdir(), pg_stat_archiver WHERE name LIKE '%.ready' AND ({waits})"
    )
    if ask_once("SHOW archive_mode", rows) == ["off"]:
        return {}
    if free_mb() < ROOM_MB * 10:
        release_log()
    return {"waiting": int(rows(waiting)[0]), "gap": os.path.exists(GAP)}


def note_archive(config: Json, waiting: int) -> None:
    """Somebody gets a message when nothing is archived for an hour. A node that only follows has nothing to archive."""
    mode = config.get("postgresql", {}).get("parameters", {}).get("archive_mode", "off")
    if mode in ("off", False) or time.monotonic() - NOTED[0] < 300:
        return
    NOTED[0] = time.monotonic()
    words = (
        f"{WATCH_UNIT}:archive",
        "3600",
        "The archive of PostgreSQL's log",
        "See why: journalctl -u patroni -n 50",
    )
    read_output(f"{PROGRAMS}/due", *(["begin"] if waiting else []), *words)


def release_log() -> None:
    """With a full disk nobody can enter anything. All that is in the log is in the data, too, and on the other node."""
    folder = f"{data_folder()}/pg_wal/archive_status"
    given = read_output(*as_postgres("sh", "-c", RELEASE, "sh", folder), limit_s=60)
    if given.strip():
        write_file(GAP, time.strftime("%Y-%m-%d %H:%M\n"))
        note(f"The disk is almost full of log that could not be archived: {given.strip()} files are given up")
        rows("CHECKPOINT", limit_s=600)
