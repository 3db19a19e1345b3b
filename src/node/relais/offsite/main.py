"""The program `offsite`.

    offsite run                  for relais-offsite.service: sends whatever changes, if it is this node's turn
    offsite connect [first]      fails unless the store accepts this node. With first, it prepares an empty store
    offsite now                  sends the newest backup of the database, its log and the files
    offsite list                 prints as JSON which moments can be restored
    offsite start WHAT WHEN      starts a second database server with a moment, for relais backup restore.
                                 WHEN is a time as date(1) reads it, or before-drop. The engine may follow
    offsite test                 restores everything from the store next to what is in use, and compares it
    offsite clean                deletes from the store what is too old, or replaced by newer snapshots
    offsite restic all|log ...   runs restic on one of the two repositories, such as: offsite restic all snapshots

The repository "all" has the files, and the nightly backups of the database. Here these are called bases.
The repository "log" has the database's log. Each of its snapshots has all of the log since one base of the same node.
So a node needs nothing of another one to continue, and the newest snapshot of a base makes the older ones needless.
"""

import json
import os
import signal
import sys
import time
from collections.abc import Callable
from contextlib import suppress

from relais.offsite.chain import check_base_in_store, send_base, send_log
from relais.offsite.clean import clean
from relais.offsite.engines import ENGINES
from relais.offsite.files import send_all_files
from relais.offsite.moment import list_moments, start_moment
from relais.offsite.programs import FAILURES, Refused
from relais.offsite.restic import ACCESS, NO_REPOSITORY, REPOSITORIES, restic, restic_words
from relais.offsite.sender import run_forever
from relais.offsite.snapshots import list_snapshots, refuse_other_site
from relais.offsite.state import HOME, changed_state, read_state, recall
from relais.offsite.turns import era_by_hand
from relais.offsite.verify import verify
from relais.system.files import remove


def main() -> None:
    commands: dict[str, Callable[..., None]] = {
        "run": run_forever,
        "connect": connect,
        "now": send_now,
        "list": list_moments,
        "start": start_moment,
        "test": verify,
        "clean": clean,
        "restic": restic_by_hand,
    }
    command, *words = sys.argv[1:] or [""]
    if command not in commands:
        sys.exit(f"Usage: offsite {'|'.join(commands)}")
    os.umask(0o077)
    os.makedirs(HOME, 0o700, exist_ok=True)
    ACCESS.export_s3_keys()
    # So that a second server is ended.
    for each in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(each, lambda *_: sys.exit(143))
    try:
        commands[command](*words)
    except FAILURES as why:
        sys.exit(str(why))


def connect(order: str = "") -> None:
    if ACCESS.store["kind"] == "arbiter":
        # A new arbiter has another key, and relais has just logged in there.
        remove(ACCESS.known_hosts)
    if order == "first":
        prepare_store()
    else:
        restic("log", "cat", "config", reads=True, limit_s=120)
    if recall("store") != ACCESS.store["name"]:
        with changed_state() as state:
            state.clear()
            state["store"] = ACCESS.store["name"]
    for engine in ENGINES:
        engine.forget_if_unlogged()


def prepare_store() -> None:
    for repository in REPOSITORIES:
        try:
            restic(repository, "cat", "config", reads=True, limit_s=120)
        except Refused as why:
            if str(why) != NO_REPOSITORY:
                raise
            # restic looks again itself, and refuses where there is one.
            restic(repository, "init", limit_s=300)
    refuse_other_site(list_snapshots("all"))
    # Adding is tried, too.
    restic("log", "list", "keys", limit_s=120)


def send_now() -> None:
    # The program save-docker then does not wait for its next turn.
    os.environ["RELAIS_BY_HAND"] = "yes"
    prepare_store()
    for engine in ENGINES:
        # The copy of PostgreSQL's log may just have started.
        for _ in range(15):
            with suppress(Refused):
                engine.refuse_unless_logging()
                break
            time.sleep(1)
        check_base_in_store(engine)
        send_base(engine, lambda: era_by_hand("log"))
        send_log(engine, era_by_hand("log"))
    # The other node sends the files meanwhile.
    state = read_state()
    if state.get("role") != "waits" or "behind" not in state.get("troubles", {}):
        send_all_files(era_by_hand("all"))
    print(json.dumps({"store": ACCESS.store["name"], **recall("files", {})}))


def restic_by_hand(repository: str, *words: str) -> None:
    reads = bool(words) and words[0] in ("snapshots", "ls", "find", "dump", "restore", "stats", "diff", "cat")
    os.execvp("restic", restic_words(repository, *words, reads=reads))
