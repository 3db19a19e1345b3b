"""Starts the next version of a stack before a visitor gets it: for its migration, or to see whether it answers."""

import os
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager

from relais.clients import podman
from relais.clients.volume import volume_snapshot
from relais.compose.servers.databases import prepare_database
from relais.compose.stack import Stack, has_containers, is_stopped
from relais.compose.versions.checks import check_database, check_next, check_renamed, keep_password
from relais.compose.versions.copies import OPT_OUT, cut_off, read_second_server, reconnect, with_copies
from relais.compose.versions.migrate import run_migration
from relais.compose.versions.new_version import make_backup, prepare_trial, try_page
from relais.system.paths import PROGRAMS, STACKS
from relais.system.process import Failed, succeeds

# Visitors would get errors while it migrates the real database at its start. So it does that while the old one serves.
LONG_START_S = 45


def migrate(service: str, name: str, command: str) -> None:
    old, stack = check_next(service)
    check_database(old.facts.get("account"), stack.facts.get("account"))
    keep_password(old.facts.get("account"), stack.facts)
    with removing(stack):
        sys.exit(run_migration(stack, name, command))


def try_next(service: str, *in_file: str) -> None:
    old, stack = check_next(service)
    if in_file and is_stopped(service):
        check_renamed(stack, in_file)
    if not has_containers(old):
        # It may publish other ports.
        stack.hold(is_held=True)
        return
    account = stack.facts.get("account")
    check_database(old.facts.get("account"), account)
    stack = next_to(old)
    # The second engine of a file has its name after that of the program.
    engine = account["engine"] if account else ""
    suffix = f"-{engine}" if os.path.exists(f"{PROGRAMS}/backups-{engine}") else ""
    backups, backup = f"{PROGRAMS}/backups{suffix}", ""
    has_backup = bool(engine) and os.path.exists(backups) and "HAS_BACKUP" not in os.environ
    second_server = read_second_server(suffix) if has_backup else []
    is_live = "isTriedLive" in stack.facts or (bool(engine) and not second_server)
    try:
        prepare_database(stack)
        backup = make_backup(backups) if has_backup else ""
        if not is_live:
            is_live = try_on_copies(next_to(old), backup, second_server) > LONG_START_S and bool(engine)
        if is_live:
            with snapshot_for(stack), removing(stack):
                try_page(stack)
    except Failed as why:
        kept = f" If the new one has changed tables, the backup {backup} has them as they were."
        again = "To fetch a corrected image with the same tag, change pulled: under compose:"
        raise Failed(f"{why}\nThe old version keeps running.{kept if is_live and backup else ''} {again}") from why
    if backup:
        succeeds(backups, "passed", backup, service)


def next_to(old: Stack) -> Stack:
    stack = Stack(old.service, is_trial=True)
    if "overlap" in stack.facts:
        prepare_trial(old, stack)
    keep_password(old.facts.get("account"), stack.facts)
    return stack


def try_on_copies(stack: Stack, backup: str, second_server: list[str]) -> float:
    with with_copies(stack.facts["servers"], backup, second_server) as sockets:
        stack.proxies.copies = sockets
        return rehearse(stack)


def rehearse(stack: Stack) -> float:
    """Returns the seconds that its start took."""
    with snapshot_for(stack), removing(stack):
        stack.set_up()
        is_cut_off, began = "isTriedLive" not in stack.facts, time.monotonic()
        if is_cut_off:
            cut_off(stack.service, stack.bridge)
        try:
            try_page(stack)
        except Failed as why:
            if is_cut_off:
                raise Failed(f"{why}\nIf it needs another machine at its start, {OPT_OUT}") from why
            raise
        return time.monotonic() - began


@contextmanager
def snapshot_for(stack: Stack) -> Iterator[None]:
    """A server would not start on files that the old version changes meanwhile."""
    if not stack.is_mirrored():
        yield
        return
    stack.volumes = f"{STACKS}/.snapshot-{stack.service}"
    with volume_snapshot(stack.service, stack.volumes):
        yield


@contextmanager
def removing(stack: Stack) -> Iterator[None]:
    """A trial that was killed has left its rules. They would cut off this one, and then the next user of its bridge."""
    if os.path.exists(stack.work):
        stack.remove()
    reconnect(stack.service)
    try:
        yield
    finally:
        stack.stop()
        stack.remove()
        reconnect(stack.service)
        podman.succeeds("network", "rm", stack.network)
