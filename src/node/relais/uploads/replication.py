"""The commands of /usr/local/lib/relais/files that run as the owner of the folders, with $STATE_DIRECTORY.

start CONFIGURATION   examines the folders once after each boot, then becomes Syncthing
flush CONFIGURATION   writes each changed file to the disk at once
"""

import os
import sys
from pathlib import Path

from relais.uploads.boot import current_boot
from relais.uploads.settings import Settings, read_settings


def main() -> None:
    """Each command imports its own modules: `flush` runs all the time."""
    match sys.argv[1:]:
        case ["start", configuration]:
            from relais.uploads.start import start_syncthing

            start_syncthing(_read_settings(configuration), current_boot())
        case ["flush", configuration]:
            from relais.uploads.flush import flush_forever

            flush_forever(_read_settings(configuration), current_boot())
        case _:
            sys.exit("Type: files start|flush CONFIGURATION")


def _read_settings(configuration: str) -> Settings:
    return read_settings(Path(configuration), Path(os.environ["STATE_DIRECTORY"]))
