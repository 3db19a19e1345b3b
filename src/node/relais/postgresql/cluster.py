"""Patroni on each node, and etcd on the arbiter, which keeps the note of who may accept writes."""

import base64
import http.client
import json
import os
import socket
import ssl

from relais.postgresql.settings import Json, read_settings

# The keys of the cluster by name, as etcd's gateway has them.
Keys = dict[str, dict[str, str]]


class Tls:
    """Each question has a new connection, so a server that accepts none is noticed. A resumed session costs less."""

    def __init__(self, keys: str, own_address: str) -> None:
        self.context = ssl.create_default_context(cafile=f"{keys}/ca.pem")
        self.context.load_cert_chain(f"{keys}/{own_address}.pem")
        self.sessions: dict[tuple[str, int], ssl.SSLSession | None] = {}

    def connect(self, host: str, port: int, limit_s: float) -> ssl.SSLSocket:
        """After a failure, the next handshake is a full one."""
        session = self.sessions.pop((host, port), None)
        with socket.create_connection((host, port), limit_s) as plain:
            plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            return self.context.wrap_socket(plain, server_hostname=host, session=session)


class Cluster:
    def __init__(self) -> None:
        self.settings = settings = read_settings()
        self.name, self.own, self.nodes = settings["cluster"], settings["node"], settings["nodes"]
        self.tls: Tls | None = None
        self.keys_changed: int | None = None

    def request(self, host: str, port: int, method: str, path: str, body: object, limit_s: float) -> tuple[int, str]:
        """Returns status and text. Raises OSError where no answer comes in time."""
        keys = self.settings["keys"]
        # `relais rotate-key` replaces this file last.
        changed = os.stat(f"{keys}/ca.pem").st_mtime_ns
        if self.tls is None or changed != self.keys_changed:
            self.tls, self.keys_changed = Tls(keys, self.nodes[self.own]), changed
        tls, connection = self.tls, http.client.HTTPConnection(host, port)
        secure = connection.sock = tls.connect(host, port, limit_s)
        try:
            connection.request(
                method, path, None if body is None else json.dumps(body), {"Content-Type": "application/json"}
            )
            answer = connection.getresponse()
            # The server sends its ticket after the handshake.
            tls.sessions[host, port] = secure.session
            return answer.status, answer.read().decode(errors="replace")
        except http.client.HTTPException as error:
            raise OSError(f"{host}: {error!r}") from error
        finally:
            connection.close()

    # ---- Patroni ----
    def patroni(
        self, method: str, path: str, body: object = None, limit_s: float = 3, node: str | None = None
    ) -> tuple[int, str]:
        return self.request(self.nodes[node or self.own], 8008, method, path, body, limit_s)

    def ask(self, path: str, node: str | None = None) -> Json:
        """Returns the answer of Patroni as a value; nothing where none comes."""
        try:
            answer: Json = json.loads(self.patroni("GET", path, node=node)[1])
        except (OSError, ValueError):
            return {}
        return answer

    def leads(self, node: str | None = None) -> bool:
        try:
            return self.patroni("GET", "/leader", node=node)[0] == 200
        except OSError:
            return False

    def find_other_leader(self) -> str | None:
        return next((node for node in self.nodes if node != self.own and self.leads(node)), None)

    # ---- etcd. Each method raises OSError. ----
    def key(self, name: str) -> str:
        return encoded(f"/relais/{self.name}/{name}")

    def store(self, what: str, body: Json) -> Json:
        """Asks etcd, as its HTTP gateway has it."""
        arbiter = self.settings["arbiter"]
        status, text = self.request(arbiter["address"], arbiter["port"], "POST", f"/v3/kv/{what}", body, 2)
        if status != 200:
            raise OSError(text.strip())
        answer: Json = json.loads(text)
        return answer

    def stored(self, name: str) -> str | None:
        """The value of a key; None where there is none."""
        found = self.store("range", {"key": self.key(name)}).get("kvs", [])
        return base64.b64decode(found[0].get("value", "")).decode() if found else None

    def all_stored(self) -> Keys:
        """All keys of this cluster at one moment, by name, with their revisions and leases."""
        folder = f"/relais/{self.name}/"
        # "0" follows "/".
        found = self.store("range", {"key": encoded(folder), "range_end": encoded(f"{folder[:-1]}0")}).get("kvs", [])
        return {base64.b64decode(each["key"]).decode().removeprefix(folder): each for each in found}

    def store_first(self, name: str, text: str) -> None:
        """Only where that key has no value yet."""
        key = self.key(name)
        is_absent = {"key": key, "target": "CREATE", "result": "EQUAL", "create_revision": "0"}
        self.store("txn", {"compare": [is_absent], "success": [{"request_put": {"key": key, "value": encoded(text)}}]})

    def put(self, name: str, text: str) -> None:
        self.store("put", {"key": self.key(name), "value": encoded(text)})

    def remove(self, name: str) -> None:
        self.store("deleterange", {"key": self.key(name)})

    def others_complete(self) -> list[str]:
        """Names of the other nodes that have every acknowledged write."""
        return [name for name in complete(json.loads(self.stored("sync") or "{}")) if name != self.own]


def wake_patroni(cluster: Cluster, node: str) -> None:
    """Its next turn begins at once. Removing a setting that is not there changes nothing."""
    cluster.patroni("PATCH", "/config", {"relais_wake": None}, node=node)


def complete(sync: Json) -> list[str]:
    """Nodes that have every acknowledged write."""
    return [name for name in [sync.get("leader"), *(sync.get("sync_standby") or "").split(",")] if name]


def encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def read_value(keys: Keys, name: str) -> str:
    return base64.b64decode(keys.get(name, {}).get("value", "")).decode()


def read_sync(keys: Keys) -> Json:
    return dict(json.loads(read_value(keys, "sync") or "{}"))
