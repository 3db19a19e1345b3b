"""Runs the parts, until an apply changes the program or its settings. systemd then starts it again."""

import asyncio
import json
import os
import signal
import ssl
import sys
import time
from contextlib import suppress
from functools import partial
from pathlib import Path

from relais.contracts.sessions import Settings, State
from relais.sessions.changes import Changes
from relais.sessions.folder import Folder
from relais.sessions.link import Node, Sender
from relais.sessions.removals import Removals
from relais.sessions.restart import catch_up, write_note
from relais.system import paths
from relais.system.files import write_file
from relais.system.package import Inputs

SETTINGS = "/etc/relais/sessions.json"
KEY, CERTIFICATE = "/etc/relais/node-key/node.key", "/etc/relais/node-key/node.pem"
STATE = f"{paths.SESSIONS}/state"
REMOVALS = "/var/lib/relais/sessions/removed"
LAST_SEEN = "/var/lib/relais/sessions/last-seen"
SYNC_PAUSE_S = 0.2
BATCH_S = 0.01


def main() -> None:
    asyncio.run(replicate())


async def replicate() -> None:
    inputs = Inputs(SETTINGS)
    with open(SETTINGS) as file:
        settings: Settings = json.load(file)
    path, port = settings["folder"], settings["port"]
    if not os.path.isdir(os.path.dirname(REMOVALS)):
        sys.exit(f"{os.path.dirname(REMOVALS)} is missing: systemd creates it when it has read the new unit.")
    changes = Changes(path)
    disk = identify_disk(path)
    folder = Folder(path, Removals(REMOVALS, os.stat(path).st_ino))
    node = Node(folder, settings["addresses"], KEY, CERTIFICATE)
    catch_up(LAST_SEEN, folder, is_serving=node.is_serving())
    senders = [Sender(node, name, addresses, port) for name, addresses in settings["nodes"].items()]
    loop, stopping = asyncio.get_running_loop(), asyncio.Event()
    following = asyncio.ensure_future(pass_on(changes, folder, senders))
    loop.add_signal_handler(signal.SIGTERM, stopping.set)
    server, trusted = await listen(node, port)
    confirming = await asyncio.start_unix_server(partial(confirm, changes, folder, senders), f"{STATE}.socket")
    keeping = asyncio.ensure_future(keep_on_disk(folder, stopping))
    tasks = [keeping, following, *(asyncio.ensure_future(sender.run()) for sender in senders)]
    while not (stopping.is_set() or inputs.has_changed() or any(task.done() for task in tasks)):
        if identify_disk(path) != disk:
            break
        report(senders)
        with suppress(TimeoutError):
            await asyncio.wait_for(stopping.wait(), 2)
        # With a new key, connections stay open.
        if Path(CERTIFICATE).read_bytes() != trusted:
            server.close()
            server, trusted = await listen(node, port)
    server.close()
    confirming.close()
    following.cancel()
    stopping.set()
    await keeping
    # A disk that was mounted on the folder has other sessions.
    if identify_disk(path) == disk:
        write_note(LAST_SEEN, folder, is_serving=node.is_serving())


async def listen(node: Node, port: int) -> tuple[asyncio.Server, bytes]:
    """Also returns the certificates that it accepts. `relais rotate-key` waits for their copy next to the state."""
    trusted = Path(CERTIFICATE).read_bytes()
    server = await asyncio.start_server(node.receive, None, port, ssl=node.tls(ssl.PROTOCOL_TLS_SERVER))
    Path(f"{STATE}.pem").write_bytes(trusted)
    return server, trusted


def identify_disk(folder: str) -> tuple[int, int]:
    """Changes when a disk is mounted on the folder."""
    about = os.stat(folder)
    return about.st_dev, about.st_ino


async def pass_on(changes: Changes, folder: Folder, senders: list[Sender]) -> None:
    """A single change is sent at once. On a busy site, those of some milliseconds are sent together."""
    loop, news = asyncio.get_running_loop(), asyncio.Event()
    while True:
        news.clear()
        loop.add_reader(changes.file, news.set)
        try:
            await news.wait()
        finally:
            loop.remove_reader(changes.file)
        add_changes(changes, folder, senders)
        await asyncio.sleep(BATCH_S)


def add_changes(changes: Changes, folder: Folder, senders: list[Sender]) -> None:
    for name in changes.read(folder):
        for sender in senders:
            sender.add(name)


async def confirm(
    changes: Changes, folder: Folder, senders: list[Sender], reader: asyncio.StreamReader, writer: asyncio.StreamWriter
) -> None:
    """For answers/sessions.py. It sends a line of nodes, and gets each back as a line when that has all sessions."""

    async def tell(sender: Sender) -> None:
        await sender.confirm()
        writer.write(f"{sender.name}\n".encode())

    pending: list[asyncio.Future[None]] = []
    with suppress(OSError, asyncio.CancelledError):
        while names := (await reader.readline()).decode().split():
            add_changes(changes, folder, senders)
            pending = [asyncio.ensure_future(tell(each)) for each in senders if each.name in names]
    for each in pending:
        each.cancel()
    writer.close()


async def keep_on_disk(folder: Folder, stopping: asyncio.Event) -> None:
    """The files first: a node that knows of a logout must not have the session from before it."""
    removals, forget_at = folder.removals, 0.0
    has_work = asyncio.Event()
    folder.on_change = removals.on_change = has_work.set
    asyncio.ensure_future(stopping.wait()).add_done_callback(lambda _: has_work.set())
    while True:
        has_work.clear()
        is_last = stopping.is_set()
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
        if is_last:
            return
        await asyncio.sleep(SYNC_PAUSE_S)
        if not removals.must_rewrite:
            with suppress(TimeoutError):
                await asyncio.wait_for(has_work.wait(), forget_at - time.monotonic())


def report(senders: list[Sender]) -> None:
    """For relais status."""
    state: State = {
        each.name: {"since": int(each.since), "why": each.why, "waiting": len(each.waiting) + each.sent - each.answered}
        for each in senders
    }
    write_file(STATE, json.dumps(state), is_durable=False)
