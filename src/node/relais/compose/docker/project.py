"""Writes the folder in which `docker compose up` runs a stack with the data that it has here."""

import json
import os
import re
from typing import Any

from relais.compose.docker.servers import server_names
from relais.contracts.stack_definition import ContainerDefinition, StackDefinition
from relais.system.files import write_file
from relais.system.process import Failed

OWN_FILE = "compose.site.yaml"
OVERRIDES = [f"{name}.override.{end}" for name in ("compose", "docker-compose") for end in ("yml", "yaml")]
DATA_FOLDER = re.compile(r"/(data|var/lib/(postgresql|mysql)|bitnami)(/.*)?")


def write_sources(folder: str, name: str, main_file: str, sources: dict[str, str]) -> None:
    """`sources` are those of src/subjects/compose/sources.ts. The .env also names the project, and its last file."""
    texts = {at.removeprefix(f"{name}/compose").lstrip("/") or main_file: text for at, text in sources.items()}
    is_usual = re.fullmatch(r"(docker-)?compose\.ya?ml", main_file)
    override = [each for each in OVERRIDES if is_usual and each in texts][:1]
    listed = re.findall(r"""(?m)^\s*(?:export\s+)?COMPOSE_FILE\s*=\s*["']?([^"'\s#]+)""", texts.get(".env", ""))
    files = listed[-1:] if listed and is_usual else [main_file, *override]
    lines = [f"COMPOSE_PROJECT_NAME=site-{name.lower()}", f"COMPOSE_FILE={':'.join([*files, OWN_FILE])}"]
    texts[".env"] = "\n".join([texts.get(".env", ""), "# Added by relais, which has left.", *lines, ""]).lstrip("\n")
    for file, text in {**texts, OWN_FILE: "services: {}\n"}.items():
        path = os.path.normpath(f"{folder}/{file}")
        if not path.startswith(f"{folder}/"):
            raise Failed(f"The stack needs {file}, which is outside of the folder of its compose.yaml")
        os.makedirs(os.path.dirname(path), exist_ok=True)
        write_file(path, text, mode=0o755 if text.startswith("#!") else 0o644)


def own_file(name: str, stack: StackDefinition, project: dict[str, Any]) -> str:
    """Returns what differs from the admin's files. `project` is these, as `docker compose config` prints them."""
    containers, servers = {each["name"]: each for each in stack["containers"]}, server_names(stack)
    lines = ["# Set up by relais, which has left: the ports, and where the data are.", "services:"]
    volumes = []
    for service, written in project["services"].items():
        if service in containers:
            fields = of_program(name, containers[service])
        elif service in servers:
            # New ones: a volume that the file names may be here from the time before relais.
            targets = [each["target"] for each in written.get("volumes", []) if DATA_FOLDER.fullmatch(each["target"])]
            new = [{"type": "volume", "source": f"site-{service}-{at}", "target": to} for at, to in enumerate(targets)]
            volumes += [each["source"] for each in new]
            fields = {"volumes": new, "ports": []}
        else:
            fields = {"profiles": ["left-out"]}
        is_lasting = service in servers or (service in containers and containers[service]["ports"])
        if is_lasting and written.get("restart", "no") == "no":
            fields["restart"] = "unless-stopped"
        needs = {other: how for other, how in written.get("depends_on", {}).items() if other in (*containers, *servers)}
        if needs != written.get("depends_on", {}):
            fields["depends_on"] = needs
        lines.append(f"  {service}:")
        for key, value in fields.items():
            # Without this tag, Compose would add to what the admin's file has.
            tag = "!override " * (key in ("ports", "profiles", "depends_on"))
            lines.append(f"    {key}: {tag}{json.dumps(value).replace('$', '$$')}")
    return "\n".join([*lines, f"volumes: {json.dumps({each: {} for each in volumes})}", ""])


def of_program(name: str, container: ContainerDefinition) -> dict[str, Any]:
    tops = {"copied": f"/srv/volumes/{name}", "cache": f"/var/cache/relais-stacks/{name}"}
    volumes = [
        f"{tops[each['kind']]}/{each['from']}/{each.get('below', '')}".rstrip("/")
        + f":{each['to']}{':ro' * each['isReadOnly']}"
        for each in container["mounts"]
        if each["kind"] in tops
    ]
    published = [*container["ports"], *container.get("further", [])]
    ports = ["{ip}:{published}:{target}/{protocol}".format(**each).lstrip(":") for each in published]
    users = [each.removeprefix("--user=") for each in container["options"] if each.startswith("--user=")]
    return {"volumes": volumes, "ports": ports, **({"user": users[-1]} if users else {})}
