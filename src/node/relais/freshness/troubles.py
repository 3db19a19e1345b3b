"""Finds troubles that need an alert although the cluster goes on."""

import glob
import json
import os
import re
from collections.abc import Iterator
from typing import NamedTuple

from relais.freshness.notes import STATE
from relais.freshness.overdue import find_overdue
from relais.system.files import read_or_empty, write_file
from relais.system.locks import is_worked_on
from relais.system.paths import DATABASE, PROGRAMS, SETUP, VISITORS, address_started, server_state
from relais.system.process import Failed, attempt

MORE = "For details, run: relais status"
# A node that returns needs a while until its pages work.
UNFIT_S = 120
TABLES_UNKNOWN = "tables unknown"
DISK_TYPES = ("ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "jfs", "bcachefs", "tmpfs")


class Trouble(NamedTuple):
    key: str
    alert: str
    # The alert when it is over.
    end: str = ""
    # Whether one look is enough.
    is_certain: bool = False


def find_troubles() -> Iterator[Trouble]:
    host = read_or_empty("/proc/sys/kernel/hostname").partition("\n")[0]
    for name, _, _, what, _ in find_overdue():
        yield Trouble(name, f"{what} on {host} is late. {MORE}", f"{what} on {host} works again.")
    for mount, why in sorted(find_full_disks().items()):
        alert = f"The disk of {host} is full at {mount}: {why}. {MORE}"
        yield Trouble(f"disk {mount}", alert, f"The disk of {host} has room again at {mount}.")
    for path in filter(os.path.exists, read_or_empty(f"{STATE}/set-aside").split("\n")):
        yield Trouble(f"kept {path}", f"{host} has set data aside in {path}. {MORE}")
    for site in read_or_empty(os.environ.get("RELAIS_TROUBLE", f"{VISITORS}/trouble")).split():
        end = f"No further requests to {site} have failed. If it has few visitors, try it yourself."
        yield Trouble(f"visitors {site}", f"Visitors of {site} are not all served on {host}. {MORE}", end)
    if has_lost_rules():
        alert = f"Firewall rules of the cluster are gone on {host}. To restore them, run: relais apply"
        yield Trouble("firewall", alert, f"The firewall of {host} lets the cluster in again.")
    if fault := find_ingress_fault():
        alert = f"Visitors who come to {host} may get no answer: {fault}. {MORE}"
        yield Trouble("door", alert, f"Visitors who come to {host} are served again.")
    yield from find_takeover_troubles(host)
    yield from find_drift(host)
    yield from find_table_troubles(host)
    yield from find_unlogged_tables(host)


def find_takeover_troubles(host: str) -> Iterator[Trouble]:
    """By the files of the health checks: websites/health/watch.py. A node in standby has none."""
    uptime_s = float(read_or_empty("/proc/uptime").partition(" ")[0] or 0)
    has_visitors = bool(glob.glob(address_started("*")))
    for path in sorted(glob.glob(server_state("*-ready.seen"))):
        last = re.match(r" *(\d+) +(\w+) +(\d+) ", read_or_empty(path))
        if not last or uptime_s - int(last[1]) > 10 or is_worked_on():
            continue
        name = path.removeprefix(server_state("")).removesuffix("-ready.seen")
        # A page that writes has errors on PostgreSQL's standby.
        is_excused = last[2] == "well" or (last[2] == "errors" and os.path.exists("/etc/patroni/config.yml"))
        if not is_excused and uptime_s - int(last[3]) > UNFIT_S and not has_visitors:
            alert = f"{host} could not take over: {name} does not answer there as expected. {MORE}"
            yield Trouble(f"unfit {name}", alert, f"{name} answers on {host} again.")
        answers = read_or_empty(f"{path.removesuffix('.seen')}.answers")
        for node, site in re.findall(r"(?m)^refused \d+ (\S+) \w+://([^/\s]+)", answers):
            alert = f"{node} refuses visitors of {site}, whom {host} serves. {MORE}"
            yield Trouble(f"refused {node} {site}", alert, f"{node} and {host} no longer differ for {site}.")


def find_drift(host: str) -> Iterator[Trouble]:
    """The list is out of date on a node that has lost the address."""
    if glob.glob(address_started("*")):
        for node, left in json.loads(read_or_empty(f"{SETUP}/left") or "{}").items():
            example = left[0]["keys"][0]
            if left[0]["why"] == "homes":
                yield Trouble(f"homes {node}", f"{example} of {host} is not replicated to {node}. {MORE}")
            else:
                alert = f"{node} has not taken changes that were made on {host}, such as {example}. {MORE}"
                yield Trouble(f"drift {node}", alert)


def find_table_troubles(host: str) -> Iterator[Trouble]:
    """As `relais status` judges them: src/subjects/database/mariadb/tables/findings.ts."""
    program = os.environ.get("RELAIS_TABLES", f"{PROGRAMS}/tables")
    if not os.access(program, os.X_OK):
        return
    has_worked, output = ask(program, "troubles")
    if not has_worked:
        yield Trouble(TABLES_UNKNOWN, f"The tables of MariaDB on {host} can't be listed. {MORE}")
        return
    found, subject = dict(re.findall(r"^(\w+)\t(.+)$", output, re.M)), f"Tables of MariaDB on {host}"
    for kind, trouble, remedy, end in (
        ("differ", "differ from those of another node", MORE, "are the same as on the other nodes again"),
        ("unsafe", "are not replicated safely", "Run: relais tables convert", "are replicated safely again"),
    ):
        if kind in found:
            alert = f"{subject} {trouble}: {found[kind]}. {remedy}"
            yield Trouble(f"tables {kind}", alert, f"{subject} {end}.", is_certain=not is_worked_on())


def find_unlogged_tables(host: str) -> Iterator[Trouble]:
    """The node that accepts writes has them in its report: postgresql/watch/closer_look.py.

    A move ends this trouble here and begins it on the other node, so its end gets no alert.
    """
    report = read_or_empty(os.environ.get("RELAIS_POSTGRESQL_REPORT", f"{DATABASE}/closer.json"))
    if '"unlogged ' not in report:
        return
    needs = (re.match(r'unlogged ((?:"[^"]*")+|\S+) (.+)', each) for each in json.loads(report).get("needs", []))
    names = [f"{each[1]}.{each[2]}" for each in needs if each]
    listed = ", ".join([*names[:5], "..."] if len(names) > 5 else names)
    alert = f"Unlogged tables of PostgreSQL on {host} are not replicated: {listed}. {MORE}"
    yield Trouble("unlogged", alert, is_certain=True)


def find_ingress_fault() -> str | None:
    """In two places, as `relais status` judges it: src/subjects/door/findings.ts."""
    program = os.environ.get("RELAIS_DOOR", f"{PROGRAMS}/door")
    if not os.access(program, os.X_OK) or is_worked_on():
        return None
    _, report = ask(program, "report")
    if '"runs": true, "error": ""' not in report:
        return "it does not pass them on"
    return "the name server of the serving node does not answer there" if '"nameAnswers": false' in report else None


def find_full_disks() -> dict[str, str]:
    """Returns the reason by the mount point. As `relais status` judges them: src/work/status/findings/disk.ts."""
    _, output = ask("df", "-k", "--output=size,avail,itotal,iavail,target", "--", "/var", *list_mount_points())
    full = {}
    for size, free, inodes, free_inodes, mount in re.findall(r"(?m)^ *(\d+) +(\d+) +(\d+|-) +(\d+|-) +(/.*)$", output):
        if not re.match(r"/($|(var|srv|home|tmp|opt|usr)(/|$))", mount) or "\t" in mount:
            continue
        if int(size) > 16_000 and int(free) < 2048:
            full[mount] = "no program can write there"
        if inodes not in ("0", "-") and free_inodes == "0":
            full[mount] = "it has no inodes left for new files"
    return full


def list_mount_points() -> Iterator[str]:
    """proc(5). Those of containers are the host's again. The same as src/work/status/queries/disk-rooms.pl."""
    for mount, kind, options in re.findall(r"(?am)^\S+ (\S+) (\S+) (\S+)", read_or_empty("/proc/mounts")):
        is_ignored = re.search(r"^/(dev|run|sys|proc|boot)(/|$)|/containers?/|/docker/", mount)
        if kind in DISK_TYPES and not is_ignored and not re.match(r"ro\b", options):
            yield re.sub(r"\\([0-7]{3})", lambda code: chr(int(code[1], 8)), mount)


def has_lost_rules() -> bool:
    """Whether rules of relais that were there after the last apply are gone. Never while an apply runs."""
    try:
        applied_at = str(int(os.stat(f"{STATE}/applied.json").st_mtime))
    except OSError:
        return False
    if is_worked_on():
        return False
    has_worked, ruleset = ask("nft", "--stateless", "--terse", "list", "ruleset")
    if not has_worked:
        return False
    rules = {line.strip() for line in ruleset.split("\n") if 'comment "relais"' in line}
    noted_at, *before = read_or_empty(f"{STATE}/firewall-rules").rstrip("\n").split("\n")
    if noted_at != applied_at:
        write_file(f"{STATE}/firewall-rules", "".join(f"{line}\n" for line in (applied_at, *sorted(rules))))
        return False
    return not rules.issuperset(before)


def ask(*words: str) -> tuple[bool, str]:
    """Returns whether the program has succeeded, and its output. Names in it need not be UTF-8."""
    try:
        done = attempt(*words)
    except Failed:
        return False, ""
    return done.code == 0, done.stdout.decode(errors="surrogateescape")
