"""Without fencing, the kernel silences the service addresses unless this program renews their lease.

The main thread keeps the tables in the kernel, and removes addresses that have stayed without a lease.
"""

import ctypes
import json
import os
import select
import socket
import sys
import threading
from contextlib import suppress

from relais.address import tables
from relais.address.machine import Node
from relais.address.renewer import Renewer, now
from relais.contracts.lease import Settings
from relais.system import nftables
from relais.system.output import report
from relais.system.package import Inputs, is_replaced

SETTINGS = "/etc/relais/lease.json"
# A short stall only drops packets, which visitors send again. After this time, Pacemaker has to start the address anew.
GRACE_S = 3
# RTMGRP_IPV4_IFADDR, RTMGRP_IPV6_IFADDR
ADDRESS_EVENTS = 0x10 | 0x100
MCL_CURRENT, MCL_ONFAULT = 1, 4


def main() -> None:
    inputs = Inputs(SETTINGS)
    with open(SETTINGS, encoding="ascii") as file:
        settings: Settings = json.load(file)
    keeper = Keeper(settings["leaseMs"])
    thread = threading.Thread(target=keeper.renewer.run, daemon=True)
    thread.start()
    # As Corosync does. It must not wait for a disk when memory is scarce.
    ctypes.CDLL(None).mlockall(MCL_CURRENT | MCL_ONFAULT)
    watchdog = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK)
    turns, was_replaced = 0, False
    while thread.is_alive():
        # sd_notify(3). The watchdog begins with READY, so a slow machine has time for the start of Python.
        with suppress(OSError, KeyError):
            watchdog.sendto(b"WATCHDOG=1" if turns else b"READY=1\nWATCHDOG=1", os.environ["NOTIFY_SOCKET"])
        keeper.turn()
        turns += 1
        if turns % 10 == 0 and inputs.has_changed():
            if was_replaced or not is_replaced():
                # The tables stay, and the lease outlasts this start.
                os.execv(sys.argv[0], sys.argv)
            # A rollback to a relais without this package restores its modules one by one.
            was_replaced = True
    sys.exit(1)


class Keeper:
    def __init__(self, lease_ms: int) -> None:
        self.lease_ms, self.node = lease_ms, Node()
        self.events = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW | socket.SOCK_NONBLOCK, socket.NETLINK_ROUTE)
        self.events.bind((0, ADDRESS_EVENTS))
        self.node.read_cib()
        self.node.read_addresses()
        self.renewer = Renewer(self.node, lease_ms / 1000)
        # Tables are loaded only with a lease. So an address that was here before the cluster stays until there is one.
        self.is_guarding = tables.is_loaded()
        self.loaded: object = None
        # For how long this thread has seen no lease. A pause of the whole machine does not count.
        self.silent_s = 0.0

    def turn(self) -> None:
        began_at = now()
        ready = select.select([self.renewer.new_lease.file, self.events.fileno()], [], [], 1)[0]
        for file in ready:
            # It is empty, or has overflowed.
            with suppress(OSError):
                while os.read(file, 1 << 16):
                    pass
        if self.node.read_cib() or ready:
            self.node.read_addresses()
            self.renewer.bell.ring()
        if self.renewer.left_s() > 0:
            self.end_silence()
            self.guard()
        elif self.is_guarding and self.node.may_get_visitors():
            self.stay_silent(min(1, now() - began_at))
        else:
            # An admin can set the address by hand while the cluster is down.
            self.stop_guarding()

    def end_silence(self) -> None:
        if self.silent_s > 0 and self.node.present:
            report("the lease is back")
        self.silent_s = 0

    def stay_silent(self, for_s: float) -> None:
        if self.silent_s == 0:
            report("no lease, because Corosync confirms no quorum: the service addresses are silent")
        self.silent_s += for_s
        # The tables of an earlier process may still have a lease.
        if not tables.is_loaded():
            self.load()
        if self.silent_s >= GRACE_S:
            for resource in self.node.present:
                self.node.give_way(resource, "Corosync confirms no quorum")

    def guard(self) -> None:
        if not self.node.resources:
            self.stop_guarding()
        elif self.loaded != (self.node.resources, self.node.interfaces) or not tables.is_loaded():
            self.load()

    def load(self) -> None:
        ips = [ip for each in self.node.resources for ip in each.list_ips()]
        nftables.load(tables.print_rules(ips, self.node.interfaces, self.lease_ms, int(1000 * self.renewer.left_s())))
        self.is_guarding, self.loaded = True, (self.node.resources, self.node.interfaces)
        self.renewer.bell.ring()

    def stop_guarding(self) -> None:
        if self.is_guarding:
            nftables.load(tables.REMOVE)
        self.is_guarding, self.loaded, self.silent_s = False, None, 0
