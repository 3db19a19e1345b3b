"""Starts, pauses and removes a site's php-fpm. systemd holds its socket, so no request fails meanwhile."""

import glob
import os
import re
import signal
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from relais.contracts.site_users import Site
from relais.site_users.machine import SHARED, call, is_active, update_file
from relais.site_users.pool_files import FINISH_S, INHERIT, INHERIT_TEXT, SHARED_SOCKET, files_of, socket_of, unit_of
from relais.site_users.sessions import make_folder
from relais.system.files import read_text
from relais.system.process import Failed
from relais.system.waiting import wait_until


def provide(pools: list[tuple[Site, str]]) -> None:
    """Each site comes with the account that its PHP runs as."""
    changed = [site for site, user in pools if write_files(site, user)]
    if not pools:
        return
    call("systemctl", "daemon-reload")
    call("systemctl", "--quiet", "enable", "--no-reload", *(unit_of(site, "socket") for site, _ in pools))
    for site, _ in pools:
        path, unit = socket_of(site), unit_of(site, "socket")
        if path.is_symlink() or not path.is_socket() or not is_active(unit):
            call("systemctl", "stop", unit, unit_of(site))
            call("systemctl", "start", unit)
        elif site in changed and is_active(unit_of(site)):
            with paused(site):
                pass


def write_files(site: Site, user: str) -> bool:
    if user != SHARED:
        make_folder(site["pool"], user)
    update_file(INHERIT, INHERIT_TEXT)
    Path(f"/etc/site-php/{site['pool']}.d").mkdir(parents=True, exist_ok=True)
    return sum(update_file(path, text) for path, text in files_of(site, user).items()) > 0


def change_user(site: Site, user: str) -> None:
    """From its next start. It is started before, so that no request does that too early."""
    with suppress(Failed):
        call("systemctl", "start", unit_of(site))
    write_files(site, user)
    call("systemctl", "daemon-reload")


def remove(site: Site) -> None:
    """Until the web server has its new configuration, a link leads its requests to the shared pool."""
    path = socket_of(site)
    if path.is_socket() and not path.is_symlink():
        link = path.with_suffix(".link")
        link.unlink(missing_ok=True)
        link.symlink_to(SHARED_SOCKET)
        link.replace(path)
    wait_until(lambda: not _connections(site), FINISH_S, 0.01)
    for unit in filter(is_active, (unit_of(site, "socket"), unit_of(site))):
        call("systemctl", "stop", unit)
    for file in (Path("/etc/systemd/system/sockets.target.wants", unit_of(site, "socket")), *files_of(site, SHARED)):
        file.unlink(missing_ok=True)
    call("systemctl", "daemon-reload")


@contextmanager
def paused(site: Site) -> Iterator[None]:
    """No PHP of the site runs in this block. The next request after it starts the unit as it is then."""
    master = int(call("systemctl", "show", "--value", "--property=MainPID", unit_of(site)))
    if master <= 0:
        yield
        return
    try:
        _freeze(master)
        workers = [int(pid) for pid in os.listdir("/proc") if pid.isdigit() and _stat(int(pid))[1] == str(master)]
        # After SIGQUIT, a worker drops a request that it has not read yet. So it is only for those that never rest.
        wait_until(lambda: sum(_end_if_idle(worker, site) for worker in workers) == len(workers), 2, 0.01)
        _signal(workers, signal.SIGQUIT)
        wait_until(lambda: all(_stat(worker)[0] == "Z" for worker in workers), FINISH_S, 0.01)
        _signal(workers, signal.SIGKILL)
        yield
    finally:
        _signal([master], signal.SIGKILL)


def _end_if_idle(worker: int, site: Site) -> bool:
    _freeze(worker)
    requests = {f"socket:[{inode}]" for inode in _connections(site)}
    is_idle = requests.isdisjoint(os.path.basename(os.path.realpath(fd)) for fd in glob.glob(f"/proc/{worker}/fd/*"))
    _signal([worker], signal.SIGKILL if is_idle else signal.SIGCONT)
    return is_idle


def _connections(site: Site) -> list[str]:
    """proc_net(5): the state 01 is that of the listener."""
    return re.findall(rf"(?m) 0[23] +(\d+) {re.escape(str(socket_of(site)))}$", read_text(Path("/proc/net/unix")))


def _freeze(pid: int) -> None:
    _signal([pid], signal.SIGSTOP)
    wait_until(lambda: _stat(pid)[0] in "TZ", 1, 0.01)


def _signal(pids: list[int], number: int) -> None:
    for pid in pids:
        with suppress(ProcessLookupError):
            os.kill(pid, number)


def _stat(pid: int) -> list[str]:
    """Returns the state and the parent: proc_pid_stat(5)."""
    try:
        return Path(f"/proc/{pid}/stat").read_bytes().rpartition(b")")[2].decode().split()[:2]
    except OSError:
        return ["Z", ""]
