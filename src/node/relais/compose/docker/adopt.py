"""Takes a stack over from Docker, with its volumes, its database and its keys. For `relais adopt`.

The verbs of adopt-stack:
    rehearse NAME SERVICE   copies all while Docker serves, tries the containers, and prints the pause to expect
    switch NAME             visitors wait, Docker's containers stop, all is copied again, and the stack may start
    back NAME               after a switch that has failed or was cut off: Docker serves again

In /var/lib/relais-stacks:
    NAME.docker    names the project. While it is there, the stack starts no container, and no visitor has used its data
    NAME.begun     these data are those of a rehearsal, and may be replaced
    NAME.stopped   the containers that a switch has stopped
    NAME.policies  whether Docker started them at a boot
    NAME.here, NAME.folders   see src/subjects/compose/in-docker.ts
    NAME.adopted   was NAME.docker

Docker's volumes are only read.
"""

import contextlib
import fcntl
import json
import os
import shutil
import sys
import time

from relais.compose.docker.containers import Container, ask_page, containers_of
from relais.compose.docker.keys import copy_keys
from relais.compose.docker.servers import Servers, server_names
from relais.compose.docker.tables import Postgresql, Server, compare_tables, copy_tables
from relais.compose.network import waiting
from relais.compose.places import ADOPTIONS
from relais.compose.retry import keep_trying
from relais.compose.servers.postgresql import ask, text
from relais.contracts.stack_definition import StackDefinition
from relais.system.addresses import is_local
from relais.system.files import sync_path, write_file
from relais.system.output import report
from relais.system.paths import PROGRAMS, held_port
from relais.system.process import Failed, run

OWN_OF_MARIADB = ("mysql", "sys", "performance_schema")


class Adoption:
    def __init__(self, name: str) -> None:
        self.name = name
        with open(self.mark("docker")) as file:
            self.project = file.read().strip()
        with open(f"/etc/relais/stacks/{name}.json") as file:
            self.stack: StackDefinition = json.load(file)
        (self.port,) = (port["published"] for each in self.stack["containers"] for port in each["ports"])
        # Those of the stack: it releases the visitors when it answers.
        self.pause = f"relais_stack_{name}", held_port(self.port)

    def mark(self, kind: str) -> str:
        return f"{ADOPTIONS}/{self.name}.{kind}"

    def note(self, kind: str, content: str) -> None:
        write_file(self.mark(kind), content)

    # ---- The verbs ----
    def rehearse(self, service: str) -> None:
        containers = self.look()
        if not os.path.exists(self.mark("begun")):
            self.check_empty()
            check_room(list(self.folders(containers).values()))
            self.note("begun", "")
        report("copies the volumes")
        self.copy_files(containers, is_still=False)
        if self.folders(containers):
            report("waits until the other nodes have the files")
            run(f"{PROGRAMS}/hand-over", "prepare", service)
        run(f"{PROGRAMS}/stack", "prepare", self.name)
        began = time.monotonic()
        self.copy_data(containers, is_still=False)
        report("tries the containers with these data")
        run(f"{PROGRAMS}/stack", "rehearse", self.name)
        report(f"pause {time.monotonic() - began:.0f}")

    def switch(self) -> None:
        containers = self.look()
        if not os.path.exists(self.mark("begun")):
            raise Failed("There was no rehearsal")
        self.copy_files(containers, is_still=False)
        servers = server_names(self.stack)
        self.note("stopped", " ".join(each.id for each in containers.values() if each.runs))
        waiting.open_room(*self.pause, self.port)
        report("visitors wait")
        waiting.finish_requests(self.port)
        run("docker", "stop", *(each.id for name, each in containers.items() if name not in servers))
        self.copy_data(containers, is_still=True)
        run("sync", "-f", "/srv/volumes" if self.folders(containers) else ADOPTIONS)
        # With `restart: always`, Docker would start them at the next boot.
        ids = [each.id for each in containers.values()]
        policies = {each.id: each.facts["HostConfig"]["RestartPolicy"]["Name"] or "no" for each in containers.values()}
        self.note("policies", json.dumps(policies))
        run("docker", "update", "--restart=no", *ids)
        os.rename(self.mark("docker"), self.mark("adopted"))
        # The stack starts now, so nothing after this may look like a failure.
        with contextlib.suppress(OSError):
            sync_path(ADOPTIONS)
            for kind in "begun", "stopped", "policies":
                os.unlink(self.mark(kind))
            run("docker", "stop", *ids)

    def back(self) -> None:
        if not os.path.exists(self.mark("stopped")):
            return
        try:
            with contextlib.suppress(FileNotFoundError, ValueError), open(self.mark("policies")) as file:
                for each, policy in json.load(file).items():
                    run("docker", "update", f"--restart={policy}", each)
            with open(self.mark("stopped")) as file:
                run("docker", "start", *file.read().split())
            os.unlink(self.mark("stopped"))
            keep_trying(45, lambda: ask_page(self.stack, containers_of(self.project)))
        finally:
            waiting.release(*self.pause)

    # ---- What is there ----
    def look(self) -> dict[str, Container]:
        if not is_local(self.stack["addresses"][0]):
            raise Failed(f"{self.stack['addresses'][0]} is on another node. Move it here first, with relais move")
        containers = containers_of(self.project)
        if not any(each.runs for each in containers.values()):
            raise Failed(f"No container of {self.project} runs. Start them first, with docker compose start")
        if (database := Servers(self.stack, containers).database()) and (others := others_of(database, containers)):
            raise Failed(
                f"Docker's server also has {', '.join(others)}, and a stack gets only the database "
                f"{database.database}. Dump the others and drop them there"
            )
        return containers

    def folders(self, containers: dict[str, Container]) -> dict[str, str]:
        """Returns Docker's folder for each copied one of the stack."""
        found = {}
        for each in self.stack["containers"]:
            for mount in (mount for mount in each["mounts"] if mount["kind"] == "copied"):
                source = containers[each["name"]].source_of(mount["to"]) if each["name"] in containers else ""
                if not os.path.isdir(source):
                    raise Failed(f"In Docker, {each['name']} has no volume at {mount['to']}. Is it the same file?")
                below = f"/{mount['below']}" if "below" in mount else ""
                found[f"/srv/volumes/{self.name}/{mount['from']}"] = source.removesuffix(below)
        return found

    def check_empty(self) -> None:
        top, own = f"/srv/volumes/{self.name}", Servers(self.stack)
        mounts = (mount for each in self.stack["containers"] for mount in each["mounts"] if mount["kind"] == "copied")
        for folder in (f"{top}/{mount['from']}" for mount in mounts):
            if os.path.isdir(folder) and os.listdir(folder):
                raise Failed(f"{folder} has files already. To set them aside: mv -T {folder} {folder}.old")
        if (database := own.database()) and has_tables(database):
            raise Failed(f"The database {database.database} of the nodes has tables already. Dump it, and drop it")
        if (valkey := own.valkey()) and any(valkey.batches()):
            flush = f"valkey-cli -h {valkey.host} -p 6378 flushall"
            raise Failed(f"The Valkey of {self.name} has keys already. To delete them: {flush}")

    # ---- The copy ----
    def copy_files(self, containers: dict[str, Container], *, is_still: bool) -> None:
        owner = self.stack.get("owner")
        owners = [] if self.stack.get("keepsOwners") else [f"--chown={owner}:{owner}"]
        # Nanoseconds count, or a change in the second of the last copy would be missed. 24: a file has vanished.
        rsync = 'rsync --archive --no-D --numeric-ids --delete --modify-window=-1 "$@"'
        rsync += "" if is_still else " || [ $? = 24 ]"
        for target, source in self.folders(containers).items():
            if os.path.islink(target):
                raise Failed(f"{target} is a link")
            run("sh", "-c", rsync, "sh", *owners, f"{source}/", f"{target}/")

    def copy_data(self, containers: dict[str, Container], *, is_still: bool) -> None:
        self.copy_files(containers, is_still=is_still)
        docker, own = Servers(self.stack, containers), Servers(self.stack)
        if (source := docker.database()) and (target := own.database()):
            report(f"copies the database {source.database}")
            copy_tables(source, target)
            if is_still:
                report(f"{compare_tables(source, target)} rows are in both")
        if (keys := docker.valkey()) and (valkey := own.valkey()):
            report(f"{copy_keys(keys, valkey)} keys of Redis are copied")


