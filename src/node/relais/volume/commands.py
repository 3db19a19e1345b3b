"""The commands of /usr/local/lib/relais/volume.

  volume watch NAME             runs all the time, on both nodes
  volume take NAME [BYTES]      mounts it here, if this node's copy is complete. A new one gets room for BYTES
  volume release NAME           unmounts it, so that the other node can take it
  volume snapshot NAME FOLDER   shows this node's copy in that folder, prints a line, and ends with its input
  volume alone NAME             for DRBD: takes the other node out of the record
  volume recover NAME           for `relais recover`: this node's copy counts, unless a member has a complete one
  volume finish NAME            for the folders of a service, when its address is gone
  volume follow NAME            on the node that serves: binds the folders of the settings, and gives others back
  volume settle|adopt|adopted|borrow|return|lend NAME …   for `relais apply`: see bound/apply.py
  volume fill|switch|filled NAME   for `relais apply`: see switch.py
  volume room NAME BYTES, volume commit NAME   for `relais adopt`: see direct.py
"""

import os
import signal
import sys
from contextlib import suppress

from relais.system.output import log, report
from relais.volume import alone, direct, mount
from relais.volume.places import Volume

# drbd.conf(5), fence-peer: the other copy is outdated.
PEER_IS_OUTDATED = 4


def main() -> None:
    try:
        if not run_for_folders(*sys.argv[1:]):
            run_verb()
    except OSError as error:
        log(str(error))
        sys.exit(1)


def run_for_folders(verb: str = "", name: str = "", *words: str) -> bool:
    """Returns whether it is a verb for the volume of a service. Each loads only what it needs."""
    if verb in ("take", "release", "finish", "follow") and Volume(name).bound:
        from relais.volume.bound import following

        following.VERBS[verb](Volume(name))
    elif verb in ("settle", "adopt", "adopted", "borrow", "return", "lend"):
        from relais.volume.bound import apply

        apply.VERBS[verb](Volume(name), *words)
    else:
        return False
    return True


def run_verb() -> None:
    match sys.argv[1:]:
        case ["watch", name]:
            from relais.volume.watch import Watcher

            Watcher(Volume(name)).run()
        case ["take", name, *room]:
            mount.take(Volume(name), *map(int, room))
        case ["fill" | "switch" | "filled" as verb, name]:
            from relais.volume.switch import VERBS

            VERBS[verb](Volume(name))
        case ["room", name, room]:
            direct.make_room(Volume(name), int(room))
        case ["commit", name]:
            direct.commit(Volume(name))
        case ["release", name]:
            mount.release(Volume(name))
        case ["snapshot", name, folder]:
            show_snapshot(Volume(name), folder)
        case ["alone", name]:
            alone.go_alone(Volume(name))
            sys.exit(PEER_IS_OUTDATED)
        case ["recover", name]:
            alone.recover(Volume(name))
        case _:
            sys.exit(__doc__)


def show_snapshot(volume: Volume, folder: str) -> None:
    """Fails at its end if the snapshot was not valid until then."""
    # Backups have a low priority, and writes wait while the snapshot is made.
    with suppress(PermissionError):
        os.setpriority(os.PRIO_PROCESS, 0, 0)
    for each in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(each, lambda number, _: sys.exit(128 + number))
    with mount.mounted_snapshot(volume, folder):
        report(folder)
        sys.stdin.read()
