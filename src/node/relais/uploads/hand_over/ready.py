"""Whether the other nodes have everything, and whether this one has."""

import math
import os
import re
import signal
import sys
import time
from collections.abc import Collection
from contextlib import suppress
from typing import Any

from relais.system.addresses import is_local
from relais.system.files import read_text
from relais.system.output import report
from relais.system.package import Inputs
from relais.system.process import Failed, Process, attempt, succeeds
from relais.system.waiting import wait_until
from relais.uploads.hand_over.owners import DATABASES, Owned, list_owned
from relais.uploads.hand_over.peers import Copier, Peers

# After a boot, Syncthing may need a minute to connect again.
CONNECT_S = 90
# A node that lacks something for so long is no home for the address. It stays one for what was written this second.
INCOMPLETE_S = 30


# ---- Before a planned move ----
def prepare(*services: str) -> None:
    """Prints `waiting FILES BYTES NODE` for each change. Then `complete`, or `refused REASON`."""
    try:
        for owned in list_owned(lambda name, *_: name in services):
            prepare_owned(Copier(owned))
    except Failed as error:
        sys.stdout.buffer.write(os.fsencode(f"refused {error}\n"))
        sys.exit(1)
    report("complete")


def prepare_owned(copier: Copier) -> None:
    owned = copier.owned
    if why := find_trouble(copier):
        raise Failed(why)
    wait_until(lambda: bool(copier.list_peers()), CONNECT_S, 0.5)
    if not (peers := copier.list_peers()):
        unit = f"relais-files@{owned.user}.service"
        raise Failed(f"no other node is connected by TCP port 22000 and up, or {unit} does not run there")
    # Syncthing counts these as neither there nor missing.
    if not wait_until(lambda: not any(read_text(f"{each}/.stfolder/held") for each in owned.folders), 60, 0.5):
        raise Failed("files from before the last boot are not compared with those of another node yet")
    for folder in copier.folders:
        copier.scan_changed(folder)
    # Visitors get such a file only from this node, so it is missed only if they leave.
    for folder in copier.folders if is_local(owned.ip) else ():
        if names := find_refused_names(copier, folder):
            raise Failed(f"{folder}/{names[0]} needs another name: its name is in Latin-1, or has separate accents")
    await_most(copier, peers)


def await_most(copier: Copier, peers: Peers) -> None:
    """For as long as it gets less."""
    began = since = time.monotonic()
    least, last = math.inf, ""
    while lacks := copier.find_lacks(peers, copier.folders):
        now, (node, lack) = time.monotonic(), min(lacks.items())
        if now > began + 5 and all(each.is_little() for each in lacks.values()):
            return
        if (news := f"waiting {lack.files} {lack.size} {node}") != last:
            report(last := news)
        if sum(lack) < least:
            least, since = sum(lack), now
        if now > since + 60:
            raise Failed(f"{node} lacks {lack.files} files, and got none for a minute")
        time.sleep(0.2)


def find_trouble(copier: Copier) -> str:
    """Why this node can't hand over all of these folders, or take them."""
    for folder in copier.folders:
        if (state := copier.ask("GET", "db/status", folder=folder)) is None:
            return f"relais-files@{copier.owned.user}.service does not answer"
        if state.get("error"):
            return f"{folder}: {state['error']}"
        errors = list_errors(copier, folder) if state.get("errors") else []
        other = [f", such as {each['path']}: {each['error']}" for each in errors if not is_about_name(each)]
        if other or (state.get("errors") and not errors):
            return f"{folder}: {state['errors']} files are not copied{''.join(other[:1])}"
    return ""


def list_errors(copier: Copier, folder: str) -> list[Any]:
    return list((copier.ask("GET", "folder/errors", folder=folder) or {}).get("errors") or [])


def is_about_name(error: dict[str, str]) -> bool:
    """Syncthing sends only names in UTF-8 with composed letters. A node that has another name lacks nothing."""
    return re.search(r"item is not in [\w ]*UTF8 \w+(?: form)?$", error["error"]) is not None