def others_of(database: Server, containers: dict[str, Container]) -> list[str]:
    """The account sees no other database of MariaDB, but each is a folder."""
    if isinstance(database, Postgresql):
        return database.other_databases()
    top = next(each for each in containers.values() if each.id == database.container).source_of("/var/lib/mysql")
    own = (*OWN_OF_MARIADB, database.database.replace("-", "@002d").replace(".", "@002e"))
    folders = [each for each in os.scandir(top) if each.is_dir() and each.name not in own] if top else []
    return sorted(each.name for each in folders if any(name.endswith((".frm", ".ibd")) for name in os.listdir(each)))


def has_tables(database: Server) -> bool:
    """The account may not be there yet."""
    if isinstance(database, Postgresql):
        return ask(f"SELECT 1 FROM pg_database WHERE datname = {text(database.database)}") == "1" and bool(
            database.counts()
        )
    client = ("runuser", "-u", "mysql", "--", "mariadb", "--no-defaults", "--user=mysql", "-NBe")
    name = database.database.encode().hex()
    count = run(*client, f"SELECT COUNT(*) FROM information_schema.TABLES WHERE HEX(TABLE_SCHEMA) = '{name}'")
    return count.strip() != "0"


def check_room(sources: list[str]) -> None:
    """Docker's programs still need that disk."""
    if not sources:
        return
    needed = int(run("sh", "-c", 'du -scb "$@" 2>/dev/null | tail -n 1 | cut -f 1', "sh", *sources)) + 300_000_000
    if (free := shutil.disk_usage("/srv/volumes").free) < needed:
        raise Failed(f"The volumes need {needed // 10**6} MB in /srv/volumes, and {free // 10**6} MB are free")


def main() -> None:
    verb, name, *more = sys.argv[1:]
    try:
        with open(f"{ADOPTIONS}/{name}.docker") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            adoption = Adoption(name)
            if verb == "rehearse":
                adoption.back()
                adoption.rehearse(*more)
            else:
                {"switch": adoption.switch, "back": adoption.back}[verb]()
    except BlockingIOError:
        sys.exit(f"{name} is being adopted already")
    except OSError as why:
        if verb != "back" or os.path.exists(f"{ADOPTIONS}/{name}.docker"):
            sys.exit(str(why))
