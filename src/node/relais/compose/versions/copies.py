"""What a trial gets in the place of the real servers. Nothing that it does there lasts."""

import json
import os
import shutil
import sys
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress

from relais.compose.retry import keep_trying
from relais.contracts.stack_definition import SecondServers, Server
from relais.system import nftables
from relais.system.paths import RUN_PREFIX
from relais.system.process import DEVNULL, PIPE, Failed, Options, run, start

# Of the second database server, by the port of the real one.
SOCKETS = {3306: "/var/lib/relais-trial/socket", 5432: "/var/lib/relais-trial/.s.PGSQL.5432"}
OPT_OUT = "write under compose: trial: live"


@contextmanager
def with_copies(servers: list[Server], backup: str, program: list[str]) -> Iterator[dict[int, str]]:
    """Returns the socket of each copy, by the port of the real server."""
    with ExitStack() as running:
        if backup:
            running.enter_context(second_server(backup, program))
        ports = {each["port"]: each for each in servers}
        yield {port: SOCKETS.get(port) or running.enter_context(empty_valkey(each)) for port, each in ports.items()}


def read_second_server(suffix: str) -> list[str]:
    """Returns the program that relais has sent for this engine. It sends none in the apply that ends the backups."""
    programs: SecondServers = json.load(sys.stdin)
    return programs.get(suffix, [])


@contextmanager
def second_server(backup: str, program: list[str]) -> Iterator[None]:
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
    parent, prefix = os.path.split(f"{RUN_PREFIX}trial-")
    with tempfile.TemporaryDirectory(dir=parent, prefix=prefix) as folder:
        shutil.chown(folder, "nobody")
        settings = f'port 0\nunixsocket {folder}/socket\nsave ""\nrequirepass "{password}"\n'
        program, options = shutil.which("valkey-server") or "redis-server", Options("nobody", "nogroup", cwd=folder)
        with start(program, "-", stdin=PIPE, stdout=DEVNULL, options=options) as valkey:
            try:
                assert valkey.stdin
                with valkey.stdin:
                    valkey.stdin.write(settings.encode())
                keep_trying(30, lambda: check_socket(f"{folder}/socket"))
                yield f"{folder}/socket"
            finally:
                valkey.kill()


def check_socket(path: str) -> None:
    if not os.path.exists(path):
        raise Failed(f"An empty Valkey does not start. To try the new version with the real one instead, {OPT_OUT}")


def cut_off(service: str, bridge: str) -> None:
    """A mail or a payment of a trial would be repeated, because its record is thrown away."""
    new = f'iifname "{bridge}" ct state new'
    nftables.replace_table(
        table_of(service),
        f'chain to_others {{ type filter hook forward priority -20; {new} oifname != "{bridge}" reject; }}\n'
        f"chain to_node {{ type filter hook input priority -20; {new} reject; }}\n",
    )


def reconnect(service: str) -> None:
    with suppress(Failed):
        nftables.replace_table(table_of(service), "")


def table_of(service: str) -> str:
    return f"inet relais_stack_{service}_trial"
