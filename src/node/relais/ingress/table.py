"""Installs the table of the ingress, and opens it while this node has the address and does not give it away."""

import os
import socket
import time
from contextlib import suppress
from itertools import product

from relais.ingress import ports, routes
from relais.ingress.machine import TABLE, TUNNEL, Settings, call, ensure, try_call
from relais.ingress.rules import Stage, table_text
from relais.system.addresses import is_on
from relais.system.files import remove, touch, write_file
from relais.system.locks import locked
from relais.system.paths import INGRESS
from relais.system.process import Failed

# From the start of a move until this node takes the address again. The address agent looks for it, too.
CLOSED = f"{INGRESS}/closed"
# Exists while this node serves. relais-serving reads it.
OPEN = f"{INGRESS}/open"
# Its time is the last moment at which it served.
LEFT = f"{INGRESS}/left"
# Exists while this node answers resolvers itself.
UNHEARD = f"{INGRESS}/unheard"
WAITING, STARTED = f"{INGRESS}/waiting", f"{INGRESS}/started"
LOCK = f"{INGRESS}/lock"
# From now on this node never serves by itself.
USED = "/var/lib/relais/door-used"
# Longer than a web server keeps an idle connection.
STARTING_S = 15


def set_flags(**flags: bool) -> str:
    """Returns commands of nft(8) for the sets with these names."""
    return "".join(
        f"add element inet {TABLE} {name} {{ original }}\n" if is_set else f"flush set inet {TABLE} {name}\n"
        for name, is_set in flags.items()
    )


def has_flag(name: str) -> bool:
    return "original" in call("nft", "list", "set", "inet", TABLE, name)


def begin(settings: Settings) -> None:
    """A server that ran before the cluster keeps its visitors until a node has the address."""
    wanted = " or ".join(f"sport = :{number}" for _, number in settings.ports if number != 53)
    if not os.path.exists(USED) and wanted and try_call("ss", "-Hltn", wanted):
        touch(WAITING)
    else:
        note_used()


def note_used() -> None:
    if not os.path.exists(USED):
        os.makedirs(os.path.dirname(USED), exist_ok=True)
        write_file(USED, "")


def stage() -> Stage:
    if os.path.exists(WAITING):
        return "waiting"
    with suppress(FileNotFoundError):
        if 0 <= time.time() - os.stat(STARTED).st_mtime < STARTING_S:
            return "starting"
    return "on"


def is_served(settings: Settings) -> bool:
    """Whether a node has the address."""
    port = next((number for protocol, number in settings.ports if protocol == "tcp"), 80)
    with suppress(OSError), socket.create_connection((settings.families[0].address, port), timeout=0.5):
        return True
    return False


def keep(settings: Settings) -> None:
    is_elsewhere = stage() == "waiting" and is_served(settings)
    with locked(LOCK):
        is_held = is_on(TUNNEL, settings.families[0].address)
        if stage() == "waiting" and (is_held or is_elsewhere):
            note_used()
            touch(STARTED)
            remove(WAITING)
        is_open = is_held and not os.path.exists(CLOSED)
        wanted = {"open": is_open, "held": is_held, "unheard": os.path.exists(UNHEARD)}
        flags = set_flags(**wanted)
        with_ports = ports.with_noted(settings)
        text = table_text(with_ports, stage(), routes.read_forwarding())
        ensure(
            "rules",
            text,
            lambda: try_call("nft", "--stateless", "--terse", "list", "table", "inet", TABLE),
            lambda: install(with_ports, text + flags),
        )
        if any(has_flag(name) != is_set for name, is_set in wanted.items()):
            call("nft", "-f", "-", stdin=flags)
        note_state(is_open=is_open)


def install(settings: Settings, table: str) -> None:
    """A visitor who came while the table was gone has a conntrack entry without NAT, which each retry keeps alive."""
    call("nft", "-f", "-", stdin=table)
    if stage() != "on":
        return
    udp = [("-p", "udp", "--orig-port-dst", str(number)) for protocol, number in settings.ports if protocol == "udp"]
    for family in settings.families:
        for arrival, which in product(family.arrivals, [("-p", "tcp", "--state", "SYN_SENT"), *udp]):
            untranslated = ("--orig-dst", arrival, "--reply-src", arrival)
            try_call("conntrack", "--delete", "--family", f"ipv{family.number}", *untranslated, *which)


def note_state(*, is_open: bool) -> None:
    if is_open and not os.path.exists(OPEN):
        touch(OPEN)
    elif not is_open and os.path.exists(OPEN):
        touch(LEFT)
        remove(OPEN)


def note_unheard(*, is_unheard: bool) -> None:
    if is_unheard == os.path.exists(UNHEARD):
        return
    with locked(LOCK):
        if is_unheard:
            touch(UNHEARD)
        else:
            remove(UNHEARD)
        call("nft", "-f", "-", stdin=set_flags(unheard=is_unheard))


def switch(settings: Settings, *, is_open: bool) -> None:
    """Visitors wait for this, so it takes one command as long as the table is in place."""
    with locked(LOCK), suppress(Failed):
        if is_open:
            remove(CLOSED)
        else:
            touch(CLOSED)
        if stage() != "waiting":
            call("nft", "-f", "-", stdin=set_flags(open=True, held=True) if is_open else set_flags(open=False))
            return note_state(is_open=is_open)
    return keep(settings)


def open_ingress(settings: Settings, *, is_live: bool) -> None:
    """Visitors who still try were sent to the other node, so their next packet has to count as a first one.

    In a live move, connections that the other node has accepted stay there.
    """
    switch(settings, is_open=True)
    for family in settings.families:
        passed_on = ("conntrack", "--delete", "--family", f"ipv{family.number}", "--reply-src", family.other_end)
        for which in (("-p", "tcp", "--state", "SYN_SENT"), ("-p", "udp")) if is_live else ((),):
            try_call(*passed_on, *which)


def forget_visitors(settings: Settings) -> None:
    """After the address has left, the rest of its connections get a reset from the other node."""
    for family in settings.families:
        try_call("conntrack", "--delete", "--family", f"ipv{family.number}", "--reply-src", family.address)
