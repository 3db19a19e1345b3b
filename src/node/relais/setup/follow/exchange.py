"""setup-follow send   on the node that serves, when a file has changed: tells each other node what it has
setup-follow take   on a spare, with that connection as standard input

They exchange lines of JSON, by TLS with the key of the nodes. After the sender's state, the spare asks for `jobs`,
`files` and `pages` as often as it needs, and ends with its `record`.
"""

import json
import os
import re
import shutil
import socket
import ssl
import sys
import tempfile
import time
from collections.abc import Collection
from contextlib import suppress
from typing import IO, Any, TypedDict

from relais.contracts.follow import Left, Settings
from relais.setup import carry
from relais.setup.follow import decide, jobs, packages, pages, take
from relais.setup.follow.state import HOME, Look, State, Wanted
from relais.system.addresses import find_held
from relais.system.files import read_json, remove, touch, write_file
from relais.system.locks import is_worked_on, locked
from relais.system.output import log
from relais.system.paths import SETUP
from relais.system.process import Failed, attempt, run, succeeds
from relais.system.repack import repack_all

KEYS = "/etc/relais/node-key"
# An editor and a deploy write several files.
QUIET_S = 5
MOST_BYTES = 1 << 30
# After this time, a change that could not be made is tried again. One that broke a page waits for another change.
RETRY_S = 900


class Record(TypedDict):
    """Both nodes have the same, unless one was restored or replaced."""

    id: str
    agreed: dict[str, str]


