"""Finds the database and the Valkey of a stack, on the node and among the containers of Docker."""

from dataclasses import dataclass

from relais.compose.docker.containers import Container
from relais.compose.docker.keys import KeyServer
from relais.compose.docker.tables import ENGINES, Server
from relais.contracts.stack_definition import Server as ServerOfNode
from relais.contracts.stack_definition import StackDefinition
from relais.system.process import Failed

DATABASE_PORTS = (5432, 3306)


@dataclass
class Servers:
    stack: StackDefinition
    # None for the servers of the node.
    containers: dict[str, Container] | None = None

    def database(self) -> Server | None:
        for server in (each for each in self.stack["servers"] if each["port"] in DATABASE_PORTS):
            account = self.stack["account"]
            container = self.container_of(server)
            user = account.get("inDocker", account["user"]) if container else account["user"]
            login = user, account["password"], account["database"]
            return ENGINES[account["engine"]](*login, *self.place_of(server), container.id if container else "")
        return None

    def valkey(self) -> KeyServer | None:
        for server in (each for each in self.stack["servers"] if each["port"] not in DATABASE_PORTS):
            return KeyServer(*self.place_of(server), server.get("password", ""))
        return None

    def container_of(self, server: ServerOfNode) -> Container | None:
        if self.containers is not None and server["names"][0] not in self.containers:
            raise Failed(f"Docker has no container for the service {server['names'][0]}")
        return None if self.containers is None else self.containers[server["names"][0]]

    def place_of(self, server: ServerOfNode) -> tuple[str, int]:
        if container := self.container_of(server):
            return container.ip, server.get("inside", server["port"])
        return server.get("host", "127.0.0.1"), server["port"]


def server_names(stack: StackDefinition) -> list[str]:
    """Returns the services of compose.yaml whose place the servers of the node take."""
    return [each["names"][0] for each in stack["servers"]]
