"""door COMMAND

    up, down        start and end of relais-door.service
    watch           relais-door-watch.service
    open [live]     the address agent has taken the address
    close, left     it gives the address away, and has removed it
    await-browsers  returns when no browser remembers this node as the one that serves
    report          prints JSON for `relais status`
"""

import json
import os
import shutil
import sys
import time
from collections.abc import Callable
from contextlib import suppress

from relais.contracts.ingress import Report
from relais.ingress import firewalls, names, routes, table, tunnel, watch
from relais.ingress.machine import SETTINGS, TABLE, TUNNEL, Settings, addresses_by_interface, parse_settings, try_call
from relais.system.files import read_text, remove, write_file
from relais.system.output import log
from relais.system.paths import INGRESS, INGRESS_CLOSING
from relais.system.process import Failed

# Chromium and Firefox keep an address for 60 s, whatever its TTL. Their resolver may have had it for 10 s before.
BROWSERS_S = 75


def up(settings: Settings) -> None:
    os.makedirs(INGRESS, exist_ok=True)
    table.begin(settings)
    # At boot, the watch tries again. Pacemaker must not wait for that: the guard is in place.
    for error in watch.keep_all(settings):
        log(error)


def down() -> None:
    """Needs no settings, because an apply may have removed them."""
    routes.take_down()
    try_call("nft", "flush", "chain", "inet", TABLE, "visitors")
    try_call("nft", "flush", "chain", "inet", TABLE, "own_calls")
    if os.path.exists(table.OPEN):
        inside = [each for each in addresses_by_interface().get(TUNNEL, []) if not each.startswith("fe80:")]
        (keep_connections if os.path.exists(watch.ALONE) else end_connections)(inside)
    routes.end_forwarding()
    firewalls.take_down()
    try_call("nft", "delete", "table", "inet", TABLE)
    tunnel.take_down()
    shutil.rmtree(INGRESS, ignore_errors=True)


def keep_connections(addresses: list[str]) -> None:
    """After `relais leave`, open connections and running containers need the addresses until the next boot.

    The kernel translates known connections only as long as any chain of the type nat exists.
    """
    for address in addresses:
        try_call("ip", "address", "add", address, "dev", "lo")
    try_call("nft", "table inet open_connections { chain until_boot { type nat hook prerouting priority dstnat; }; }")


def end_connections(addresses: list[str]) -> None:
    """They get 10 s."""
    wanted = " or ".join(f"src [{each}]" if ":" in each else f"src {each}" for each in addresses)
    if not wanted:
        return
    # While it exists, Apache and nginx end each connection with its next answer.
    write_file(INGRESS_CLOSING, "door", is_durable=False)
    until = time.monotonic() + 10
    while time.monotonic() < until and try_call("ss", "-Htn", "state", "established", wanted):
        time.sleep(0.1)
    try_call("ss", "--kill", wanted)
    remove(INGRESS_CLOSING)


def await_browsers() -> None:
    with suppress(FileNotFoundError):
        time.sleep(min(BROWSERS_S, max(0, os.stat(table.LEFT).st_mtime + BROWSERS_S - time.time())))


def report(settings: Settings) -> None:
    states = try_call("systemctl", "show", "--property=ActiveState", "--value", "relais-door", "relais-door-watch")
    is_on = states.split()[:1] == ["active"]
    # A change may be under way.
    is_watched = states.split()[1:] in (["active"], ["activating"])
    address = settings.families[0].address
    found: Report = {
        "runs": is_on and is_watched,
        "error": read_text(watch.ERROR),
        "nameAnswers": names.answers(address, settings.name) if is_on and settings.name is not None else None,
    }
    print(json.dumps(found))


def execute(command: list[str]) -> None:
    if command == ["down"]:
        return down()
    if command == ["await-browsers"]:
        return await_browsers()
    if not read_text(SETTINGS):
        raise Failed(f"{SETTINGS} is missing")
    settings = parse_settings(read_text(SETTINGS))
    actions: dict[str, Callable[[], None]] = {
        "up": lambda: up(settings),
        "watch": lambda: watch.watch(settings),
        "open": lambda: table.open_ingress(settings, is_live=False),
        "open live": lambda: table.open_ingress(settings, is_live=True),
        "close": lambda: table.switch(settings, is_open=False),
        "left": lambda: table.forget_visitors(settings),
        "report": lambda: report(settings),
    }
    if " ".join(command) not in actions:
        sys.exit(__doc__)
    return actions[" ".join(command)]()


def main() -> None:
    try:
        execute(sys.argv[1:])
    except OSError as error:
        sys.exit(f"door: {error}")
