"""The database servers whose backups this machine sends."""

from relais.offsite.engine import Engine, make_engines
from relais.offsite.mariadb import MariaDB
from relais.offsite.postgresql import PostgreSQL
from relais.offsite.state import SETTINGS

ENGINES: list[Engine] = make_engines(
    SETTINGS.get("engine"), SETTINGS.get("secondEngine"), {"mariadb": MariaDB, "postgresql": PostgreSQL}
)
