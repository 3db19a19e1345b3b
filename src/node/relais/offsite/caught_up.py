"""Finds out whether this node's files are as new as those of the others, so that it may send them to the store.

A node may come from a crash, or from last week's snapshot. It can't see that on its own disk, so it asks the programs
that copy its data, and compares its last apply with that of the other nodes.
"""

import hashlib
import json
import os
import time
from contextlib import suppress
from pathlib import Path

from relais.offsite.state import PROGRAMS, ROOT
from relais.system.process import Result, attempt

TOP = Path(ROOT or "/")
# The node with the address writes a key every second, and a copy appends it to its file.
VALKEY_FILE_AGE_S = 10


def why_behind(applied_elsewhere: dict[str, str], copied: set[str]) -> str | None:
    """Returns a sentence, or None if this node has caught up.

    `applied_elsewhere` has the result of `last_apply` on each other node. `copied` has "files" and "valkey", as far as
    the cluster has them.
    """
    return (
        missed_apply(applied_elsewhere)
        or (files_behind() if "files" in copied else None)
        or (valkey_behind() if "valkey" in copied else None)
    )


# ---- relais.yaml, the sites, and /etc ----
def last_apply() -> str:
    """Returns ID:DIGEST for the last apply that succeeded here. The digest covers what a restore takes from it."""
    for folder in sorted((TOP / "var/lib/relais/history").glob("[0-9]*"), reverse=True):
        if b'"outcome":"done"' in content_of(folder / "outcome.json"):
            digest = hashlib.sha256(content_of(folder / "relais.yaml"))
            digest.update(content_of(TOP / "etc/relais/offsite/own-files.json"))
            for site in sorted((TOP / "srv/relais").glob("*")):
                with suppress(OSError):
                    digest.update(os.fsencode(f"{site.name} {(site / 'current').readlink()}\n"))
            return f"{folder.name}:{digest.hexdigest()[:16]}"
    return "0:none"


def missed_apply(applied_elsewhere: dict[str, str]) -> str | None:
    """A later apply with the same result does not count: no further apply would have anything to do here."""
    own_id, _, own_digest = last_apply().partition(":")
    for node, applied in sorted(applied_elsewhere.items()):
        other_id, _, other_digest = applied.partition(":")
        if other_id > own_id and other_digest != own_digest:
            return f"This node lacks the apply {other_id}, which {node} has. To update it: relais apply"
    return None


def content_of(path: Path) -> bytes:
    try:
        return path.read_bytes()
    except FileNotFoundError:
        return b""


# ---- The data of visitors ----
def files_behind() -> str | None:
    asked = ask("files", "caught-up")
    if asked.code == 0:
        return None
    return f"This node does not have all files yet: {asked.text.strip() or 'the copy does not answer'}"


def valkey_behind() -> str | None:
    """That of the nodes, and those of stacks."""
    stacks = [path.stem for path in sorted((TOP / "etc/relais/valkeys").glob("*.json"))]
    servers = [(["of", name], [f"relais-valkeys/{name}"]) for name in stacks]
    if not stacks or (TOP / "etc/relais/valkey.json").exists():
        servers.append(([], ["valkey", "redis"]))
    return next(filter(None, (server_behind(words, folders) for words, folders in servers)), None)


def server_behind(words: list[str], folders: list[str]) -> str | None:
    title = " ".join(["Valkey", *words])
    try:
        state = json.loads(ask("valkey", *words, "state").text)
    except ValueError:
        return f"{title} does not answer on this node."
    if state.get("role") == "writes":
        return None
    if not state.get("copied"):
        return f"{title} does not have the data of the other node yet."
    # After a full copy, Valkey writes to temporary files until it has rewritten all data. The store gets the files.
    ages_s: list[float] = []
    for folder in folders:
        for path in (TOP / "var/lib" / folder / "appendonlydir").glob("*.incr.aof"):
            with suppress(FileNotFoundError):
                ages_s.append(abs(time.time() - path.stat().st_mtime))
    if min(ages_s, default=0) > VALKEY_FILE_AGE_S:
        return f"{title} has not written the data of the other node to its disk yet."
    return None


def ask(program: str, *command: str) -> Result:
    return attempt(f"{PROGRAMS}/{program}", *command, limit_s=60)
