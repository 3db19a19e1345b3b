"""The commands of /usr/local/lib/relais/current.

  current watch    runs all the time, and keeps `files` in paths.BEHIND and `state` in paths.CURRENT
  current choose   for `relais recover`: this node goes on with the data that it has, unless another member is current
"""

import json
import os
import select
import signal
import socket
import sys
import time
from contextlib import suppress
from pathlib import Path
from typing import TypedDict, cast

from relais.contracts.current import RecordJson, Settings, State
from relais.current.copies import Copies, Holdings, read_change_times
from relais.current.members import Members
from relais.current.rule import Disk, Keeper, Peer, Sight, Why
from relais.current.store import Record, Store
from relais.system import paths
from relais.system.addresses import find_present
from relais.system.changes import ADDRESS_EVENTS
from relais.system.corosync import Group
from relais.system.files import write_file
from relais.system.nftables import refuse_visitors
from relais.system.package import Inputs

SETTINGS = Path("/etc/relais/current.json")
DISK = Path("/var/lib/relais/current.json")
# systemd-tmpfiles creates it at each boot. It has the reason.
MARK = Path(paths.BEHIND, "files")
STATE, CHOSEN = Path(paths.CURRENT, "state"), Path(paths.CURRENT, "chosen")
IDLE_S, BUSY_S = 2, 0.5
# At a shutdown, a node that has just got the last files still has to get into the record.
LINGER_S = 10


class Message(TypedDict):
    """Each node sends it to the others whenever it changes."""

    node: str
    process: int
    ring: int
    record: RecordJson
    why: Why
    hasAddress: bool
    isCaughtUp: bool
    holdings: Holdings | None
    # For each node that catches up, the kinds of data that it lacks.
    lacks: dict[str, list[str]]


def main() -> None:
    if sys.argv[1:] == ["watch"]:
        Watcher().run()
    elif sys.argv[1:] == ["choose"]:
        choose()
    else:
        sys.exit(__doc__)


def choose() -> None:
    if not MARK.exists():
        return
    CHOSEN.touch()
    until = time.monotonic() + 30
    while CHOSEN.exists():
        if time.monotonic() > until:
            CHOSEN.unlink(missing_ok=True)
            sys.exit("This node has no quorum, or relais-current.service does not work.")
        time.sleep(0.1)


