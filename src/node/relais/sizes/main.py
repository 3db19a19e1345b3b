"""Gives php-fpm and the database the sizes that fit the smaller node. See docs/databases.md

  sizes set LINE...         apply: stores the sizes, and gives them to the servers that run
  sizes write               before a server reads its settings: writes those that the admin has not set
  sizes before-php VERSION  the same, before that php-fpm starts
  sizes new-workers         replaces php-fpm's workers, each between two requests

The files are written again each time, so they follow the admin's settings and a new version of PHP.
"""

import os
import re
import sys
from contextlib import suppress

from relais.sizes import databases, php, workers
from relais.sizes.machine import ROOT, delete, put
from relais.system.files import read_or_empty
from relais.system.output import log
from relais.system.paths import SIZES_UNFINISHED
from relais.system.process import start

STORED = f"{ROOT}/var/lib/relais/sizes"


def main() -> None:
    try:
        match sys.argv[1:]:
            case ["write", *_]:
                write_all()
            case ["before-php", *words]:
                write_all()
                # php-fpm does not start while an older version listens there.
                if words[:1] == [php.find_version()]:
                    delete(ROOT + php.STATUS_SOCKET)
            case ["set", *lines]:
                set_sizes(lines)
            case ["new-workers", *_]:
                workers.renew_all()
            case _:
                log("sizes set|write|before-php|new-workers")
                sys.exit(64)
    except OSError as error:
        sys.exit(str(error))


def set_sizes(lines: list[str]) -> None:
    put(ROOT + SIZES_UNFINISHED, "\n")
    with suppress(OSError):
        os.mkdir(os.path.dirname(STORED), 0o700)
    put(STORED, "".join(f"{line}\n" for line in lines))
    write_all()
    if version := php.find_version():
        php.copy_drop_in(version)
    if start("systemctl", "daemon-reload").wait() != 0:
        sys.exit("systemctl daemon-reload has failed.")
    # First the connections that further workers need.
    databases.grow_mariadb()
    if version:
        workers.reload(version)
    delete(ROOT + SIZES_UNFINISHED)


def write_all() -> None:
    stored: dict[str, str] = dict(re.findall(r"^(\S+) (\S+)$", read_or_empty(STORED), re.M))
    sizes = {name: int(value) for name, value in stored.items() if value.isdecimal()}
    # A machine that was made smaller has Debian's sizes until the next apply.
    if read_memory_mb() < 0.7 * sizes.get("memory", 0):
        sizes = {}
    php.write_pool(sizes.get("workers", 0) if stored else None)
    databases.write_mariadb(sizes.get("database", 0), sizes.get("connections", 0))
    databases.write_postgresql(sizes.get("buffers", 0))


def read_memory_mb() -> int:
    found = re.search(r"^MemTotal:\s*(\d+)", read_or_empty(f"{ROOT}/proc/meminfo"), re.M)
    return int(found[1]) // 1024 if found else 0
