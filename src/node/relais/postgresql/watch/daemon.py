"""The verb `watch`. It ends when an apply has changed its code or settings, and systemd starts it again."""

import grp
import json
import os
import select
import threading
import time
from contextlib import suppress

from relais.postgresql.cluster import Cluster
from relais.postgresql.generation import keep_counting
from relais.postgresql.position import write_position
from relais.postgresql.report import Overview, report
from relais.postgresql.settings import SETTINGS, data_folder
from relais.postgresql.watch.closer_look import keep_looking
from relais.postgresql.watch.takeover import keep_knocking, keep_taking_over
from relais.postgresql.watch.watcher import Watcher
from relais.system.files import write_file
from relais.system.package import Inputs
from relais.system.paths import DATABASE


def watch() -> None:
    cluster = Cluster()
    os.makedirs(DATABASE, exist_ok=True)
    role = pipe("role", "postgres")
    inputs = Inputs(SETTINGS)
    watcher = Watcher(cluster)
    for work in (keep_report, keep_looking, keep_taking_over, keep_knocking):
        threading.Thread(target=work, args=(Cluster(), watcher), daemon=True).start()
    threading.Thread(target=keep_counting, args=(Cluster(), data_folder, write_position), daemon=True).start()
    threading.Thread(target=watcher.causes.keep_looking, args=(watcher.changed.set,), daemon=True).start()
    while not inputs.has_changed():
        began = time.monotonic()
        watcher.turn()
        if select.select([role], [], [], max(began + 1 - time.monotonic(), 0))[0]:
            os.read(role, 4096)


def pipe(name: str, group: str) -> int:
    """By which others wake this program, without ever waiting for it."""
    path = f"{DATABASE}/{name}"
    if os.path.exists(path):
        os.remove(path)
    os.mkfifo(path, 0o600)
    with suppress(KeyError):
        os.chown(path, 0, grp.getgrnam(group).gr_gid)
        os.chmod(path, 0o660)
    return os.open(path, os.O_RDWR | os.O_NONBLOCK)


def keep_report(cluster: Cluster, watcher: Watcher) -> None:
    """A status reads what was written last: it asks often, and this program takes a moment to start."""
    overview = Overview()
    while True:
        if watcher.current:
            found = report(cluster, watcher.current, overview)
            # The arbiter may have taken seconds to answer.
            text = json.dumps({**found, **watcher.causes.found, **dict(watcher.current)})
            write_file(f"{DATABASE}/state.json", text, is_durable=False)
        watcher.changed.wait(3)
        watcher.changed.clear()
