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

from relais_door import firewalls, gate, names, routes, tunnel, watch
from relais_door.machine import (
    RUN,
    SETTINGS,
    TABLE,
    TUNNEL,
    Failed,
    Settings,
    addresses_by_interface,
    attempt,
    parse_settings,
    read,
    remove,
    write,
)

# Chromium and Firefox keep an address for 60 s, whatever its TTL. Their resolver may have had it for 10 s before.
BROWSERS_S = 75
# While it exists, Apache and nginx end each connection with its next answer.
CLOSING = "/run/relais-closing"


def up(settings: Settings) -> None:
    os.makedirs(RUN, exist_ok=True)
    gate.begin(settings)
    # At boot, the watch tries again. Pacemaker must not wait for that: the guard is in place.
    for error in watch.keep_all(settings):
        print(error, file=sys.stderr)


def down() -> None:
    """Needs no settings, because an apply may have removed them."""
    routes.take_down()
    attempt("nft", "flush", "chain", "inet", TABLE, "visitors")
    attempt("nft", "flush", "chain", "inet", TABLE, "own_calls")
    if os.path.exists(gate.OPEN):
        inside = [each for each in addresses_by_interface().get(TUNNEL, []) if not each.startswith("fe80:")]
        (keep_connections if os.path.exists(watch.ALONE) else end_connections)(inside)
    routes.end_forwarding()
    firewalls.take_down()
    attempt("nft", "delete", "table", "inet", TABLE)
    tunnel.take_down()
    shutil.rmtree(RUN, ignore_errors=True)


def keep_connections(addresses: list[str]) -> None:
    """After `relais leave`, open connections and running containers need the addresses until the next boot.

    The kernel translates known connections only as long as any chain of the type nat exists.
    """
    for address in addresses:
        attempt("ip", "address", "add", address, "dev", "lo")
    attempt("nft", "table inet open_connections { chain until_boot { type nat hook prerouting priority dstnat; }; }")


def end_connections(addresses: list[str]) -> None:
    """They get 10 s."""
    wanted = " or ".join(f"src [{each}]" if ":" in each else f"src {each}" for each in addresses)
    if not wanted:
        return
    write(CLOSING, "door")
    until = time.monotonic() + 10
    while time.monotonic() < until and attempt("ss", "-Htn", "state", "established", wanted):
        time.sleep(0.1)
    attempt("ss", "--kill", wanted)
    remove(CLOSING)


def await_browsers() -> None:
    with suppress(FileNotFoundError):
        time.sleep(min(BROWSERS_S, max(0, os.stat(gate.LEFT).st_mtime + BROWSERS_S - time.time())))


def report(settings: Settings) -> None:
    states = attempt("systemctl", "show", "--property=ActiveState", "--value", "relais-door", "relais-door-watch")
    is_on = states.split()[:1] == ["active"]
    # A change may be under way.
    is_watched = states.split()[1:] in (["active"], ["activating"])
    address = settings.families[0].address
    found = {
        "runs": is_on and is_watched,
        "error": read(watch.ERROR),
        "nameAnswers": names.answers(address, settings.name) if is_on and settings.name is not None else None,
    }
    print(json.dumps(found))


def execute(command: list[str]) -> None:
    if command == ["down"]:
        return down()
    if command == ["await-browsers"]:
        return await_browsers()
    if not read(SETTINGS):
        raise Failed(f"{SETTINGS} is missing")
    settings = parse_settings(read(SETTINGS))
    actions: dict[str, Callable[[], None]] = {
        "up": lambda: up(settings),
        "watch": lambda: watch.watch(settings),
        "open": lambda: gate.open_door(settings, is_live=False),
        "open live": lambda: gate.open_door(settings, is_live=True),
        "close": lambda: gate.switch(settings, is_open=False),
        "left": lambda: gate.forget_visitors(settings),
        "report": lambda: report(settings),
    }
    if " ".join(command) not in actions:
        sys.exit(__doc__)
    return actions[" ".join(command)]()


def main() -> None:
    try:
        execute(sys.argv[1:])
    except (Failed, OSError) as error:
        sys.exit(f"door: {error}")
