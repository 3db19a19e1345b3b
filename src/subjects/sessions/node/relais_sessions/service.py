"""Runs the parts, until an apply changes the program or its settings. systemd then starts it again."""

import asyncio
import glob
import json
import os
import ssl
import sys
import time
from pathlib import Path

from relais_sessions.changes import Changes
from relais_sessions.folder import Folder
from relais_sessions.link import Node, Sender
from relais_sessions.removals import Removals

SETTINGS = "/etc/relais/sessions.json"
KEY, CERTIFICATE = "/etc/relais/node-key/node.key", "/etc/relais/node-key/node.pem"
STATE = "/run/relais-sessions/state"
REMOVALS = "/var/lib/relais/sessions/removed"
SYNC_PAUSE_S = 0.2


async def main() -> None:
    with open(SETTINGS) as file:
        settings = json.load(file)
    path, port = settings["folder"], settings["port"]
    if not os.path.isdir(os.path.dirname(REMOVALS)):
        sys.exit(f"{os.path.dirname(REMOVALS)} is missing: systemd creates it when it has read the new unit.")
    changes = Changes(path)
    started = fingerprint(path)
    folder = Folder(path, Removals(REMOVALS, os.stat(path).st_ino))
    node = Node(folder, settings["addresses"], KEY, CERTIFICATE)
    senders = [Sender(node, name, addresses, port) for name, addresses in settings["nodes"].items()]
    asyncio.get_running_loop().add_reader(changes.file, pass_on, changes, folder, senders)
    server, trusted = await listen(node, port)
    tasks = [asyncio.ensure_future(each) for each in (keep_on_disk(folder), *(sender.run() for sender in senders))]
    while fingerprint(path) == started and not any(task.done() for task in tasks):
        report(senders)
        await asyncio.sleep(2)
        # A new key needs no restart, which would miss the logouts of that moment. Connections stay open.
        if Path(CERTIFICATE).read_bytes() != trusted:
            server.close()
            server, trusted = await listen(node, port)
    server.close()


async def listen(node: Node, port: int) -> tuple[asyncio.Server, bytes]:
    """Also returns the certificates that it accepts. `relais rotate-key` waits for their copy next to the state."""
    trusted = Path(CERTIFICATE).read_bytes()
    server = await asyncio.start_server(node.receive, None, port, ssl=node.tls(ssl.PROTOCOL_TLS_SERVER))
    Path(f"{STATE}.pem").write_bytes(trusted)
    return server, trusted


def fingerprint(folder: str) -> list[int]:
    """Changes with the program, its settings, and when a disk is mounted on the folder."""
    files = [sys.argv[0], SETTINGS, *sorted(glob.glob(f"{os.path.dirname(__file__)}/*.py"))]
    about = os.stat(folder)
    return [about.st_dev, about.st_ino, *(os.stat(file).st_mtime_ns for file in files)]


def pass_on(changes: Changes, folder: Folder, senders: list[Sender]) -> None:
    for name in changes.read(folder):
        for sender in senders:
            sender.add(name)


async def keep_on_disk(folder: Folder) -> None:
    """The files first: a node that knows of a logout must not have the session from before it."""
    removals, forget_at = folder.removals, 0.0
    while True:
        if time.monotonic() >= forget_at:
            removals.forget_old()
            forget_at = time.monotonic() + 600
        names, folder.unsynced = folder.unsynced, set()
        lines, is_whole = removals.take_unsaved()
        if names:
            await asyncio.to_thread(folder.sync, names)
        if lines and not await asyncio.to_thread(removals.save, lines, is_whole=is_whole):
            removals.must_rewrite = True
            await asyncio.sleep(1)
        await asyncio.sleep(SYNC_PAUSE_S)


def report(senders: list[Sender]) -> None:
    """For relais status."""
    state = {
        each.name: {"since": int(each.since), "why": each.why, "waiting": len(each.waiting) + each.unanswered}
        for each in senders
    }
    with open(f"{STATE}.new", "w") as file:
        json.dump(state, file)
    os.replace(f"{STATE}.new", STATE)
