"""Sees to it that no row of MariaDB is on one node only. See docs/databases.md

  tables list                    prints as JSON the tables that Galera does not replicate safely
  tables troubles                for alerts: prints these tables, and those that differ between the nodes
  tables convert-alone FILE...   first apply: converts tables to InnoDB on a server without Galera

These have to run on all nodes at the same time, as `relais tables` and the timer do it:
  tables convert FROM FILE...    converts tables to InnoDB, with the rows of the node FROM, which may be empty
  tables auto SINCE              the same for all that were not tried yet, as relais-database.service does it
  tables compare                 compares all InnoDB tables
  tables weekly                  the same, unless they were equal in the last week

Alerts run `troubles` often, so the other verbs import their modules themselves.
"""

import os
import signal
import sys
import time
from collections.abc import Callable
from contextlib import suppress

from relais.clients.mariadb_tables import describe_tables, list_unconverted, list_unsafe, read_names
from relais.contracts.mariadb_tables import UnsafeTable
from relais.mariadb_tools.program import Refused, describe, print_json, run_verb
from relais.mariadb_tools.tables.disk import COMPARISON, find_data_folder, read_lines
from relais.system.output import log, report
from relais.system.paths import DATABASE

MOST_NAMES = 5


def main() -> None:
    verbs: dict[str, Callable[..., None]] = {
        "auto": convert_untried,
        "compare": compare_now,
        "convert": convert_named,
        "convert-alone": convert_before_galera,
        "list": print_unsafe,
        "troubles": print_troubles,
        "weekly": compare_weekly,
    }
    verb = verbs.get("".join(sys.argv[1:2]))
    if verb is None:
        log(f"tables {'|'.join(verbs)}")
        sys.exit(64)
    for each in signal.SIGHUP, signal.SIGINT, signal.SIGTERM:
        signal.signal(each, interrupt)
    run_verb(verb, sys.argv[2:])


def interrupt(*_: object) -> None:
    raise Refused("It was interrupted")


def print_unsafe() -> None:
    tables = list_unsafe(find_data_folder())
    names = read_names([each.file for each in tables])
    print_json([UnsafeTable(file=each.file, name=names[each.file], engine=each.engine) for each in tables])


def print_troubles() -> None:
    folder = find_data_folder()
    # The watcher converts a new table within seconds, which is no reason for an alert.
    pending = list_unconverted(folder) if os.path.exists(f"{DATABASE}.json") else []
    recent = {each.file for each in pending if abs(time.time() - each.defined_at) < 300}
    if unsafe := [each for each in list_unsafe(folder) if each.file not in recent]:
        report(f"unsafe\t{describe_tables(unsafe)}")
    if differing := read_lines(COMPARISON):
        report(f"differ\t{', '.join(differing[:MOST_NAMES])}")


def convert_before_galera(*files: str) -> None:
    from relais.mariadb_tools.tables.convert import convert_alone

    convert_alone(files)


def convert_named(source: str = "", *files: str) -> None:
    from relais.mariadb_tools.tables.convert import Converter
    from relais.mariadb_tools.tables.group import together

    with together("convert", 90) as group:
        result = Converter(group, source).convert(files)
    print_json(result)


def convert_untried(since: str = "") -> None:
    from relais.mariadb_tools.tables.convert import convert_automatically
    from relais.mariadb_tools.tables.group import together

    with together("auto", 25) as group:
        convert_automatically(group, float(since or 0))


def compare_now() -> None:
    print_comparison(patience_s=90)


def compare_weekly() -> None:
    """The timer starts it every night, so that one that failed is tried again. An alert follows if that lasts."""
    from relais.mariadb_tools.tables.compare import set_freshness_check

    set_freshness_check("begin")
    with suppress(OSError):
        if abs(time.time() - os.path.getmtime(COMPARISON)) < 6.5 * 86400 and not read_lines(COMPARISON):
            return
    try:
        print_comparison(patience_s=300)
    except (Refused, OSError) as error:
        log(describe(error))


def print_comparison(patience_s: float) -> None:
    from relais.mariadb_tools.tables.compare import compare
    from relais.mariadb_tools.tables.group import together

    with together("compare", patience_s) as group:
        result = compare(group)
    print_json(result)
