"""Asks Docker about the containers of a project of Compose."""

import json
from dataclasses import dataclass
from typing import Any
from urllib.parse import urlsplit

from relais.compose.network.pages import read_status
from relais.contracts.stack_definition import StackDefinition
from relais.system.process import Failed, run


@dataclass
class Container:
    # As `docker inspect` prints it.
    facts: dict[str, Any]

    @property
    def id(self) -> str:
        return str(self.facts["Id"])

    @property
    def runs(self) -> bool:
        return bool(self.facts["State"]["Running"])

    @property
    def ip(self) -> str:
        """The machine reaches it there, whatever is published."""
        found = [each["IPAddress"] for each in self.facts["NetworkSettings"]["Networks"].values() if each["IPAddress"]]
        if not found:
            raise Failed(f"The container {self.facts['Name'].lstrip('/')} does not run")
        return str(found[0])

    def source_of(self, inner: str) -> str:
        """Returns the path on the machine for a volume, or an empty text."""
        mounts = (each for each in self.facts["Mounts"] if each["Destination"].rstrip("/") == inner)
        return str(next((each.get("Source", "") for each in mounts), ""))


def containers_of(project: str) -> dict[str, Container]:
    """The keys are their services. Those of `docker compose run` are left out."""
    labels = (f"com.docker.compose.project={project}", "com.docker.compose.oneoff=False")
    ids = run("docker", "ps", "--all", "--quiet", *(f"--filter=label={each}" for each in labels)).split()
    found: dict[str, Container] = {}
    for each in json.loads(run("docker", "inspect", *ids)) if ids else []:
        service = each["Config"]["Labels"]["com.docker.compose.service"]
        if service in found:
            raise Failed(f"Docker has several containers for {service} of {project}, and relais runs each service once")
        found[service] = Container(each)
    return found


def ask_page(stack: StackDefinition, containers: dict[str, Container]) -> None:
    """Asks the container itself, because visitors are held at its port. Raises unless it answers."""
    page = urlsplit(stack.get("page") or "")
    published = page.port or (443 if page.scheme == "https" else 80)
    for each in stack["containers"] if page.scheme else []:
        for port in (port for port in each["ports"] if port["published"] == published):
            try:
                status = read_status(page, containers[each["name"]].ip, port["target"])
            except Failed as error:
                raise Failed(f"{each['name']} gives no answer: {error}") from error
            if status >= 500:
                raise Failed(f"{each['name']} answers with {status}")
