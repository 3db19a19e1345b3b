"""The commands of /usr/local/lib/relais/files.

state       prints how the copies of folders stand on this node, as JSON, for relais status
watch       notes what Syncthing forgets, wakes a folder whose disk is back, and sends alerts. A timer calls it
caught-up   fails, with the reason, until this node has learned from another one since its boot
guard       before Syncthing starts, as its user: checks that the folders are those that it knows

clean_versions.py and replication.py have further ones.
"""

import json
import sys


def main() -> None:
    """Each command imports its own modules: visitors wait for some."""
    task = sys.argv[1] if len(sys.argv) > 1 else ""
    if task == "state":
        from relais.uploads.watch import read_record, read_state

        print(json.dumps(read_state(read_record())))
    elif task == "watch":
        from relais.uploads.watch import watch

        watch()
    elif task in ("start", "flush"):
        from relais.uploads import replication

        replication.main()
    elif task == "clean-versions":
        from relais.uploads.clean_versions import clean

        clean(*sys.argv[2:])
    elif task == "guard":
        from relais.uploads.guard import guard

        guard()
    elif task == "caught-up":
        from relais.uploads.guard import why_behind

        if reason := why_behind():
            print(reason)
            sys.exit(1)
    else:
        sys.exit("relais: state, watch, caught-up, or guard")
