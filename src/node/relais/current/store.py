"""The record of the current nodes in the arbiter's etcd.

  PREFIX/current           the record. Only a compare-and-set changes it
  PREFIX/generation/NODE   a number that the node raises while its data change: first on its disk, then here
"""

import json
from typing import NamedTuple

from relais.clients.etcd import Etcd
from relais.contracts.current import RecordJson


class Record(NamedTuple):
    # The time of the change in seconds since 1970, and always higher than that of the record before.
    number: int
    current: frozenset[str]
    # Otherwise only the nodes have it.
    is_stored: bool

    def as_json(self) -> RecordJson:
        return {"number": self.number, "current": sorted(self.current), "isStored": self.is_stored}

    @staticmethod
    def from_json(found: RecordJson) -> "Record":
        return Record(int(found["number"]), frozenset(found["current"]), bool(found["isStored"]))


class Stored(NamedTuple):
    # None on a new arbiter.
    record: Record | None
    revision: int
    generation: int


class Store(Etcd):
    def read(self, node: str) -> Stored:
        record, generation = self.get("current", f"generation/{node}")
        found = Record.from_json(json.loads(record.text)) if record.text else None
        return Stored(found, record.revision, int(generation.text or 0))

    def replace(self, before: Stored, record: Record) -> bool:
        """Returns False if another node has changed it since it was read."""
        return self.put_if_unchanged("current", before.revision, json.dumps(record.as_json()))

    def note_generation(self, node: str, generation: int) -> None:
        self.put(f"generation/{node}", str(generation))
