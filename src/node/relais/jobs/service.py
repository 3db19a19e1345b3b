"""The jobs of one service on this node: their settings, their marks in /run, and the copies of their record."""

import fcntl
import os
from collections.abc import Callable, Iterable
from contextlib import AbstractContextManager, suppress

from relais.contracts.jobs import Job, Settings
from relais.jobs.machine import ask, node_name, read_values, set_value
from relais.jobs.record import RECORDS, Record, merge, parse_record, to_number
from relais.system import paths
from relais.system.files import read_json, read_or_empty, sync_path, write_file
from relais.system.locks import locked

SETTINGS = "/etc/relais/jobs.json"


def read_settings() -> Settings:
    """An apply writes the file after the agent. No run begins until then, and `catch-up` makes up for it."""
    settings: Settings = read_json(SETTINGS, {"nodes": [], "services": []})
    return settings


def list_services() -> list["Service"]:
    settings = read_settings()
    return [Service(each["name"], settings) for each in settings["services"]]


class Service:
    def __init__(self, name: str, settings: Settings) -> None:
        own = next((each for each in settings["services"] if each["name"] == name), None)
        self.name = name
        # Pacemaker also stops the jobs of a service that the settings do not have any more.
        self.address = own["address"] if own else None
        self.ready_attribute = own["readyAttribute"] if own else ""
        self.jobs: dict[str, Job] = {job["name"]: job for job in own["jobs"]} if own else {}
        self.other_nodes = [node for node in settings["nodes"] if node != node_name()]

    # ---- On this node ----
    def mark(self, kind: str, job: str | None = None) -> str:
        return f"{paths.JOBS}/{self.name}{'' if job is None else f':{job}'}.{kind}"

    def write_mark(self, kind: str, job: str | None = None, *, text: str = "") -> None:
        write_file(self.mark(kind, job), text, is_durable=False)

    def has_mark(self, kind: str, job: str | None = None) -> bool:
        return os.path.exists(self.mark(kind, job))

    def read_turn(self) -> str:
        """Returns the turn of this node while Pacemaker has the jobs here, otherwise ''."""
        return read_or_empty(self.mark("turn"))

    def is_paused(self) -> bool:
        """Whether PostgreSQL is about to move first: /usr/local/lib/relais/dependent-work"""
        with suppress(OSError), open(f"{paths.WORK_PAUSED}-{self.address}", "rb") as lock:
            try:
                fcntl.flock(lock, fcntl.LOCK_SH | fcntl.LOCK_NB)
            except OSError:
                return True
        return False

    def unit_of(self, job: str) -> str:
        return f"relais-job-{self.name}:{job}.service"

    def is_active(self, job: str) -> bool:
        state = ask("systemctl", "is-active", self.unit_of(job), stderr=None).strip()
        return state in ("active", "activating", "deactivating")

    # ---- Turns ----
    def read_turns(self) -> list[int]:
        return [to_number(each) for each in read_values(f"relais-turn-{self.name}").values()]

    def share_turn(self, turn: str) -> None:
        set_value(f"relais-turn-{self.name}", turn, node_name())

    def is_replaced(self) -> bool:
        """Whether another node has taken the jobs over. Each node writes only its own turn."""
        own = to_number(self.read_turn())
        return any(turn > own for turn in self.read_turns())

    # ---- The record ----
    def read_record(self) -> Record:
        return parse_record(read_or_empty(f"{RECORDS}/{self.name}"))

    def read_shared(self) -> dict[str, Record]:
        """Each node has a value of its own. That of a lost node is forgotten, so the others have a copy."""
        return {node: parse_record(text) for node, text in read_values(f"relais-jobs-{self.name}").items()}

    def share(self, record: Record, nodes: Iterable[str]) -> None:
        for node in nodes:
            set_value(f"relais-jobs-{self.name}", record.text, node)

    def learn(self, shared: Iterable[Record]) -> Record:
        """Adds what the other nodes know to the record on this disk, and returns that."""
        with self._locked():
            own = self.read_record()
            latest = merge(own, *shared)
            if latest != own:
                self._store(latest)
        return latest

    def change_record(self, change: Callable[[Record], Record]) -> Record:
        """Changes the record here, which is the newest one while the jobs run here, and sends it to the others.

        Nothing happens if the function raises an exception.
        """
        with self._locked():
            record = change(self.read_record())
            record = record._replace(seq=record.seq + 1)
            self._store(record)
            # A node that was frozen must not overwrite the record of the node that has taken over.
            if not any(turn > record.turn for turn in self.read_turns()):
                self.share(record, self.other_nodes)
        return record

    def update_others(self, *, is_for_all: bool) -> None:
        """Nodes that joined later lack the record. A node with a higher turn has taken over, and knows better.

        For all, every value is sent: after a join, the nodes may see different values of one node.
        """
        shared = self.read_shared()
        with self._locked():
            own = self.read_record()
            if any(each.turn > own.turn for each in shared.values()):
                return
            behind = [node for node in self.other_nodes if is_behind(shared.get(node), own)]
            self.share(own, [node_name(), *self.other_nodes] if is_for_all else behind)

    def _locked(self) -> AbstractContextManager[None]:
        """So no older record is sent after a newer one."""
        return locked(self.mark("lock"))

    def _store(self, record: Record) -> None:
        with suppress(FileExistsError):
            os.mkdir(RECORDS)
            sync_path(os.path.dirname(RECORDS))
        write_file(f"{RECORDS}/{self.name}", record.text)


def is_behind(copy: Record | None, record: Record) -> bool:
    return copy is None or record.is_newer(copy)
