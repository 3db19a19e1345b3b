"""Which database this program is for. A second one has a program such as backups-postgresql, and that ending."""

import os
import re
import sys
from functools import cache

from relais.contracts.nightly import Settings
from relais.system.files import read_json
from relais.system.process import Failed

SUFFIX = next((each for each in ("-mariadb", "-postgresql") if sys.argv[0].endswith(each)), "")
SETTINGS = f"/etc/relais/backups{SUFFIX}.json"
UNIT = f"relais-backup{SUFFIX}"
# systemd.timer(5), Persistent=: the time of this file says when the timer last started a backup.
TIMER_STAMP = f"/var/lib/systemd/timers/stamp-{UNIT}.timer"
# It stands in SQL.
NODE = re.sub(r"[^\w.-]", "", os.uname().nodename, flags=re.ASCII)


@cache
def read_settings() -> Settings:
    """There are no defaults: they could delete backups that are to be kept for longer."""
    settings: Settings | None = read_json(SETTINGS)
    if settings is None:
        raise Failed(f"{SETTINGS} is missing. Run: relais apply")
    return settings
