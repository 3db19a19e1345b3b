"""Whether the replicated folders of this node can be trusted."""

import json
import os
import pwd
import shutil

from relais.system import paths
from relais.system.files import write_file
from relais.system.output import log
from relais.uploads import copies


def guard() -> None:
    """What a folder from a backup lacks would count as deleted, on all nodes.

    Without its marker Syncthing leaves it alone, and relais apply has it filled.
    """
    # The user of containers may have the number of another account. systemd sets the name that the unit has.
    name = os.environ.get("USER", "")
    user = name if name.startswith("compose-") else pwd.getpwuid(os.getuid()).pw_name
    file = f"{copies.STATES}/{user}/markers.json"
    known = copies.read_note(file)
    for folder in [folder for owner, folders, _ in copies.list_copies() if owner == user for folder in folders]:
        marker = copies.identify_marker(folder)
        if marker and known.setdefault(folder, marker) != marker:
            log(f"{folder} is not the folder that was copied before: it came from a backup, or is on another disk.")
            shutil.rmtree(f"{folder}/.stfolder")
    write_file(file, json.dumps(known))


def why_behind() -> str:
    """Returns '' once each user's Syncthing has learned from another node since the boot."""
    for user, folders, _ in copies.list_copies():
        if not os.path.exists(paths.syncthing_socket(user)):
            return f"{', '.join(folders)} is not copied: relais-files@{user}.service does not run"
        if os.path.exists(f"{copies.STATES}/{user}/behind"):
            return f"{', '.join(folders)} was not compared with another node's since the boot"
    return ""
