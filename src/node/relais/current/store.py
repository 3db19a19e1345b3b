"""The record of the current nodes in the arbiter's etcd, through its JSON gateway.

  PREFIX/current           the record. Only a compare-and-set changes it
  PREFIX/generation/NODE   a number that the node raises while its data change: first on its disk, then here

Data that are replicated in another way get another prefix.
"""

import base64
import http.client
import json
import ssl
import time
from typing import Any, NamedTuple

from relais.contracts.current import RecordJson

TIMEOUT_S = 2
# A router may have forgotten an older connection.
REUSE_S = 10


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


class Store:
    """Each method raises OSError without an answer. Nodes and arbiter have the same key, and accept no other."""

    def __init__(self, address: str, port: int, keys: str, prefix: str) -> None:
        self.address, self.port, self.keys, self.prefix = address, port, keys, prefix
        self.connection: http.client.HTTPSConnection | None = None
        self.used_at = 0.0

    def read(self, node: str) -> Stored:
        names = ("current", f"generation/{node}")
        answer = self.ask("txn", {"success": [{"request_range": {"key": self.key(name)}} for name in names]})
        record, generation = (each["response_range"].get("kvs", [None])[0] for each in answer["responses"])
        return Stored(
            record=record and Record.from_json(json.loads(base64.b64decode(record["value"]))),
            revision=int(record["mod_revision"]) if record else 0,
            generation=int(base64.b64decode(generation["value"])) if generation else 0,
        )

    def replace(self, before: Stored, record: Record) -> bool:
        """Returns False if another node has changed it since it was read."""
        unchanged = {"key": self.key("current"), "target": "MOD", "result": "EQUAL", "mod_revision": before.revision}
        put = {"key": self.key("current"), "value": encode(json.dumps(record.as_json()))}
        return bool(self.ask("txn", {"compare": [unchanged], "success": [{"request_put": put}]}).get("succeeded"))

    def note_generation(self, node: str, generation: int) -> None:
        self.ask("put", {"key": self.key(f"generation/{node}"), "value": encode(str(generation))})

    def key(self, name: str) -> str:
        return encode(f"{self.prefix}/{name}")

    def ask(self, what: str, body: dict[str, Any]) -> Any:
        connection, self.connection = self.connection, None
        if connection is not None and time.monotonic() > self.used_at + REUSE_S:
            connection.close()
            connection = None
        connection = connection or self.connect()
        try:
            connection.request("POST", f"/v3/kv/{what}", json.dumps(body))
            answer = connection.getresponse()
            text = answer.read().decode()
        except http.client.HTTPException as error:
            raise OSError(repr(error)) from error
        if answer.status != http.HTTPStatus.OK:
            raise OSError(text.strip())
        self.connection, self.used_at = connection, time.monotonic()
        return json.loads(text)

    def connect(self) -> http.client.HTTPSConnection:
        """Reads the key each time, because `relais rotate-key` replaces it."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname = False
        context.load_cert_chain(f"{self.keys}/node.pem", f"{self.keys}/node.key")
        context.load_verify_locations(f"{self.keys}/node.pem")
        return http.client.HTTPSConnection(self.address, self.port, timeout=TIMEOUT_S, context=context)


def encode(text: str) -> str:
    return base64.b64encode(text.encode()).decode()
