"""A node goes on without the other one."""

import os
import time
from contextlib import closing, suppress

from relais.system.files import read_text
from relais.system.process import Failed
from relais.system.quorum import Quorum
from relais.volume.drbd import drbdadm, read_drbd
from relais.volume.places import RELEASED, Volume
from relais.volume.record import Arbiter, load_own
from relais.volume.rule import FAILED, going_alone, newest

# Corosync may wait 4 s for the arbiter's vote. DRBD accepts no other command while it waits for this program.
PATIENCE_S = 8


def read_members() -> tuple[bool, bool]:
    """Returns whether this node has quorum, and whether the other one is a member."""
    with suppress(OSError), closing(Quorum()) as quorum:
        quorum.wait(1)
        return quorum.is_quorate, len(quorum.members) > 1
    return False, False


def go_alone(volume: Volume) -> None:
    """Takes the other node out of the record. Raises Failed if this node must not go on."""
    began, loss_s, arbiter = time.monotonic(), volume.settings["lossMs"] / 1000, Arbiter(volume)
    # DRBD must not be asked here: that would wait for each command that waits for this handler.
    is_serving = volume.is_mounted() and not os.path.exists(volume.muted)
    why = "This node has no quorum."
    while (waited_s := time.monotonic() - began) < loss_s + PATIENCE_S:
        if read_text(volume.muted) == RELEASED:
            raise Failed("This node has given up the volume.")
        if (state := volume.read_state()) and state["disk"] in FAILED:
            raise Failed("The disk of this node has failed.")
        has_quorum, has_peer = read_members()
        # If Corosync gave the quorum to the other node afterwards, neither could serve.
        if has_quorum and (not has_peer or waited_s > loss_s):
            try:
                stored = arbiter.read()
                record = going_alone(volume.node, stored, load_own(volume), is_serving=is_serving)
                # Also if it is the same: a change that began while both were connected has to fail.
                if record and arbiter.replace(stored, record):
                    return
            except OSError as error:
                why = f"The arbiter does not answer: {error}"
            else:
                if record is None:
                    raise Failed(f"{volume.peer} may have newer data.")
        time.sleep(0.02)
    raise Failed(why)


def recover(volume: Volume) -> None:
    """For `relais recover`: this node's copy counts, unless a member has a complete one."""
    arbiter, own, drbd = Arbiter(volume), load_own(volume), read_drbd(volume)
    stored, state, (has_quorum, has_peer) = arbiter.read(), volume.read_state(), read_members()
    record = newest(stored, own)
    if (state and state["isComplete"]) or (has_peer and volume.peer in record.complete):
        return
    if not has_quorum:
        raise Failed("This node has no quorum.")
    if drbd.disk not in ("UpToDate", "Consistent", "Outdated"):
        raise Failed(f"This node has only a part of the volume {volume.name}. Restore a backup: relais restore")
    number = record.next_number()
    if not arbiter.replace(stored, record._replace(complete=frozenset([volume.node]), recovered=number)):
        raise Failed(f"{volume.peer} has just changed the record of {volume.name}. Try again.")
    until = time.monotonic() + 20
    while load_own(volume).recovered != number:
        if time.monotonic() > until:
            raise Failed(f"relais-volume-{volume.name}.service does not work.")
        time.sleep(0.1)
    if drbd.disk == "Outdated":
        with volume.lock("mount"):
            drbdadm(volume, "primary", "--force")
            drbdadm(volume, "secondary")
