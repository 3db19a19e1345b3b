"""How far the data of a server go, whether it runs or not."""

import json
import os
import re
from collections import deque

from relais.postgresql.generation import read_fork
from relais.postgresql.settings import data_folder, server_setting
from relais.postgresql.steps import read_output
from relais.system.process import DEVNULL, PIPE, start


def print_position() -> None:
    timeline, write = read_fork() or write_position(data_folder())
    print(json.dumps({"timeline": timeline, "write": write}))


def write_position(folder: str) -> tuple[int, int]:
    """
    Returns the timeline, and the last commit in the log. Raises OSError or LookupError.
    Of two nodes the greater one has every acknowledged write: a timeline begins only on a node that had all of them.
    """
    programs = server_setting("BIN_DIR")
    logs = sorted(each for each in os.listdir(f"{folder}/pg_wal") if re.fullmatch(r"[0-9A-F]{24}", each))
    newest = [each for each in logs if each[:8] == logs[-1][:8]]
    # Up to there it has all, also where nothing was committed since.
    control = read_output(f"{programs}/pg_controldata", folder)
    last, redo_file = search(r"REDO location:\s*(\S+)\n.*REDO WAL file:\s*(\w+)", control).groups()
    # Without a last file it would read the first one alone. It fails where the log ends.
    files = (redo_file if redo_file in newest else newest[0], newest[-1])
    words = (f"{programs}/pg_waldump", "--rmgr=Transaction", f"--path={folder}/pg_wal", *files)
    with start(*words, stdout=PIPE, stderr=DEVNULL) as reading:
        commit = b"".join(deque(reading.stdout or (), maxlen=1)).decode(errors="replace")
    return int(newest[0][:8], 16), parse_lsn(search(r"lsn: (\S+),", commit)[1] if commit else last)


def parse_lsn(text: str) -> int:
    high, low = text.split("/")
    return (int(high, 16) << 32) + int(low, 16)


def search(pattern: str, text: str) -> re.Match[str]:
    found = re.search(pattern, text)
    if found is None:
        raise LookupError(f"PostgreSQL's data can't be read: nothing matches {pattern}")
    return found
