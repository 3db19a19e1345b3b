"""The commands. All run as the owner of the folders, with systemd's $STATE_DIRECTORY.

start CONFIGURATION   examines the folders once after each boot, then becomes Syncthing
flush CONFIGURATION   writes each changed file to the disk at once
leave|arrive CONFIGURATION FOLDER...   for hand-over: see takeover.py
"""

import os
import sys
from pathlib import Path

from relais_files.boot import current_boot
from relais_files.flush import flush_forever
from relais_files.settings import read_settings
from relais_files.start import start_syncthing
from relais_files.takeover import Takeover


def main(words: list[str]) -> None:
    """Runs one command."""
    match words:
        case ["start" | "flush" as command, configuration]:
            settings = read_settings(Path(configuration), Path(os.environ["STATE_DIRECTORY"]))
            (start_syncthing if command == "start" else flush_forever)(settings, current_boot())
        case ["leave" | "arrive" as command, configuration, *paths]:
            settings = read_settings(Path(configuration), Path(os.environ["STATE_DIRECTORY"]))
            for folder in settings.folders:
                if str(folder.path) in paths and folder.marker.is_dir():
                    takeover = Takeover(settings, folder, os.uname().nodename)
                    (takeover.leave if command == "leave" else takeover.arrive)()
        case _:
            sys.exit("Type: python3 -m relais_files start|flush|leave|arrive CONFIGURATION [FOLDER...]")


if __name__ == "__main__":
    main(sys.argv[1:])
