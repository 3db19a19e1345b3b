"""Waits for a server that was started, and says why it fails."""

import os
import sys
import time
from typing import NoReturn

from relais.mariadb.data_folder import USUAL_FOLDER, find_data_folder
from relais.mariadb.machine import call, delete, find, first_line, now, output_of, read, to_number
from relais.mariadb.places import CONFIGURATION, IS_BEHIND, REFUSED
from relais.mariadb.server import Server
from relais.mariadb.unit import UNIT
from relais.mariadb.upgrade import await_upgrade
from relais.system.output import log, report
from relais.system.process import DEVNULL

# Each network carries packets of this size: RFC 791.
SMALL_PACKET = 576


def await_ready(server: Server, patience_s: int) -> None:
    """The patience is for a time without any progress."""
    reported, size_mb, since, grows, attempts = "", -1, now(), False, 0
    while (status := server.look()).state != "ready":
        is_copying = status.state == "copying"
        present_mb = measure_data_mb() if is_copying else 0
        if present_mb != size_mb:
            # A copy that fails and begins again and again changes its size, too.
            attempts += not grows and present_mb > size_mb
            grows, size_mb = present_mb > size_mb, present_mb
            if attempts < 10:
                since = now()
        why = "" if status.why is None else f": {status.why}"
        progress = f"copies the data: {present_mb} MB" if is_copying else f"MariaDB is {status.state}{why}"
        if progress != reported:
            report(progress)
        reported = progress
        if status.state in ("closed", "refusing") and now() - since > 10:
            give_up(progress)
        if os.path.exists(REFUSED):
            give_up(first_line(REFUSED) or "")
        if now() - since > patience_s:
            give_up(f"{progress}, after {patience_s} s")
        time.sleep(1 if is_copying else 0.2)
    delete(IS_BEHIND)
    await_upgrade()


def measure_data_mb() -> int:
    return to_number(output_of("du", "-sm", find_data_folder() or USUAL_FOLDER))


def give_up(why: str) -> NoReturn:
    journal = output_of("journalctl", "--quiet", f"--unit={UNIT}", "--output=cat", "--lines=12", stderr=None)
    journal = journal.removesuffix("\n") if journal else "Its journal has nothing: journalctl -u mariadb"
    log(f"{why}\n{explain_lost_packets()}{journal}")
    sys.exit(1)


def explain_lost_packets() -> str:
    """Small packets arrive and large ones don't: the members see each other, and no data comes.

    Interfaces of rented networks often promise more than the network carries.
    """
    for member in (find(r"^wsrep_cluster_address=gcomm://(\S+)", read(CONFIGURATION)) or "").split(","):
        address = find(r"^\[(.+)\]", member) or find(r"^([\d.]+)", member)
        if address is None:
            continue
        route = output_of("ip", "-oneline", "route", "get", address)
        device = find(r" dev (\S+)", route)
        if device in (None, "lo"):
            continue
        mtu = to_number(find(r" mtu (\d+)", route) or first_line(f"/sys/class/net/{device}/mtu") or "1500")
        if arrives(address, mtu) or not arrives(address, SMALL_PACKET):
            continue
        low, high = SMALL_PACKET, mtu
        while high - low > 8:
            middle = (low + high) // 2
            low, high = (middle, high) if arrives(address, middle) else (low, middle)
        return (
            f"Packets of {mtu} bytes do not reach {address}, and {device} promises them; "
            f"{low} bytes do. On each node: ip link set dev {device} mtu {low}\n"
        )
    return ""


def arrives(address: str, packet_bytes: int) -> bool:
    size = str(packet_bytes - (48 if ":" in address else 28))
    return call("ping", "-n", "-q", "-M", "do", "-c", "2", "-i", "0.3", "-W", "1", "-s", size, address, output=DEVNULL)
