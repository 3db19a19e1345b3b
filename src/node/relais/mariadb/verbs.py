"""
Looks after MariaDB on this node, one member of the group that has the data (Galera). See docs/databases.md

For an admin:
  database state              prints how MariaDB is here, as JSON, and what makes visitors wait: see server.py
  database sql TEXT           runs statements, whatever password MariaDB's root has
  database kept FOLDER        prints as SQL the rows of data that were kept, and that the database does not have
  database copy-again         sets the data of this node aside, and gets a full copy from another node

For systemd:
  database watch              looks every second, for as long as it runs. Keeps the node attribute database-ready,
                              by which visitors find a node that takes writes
  database keep               before MariaDB starts: a full copy of another node's data would delete what only this
                              one has
  database leave              before MariaDB stops: the service's address goes to a node that takes writes
  database stopped            after it has stopped, or died

For relais:
  database begin              apply: makes a new group of the data that are here
  database join [HISTORY...]  apply: has this node get a copy, and waits for it.
                              Refuses where the node has data of another history than these
  database restart            apply: with other settings, while visitors are on another node
  database convert            apply: waits until the nodes have converted their tables to InnoDB
  database hand-over [NODE]   planned work: waits until another node, or that one, has all data
  database pause, resume      maintenance mode: nothing here needs it
  database position           recover: prints how far the data of this node go
  database alone              recover: continues with the data that are here, since the other nodes are lost for good
"""

import sys
from importlib import import_module

from relais.system.output import log

# Module, function, and how many words it takes at most. Only that module is loaded: a takeover waits for some of these.
VERBS: dict[str, tuple[str, str, int | None]] = {
    "state": ("report", "print_report", 0),
    "sql": ("sql", "print_reply", 1),
    "kept": ("kept_rows", "print_missing", None),
    "copy-again": ("apply", "copy_again", 0),
    "watch": ("watch.daemon", "watch", 0),
    "keep": ("before_start", "keep", 0),
    "leave": ("stop", "leave", 0),
    "stopped": ("stop", "note_stop", 0),
    "begin": ("apply", "begin", 0),
    "join": ("apply", "join", None),
    "restart": ("apply", "restart", 0),
    "convert": ("hand_over", "await_conversion", 0),
    "hand-over": ("hand_over", "hand_over", 1),
    "pause": ("verbs", "do_nothing", 0),
    "resume": ("verbs", "do_nothing", 0),
    "position": ("position", "main", 0),
    "alone": ("apply", "alone", 0),
}


def main() -> None:
    if len(sys.argv) < 2 or sys.argv[1] not in VERBS:
        log(f"database {'|'.join(sorted(VERBS))}")
        sys.exit(64)
    for stream in sys.stdout, sys.stderr:
        # It is None if the caller has closed it.
        if hasattr(stream, "reconfigure"):
            stream.reconfigure(errors="surrogateescape")
    module, function, most_words = VERBS[sys.argv[1]]
    try:
        getattr(import_module(f"relais.mariadb.{module}"), function)(*sys.argv[2:][:most_words])
    except OSError as error:
        log(str(error))
        sys.exit(255)


def do_nothing() -> None:
    pass
