"""The commands of /usr/local/lib/relais/hand-over.

send [FOLDER…]      before the address leaves this node: most goes over while visitors are served
leave [FOLDER…]     while they wait: the last snapshots and files go over
left [FOLDER…]      after it has left: what late requests wrote goes over
arrive [FOLDER…]    before it comes to this node: the newest snapshots are put in place
first NODE…         before it starts for the first time: these nodes get the databases that only this one has
prepare SERVICE…    for relais: waits until the other nodes have all, while visitors are served
watch               runs all the time

The first four are steps of hand_over/order.py, which has the address in OCF_RESKEY_ip, and limits their time.
"""

import os
import sys

from relais.system import paths
from relais.system.addresses import is_local
from relais.system.files import remove
from relais.uploads.hand_over.owners import list_owned


def main() -> None:
    """Each command imports its own modules: visitors wait for some."""
    verb, *words = sys.argv[1:] or [""]
    os.chdir("/")
    if verb in ("first", "prepare", "watch"):
        from relais.uploads.hand_over import ready

        getattr(ready, verb)(*words)
    elif verb in ("send", "leave", "left", "arrive"):
        take_step(verb, os.environ.get("OCF_RESKEY_ip", ""), words)  # noqa: SIM112
    else:
        sys.exit(__doc__)


def take_step(verb: str, address: str, folders: list[str]) -> None:
    """Without folders, it is about all of the address."""
    if not (all_owned := list_owned(lambda _, ip, folder: ip == address and folder in (folders or [folder]))):
        return
    if verb == "arrive":
        remove(paths.files_step(address, all_owned[0].user))
        for owned in (each for each in all_owned if each.may_have_databases()):
            owned.run_databases("place")
    # During an apply, an address agent may call `leave` directly. Pacemaker also stops what does not run.
    elif verb != "leave" or folders or is_local(address):
        from relais.uploads.hand_over.leaving import Leaving

        getattr(Leaving(all_owned), verb)()