def find_refused_names(copier: Copier, folder: str) -> list[str]:
    """Syncthing misses the deletion of a name in Latin-1, so it scans the folders of such names again."""

    def list_names() -> list[str]:
        return [each["path"] for each in list_errors(copier, folder) if is_about_name(each)]

    if not (parents := {os.path.dirname(name) for name in list_names()}):
        return []
    copier.scan(folder, [] if "" in parents else sorted(parents))
    return list_names()


# ---- Before an address starts for the first time ----
def first(*nodes: str) -> None:
    """Nodes without this one's databases would begin with empty ones, and what is here would have to give way."""
    for owned in list_owned(lambda _, ip, __: not is_local(ip)):
        if re.search(r"^database", read_text(f"{owned.state}/databases/{os.uname().nodename}/list"), re.M):
            send_first(Copier(owned), nodes)


def send_first(copier: Copier, nodes: Collection[str]) -> None:
    owned, missing = copier.owned, set(nodes)

    def have_listed() -> bool:
        connected = copier.list_peers().values()
        missing.difference_update(node for node in connected if os.path.exists(f"{owned.state}/databases/{node}/list"))
        return not missing

    if not wait_until(have_listed, 60, 0.2):
        unreached = f"{', '.join(sorted(missing))} can't be reached on TCP port 22000 and up"
        sys.exit(f"{unreached}, and does not get the SQLite databases of {owned.service}")
    if not owned.run_databases("first", owned.ip, limit_s=3600):
        sys.exit(f"{owned.service}: its SQLite databases can't be copied")
    if not copier.await_snapshots(3600):
        sys.exit(f"{owned.service}: its SQLite databases did not arrive within an hour")


# ---- All the time ----
def watch() -> None:
    """Keeps `databases watch` running for each owner, and the node attribute files-complete-SERVICE."""
    inputs = Inputs()
    children: dict[tuple[Owned, object], Process] = {}
    complete_at: dict[str, float] = {}
    marked: dict[str, tuple[int, float]] = {}
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    try:
        while not inputs.has_changed():
            keep_running(children, all_owned := list_owned())
            for service in {each.service for each in all_owned}:
                if all(is_local(each.ip) or has_all(Copier(each)) for each in all_owned if each.service == service):
                    complete_at[service] = time.monotonic()
                now, (last, at) = time.monotonic(), marked.get(service, (-1, 0))
                value = int(now < complete_at.get(service, -math.inf) + INCOMPLETE_S)
                if value != last or now > at + 30:
                    marked[service] = (value if mark(f"files-complete-{service}", str(value)) else -1, now)
            time.sleep(5)
    finally:
        keep_running(children, [])


def keep_running(children: dict[tuple[Owned, object], Process], all_owned: Collection[Owned]) -> None:
    wanted = {(owned, view_of(owned)) for owned in all_owned}
    for key, child in list(children.items()):
        if key not in wanted or child.poll() is not None:
            children.pop(key).terminate()
    for owned, view in wanted - children.keys():
        children[owned, view] = owned.start(DATABASES, "watch", owned.ip, *owned.folders)


def view_of(owned: Owned) -> object:
    """Under `as-owner`, a program sees the folder that was there at its start, and no disk that came later."""
    with suppress(OSError):
        return tuple((each.st_dev, each.st_ino) for each in map(os.stat, owned.folders) if owned.keeps_owners())
    return None


def has_all(copier: Copier) -> bool:
    if os.path.exists(f"{copier.owned.state}/behind") or not copier.list_peers() or find_trouble(copier):
        return False
    states = (copier.ask("GET", "db/status", folder=folder) for folder in copier.folders)
    return all(each and not each.get("needTotalItems") and "scan" not in each.get("state", "") for each in states)


def mark(name: str, value: str) -> bool:
    """Fails where the cluster does not run. The CIB may have an older value: see docs/decisions/address.md."""
    if not succeeds("attrd_updater", "--name", name, "--update", value, "--delay", "0"):
        return False
    stored = attempt("crm_attribute", "--quiet", "--query", "--lifetime", "reboot", "--name", name).text.strip()
    return stored == value or succeeds("attrd_updater", "--refresh")
