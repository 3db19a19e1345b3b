"""
Looks after PostgreSQL on this node. Patroni keeps the copies, and decides which node accepts writes: docs/databases.md

  database watch           for as long as it runs: keeps the node attribute database-ready,
                           by which visitors find the node that accepts writes
  database state           prints how PostgreSQL is here, as JSON
  database hand-over NODE  makes that node accept writes, or any other one. The addresses follow
  database before-move, prepare-move, release, take   for a move that begins with an address
  database uses            prints something as long as requests of visitors use PostgreSQL
  database pause, resume   for maintenance: Patroni changes nothing
  database begin           for relais apply: Patroni takes over the PostgreSQL of this node, while it runs
  database begin-restart   for relais apply, after it: PostgreSQL starts again, so that the other nodes reach it
  database join            for relais apply: this node gets a copy, and keeps it up to date
  database settle          for relais apply: PostgreSQL and Patroni use the settings that are there now
  database make USER NAME  for relais apply: databases of that user, where there are none
  database position        for relais recover: prints how far the data of this node go
  database stand-aside     for relais recover: Patroni stops while another node begins again
  database follow          for relais recover: it starts, and follows that node
  database alone           for relais recover: this node goes on with what it has
  database keep            before Patroni starts: moves rows aside that no other node has
  database kept FOLDER     lists what is in such a folder;
                           with a database and a table, prints its rows as INSERT statements
  database catch-up        a new copy for this node, if it can't follow the others with the log that it has
  database upgrade…        for relais upgrade --database: the next version of PostgreSQL

The shell script `database` answers `take` and `uses` itself.
"""

import os
import sys
from importlib import import_module

from relais.system.output import log

# Module and function. Only that module is loaded: visitors wait for some of these.
VERBS = {
    "watch": ("watch.daemon", "watch"),
    "state": ("report", "print_report"),
    "begin": ("set_up", "begin"),
    "begin-restart": ("set_up", "begin_restart"),
    "join": ("set_up", "join"),
    "settle": ("set_up", "settle"),
    "hand-over": ("hand_over", "hand_over"),
    "before-move": ("hand_over", "before_move"),
    "prepare-move": ("hand_over", "prepare_move"),
    "release": ("hand_over", "release_primary"),
    "make": ("named_databases", "make"),
    "catch-up": ("catch_up", "catch_up"),
    "kept": ("kept_rows", "show_kept"),
    "position": ("position", "print_position"),
    "stand-aside": ("recovery", "stand_aside"),
    "follow": ("recovery", "follow"),
    "alone": ("recovery", "alone"),
    "keep": ("recovery", "keep"),
    "upgrade-room": ("upgrade.change", "upgrade_room"),
    "upgrade-check": ("upgrade.change", "upgrade_check"),
    "upgrade-aside": ("upgrade.change", "upgrade_aside"),
    "upgrade": ("upgrade.change", "upgrade"),
    "upgrade-now": ("upgrade.change", "upgrade_now"),
    "upgrade-undo": ("upgrade.change", "upgrade_undo"),
    "upgrade-follow": ("upgrade.finish", "upgrade_follow"),
    "upgrade-finish": ("upgrade.finish", "upgrade_finish"),
    "switch-over": ("hand_over", "switch_between"),
    "pause": ("set_up", "pause"),
    "resume": ("set_up", "resume"),
}


def main() -> None:
    if len(sys.argv) < 2 or sys.argv[1] not in VERBS:
        log(f"database {'|'.join(VERBS)}")
        sys.exit(64)
    # systemd starts it with the machine's own language, in which PostgreSQL's programs would answer.
    os.environ["LC_ALL"] = "C.UTF-8"
    module, function = VERBS[sys.argv[1]]
    getattr(import_module(f"relais.postgresql.{module}"), function)(*sys.argv[2:])
