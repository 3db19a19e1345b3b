"""Finds the ports on which the web server really listens. Any file of its configuration can add one."""

import os
import re
from contextlib import suppress
from dataclasses import replace

from relais.ingress.machine import Settings, call
from relais.system.files import read_text, write_file

# Lines such as `tcp 8448`. They count while the server is stopped, and at boot before it starts.
NOTED = "/var/lib/relais/door-ports"


def with_noted(settings: Settings) -> Settings:
    lines = re.findall(r"^(tcp|udp) (\d+)\n", read_text(NOTED), re.M) if settings.unit is not None else []
    noted = [(protocol, int(number)) for protocol, number in lines]
    return replace(settings, ports=list(dict.fromkeys([*settings.ports, *noted])))


def note(settings: Settings) -> bool:
    """Returns whether they have changed."""
    text = "".join(f"{protocol} {number}\n" for protocol, number in listening(settings))
    if text in ("", read_text(NOTED)):
        return False
    os.makedirs(os.path.dirname(NOTED), exist_ok=True)
    write_file(NOTED, text)
    return True


def processes(settings: Settings) -> str:
    """Changes with each start and reload of the server, and costs less than a list of sockets."""
    tops = () if settings.unit is None else ("/sys/fs/cgroup", "/sys/fs/cgroup/unified")
    # A read fails while systemd removes the group.
    with suppress(OSError):
        return "".join(read_text(f"{top}/system.slice/{settings.unit}/cgroup.procs") for top in tops)
    return ""


def listening(settings: Settings) -> list[tuple[str, int]]:
    """A socket on a single address stays with its node: it would get nothing that comes through the tunnel."""
    if settings.unit is None:
        return []
    first, last = map(int, read_text("/proc/sys/net/ipv4/ip_local_port_range").split())
    found = set()
    for line in call("ss", "-Hlntu", "--cgroup").splitlines():
        protocol, _, _, _, local, *rest = line.split()
        address, _, number = local.rpartition(":")
        # A socket that only sends, as to syslog, looks like a listener.
        is_sender = protocol == "udp" and first <= int(number) <= last
        # A container may have a unit of the same name, further down.
        is_of_server = any(re.fullmatch(rf"cgroup:(/[^/]+\.slice)+/{re.escape(settings.unit)}", each) for each in rest)
        if is_of_server and address in ("*", "0.0.0.0", "[::]") and not is_sender:
            found.add((protocol, int(number)))
    return sorted(found)
