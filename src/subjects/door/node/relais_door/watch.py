"""Keeps all parts of the door in place. The kernel reports each change of rules, routes and addresses."""

import glob
import os
import select
import socket
import threading
import time
from collections.abc import Callable
from contextlib import suppress

from relais_door import firewalls, gate, names, ports, routes, tunnel
from relais_door.machine import RUN, SETTINGS, TUNNEL, Failed, Settings, addresses_by_interface, attempt, remove, write

# Why the last turn failed, for `relais status`.
ERROR = f"{RUN}/error"
# Set by `relais leave`: this node has the address without a cluster.
ALONE = "/var/lib/relais/door-alone"

# netlink(7): protocol and groups. Links, addresses, routes, rules and settings of both families; then nftables.
SUBSCRIPTIONS = ((0, (1, 5, 7, 8, 9, 11, 19, 24, 25)), (12, (7,)))
PAUSE_S, TICK_S, LONGEST_S = 0.3, 2, 30


def keep_all(settings: Settings) -> list[str]:
    """Returns the errors. A part that fails does not stop the others, least of all the guard."""
    parts: list[Callable[[], object]] = [
        lambda: tunnel.keep(settings, addresses_by_interface()),
        lambda: keep_address_alone(settings),
        lambda: routes.keep_forwarding(settings, addresses_by_interface()),
        lambda: ports.note(settings),
        lambda: gate.keep(settings),
        lambda: keep_routes(ports.with_noted(settings)),
        lambda: forget_untranslated(settings),
        firewalls.keep,
        names.keep,
    ]
    errors = []
    for part in parts:
        try:
            part()
        except (Failed, OSError) as error:
            errors.append(str(error))
    if errors:
        write(ERROR, errors[0])
    else:
        remove(ERROR)
    return errors


def keep_routes(settings: Settings) -> None:
    guarded = routes.without_ports_in_use(settings) if os.path.exists(gate.OPEN) else settings
    routes.keep(guarded, is_guarded=gate.stage() == "on")


def has_new_ports(settings: Settings) -> bool:
    try:
        return ports.note(settings)
    except (Failed, OSError):
        # keep_all tries again, and reports it.
        return True


def keep_address_alone(settings: Settings) -> None:
    if os.path.exists(ALONE) and not gate.has_address(settings):
        for family in settings.families:
            attempt("ip", "address", "add", f"{family.address}/{family.prefix}", "dev", TUNNEL)


def forget_untranslated(settings: Settings) -> None:
    """Corosync's packets that came before the rules would keep their wrong entry for ever."""
    if settings.private is not None:
        for peer in settings.families[0].peers:
            ends = ("--orig-src", peer, "--orig-dst", settings.private, "--reply-src", settings.private)
            attempt("conntrack", "--delete", "-p", "udp", *ends)


def subscribe(protocol: int, groups: tuple[int, ...]) -> socket.socket:
    events = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW | socket.SOCK_NONBLOCK, protocol)
    events.bind((0, sum(1 << (group - 1) for group in groups)))
    return events


def drain(events: socket.socket) -> None:
    """Their content does not matter, and neither does an overflow."""
    with suppress(OSError):
        while events.recv(65536):
            pass


def own_files() -> list[tuple[str, int]]:
    patterns = (SETTINGS, tunnel.NODE_KEY, f"{names.FOLDER}/*", f"{os.path.dirname(__file__)}/*.py")
    found = []
    for path in sorted(path for pattern in patterns for path in glob.glob(pattern)):
        with suppress(FileNotFoundError):
            found.append((path, os.stat(path).st_ctime_ns))
    return found


def watch(settings: Settings) -> None:
    """Returns when an apply has changed its files. systemd then starts the new program."""
    files = own_files()
    sockets = [subscribe(*each) for each in SUBSCRIPTIONS]
    if settings.name is not None:
        threading.Thread(target=names.stand_in, args=(settings.families[0].address, settings.name), daemon=True).start()
    due_at, asked_at = 0.0, time.monotonic()
    before: list[str] = []
    processes = ""
    while own_files() == files:
        now = time.monotonic()
        former, processes = processes, ports.processes(settings)
        if now >= due_at or (processes != former and has_new_ports(settings)):
            for events in sockets:
                drain(events)
            errors = keep_all(settings)
            for error in errors if errors != before else ():
                print(error, flush=True)
            before = errors
            due_at = now + (TICK_S if errors or gate.stage() != "on" else LONGEST_S)
            time.sleep(PAUSE_S)
        if settings.name is not None and now > asked_at + 5 and os.path.exists(gate.OPEN):
            asked_at = now
            if not names.answers(settings.families[0].address, settings.name) and gate.has_address(settings):
                print("the name server does not answer: it is restarted", flush=True)
                attempt("systemctl", "kill", "--signal=KILL", names.UNITS[0])
        if select.select(sockets, [], [], TICK_S)[0]:
            due_at = 0
