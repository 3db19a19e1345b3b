"""Keeps all parts of the ingress in place. The kernel reports each change of rules, routes and addresses."""

import glob
import os
import select
import socket
import threading
import time
from collections.abc import Callable
from contextlib import suppress

from relais.ingress import firewalls, names, ports, routes, table, tunnel
from relais.ingress.machine import SETTINGS, TUNNEL, Settings, addresses_by_interface, try_call
from relais.system import nftables
from relais.system.addresses import is_on
from relais.system.files import remove, write_file
from relais.system.output import report
from relais.system.package import Inputs
from relais.system.paths import INGRESS
from relais.system.wireguard import NODE_KEY

# Why the last turn failed, for `relais status`.
ERROR = f"{INGRESS}/error"
# Set by `relais leave`: this node has the address without a cluster.
ALONE = "/var/lib/relais/door-alone"

# rtnetlink(7): links, addresses, routes, rules and settings of both families.
ROUTE_GROUPS = (1, 5, 7, 8, 9, 11, 19, 24, 25)
PAUSE_S, TICK_S, LONGEST_S = 0.3, 2, 30


def keep_all(settings: Settings) -> list[str]:
    """Returns the errors. A part that fails does not stop the others, least of all the guard."""
    parts: list[Callable[[], object]] = [
        lambda: tunnel.keep(settings, addresses_by_interface()),
        lambda: keep_address_alone(settings),
        lambda: routes.keep_forwarding(settings, addresses_by_interface()),
        lambda: ports.note(settings),
        lambda: table.keep(settings),
        lambda: keep_routes(ports.with_noted(settings)),
        lambda: forget_untranslated(settings),
        firewalls.keep,
        names.keep,
    ]
    errors = []
    for part in parts:
        try:
            part()
        except OSError as error:
            errors.append(str(error))
    if errors:
        write_file(ERROR, errors[0], is_durable=False)
    else:
        remove(ERROR)
    return errors


def keep_routes(settings: Settings) -> None:
    guarded = routes.without_ports_in_use(settings) if os.path.exists(table.OPEN) else settings
    routes.keep(guarded, is_guarded=table.stage() == "on")


def has_new_ports(settings: Settings) -> bool:
    try:
        return ports.note(settings)
    except OSError:
        # keep_all tries again, and reports it.
        return True


def keep_address_alone(settings: Settings) -> None:
    if os.path.exists(ALONE) and not is_on(TUNNEL, settings.families[0].address):
        for family in settings.families:
            try_call("ip", "address", "add", f"{family.address}/{family.prefix}", "dev", TUNNEL)


def forget_untranslated(settings: Settings) -> None:
    """Corosync's packets that came before the rules would keep their wrong entry for ever."""
    if settings.private is not None:
        for peer in settings.families[0].peers:
            ends = ("--orig-src", peer, "--orig-dst", settings.private, "--reply-src", settings.private)
            try_call("conntrack", "--delete", "-p", "udp", *ends)


def open_route_events() -> socket.socket:
    events = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW | socket.SOCK_NONBLOCK, socket.NETLINK_ROUTE)
    events.bind((0, sum(1 << (group - 1) for group in ROUTE_GROUPS)))
    return events


def drain(events: socket.socket) -> None:
    """Their content does not matter, and neither does an overflow."""
    with suppress(OSError):
        while events.recv(65536):
            pass


def watch(settings: Settings) -> None:
    """Returns when an apply has changed its files. systemd then starts the new program."""
    inputs = Inputs(SETTINGS, NODE_KEY, names.FOLDER, *glob.glob(f"{names.FOLDER}/*"))
    sockets = [open_route_events(), nftables.open_events()]
    if settings.name is not None:
        threading.Thread(target=names.stand_in, args=(settings.families[0].address, settings.name), daemon=True).start()
    next_at, asked_at = 0.0, time.monotonic()
    before: list[str] = []
    processes = ""
    while not inputs.has_changed():
        now = time.monotonic()
        former, processes = processes, ports.processes(settings)
        if now >= next_at or (processes != former and has_new_ports(settings)):
            for events in sockets:
                drain(events)
            errors = keep_all(settings)
            for error in errors if errors != before else ():
                report(error)
            before = errors
            next_at = now + (TICK_S if errors or table.stage() != "on" else LONGEST_S)
            time.sleep(PAUSE_S)
        if settings.name is not None and now > asked_at + 5 and os.path.exists(table.OPEN):
            asked_at = now
            address = settings.families[0].address
            if not names.answers(address, settings.name) and is_on(TUNNEL, address):
                report("the name server does not answer: it is restarted")
                try_call("systemctl", "kill", "--signal=KILL", names.UNITS[0])
        if select.select(sockets, [], [], TICK_S)[0]:
            next_at = 0
