"""The record of the complete copies, in the arbiter's etcd and on each node's disk.

  PREFIX/record            only a compare-and-set changes it
  PREFIX/generation/NODE   a number that the node raises while its copy changes: first on its disk, then here
"""

import json
import time
from typing import NamedTuple

from relais.clients.etcd import Etcd
from relais.contracts.volume import RecordJson
from relais.system.files import read_json, read_text, write_file
from relais.system.process import Failed
from relais.volume.places import Volume


class Record(NamedTuple):
    """src/contracts/volume.ts explains the fields."""

    number: int = 0
    complete: frozenset[str] = frozenset()
    size: int = 0
    is_in_use: bool = False
    recovered: int = 0

    def as_json(self) -> RecordJson:
        return {
            "number": self.number,
            "complete": sorted(self.complete),
            "size": self.size,
            "isInUse": self.is_in_use,
            "recovered": self.recovered,
        }

    @staticmethod
    def from_json(found: RecordJson) -> "Record":
        number, size, recovered = int(found["number"]), int(found["size"]), int(found["recovered"])
        return Record(number, frozenset(found["complete"]), size, found["isInUse"], recovered)

    def next_number(self) -> int:
        """With the time, a record of `relais recover` is later than one that this node has never seen."""
        return max(self.number + 1, int(time.time()))


class Stored(NamedTuple):
    # Its number is 0 on a new arbiter.
    record: Record
    revision: int
    generation: int


class Own(NamedTuple):
    """What a node knows about its own copy. It goes back in time with that copy."""

    record: Record = Record()
    generation: int = 0
    # The node came back from a snapshot. DRBD would not know which blocks it lacks.
    is_doubtful: bool = False
    # `recovered` of the record that this copy has followed.
    recovered: int = 0


def read_cluster_id(volume: Volume) -> str:
    """A cluster that is set up again has a new one, so the record of the former one does not count."""
    path = f"{volume.settings['keys']}/id"
    if not (found := read_text(path).strip()):
        raise Failed(f"{path} is missing")
    return found


class Arbiter:
    """Each method raises OSError without an answer."""

    def __init__(self, volume: Volume) -> None:
        self.node, settings = volume.node, volume.settings
        prefix = f"/relais/{read_cluster_id(volume)}/volumes/{volume.name}"
        self.etcd = Etcd(settings["arbiter"]["address"], settings["arbiter"]["port"], settings["keys"], prefix)

    def read(self) -> Stored:
        record, generation = self.etcd.get("record", f"generation/{self.node}")
        found = Record.from_json(json.loads(record.text)) if record.text else Record()
        return Stored(found, record.revision, int(generation.text or 0))

    def replace(self, before: Stored, record: Record) -> Record | None:
        """Returns it with its new number, or None if another one was written since `before` was read."""
        numbered = record._replace(number=record.next_number())
        is_written = self.etcd.put_if_unchanged("record", before.revision, json.dumps(numbered.as_json()))
        return numbered if is_written else None

    def note_generation(self, generation: int) -> None:
        self.etcd.put(f"generation/{self.node}", str(generation))

    def forget(self, *, is_last: bool) -> None:
        """A later volume of this name begins anew. If this one comes back, its nodes write the record again."""
        self.etcd.delete(f"generation/{self.node}")
        if is_last:
            self.etcd.delete("record")


def load_own(volume: Volume) -> Own:
    found = read_json(f"{volume.home}/copy.json", {})
    if not found:
        return Own()
    return Own(Record.from_json(found["record"]), found["generation"], found["isDoubtful"], found["recovered"])


def save_own(volume: Volume, own: Own) -> None:
    counts = {"generation": own.generation, "recovered": own.recovered}
    text = json.dumps({"format": 1, "record": own.record.as_json(), "isDoubtful": own.is_doubtful, **counts})
    write_file(f"{volume.home}/copy.json", text)
