"""Sends and receives sessions between the nodes.

The receiver begins with its holdings. Then it confirms each frame of the sender with one byte. The head of a frame:

  name         the session
  user, time   its owner and time; or `ended`, without content
  logout       the time of the last logout under this name, or 0
  over         only in the first comparison: the time of the copy that it replaces, or null for none
"""

import asyncio
import json
import socket
import ssl
import struct
import time
from dataclasses import dataclass
from typing import Any

from relais.sessions.compare import Holdings, better_here, outdated
from relais.sessions.folder import LARGEST, NAME, Folder, Session
from relais.sessions.removals import Removal
from relais.system.addresses import is_local

Head = dict[str, Any]
# From tcp.h. The mypy of Debian 12 does not know it.
TCP_USER_TIMEOUT = 18
BROKEN = (OSError, asyncio.IncompleteReadError, ValueError, KeyError, TypeError)


class Batches:
    """Joins all that is written in one turn of the loop. A packet costs more than the session in it."""

    def __init__(self, writer: asyncio.StreamWriter) -> None:
        self.writer, self.unsent = writer, bytearray()

    async def write(self, data: bytes) -> None:
        if not self.unsent:
            asyncio.get_running_loop().call_soon(self.flush)
        self.unsent += data
        if len(self.unsent) > 16384:
            self.flush()
        await self.writer.drain()

    def flush(self) -> None:
        data, self.unsent = self.unsent, bytearray()
        if data and not self.writer.is_closing():
            self.writer.write(data)


