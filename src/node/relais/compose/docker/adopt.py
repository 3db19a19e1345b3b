"""Takes a stack over from Docker, with its volumes, its database and its keys. For `relais adopt`.

The verbs of adopt-stack:
    rehearse NAME SERVICE [own-server]
                            copies all while Docker serves, tries the containers, and prints the pause to expect
    switch NAME             visitors wait, Docker's containers stop, all is copied again, and the stack may start
    back NAME               after a switch that has failed or was cut off: Docker serves again

In /var/lib/relais-stacks:
    NAME.docker    names the project. While it is there, the stack starts no container, and no visitor has used its data
    NAME.begun     these data are those of a rehearsal, and may be replaced
    NAME.untried   the trial has failed on the files of a server that was running, so the switch repeats it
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
import sys
import time

from relais.compose.docker.containers import Container, ask_page, containers_of
from relais.compose.docker.files import Files
from relais.compose.docker.keys import copy_keys
from relais.compose.docker.servers import Servers, server_names
from relais.compose.docker.tables import Postgresql, Server, compare_tables, copy_tables
from relais.compose.network import waiting
from relais.compose.places import ADOPTIONS
from relais.compose.retry import keep_trying
from relais.compose.servers.postgresql import ask, text
from relais.contracts.stack_definition import StackDefinition
from relais.system.addresses import is_local
from relais.system.files import remove, sync_path, write_file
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
        self.files = Files(name, self.stack)
        (self.port,) = (port["published"] for each in self.stack["containers"] for port in each["ports"])
        # Those of the stack: it releases the visitors when it answers.
        self.pause = f"relais_stack_{name}", held_port(self.port)

    def mark(self, kind: str) -> str:
        return f"{ADOPTIONS}/{self.name}.{kind}"

    def note(self, kind: str, content: str) -> None:
        write_file(self.mark(kind), content)

    # ---- The verbs ----
    def rehearse(self, service: str, *traits: str) -> None:
        containers = self.look()
        self.files.mount(containers)
        if not os.path.exists(self.mark("begun")):
            self.check_empty()
            self.files.check_room(containers)
            self.note("begun", "")
        report("copies the volumes")
        self.files.copy(containers, is_still=False)
        if self.files.mounts() and not self.files.is_mirrored:
            report("waits until the other nodes have the files")
            run(f"{PROGRAMS}/hand-over", "prepare", service)
        run(f"{PROGRAMS}/stack", "prepare", self.name)
        self.doubt_files()
        began = time.monotonic()
        self.files.copy(containers, is_still=False)
        self.copy_data(containers, is_still=False)
        try:
            self.try_containers()
            remove(self.mark("untried"))
        except Failed as why:
            if "own-server" not in traits:
                raise
            self.note("untried", "")
            report(f"{why}\nuntried")
        report(f"pause {time.monotonic() - began:.0f}")

    def switch(self) -> None:
        containers = self.look()
        if not os.path.exists(self.mark("begun")):
            raise Failed("There was no rehearsal")
        self.files.copy(containers, is_still=False)
        self.doubt_files()
        servers = server_names(self.stack)
        self.note("stopped", " ".join(each.id for each in containers.values() if each.runs))
        waiting.open_room(*self.pause, self.port)
        report("visitors wait")
        waiting.finish_requests(self.port)
        run("docker", "stop", *(each.id for name, each in containers.items() if name not in servers))
        self.files.copy(containers, is_still=True)
        # Before the tables are copied, because a trial may write to them.
        if os.path.exists(self.mark("untried")):
            self.try_containers()
        self.copy_data(containers, is_still=True)
        self.files.commit()
        run("sync", "-f", ADOPTIONS)
        # With `restart: always`, Docker would start them at the next boot.
        ids = [each.id for each in containers.values()]
        policies = {each.id: each.facts["HostConfig"]["RestartPolicy"]["Name"] or "no" for each in containers.values()}
        self.note("policies", json.dumps(policies))
        run("docker", "update", "--restart=no", *ids)
        os.rename(self.mark("docker"), self.mark("adopted"))
        # The stack starts now, so nothing after this may look like a failure.
        with contextlib.suppress(OSError):
            sync_path(ADOPTIONS)
            for kind in "begun", "untried", "stopped", "policies":
                remove(self.mark(kind))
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

    def check_empty(self) -> None:
        self.files.check_empty()
        own = Servers(self.stack)
        if (database := own.database()) and has_tables(database):
            raise Failed(f"The database {database.database} of the nodes has tables already. Dump it, and drop it")
        if (valkey := own.valkey()) and any(valkey.batches()):
            flush = f"valkey-cli -h {valkey.host} -p 6378 flushall"
            raise Failed(f"The Valkey of {self.name} has keys already. To delete them: {flush}")

    # ---- The copy ----
    def doubt_files(self) -> None:
        self.files.doubt(os.path.getmtime(self.mark("begun")))

    def try_containers(self) -> None:
        report("tries the containers with these data")
        run(f"{PROGRAMS}/stack", "rehearse", self.name)

    def copy_data(self, containers: dict[str, Container], *, is_still: bool) -> None:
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
