"""The program run-patroni: starts Patroni with the changes of this folder. See docs/decisions/postgresql.md."""

import os
from importlib import import_module

from relais.postgresql.patroni import debian_12, rewind, standbys, switchover


def main() -> None:
    # In another order, Patroni's own imports go round in a circle.
    server_class = import_module("patroni.postgresql").Postgresql
    ha_class = import_module("patroni.ha").Ha
    # For database-copy. Patroni takes its own variables out of the environment.
    os.environ["RELAIS_POSTGRESQL_BIN"] = os.environ.get("PATRONI_POSTGRESQL_BIN_DIR", "")
    if import_module("patroni.version").__version__.startswith("3.0."):
        debian_12.correct_lock()
        debian_12.correct_synchronous_mode()
    standbys.refuse_stale_primaries(ha_class)
    standbys.keep_standbys(ha_class, server_class)
    standbys.announce_restarts(ha_class)
    switchover.hurry_switchovers(ha_class, server_class)
    switchover.start_without_python(import_module("patroni.postgresql.postmaster"))
    rewind.guard_rewinds(ha_class, import_module("patroni.postgresql.rewind").Rewind)
    import_module("patroni.__main__").main()
