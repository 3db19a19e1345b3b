"""Patroni gets a server that Debian has started so far. single.py gives it back."""

import json
import os
import re

from relais.postgresql.cluster import Cluster
from relais.postgresql.servers import Server
from relais.postgresql.settings import ENVIRONMENT, FORMER, Json
from relais.postgresql.shared_settings import listen
from relais.postgresql.steps import run_or_exit
from relais.system.files import write_file
from relais.system.process import Options


def hand_to_patroni(cluster: Cluster, server: Server) -> None:
    """Debian does not start it any more; Patroni finds it."""
    # Patroni keeps the admin's settings aside once. What is left of an earlier time would count more than those of now.
    conf, base = (f"{server.configuration}/{name}" for name in ("postgresql.conf", "postgresql.base.conf"))
    with open(conf) as file:
        if "overwritten by Patroni" not in file.read() and os.path.exists(base):
            os.remove(base)
    # pg_createcluster does not sync the settings that it writes.
    run_or_exit("sync", "--file-system", conf)
    keep_former(os.path.dirname(conf))
    write_as_owner(f"{server.configuration}/start.conf", "# relais: Patroni starts this server.\nmanual\n")
    write_environment(cluster, server, json.loads(cluster.stored("config") or "{}"))
    # When the server that Debian's unit started ends, the unit would stop the one that Patroni has started since
    # (systemd.service(5), ExecStop=).
    os.makedirs(unit_folder(server), exist_ok=True)
    write_file(f"{unit_folder(server)}/relais.conf", "[Service]\nExecStop=\n", is_durable=False)
    run_or_exit("systemctl", "daemon-reload")


def keep_former(folder: str) -> None:
    """Patroni writes them without comments. relais leave restores them."""
    os.makedirs(FORMER, exist_ok=True)
    for name in ("pg_hba.conf", "pg_ident.conf", "start.conf"):
        with open(f"{folder}/{name}") as file:
            text = file.read()
        if not re.search("overwritten by Patroni|^# relais: Patroni", text, re.M):
            write_file(f"{FORMER}/{name}", text)


def write_as_owner(path: str, text: str) -> None:
    """In a folder of the database's user, who could put a link there. Root would write where that leads."""
    owner = os.stat(os.path.dirname(path))
    words = ["sh", "-c", 'cat >"$1.new" && sync "$1.new" && mv -f "$1.new" "$1" && sync "${1%/*}"', "sh", path]
    run_or_exit(*words, stdin=text, options=Options(user=owner.st_uid, group=owner.st_gid))


def write_environment(cluster: Cluster, server: Server, config: Json) -> None:
    """Patroni's settings that relais knows only here."""
    write_file(
        ENVIRONMENT,
        f"PATRONI_POSTGRESQL_DATA_DIR={server.folder}\n"
        f"PATRONI_POSTGRESQL_CONFIG_DIR={server.configuration}\n"
        f"PATRONI_POSTGRESQL_BIN_DIR=/usr/lib/postgresql/{server.version}/bin\n"
        f"PATRONI_POSTGRESQL_LISTEN={listen(cluster, config)}\n",
    )


def unit_folder(server: Server) -> str:
    return f"/run/systemd/system/{server.unit}.d"
