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
def with_copies(servers: list[Server], backup: str, suffix: str) -> Iterator[dict[int, str]]:
    """Returns the socket of each copy, by the port of the real server."""
    with ExitStack() as running:
        if backup:
            running.enter_context(second_server(backup, suffix))
        ports = {each["port"]: each for each in servers}
        yield {port: SOCKETS.get(port) or running.enter_context(empty_valkey(each)) for port, each in ports.items()}


@contextmanager
def second_server(backup: str, suffix: str) -> Iterator[None]:
    """relais sends its program, for each engine."""
    programs: SecondServers = json.load(sys.stdin)
    program = programs[suffix]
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
                keep_trying(30, lambda: os.stat(f"{folder}/socket"))
                yield f"{folder}/socket"
            finally:
                valkey.kill()


@contextmanager
def cut_off(service: str, bridge: str) -> Iterator[None]:
    """A mail or a payment of a trial would be repeated, because its record is thrown away."""
    table, new = f"inet relais_stack_{service}_trial", f'iifname "{bridge}" ct state new'
    chains = (
        f'chain to_others {{ type filter hook forward priority -20; {new} oifname != "{bridge}" reject; }}\n'
        f"chain to_node {{ type filter hook input priority -20; {new} reject; }}\n"
    )
    nftables.replace_table(table, chains)
    try:
        yield
    except Failed as why:
        raise Failed(f"{why}\nIf it needs another machine at its start, {OPT_OUT}") from why
    finally:
        with suppress(Failed):
            nftables.replace_table(table, "")
