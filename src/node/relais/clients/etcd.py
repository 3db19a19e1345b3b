"""The arbiter's etcd, through its JSON gateway. Nodes and arbiter have the same key, and accept no other."""

import base64
import http.client
import json
import ssl
import time
from typing import Any, NamedTuple

TIMEOUT_S = 2
# A router may have forgotten an older connection.
REUSE_S = 10


class Value(NamedTuple):
    # Empty for a missing key, whose revision is 0.
    text: str
    revision: int


class Etcd:
    """Each method raises OSError without an answer. `keys` is the folder with node.pem and node.key."""

    def __init__(self, address: str, port: int, keys: str, prefix: str) -> None:
        self.address, self.port, self.keys, self.prefix = address, port, keys, prefix
        self.connection: http.client.HTTPSConnection | None = None
        self.used_at = 0.0

    def get(self, *names: str) -> list[Value]:
        """All values are of the same moment."""
        answer = self.ask("txn", {"success": [{"request_range": {"key": self.key(name)}} for name in names]})
        found = (each["response_range"].get("kvs", [{}])[0] for each in answer["responses"])
        return [Value(decode(each.get("value", "")), int(each.get("mod_revision", 0))) for each in found]

    def put(self, name: str, text: str) -> None:
        self.ask("put", {"key": self.key(name), "value": encode(text)})

    def delete(self, name: str) -> None:
        self.ask("deleterange", {"key": self.key(name)})

    def put_if_unchanged(self, name: str, revision: int, text: str) -> bool:
        unchanged = {"key": self.key(name), "target": "MOD", "result": "EQUAL", "mod_revision": revision}
        put = {"key": self.key(name), "value": encode(text)}
        return bool(self.ask("txn", {"compare": [unchanged], "success": [{"request_put": put}]}).get("succeeded"))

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


def decode(text: str) -> str:
    return base64.b64decode(text).decode()
