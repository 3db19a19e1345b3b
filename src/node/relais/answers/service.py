"""Runs until an apply changes the program or its settings. systemd then starts it again.

Without it, the kernel lets answers pass: sessions are still copied, and a site must not depend on a second program.
"""

import json
import signal
import sys
import threading
import time
from functools import partial

from relais.answers.hold import Hold, Replicated
from relais.answers.sessions import Sessions
from relais.answers.valkey import Valkey
from relais.contracts.answers import Service, Settings
from relais.system import answer_queue, nftables
from relais.system.addresses import is_local
from relais.system.files import touch
from relais.system.held_packets import Queue
from relais.system.package import Inputs
from relais.system.paths import ANSWERS

SETTINGS = "/etc/relais/answers.json"
ADMIT_S, PAUSE_S = 0.25, 0.5


def main() -> None:
    inputs = Inputs(SETTINGS)
    with open(SETTINGS) as file:
        settings: Settings = json.load(file)
    services, events = settings["services"], nftables.open_events()
    holds = [make_hold(settings, each) for each in services]
    threads = [start_queue(*each) for each in zip(services, holds, strict=True)]
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    try:
        has_event = True
        while not inputs.has_changed() and all(each.is_alive() for each in threads):
            if has_event:
                for service in services:
                    matches = answer_queue.of_addresses(service["addresses"], "POSTROUTING")
                    answer_queue.keep(service["queue"], matches, "--queue-bypass")
                touch(f"{ANSWERS}/ready")
            for hold in holds:
                hold.admit(ADMIT_S)
            time.sleep(PAUSE_S)
            # The reload of a firewall may remove the rules.
            has_event = nftables.has_changes(events)
    finally:
        for service in services:
            answer_queue.end(service["queue"])


def make_hold(settings: Settings, service: Service) -> Hold:
    own, folder = settings["own"], service.get("sessions")
    data = [Replicated(partial(Sessions, own, folder))] if folder else []
    data += (Replicated(partial(Valkey, own, each)) for each in service["valkeys"])
    address = service["addresses"][0]
    return Hold(frozenset(settings["nodes"]), data, settings["lossMs"] / 1000 + 1, lambda: is_local(address))


def start_queue(service: Service, hold: Hold) -> threading.Thread:
    def commit() -> bool:
        if hold.commit():
            return True
        answer_queue.end_connections(service["addresses"])
        return False

    thread = threading.Thread(target=Queue(service["queue"]).run, args=(commit,), daemon=True)
    thread.start()
    return thread
