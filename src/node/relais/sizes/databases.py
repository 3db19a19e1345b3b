"""The sizes of MariaDB and PostgreSQL. A plan reads the admin's own in the same way: src/subjects/sizes/look.pl."""

import glob
import os
import re

from relais.clients.mariadb import run_sql
from relais.sizes.machine import NOTICE, ROOT, put, read_output
from relais.system.files import read_or_empty
from relais.system.output import report
from relais.system.process import succeeds

MARIADB_FILE = f"{ROOT}/etc/mysql/conf.d/relais-sizes.cnf"


# ---- PostgreSQL ----
def write_postgresql(buffers_mb: int) -> None:
    """The server that Patroni runs reads it at its next start."""
    environment = read_or_empty(f"{ROOT}/etc/relais/database/patroni.env")
    found = re.search(r"^PATRONI_POSTGRESQL_CONFIG_DIR=(.+)$", environment, re.M)
    if not found or not os.path.exists(f"{ROOT}{found[1]}/conf.d"):
        return
    folder, user = ROOT + found[1], os.geteuid()
    text = f"# {NOTICE}\nshared_buffers = {buffers_mb}MB\n" if buffers_mb and not has_own_buffers(folder) else ""
    # The folder's owner could have put a link there.
    os.seteuid(os.stat(f"{folder}/conf.d").st_uid)
    try:
        put(f"{folder}/conf.d/relais-sizes.conf", text)
    finally:
        os.seteuid(user)


def has_own_buffers(folder: str) -> bool:
    """pg_createcluster writes 128MB. Patroni's file and ALTER SYSTEM win anyway."""
    included = [path for path in glob.glob(f"{folder}/conf.d/*.conf") if not path.endswith("/relais-sizes.conf")]
    return any(
        value != "128MB"
        for path in (f"{folder}/postgresql.base.conf", *included, f"{folder}/postgresql.conf")
        for value in re.findall(r"^\s*shared_buffers\s*=?\s*'?([\w ]*\w)", read_or_empty(path), re.M | re.I | re.A)
    )


# ---- MariaDB ----
def write_mariadb(buffers_mb: int, connections: int) -> None:
    if not os.path.isdir(os.path.dirname(MARIADB_FILE)):
        return
    text = ""
    if buffers_mb:
        sizes, own = {"innodb_buffer_pool_size": f"{buffers_mb}M", "max_connections": connections}, list_own_options()
        lines = "".join(f"{name}={value}\n" for name, value in sizes.items() if name not in own)
        text = f"# {NOTICE}\n[mysqld]\n{lines}"
    put(MARIADB_FILE, text)


def list_own_options() -> set[str]:
    """Returns the names of those that relais has not set. Debian sets no sizes."""
    options = read_output("my_print_defaults", "--mysqld").split("\n")
    for ours in set(re.findall(r"^\w+=.*$", read_or_empty(MARIADB_FILE), re.M)):
        if f"--{ours}" in options:
            options.remove(f"--{ours}")
    found = (re.match(r"--(?:loose[-_])?([\w-]+)=\S", option) for option in options)
    return {each[1].replace("-", "_") for each in found if each}


def grow_mariadb() -> None:
    """Sizes only grow: a buffer pool that shrinks can hold up all statements. The next start has the exact ones."""
    if not succeeds("systemctl", "is-active", "--quiet", "mariadb.service"):
        return
    for name, size in sorted(dict(re.findall(r"^(\w+)=(\w+)$", read_or_empty(MARIADB_FILE), re.M | re.A)).items()):
        value = int(size[:-1]) << 20 if re.fullmatch("[0-9]+M", size) else size
        is_smaller = f"SELECT @@GLOBAL.{name} < {value}"
        if "1" in run_sql(is_smaller).output.split("\n"):
            run_sql(f"SET GLOBAL {name} = {value}", limit_s=60)
        # Some releases can't grow beyond the size of their start: innodb_buffer_pool_size_max.
        if "1" in run_sql(is_smaller).output.split("\n"):
            report(f"MariaDB gets {name}={size} at its next start.")
