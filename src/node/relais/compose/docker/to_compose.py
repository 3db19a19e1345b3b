"""Hands a stack to Docker Compose, on a server that relais has left.

The volumes stay where they are. The database and the keys are copied into the containers that compose.yaml has for
them, while visitors wait. If anything fails, the stack continues as before.
"""

import contextlib
import glob
import importlib.util
import json
import os
import signal
import sys
import time

from relais.compose.docker.containers import ask_page, containers_of
from relais.compose.docker.keys import copy_keys
from relais.compose.docker.project import OWN_FILE, own_file, write_sources
from relais.compose.docker.servers import DATABASE_PORTS, Servers, server_names
from relais.compose.docker.tables import compare_tables, copy_tables
from relais.compose.network import waiting
from relais.compose.places import ADOPTIONS
from relais.compose.retry import keep_trying
from relais.contracts.stack_definition import StackDefinition
from relais.system.files import touch, write_file
from relais.system.output import report
from relais.system.paths import held_port
from relais.system.process import Failed, Options, run

DEFINITIONS = "/etc/site/stacks"
FOLDERS = "/srv/stacks"


class Handover:
    def __init__(self, name: str) -> None:
        self.name, self.folder = name, f"{FOLDERS}/{name}"
        self.unit, self.project = f"compose-{name}.service", f"site-{name.lower()}"
        self.stack: StackDefinition = json.loads(self.left("json"))
        self.pause = f"site_moving_{name}", f"/run/site-moving/{name}"

    def left(self, kind: str) -> str:
        with open(f"{DEFINITIONS}/{self.name}.{kind}") as file:
            return file.read()

    def compose(self, *words: str) -> str:
        options = Options(cwd=self.folder, env={**os.environ, "PWD": self.folder})
        return run("docker", "compose", *words, options=options)

    def check(self) -> None:
        """As long as that unit serves, no visitor has used what an earlier try has left in Docker."""
        if os.path.exists(f"{ADOPTIONS}/{self.name}.docker"):
            raise Failed(f"{self.name} was never adopted, so its former project in Docker still has its data")
        if run("systemctl", "show", "--value", "--property=UnitFileState", self.unit).strip() != "enabled":
            raise Failed(f"{self.unit} is not enabled. If Compose has the stack already, it is in {self.folder}")
        try:
            version = run("docker", "compose", "version", "--short").strip()
            run("docker", "ps", "--quiet")
        except Failed as why:
            raise Failed(f"{why}\nInstall Docker first: apt-get install docker.io docker-cli docker-compose") from why
        if [int(each) for each in version.lstrip("v").split(".")[:2]] < [2, 25]:
            raise Failed(f"This needs Docker Compose 2.25 or later, as Debian 13 has, and not {version}")
        if os.path.exists(f"{self.folder}.served"):
            raise Failed(f"Compose has run this stack before, and may have newer data. If not: rm {self.folder}.served")
        if os.path.exists(self.folder) and not os.path.exists(f"{self.folder}/{OWN_FILE}"):
            raise Failed(f"{self.folder} is in the way. Give it another name")

    def prepare(self) -> None:
        if any(each["port"] not in DATABASE_PORTS for each in self.stack["servers"]):
            install_client()
        os.makedirs(FOLDERS, exist_ok=True)
        # It has the passwords.
        os.makedirs(self.folder, 0o700, exist_ok=True)
        write_sources(self.folder, self.name, self.left("file").strip(), json.loads(self.left("sources")))
        project = json.loads(self.compose("config", "--format=json"))
        write_file(f"{self.folder}/{OWN_FILE}", own_file(self.name, self.stack, project))
        for each in self.stack["containers"]:
            image = project["services"][each["name"]].get("image") or f"{self.project}-{each['name']}"
            # Docker can't be given a digest as a name, so it asks the registry for such an image.
            if "@" not in image:
                report(f"gives Docker the image {image}")
                run("bash", "-c", 'set -o pipefail; podman save --quiet "$1" | docker load --quiet', "sh", each["pin"])
                run("docker", "tag", each["pin"], image)
                run("docker", "rmi", each["pin"])
        self.compose("create", "--no-build")
        if servers := server_names(self.stack):
            report(f"starts {', '.join(servers)}")
            self.compose("up", "--detach", "--no-deps", *servers)
            keep_trying(180, self.ask_servers)
            self.copy_data(is_still=False)

    def ask_servers(self) -> None:
        """The images accept TCP only when their first start is over."""
        servers = Servers(self.stack, containers_of(self.project))
        servers.valkey()
        if database := servers.database():
            database.ask("SELECT 1")

    def copy_data(self, *, is_still: bool) -> None:
        own, docker = Servers(self.stack), Servers(self.stack, containers_of(self.project))
        if (source := own.database()) and (target := docker.database()):
            report(f"copies the database {source.database}{'' if is_still else ', as a trial'}")
            copy_tables(source, target)
            if is_still:
                report(f"{compare_tables(source, target)} rows are in both")
        if (keys := own.valkey()) and (redis := docker.valkey()):
            report(f"{copy_keys(keys, redis)} keys of Valkey are copied")
            redis.ask_all([["SAVE"]])

    def list_ports(self) -> list[int]:
        return [port["published"] for each in self.stack["containers"] for port in each["ports"]]

    def hold_visitors(self) -> None:
        ports = self.list_ports()
        if "site" in self.stack:
            waiting.open_room(*self.pause, ports[0])
        elif ports:
            rule = f"fib daddr type local tcp dport {{ {', '.join(map(str, ports))} }} tcp flags syn drop"
            waiting.put_table(self.pause[0], f"type filter hook prerouting priority -400; {rule};")

    def switch(self) -> None:
        report("visitors wait")
        began = time.monotonic()
        try:
            self.hold_visitors()
            run("systemctl", "stop", self.unit)
            self.copy_data(is_still=True)
            run("systemctl", "disable", self.unit)
            self.compose("up", "--detach", "--no-build")
            keep_trying(180, lambda: ask_page(self.stack, containers_of(self.project)))
            touch(f"{self.folder}.served")
            run("sync", "-f", FOLDERS)
        except BaseException:
            self.compose("stop")
            run("systemctl", "enable", "--now", self.unit)
            # It holds them itself from then on.
            time.sleep(1)
            raise
        finally:
            waiting.release(*self.pause)
        report(f"visitors waited for {time.monotonic() - began:.0f} s")

    def hand_over(self) -> None:
        self.check()
        try:
            self.prepare()
            self.switch()
        except OSError as why:
            with contextlib.suppress(Failed):
                self.compose("stop")
            raise Failed(f"{why}\n{self.unit} continues as before.") from why
        # While it stopped, the stack has taken visitors into a room of its own, for a next start that will not come.
        for port in self.list_ports():
            with contextlib.suppress(Failed):
                waiting.release(f"relais_stack_{self.name}", held_port(port))
        with contextlib.suppress(Failed):
            run("systemctl", "disable", "--now", f"stack-valkey-{self.name}.service")
        report(f"Docker Compose runs {self.name} now, in {self.folder}.")
        if account := self.stack.get("account"):
            database = account["database"]
            report(f"The nightly backups do not have its new rows. The database {database} of this machine is")
            report("no longer used, and stays until you drop it.")


def install_client() -> None:
    if importlib.util.find_spec("redis"):
        return
    report("installs python3-redis, to copy the keys")
    options = Options(env={**os.environ, "DEBIAN_FRONTEND": "noninteractive"})
    try:
        run("apt-get", "-qq", "install", "--no-remove", "--no-install-recommends", "python3-redis", options=options)
    except Failed as why:
        raise Failed(f"{why}\nInstall it first: apt-get update && apt-get install python3-redis") from why
    importlib.invalidate_caches()


def main() -> None:
    words = sys.argv[1:]
    names = sorted(os.path.basename(each).removesuffix(".sources") for each in glob.glob(f"{DEFINITIONS}/*.sources"))
    if len(words) != 1 or words[0] not in names:
        sys.exit(f"Name one stack: {sys.argv[0]} {'|'.join(names)}")
    # It ends what it has begun, also if the login is lost.
    signal.signal(signal.SIGHUP, signal.SIG_IGN)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    try:
        Handover(words[0]).hand_over()
    except OSError as why:
        sys.exit(str(why))