class Link:
    def __init__(self, plain: socket.socket, *, is_server: bool) -> None:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER if is_server else ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_REQUIRED
        context.load_cert_chain(f"{KEYS}/node.pem", f"{KEYS}/node.key")
        context.load_verify_locations(f"{KEYS}/node.pem")
        plain.settimeout(10)
        # A node that has lost its power sends no reset.
        plain.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
        for option in (socket.TCP_KEEPIDLE, socket.TCP_KEEPINTVL, socket.TCP_KEEPCNT):
            plain.setsockopt(socket.IPPROTO_TCP, option, 5)
        secured = context.wrap_socket(plain, server_side=is_server)
        secured.settimeout(3600)
        self.stream = secured.makefile("rwb")

    def send(self, **message: object) -> None:
        self.stream.write(json.dumps(message).encode() + b"\n")
        self.stream.flush()

    def receive(self) -> dict[str, Any]:
        if not (line := self.stream.readline()).endswith(b"\n"):
            raise Failed("the other node has ended the connection")
        return dict(json.loads(line))

    def receive_file(self, file: IO[bytes]) -> None:
        left = self.receive()["bytes"]
        if not 0 <= left <= min(MOST_BYTES, shutil.disk_usage(HOME).free // 4):
            raise Failed("they are too large")
        self.send()
        while left and (part := self.stream.read(min(left, 1 << 20))):
            left -= file.write(part)
        file.flush()


def main() -> None:
    settings: Settings = read_json("/etc/relais/follow.json")
    for folder in (SETUP, HOME):
        os.makedirs(folder, 0o700, exist_ok=True)
    try:
        with locked(f"{SETUP}/lock"):
            {"send": send, "take": follow}[sys.argv[1]](settings)
    except OSError as error:
        sys.exit(str(error))


def is_busy() -> bool:
    """relais changes one node after the other. apt's work counts when it is complete."""
    return is_worked_on() or os.path.exists("/var/lib/relais/upgrading") or succeeds("pgrep", "-x", "dpkg|apt|apt-get")


def record_file(node: str) -> str:
    return f"{HOME}/agreed-{node}.json"


# ---- On the node that serves ----
def send(settings: Settings) -> None:
    """The timer starts it again, unless `sent` is newer than each path in `watched`: changed.sh."""
    if not find_held([settings["address"]]) or is_busy():
        return
    take.go_back(settings)
    if set(pages.read_results().values()) - {"well"}:
        return
    touch(f"{SETUP}/sending")
    look = Look(settings)
    watched = look.list_watched()
    newest = max(os.lstat(path).st_ctime for path in watched)
    if 0 <= (age_s := time.time() - newest) < QUIET_S:
        time.sleep(QUIET_S - age_s)
        touch(f"{SETUP}/sending")
        watched = (look := Look(settings)).list_watched()
    state: State | None = None
    left: dict[str, list[Left]] = read_json(f"{SETUP}/left", {})
    is_complete = True
    for node, address in settings["nodes"].items():
        try:
            with socket.create_connection((address, settings["port"]), 3) as plain:
                link = Link(plain, is_server=False)
                if link.receive()["isReady"]:
                    state = state or look.read()
                    left[node] = serve(link, state, node, address, settings)
                    if homes := look.list_forgotten_homes():
                        left[node].append(Left(why="homes", keys=homes, detail=""))
                    continue
        except OSError as error:
            log(f"<7>{node}: {error}")
        is_complete = False
    if left := {node: each for node, each in left.items() if each and node in settings["nodes"]}:
        write_file(f"{SETUP}/left", json.dumps(left), is_durable=False)
    else:
        remove(f"{SETUP}/left")
    if is_complete:
        write_file(f"{SETUP}/watched", "".join(f"{path}\0" for path in watched), is_durable=False)
        os.rename(f"{SETUP}/sending", f"{SETUP}/sent")


def serve(link: Link, state: State, node: str, address: str, settings: Settings) -> list[Left]:
    record: Record | None = read_json(record_file(node))
    link.send(node=settings["node"], state=state, id=record and record["id"])
    while "record" not in (asked := link.receive()):
        if "pages" in asked:
            link.send(served=pages.ask(asked["pages"], address))
            continue
        if "jobs" in asked:
            services, refused = jobs.add_conditions(asked["jobs"], settings)
            link.send(services=services, refused=refused)
            continue
        with tempfile.TemporaryFile(dir=HOME) as file:
            repack_all(packages.FETCHED, asked["packages"])
            paths = [path for path in asked["files"] if os.path.lexists(path)]
            is_small = sum(os.lstat(path).st_size for path in paths) <= MOST_BYTES
            if is_small and carry.pack_into({"paths": paths, "whole": []}, file) > 0:
                raise Failed("a file has changed while it was read")
            packages.forget()
            link.send(bytes=os.fstat(file.fileno()).st_size if is_small else -1)
            if "record" in (asked := link.receive()):
                break
            file.seek(0)
            shutil.copyfileobj(file, link.stream)
            link.stream.flush()
    if asked["record"] != record:
        write_file(record_file(node), json.dumps(asked["record"]), mode=0o600)
    return list(asked["left"])


# ---- On a spare ----
def follow(settings: Settings) -> None:
    link = Link(socket.socket(fileno=os.dup(0)), is_server=True)
    # In standby, no server runs that could show a mistake.
    is_online = attempt("crm_standby", "--query", "--quiet").text.strip() == "off"
    link.send(isReady=(is_ready := is_online and not find_held([settings["address"]]) and not is_busy()))
    if not is_ready:
        return
    take.go_back(settings)
    own, heard = Look(settings).read(), link.receive()
    serving: State = heard["state"]
    own["skipped"] += [f"package:{name}" for name in run("apt-mark", "showhold").split()]
    record: Record | None = read_json(record_file(heard["node"]))
    is_known = record is not None and record["id"] == heard["id"] and own["debian"] == serving["debian"]
    agreed = decide.settle(own, serving, record["agreed"]) if record and is_known else decide.begin(own, serving)
    wanted, conflicts = decide.decide(own, serving, agreed)
    manual = [key for key in wanted if re.fullmatch(settings["manual"], key)]
    if new_jobs := {key: jobs.describe(key) for key in wanted if wanted[key] and jobs.is_job(key, settings)}:
        link.send(jobs=new_jobs)
        jobs.prepare((answer := link.receive())["services"], settings)
        manual += answer["refused"]
    wanted = {key: value for key, value in wanted.items() if key not in manual}
    left = [Left(why="conflict", keys=conflicts, detail=""), Left(why="manual", keys=manual, detail="")]
    refused, wanted = skip_refused(wanted)
    is_needed = not all(packages.is_incidental(key, own, serving, settings) for key in wanted)
    if is_needed and (failure := try_changes(link, wanted, own, serving, settings)):
        refused = [*refused, (time.time(), failure, wanted)]
    elif is_needed:
        own = Look(settings).read()
        agreed = decide.settle(own, serving, decide.note_taken(own, wanted, agreed))
    write_file(f"{SETUP}/refused", json.dumps(refused), is_durable=False)
    if not is_known or record is None or record["agreed"] != agreed:
        record = Record(id=os.urandom(8).hex(), agreed=dict(agreed))
    link.send(record=record, left=[each for each in (*left, *(each for _, each, _ in refused)) if each["keys"]])
    write_file(record_file(heard["node"]), json.dumps(record), mode=0o600)


Refusal = tuple[float, Left, dict[str, str | None]]


def skip_refused(wanted: Wanted) -> tuple[list[Refusal], dict[str, str | None]]:
    """Changes that have failed together are tried together again, as soon as one of them is different."""
    refused: list[Refusal] = [
        (at, failure, tried)
        for at, failure, tried in read_json(f"{SETUP}/refused", [])
        if tried.items() <= wanted.items() and (failure["why"] == "pages" or time.time() - at < RETRY_S)
    ]
    return refused, {key: value for key, value in wanted.items() if all(key not in tried for _, _, tried in refused)}


def try_changes(link: Link, wanted: Wanted, own: State, serving: State, settings: Settings) -> Left | None:
    def ask_outside(urls: Collection[str]) -> dict[str, int]:
        """If that node is gone, this one has its visitors, and its own checks decide."""
        with suppress(OSError):
            link.send(pages=list(urls))
            return dict(link.receive()["served"])
        return dict.fromkeys(urls, pages.SERVED)

    def fetch(names: list[str]) -> None:
        with tempfile.NamedTemporaryFile(dir=HOME) as debs:
            link.send(files=(files := [f"{packages.FETCHED}/{name}.deb" for name in names]), packages=names)
            link.receive_file(debs)
            take.unpack(files, debs.name)

    keys = [key for key in wanted if not packages.is_incidental(key, own, serving, settings)]
    keys = [packages.describe(key, own, serving) for key in keys]
    try:
        change = packages.plan(wanted, own, serving, fetch, settings)
        with tempfile.NamedTemporaryFile(dir=HOME) as archive:
            link.send(files=[key for key in wanted if key.startswith("/")], packages=[])
            link.receive_file(archive)
            before = pages.Pages(ask_outside)
            take.take(wanted, serving, archive.name, change, settings)
        if not (broken := before.find_broken()):
            take.finish(wanted)
            log(f"<5>took from the node that serves: {', '.join(keys[:20])}")
            return None
        failure = Left(why="pages", keys=keys, detail=broken)
    except OSError as error:
        failure = Left(why="failed", keys=keys, detail=" ".join(str(error).split())[-300:])
    log(f"<4>goes back, because of {failure['detail']}: {', '.join(keys[:20])}")
    take.go_back(settings)
    return failure
