"""Made by relais: what a trial gets in the place of the real servers. Nothing that it does there lasts."""

import json
import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from typing import Any

from relais_stacks.programs import Failed, keep_trying, run

# Of the second database server, by the port of the real one.
SOCKETS = {3306: "/var/lib/relais-trial/socket", 5432: "/var/lib/relais-trial/.s.PGSQL.5432"}
OPT_OUT = "write under compose: trial: live"

Server = dict[str, Any]


@contextmanager
def with_copies(servers: list[Server], backup: str, suffix: str) -> Iterator[list[Server]]:
    """Returns the servers, each with the socket of its copy."""
    with ExitStack() as running:
        if backup:
            running.enter_context(second_server(backup, suffix))
        yield [
            {**each, "socket": SOCKETS.get(each["port"]) or running.enter_context(empty_valkey(each))}
            for each in servers
        ]


@contextmanager
def second_server(backup: str, suffix: str) -> Iterator[None]:
    """relais sends its program, for each engine."""
    program = json.load(sys.stdin)[suffix]
    print("starts a copy of the database", flush=True)
    try:
        run(*program, "start", backup)
    except Failed as why:
        raise Failed(f"{why}\nTo try the new version with the real database instead, {OPT_OUT}") from why
    try:
        yield
    finally:
        run(*program, "end")


@contextmanager
def empty_valkey(server: Server) -> Iterator[str]:
    password = "".join(f"\\x{byte:02x}" for byte in server.get("password", "").encode())
    with tempfile.TemporaryDirectory(dir="/run", prefix="relais-trial-") as folder:
        shutil.chown(folder, "nobody")
        settings = f'port 0\nunixsocket {folder}/socket\nsave ""\nrequirepass "{password}"\n'
        with subprocess.Popen(
            [shutil.which("valkey-server") or "redis-server", "-"],
            stdin=subprocess.PIPE,
            stdout=subprocess.DEVNULL,
            user="nobody",
            group="nogroup",
            extra_groups=[],
            cwd=folder,
        ) as valkey:
            try:
                assert valkey.stdin
                with valkey.stdin:
                    valkey.stdin.write(settings.encode())
                keep_trying(30, lambda: os.stat(f"{folder}/socket"))
                yield f"{folder}/socket"
            finally:
                valkey.kill()


@contextmanager
def cut_off(service: str, bridge: str) -> Iterator[None]:
    """A mail or a payment of a trial would be repeated, because its record is thrown away."""
    table, new = f"table inet relais_stack_{service}_trial", f'iifname "{bridge}" ct state new'
    chains = (
        f'chain to_others {{ type filter hook forward priority -20; {new} oifname != "{bridge}" reject; }}\n'
        f"chain to_node {{ type filter hook input priority -20; {new} reject; }}\n"
    )
    run("nft", "-f", "-", input=f"{table}\ndelete {table}\n{table} {{\n{chains}}}\n")
    try:
        yield
    except Failed as why:
        raise Failed(f"{why}\nIf it needs another machine at its start, {OPT_OUT}") from why
    finally:
        with suppress(Failed):
            run("nft", "-f", "-", input=f"delete {table}\n")
