"""Starts the group again when no node accepts writes, and all are here.

Galera goes on by its own notes (gvwstate.dat) when all members of the last group are back.
Where those do not match, as after all were stopped in order, it waits for ever. When every node is here and waits,
the one with the newest data begins again. The others hold still first, so that there is never a second group.
"""

import re
import time

from relais.mariadb.cluster import own_name, read_attribute, read_settings, ready_elsewhere, set_attribute
from relais.mariadb.data_folder import find_data_folder
from relais.mariadb.machine import call, delete, now, save
from relais.mariadb.places import HELD
from relais.mariadb.position import find_position
from relais.mariadb.server import Server, Status
from relais.mariadb.unit import kill_server, systemctl, until_noticed_s
from relais.mariadb.watch.journal import has_found_group

# HISTORY:WRITE, and `:held` after it on a node that holds still.
POSITION = "database-position"


class Resume:
    def __init__(self, server: Server) -> None:
        self.server = server
        # When it last compared the positions.
        self.compared_at: float | None = None
        # Its position, where it holds still for another node.
        self.held: str | None = None
        self.held_at = 0.0
        # Since when all others hold still for this one.
        self.others_held_since: float | None = None

    def is_holding(self) -> bool:
        return self.held is not None

    def go_on_at_times(self, status: Status) -> None:
        if self.compared_at is None or now() - self.compared_at >= 3:
            self.compared_at = now()
            self.go_on(status)

    def forget_position(self) -> None:
        if self.compared_at is not None and set_attribute(POSITION, ""):
            self.compared_at = self.others_held_since = None

    def go_on(self, status: Status) -> None:
        own = self.held or find_position(status)
        if own is None:
            return
        set_attribute(POSITION, f"{own}:held" if self.is_holding() else own)
        values, name = read_attribute(POSITION), own_name()
        positions = {node: values.get(node, "") for node in read_settings()["nodes"]}
        newest = find_newest(own.partition(":")[0], positions)
        if self.is_holding():
            if newest in (None, name) or ready_elsewhere() or now() - self.held_at >= 180:
                self.release_hold()
        elif newest is None:
            return
        elif newest != name:
            self.hold(own, newest)
        elif all(position.endswith(":held") for node, position in positions.items() if node != name):
            # Without the others, Galera may find the members of its notes, and go on.
            self.others_held_since = self.others_held_since or now()
            if now() - self.others_held_since >= 4:
                self.begin_again()
        else:
            self.others_held_since = None

    def hold(self, position: str, newest: str) -> None:
        if self.end_waiting(f"All nodes wait: {newest} has the newest data, and goes on"):
            self.held, self.held_at = position, now()
            save(HELD)
            set_attribute(POSITION, f"{position}:held")

    def release_hold(self) -> None:
        self.held = None
        delete(HELD)
        set_attribute(POSITION, "")
        # The other one may have begun at this very moment.
        time.sleep(10)
        systemctl("start", "--no-block")

    def begin_again(self) -> None:
        if not self.end_waiting("All nodes wait: this one has the newest data, and goes on"):
            return
        # The arbiter does not listen to a member that starts again before it has noticed its end (handle_foreign in
        # evs_proto.cpp). If the member begins a group meanwhile, the two break it up again and again.
        time.sleep(until_noticed_s())
        data = find_data_folder()
        if data is None:
            return
        delete(f"{data}/gvwstate.dat")
        call("sed", "-i", "s/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/", f"{data}/grastate.dat")
        call("sync", f"{data}/grastate.dat", data)
        call("galera_new_cluster")

    def end_waiting(self, why: str) -> bool:
        """One that waits ignores a stop.

        Looks once more, at the last moment: a server that answers otherwise by now is not ended.
        """
        status = self.server.look()
        if status.state not in ("waiting", "joining", "copying") or (not status.members and has_found_group()):
            return False
        if not kill_server(why):
            return False
        systemctl("stop")
        return True


def find_newest(history: str, positions: dict[str, str]) -> str | None:
    """Returns none unless each node has a position in this history. Among equals, it is the first by name."""
    writes = {}
    for node, position in positions.items():
        found = re.fullmatch(rf"{re.escape(history)}:([0-9]+)(:held)?", position)
        if found is None:
            return None
        writes[node] = int(found[1])
    return min(writes, key=lambda node: (-writes[node], node)) if writes else None