class Watcher:
    def __init__(self) -> None:
        self.inputs = Inputs(SETTINGS)
        self.settings: Settings = json.loads(SETTINGS.read_text())
        self.name, nodes = self.settings["node"], frozenset(self.settings["nodes"])
        keys, arbiter = self.settings["keys"], self.settings["arbiter"]
        # A cluster that is set up again has a new id, so the record of the former one does not count.
        self.id = Path(keys, "id").read_text().strip()
        store = Store(arbiter["address"], arbiter["port"], keys, f"/relais/{self.id}/files") if arbiter else None
        why = cast("Why", MARK.read_text().strip() or "boot") if MARK.exists() else ""
        self.keeper = Keeper(self.name, nodes, store, self.load(nodes), self.save, why)
        self.copies = Copies(self.settings)
        self.members: Members | None = None
        self.group: Group | None = None
        # The last message of each other node, and that of this one.
        self.heard: dict[str, Message] = {}
        self.sent: Message | None = None
        self.has_new_listener = False
        # For each node that catches up: what it lacks, and when that was found.
        self.lacks: dict[str, tuple[list[str], float]] = {}
        self.described: tuple[Holdings | None, float] = (None, 0)
        self.changed: tuple[dict[str, int], float] = ({}, 0)
        self.state = ""
        self.ports: tuple[bool | None, float] = (None, 0)
        self.stop_at: float | None = None

    def run(self) -> None:
        """Ends with Corosync, and when an apply has changed the program. systemd starts it again."""
        signal.signal(signal.SIGTERM, lambda *_: setattr(self, "stop_at", time.monotonic() + LINGER_S))
        woken, bell = os.pipe2(os.O_NONBLOCK)
        signal.set_wakeup_fd(bell)
        addresses = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW | socket.SOCK_NONBLOCK, socket.NETLINK_ROUTE)
        addresses.bind((0, ADDRESS_EVENTS))
        while not self.inputs.has_changed():
            sight = self.look()
            is_awaited = sight.has_quorum and not self.keeper.why and sight.members > self.keeper.disk.record.current
            if self.stop_at is not None and (not is_awaited or time.monotonic() > self.stop_at):
                return
            is_idle = not self.keeper.why and sight.members == self.keeper.disk.record.current and not self.lacks
            sources = [woken, addresses.fileno(), *(each.fileno() for each in (self.members, self.group) if each)]
            ready = select.select(sources, [], [], IDLE_S if is_idle else BUSY_S)[0]
            for source in {woken, addresses.fileno()}.intersection(ready):
                with suppress(OSError):
                    while os.read(source, 1 << 16):
                        pass

    def look(self) -> Sight:
        members = self.receive()
        ring = self.members.ring if self.members else 0
        heard = {name: each for name, each in self.heard.items() if each["ring"] == ring and name in members}
        has_address, has_new_data = bool(find_present(self.settings["addresses"])), self.has_new_data()
        # A node with its own visitors keeps them.
        spares = [name for name in self.keeper.disk.record.current if name in heard and not heard[name]["hasAddress"]]
        sight = Sight(
            now=time.monotonic(),
            epoch_s=int(time.time()),
            members=members,
            has_quorum=self.members is not None and self.members.has_quorum,
            has_address=has_address,
            peers={name: self.read_peer(each) for name, each in heard.items()},
            has_new_data=has_new_data,
            lagging=self.copies.find_lagging(spares if has_address else [], has_new_data=has_new_data),
            is_chosen=CHOSEN.exists(),
        )
        self.keeper.look(sight)
        self.keep_mark()
        self.keep_ports()
        if sight.is_chosen and sight.has_quorum:
            CHOSEN.unlink(missing_ok=True)
        if self.sent is None or ring != self.sent["ring"]:
            self.lacks, self.copies.missing, self.described = {}, {}, (None, 0)
        self.compare(heard)
        self.tell(sight, ring)
        self.report(sight, heard)
        return sight

    # ---- The other nodes ----

    def receive(self) -> frozenset[str]:
        if self.members is None or self.group is None:
            try:
                self.group = self.group or Group("relais-current")
                self.members = Members()
            except OSError:
                return frozenset()
        try:
            members = self.members.receive()
            self.group.receive()
        except OSError as error:
            print(error, flush=True)
            sys.exit()
        for message in map(json.loads, filter(None, self.group.news)):
            # A process that has just started has not heard this one.
            before = self.heard.get(message["node"])
            self.has_new_listener |= before is None or message["process"] != before["process"]
            self.heard[message["node"]] = message
        self.group.news.clear()
        return members

    def read_peer(self, message: Message) -> Peer:
        record = Record.from_json(message["record"])
        confirms = message["lacks"].get(self.name) == []
        return Peer(record, message["why"], message["hasAddress"], message["isCaughtUp"], confirms)

    def compare(self, heard: dict[str, Message]) -> None:
        """A node that has caught up stays so until the members change, or it is in the record."""
        self.lacks = {name: found for name, found in self.lacks.items() if name in heard and heard[name]["holdings"]}
        for name, message in heard.items():
            lacks, at = self.lacks.get(name, (["files"], 0))
            if message["holdings"] and lacks and time.monotonic() > at + 1:
                self.lacks[name] = (self.copies.find_missing(name, message["holdings"]), time.monotonic())

    def tell(self, sight: Sight, ring: int) -> None:
        keeper = self.keeper
        if not sight.peers or (not keeper.why and self.name in keeper.disk.record.current):
            self.described = (None, 0)
        elif not keeper.is_caught_up and time.monotonic() > self.described[1] + 1:
            self.described = (self.copies.describe(list(sight.peers)), time.monotonic())
        message: Message = {
            "node": self.name,
            "process": os.getpid(),
            "ring": ring,
            "record": keeper.disk.record.as_json(),
            "why": keeper.why,
            "hasAddress": sight.has_address,
            "isCaughtUp": keeper.is_caught_up,
            "holdings": self.described[0],
            "lacks": {name: lacks for name, (lacks, _) in self.lacks.items()},
        }
        if self.group is not None and (message != self.sent or self.has_new_listener):
            self.group.send(json.dumps(message).encode())
            self.sent, self.has_new_listener = message, False

    # ---- Files ----

    def has_new_data(self) -> bool:
        before, at = self.changed
        if time.monotonic() < at + IDLE_S - BUSY_S:
            return False
        self.changed = (read_change_times(), time.monotonic())
        return self.changed[0] != before

    def keep_mark(self) -> None:
        why = self.keeper.why
        if why == (MARK.read_text().strip() if MARK.exists() else ""):
            return
        print(f"This node refuses visitors of sites with data: {why}" if why else "This node is current", flush=True)
        if why:
            MARK.parent.mkdir(exist_ok=True)
            MARK.write_text(f"{why}\n")
        else:
            MARK.unlink()

    def keep_ports(self) -> None:
        """The reload of a firewall may have removed the rules."""
        addresses, is_closed = self.settings["withoutWebServer"], bool(self.keeper.why)
        if addresses and (is_closed != self.ports[0] or (is_closed and time.monotonic() > self.ports[1] + IDLE_S)):
            with suppress(OSError):
                refuse_visitors("inet relais_behind", addresses if is_closed else [])
                self.ports = (is_closed, time.monotonic())

    def report(self, sight: Sight, heard: dict[str, Message]) -> None:
        """For current-fact.ts and uploads/hand_over/."""
        state: State = {
            "record": self.keeper.disk.record.as_json(),
            "error": self.keeper.error,
            "lacks": sorted({kind for each in heard.values() for kind in each["lacks"].get(self.name, [])}),
            "behind": sorted(name for name, peer in sight.peers.items() if peer.why),
        }
        if (text := json.dumps(state)) != self.state:
            write_file(STATE, text, is_durable=False)
            self.state = text

    def load(self, nodes: frozenset[str]) -> Disk:
        with suppress(FileNotFoundError, ValueError, KeyError):
            found = json.loads(DISK.read_text())
            if found["id"] == self.id:
                return Disk(Record.from_json(found["record"]), found["generation"])
        return Disk(Record(0, nodes, is_stored=False), 0)

    def save(self, disk: Disk) -> None:
        write_file(DISK, json.dumps({"id": self.id, "record": disk.record.as_json(), "generation": disk.generation}))