@dataclass
class Node:
    """This node. `addresses` are those of visitors."""

    folder: Folder
    addresses: list[str]
    key: str
    certificate: str
    # Whether it has compared its sessions with another node's since this program started.
    has_learned: bool = False

    def holdings(self) -> Holdings:
        removals = self.folder.removals
        return Holdings(self.folder.copies(), removals.by_name, removals.forgotten, self.is_serving())

    def is_serving(self) -> bool:
        return any(map(is_local, self.addresses))

    def tls(self, side: ssl._SSLMethod) -> ssl.SSLContext:
        """Nodes have one key in common: whoever has it is a node."""
        context = ssl.SSLContext(side)
        context.check_hostname = False
        context.verify_mode = ssl.CERT_REQUIRED
        context.load_cert_chain(self.certificate, self.key)
        context.load_verify_locations(self.certificate)
        return context

    def learn(self, theirs: Holdings) -> None:
        """Deletes the sessions that have ended on the other node, and remembers its removals."""
        own = self.holdings()
        for name in outdated(own, theirs, has_learned=self.has_learned):
            if self.folder.time_of(name) == own.copies[name].time or name in theirs.removals:
                self.folder.delete(name)
        for name, removal in theirs.removals.items():
            if NAME.fullmatch(name) and (removal.is_logout or name not in self.folder.seen):
                self.folder.removals.add(name, removal)
        self.has_learned = True

    async def receive(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        try:
            notice_loss(writer)
            batches = Batches(writer)
            await send_frame(batches, self.holdings().as_json())
            while True:
                self.accept(*await read_frame(reader))
                await batches.write(b"+")
        except BROKEN:
            pass
        finally:
            writer.close()

    def accept(self, head: Head, content: bytes) -> None:
        folder, name = self.folder, head["name"]
        if not folder.has_place_for(name):
            return
        known_logout, own = folder.removals.logout_time(name), folder.look(name)
        if head["logout"] > known_logout:
            folder.removals.add(name, Removal(head["logout"], is_logout=True))
        elif "over" in head and (head["over"] != own.time if own else head["logout"] < known_logout):
            # A visitor has changed or ended it here since the comparison.
            return
        if "ended" in head:
            folder.delete(name)
        else:
            folder.write(name, Session(head["user"], head["time"], content))


class Sender:
    """Sends this node's sessions to one other node."""

    def __init__(self, node: Node, name: str, addresses: list[str], port: int) -> None:
        self.node, self.name, self.addresses, self.port = node, name, addresses, port
        # The sessions to send, each with more for the head of its frame.
        self.waiting: dict[str, Head] = {}
        self.sent = self.answered = 0
        # Each call of `confirm`, with the number of the last frame that it waits for. None until that is sent.
        self.askers: dict[asyncio.Event, int | None] = {}
        self.news = asyncio.Event()
        self.since, self.why = time.time(), "not tried yet"

    def add(self, name: str) -> None:
        self.waiting[name] = {}
        self.news.set()

    async def confirm(self) -> None:
        """Returns when the other node has all that was added before."""
        self.askers[done := asyncio.Event()] = None
        self.news.set()
        try:
            await done.wait()
        finally:
            del self.askers[done]

    def tell_askers(self) -> None:
        for done, frame in self.askers.items():
            if frame is not None and frame <= self.answered:
                done.set()

    async def run(self) -> None:
        while True:
            for address in self.addresses:
                try:
                    opened = asyncio.open_connection(address, self.port, ssl=self.node.tls(ssl.PROTOCOL_TLS_CLIENT))
                    reader, writer = await asyncio.wait_for(opened, 3)
                except OSError as error:
                    self.note(error.strerror or "no answer")
                    continue
                try:
                    notice_loss(writer)
                    await self.send_all(reader, writer)
                except BROKEN as error:
                    self.note(getattr(error, "strerror", None) or "the connection ended")
                finally:
                    writer.close()
            await asyncio.sleep(1)

    def note(self, why: str) -> None:
        if (why == "") != (self.why == ""):
            self.since = time.time()
        self.why = why

    async def send_all(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        theirs = Holdings.from_json((await read_frame(reader))[0])
        self.node.learn(theirs)
        self.waiting = {
            name: {"over": theirs.copies[name].time if name in theirs.copies else None}
            for name in better_here(self.node.holdings(), theirs)
        }
        self.sent = self.answered = 0
        self.askers = dict.fromkeys(self.askers)
        self.note("")
        batches, answers = Batches(writer), asyncio.ensure_future(self.count_answers(reader))
        try:
            while not answers.done():
                while self.waiting:
                    name = next(iter(self.waiting))
                    await self.send(batches, name, self.waiting.pop(name))
                self.askers = {done: self.sent if frame is None else frame for done, frame in self.askers.items()}
                self.tell_askers()
                self.news.clear()
                news = asyncio.ensure_future(self.news.wait())
                await asyncio.wait([answers, news], return_when=asyncio.FIRST_COMPLETED)
                news.cancel()
            answers.result()
        finally:
            answers.cancel()

    async def send(self, writer: Batches, name: str, more: Head) -> None:
        folder = self.node.folder
        head = {"name": name, "logout": folder.removals.logout_time(name), **more}
        session = folder.read(name)
        if session is not None:
            folder.unsent.discard(name)
            await send_frame(writer, {**head, "user": session.user, "time": session.time}, session.content)
        elif head["logout"] and name not in folder.seen:
            await send_frame(writer, {**head, "ended": True})
        else:
            return
        self.sent += 1

    async def count_answers(self, reader: asyncio.StreamReader) -> None:
        while answers := await reader.read(4096):
            self.answered += len(answers)
            self.tell_askers()
        raise OSError("the connection ended")


async def send_frame(writer: Batches, head: Head, content: bytes = b"") -> None:
    text = json.dumps(head).encode()
    await writer.write(struct.pack("!II", len(text), len(content)) + text + content)


async def read_frame(reader: asyncio.StreamReader) -> tuple[Head, bytes]:
    head, content = struct.unpack("!II", await reader.readexactly(8))
    # The holdings of a node need some 200 bytes for each session.
    if head > 4 * LARGEST or content > LARGEST:
        raise OSError("not a session")
    return json.loads(await reader.readexactly(head)), await reader.readexactly(content)


def notice_loss(writer: asyncio.StreamWriter) -> None:
    """A node without power is noticed after 5 seconds (tcp(7))."""
    connection = writer.get_extra_info("socket")
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    for option, value in (
        (socket.TCP_KEEPIDLE, 2),
        (socket.TCP_KEEPINTVL, 1),
        (socket.TCP_KEEPCNT, 3),
        (TCP_USER_TIMEOUT, 5000),
        (socket.TCP_NODELAY, 1),
    ):
        connection.setsockopt(socket.IPPROTO_TCP, option, value)
