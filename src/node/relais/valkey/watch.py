"""Looks twice a second whether this node's server has the right role, and whether visitors may come here."""

import time
from dataclasses import replace

from relais.clients.valkey import Refused, Server
from relais.system.output import log
from relais.system.package import Inputs
from relais.valkey.cluster import Cluster
from relais.valkey.history import History, advance, begin_term, is_better
from relais.valkey.machine import Machine
from relais.valkey.roles import follow, is_leaving, look_at_others, take_over
from relais.valkey.servers import ServerState, forbid_connection, look_at, record, stop_writes

PAUSE_S = 0.5
# A server may be busy for so long, or a copy without its connection, before visitors are sent elsewhere.
DOUBT_S = 8
# A server without the address and without a copy accepts writes for so long: the address may be on its way.
ALONE_S = 60
# A hand-over that takes longer has lost the program that began it.
HAND_OVER_S = 20


def watch(machine: Machine) -> None:
    """Ends when an apply has changed the program. systemd starts it again."""
    cluster, watcher = Cluster(), Watcher(machine)
    inputs = Inputs(machine.settings_file, machine.settings_file.replace(".json", ".conf"))
    while not inputs.has_changed():
        is_cut_off = machine.has_address() and cluster.is_cut_off()
        with machine.alone():
            watcher.look(is_cut_off=is_cut_off)
        if watcher.is_ready is not None:
            machine.report(cluster, is_ready=watcher.is_ready)
        time.sleep(PAUSE_S)


class Watcher:
    def __init__(self, machine: Machine) -> None:
        self.machine = machine
        # Whether this node could serve visitors with all data. None until that is known.
        self.is_ready: bool | None = None
        self.had_address = False
        # The last one that it has seen, for the case that a program empties all databases.
        self.history = History()
        self.recorded_at = time.monotonic()
        # The moment since which each condition holds.
        self.since: dict[str, float] = {}
        self.last_error = ""

    def look(self, *, is_cut_off: bool = False) -> None:
        has_address = self.machine.has_address() and not is_cut_off
        is_ready: bool | None
        try:
            with self.machine.connect(self.machine.name) as own:
                is_ready = self.tend(own, has_address=has_address)
                if own.info()["aof_last_write_status"] != "ok":
                    is_ready = False
            self.had_address, self.last_error = has_address, ""
        except (OSError, KeyError, ValueError) as error:
            is_ready = self.do_without_server(error)
        if self.lasts("doubt", is_ready is None) > DOUBT_S:
            is_ready = False
        if is_ready is not None:
            self.is_ready = is_ready

    def lasts(self, name: str, holds: bool) -> float:
        """Returns for how many seconds a condition has held."""
        if not holds:
            self.since.pop(name, None)
            return 0
        return time.monotonic() - self.since.setdefault(name, time.monotonic())

    def do_without_server(self, error: Exception) -> bool | None:
        if repr(error) != self.last_error:
            self.last_error = repr(error)
            log(f"Valkey on {self.machine.name}: {error}")
        is_loading = isinstance(error, Refused) and str(error).startswith("LOADING")
        if not is_loading and not isinstance(error, ConnectionRefusedError):
            return None
        self.machine.restart_with_settings()
        if writer := look_at_others(self.machine).writer():
            self.machine.send_programs_to(self.machine.ports[writer.node])
        return False

    def tend(self, own: Server, *, has_address: bool) -> bool | None:
        """Returns whether the node is ready, or None for a state that should end soon."""
        machine = self.machine
        here = look_at(machine.name, own)
        # An admin's server that listens on all addresses answers here, too.
        if own.setting("replica-announce-port") == "0":
            machine.restart_with_settings()
            raise OSError("it does not run with the options of relais")
        if self.lasts("hand-over", here.is_handing_over()) > HAND_OVER_S:
            own.ask("FAILOVER", "ABORT")
        if here.is_handing_over():
            return None
        is_alone = self.lasts("alone", here.accepts_writes() and not has_address and not here.copies()) > ALONE_S
        if here.accepts_writes():
            self.keep_history(own, here)
            if not self.has_to_stop(here, has_address=has_address) and not is_alone:
                machine.send_programs_to(None)
                return True
            stop_writes(machine, machine.name, own)
        else:
            self.history = here.history
            forbid_connection(own)
        if has_address and not is_leaving(machine):
            take_over(machine, own, 2)
        return self.tend_copy(own, may_follow=not has_address or is_leaving(machine))

    def keep_history(self, own: Server, here: ServerState) -> None:
        history = here.history
        # A program has deleted both keys, or the server has dropped one of them to make room.
        is_same_term = not history.terms or history.now_ms == self.history.now_ms
        if history.changes is None and self.history.terms and is_same_term:
            history = replace(self.history, keys=history.keys)
        if history.changes is None:
            history = begin_term(history, here.info, "copy")
        passed_ms = int((time.monotonic() - self.recorded_at) * 1000) if history.now_ms == self.history.now_ms else 0
        self.history, self.recorded_at = advance(history, here.info, passed_ms), time.monotonic()
        record(own, self.history)

    def has_to_stop(self, here: ServerState, *, has_address: bool) -> bool:
        if not has_address and self.had_address:
            return True
        if len(here.copies()) == len(self.machine.ports) - 1:
            return False
        others = look_at_others(self.machine)
        if not has_address and others.writer():
            return True
        # This node has taken over with less than a node that was away.
        return any(not each.accepts_writes() and is_better(each.history, self.history) for each in others.seen)

    def tend_copy(self, own: Server, *, may_follow: bool) -> bool | None:
        machine = self.machine
        here = look_at(machine.name, own)
        if here.accepts_writes():
            return True
        if here.is_connected():
            machine.send_programs_to(int(here.info["master_port"]))
            return True
        others = look_at_others(machine)
        writer = others.writer()
        if writer and may_follow:
            follow(machine, own, here, writer)
        if writer:
            return None if here.was_connected() or self.is_ready else False
        if any(is_better(each.history, here.history) for each in others.seen):
            return False
        # Against a node that can't be asked, only data that were current count.
        return here.was_connected() or (here.history.keys > 0 and not others.silent)
