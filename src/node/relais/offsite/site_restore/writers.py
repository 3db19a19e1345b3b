"""Stops and starts all that writes the data of a site. Both may be repeated."""

import glob
import os
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

from relais.offsite.programs import Refused
from relais.offsite.site_restore.site import Site
from relais.system.paths import PROGRAMS, STACKS, server_state
from relais.system.process import run


def pause(site: Site) -> None:
    """Jobs and workers stay stopped after a boot, too."""
    Path(site.home, "paused").touch()
    for unit in (*site.jobs, *site.workers):
        _drop_in(site, unit).parent.mkdir(exist_ok=True)
        _drop_in(site, unit).write_text(f"# Made by relais\n[Unit]\nConditionPathExists=!{site.home}/paused\n")
    if site.jobs or site.workers:
        run("systemctl", "daemon-reload")
        _await(60, lambda: not any(map(_is_active, site.jobs)))
        run("systemctl", "stop", *site.jobs, *site.workers)
    if site.pool:
        run("systemctl", "stop", f"site-php-{site.pool}.socket", f"site-php-{site.pool}.service")
    if site.scripts and not _await(120, lambda: not _runs_php(site.scripts)):
        raise Refused(f"A request of {site.name} still runs in PHP.", "Wait until it has ended.")
    if site.stack:
        Path(STACKS, f".elsewhere-{site.stack}").touch()
        if not _await(120, lambda: not os.path.exists(f"{STACKS}/.at/{site.ip}/{site.stack}")):
            raise Refused(f"The containers of {site.stack} do not stop.", f"See why: relais logs {site.stack}")
    if site.unit and _is_active(site.unit):
        # While this mark is fresh, the unit agent reports no failure. So the address stays where it is.
        _state(site).write_text("updating\n")
        if not _is_active(_keeper(site)):
            renew = ("sh", "-c", 'while sleep 20; do touch "$$0"; done', str(_state(site)))
            run("systemd-run", "--quiet", "--collect", f"--unit={_keeper(site)}", *renew)
        run("systemctl", "stop", "--job-mode=ignore-dependencies", site.unit)


def resume(site: Site) -> None:
    if site.pool:
        run("systemctl", "start", f"site-php-{site.pool}.socket")
    if site.stack:
        Path(STACKS, f".elsewhere-{site.stack}").unlink(missing_ok=True)
        if site.is_served_here():
            run(f"{PROGRAMS}/stack", "await", site.stack)
    if site.unit and _is_active(_keeper(site)):
        if not site.once or site.is_served_here():
            run("systemctl", "start", site.unit)
            seen = Path(f"{_state(site)}.seen")
            if not _await(120, lambda: not seen.exists() or seen.read_text().split()[1:2] == ["well"]):
                raise Refused(f"{site.unit} does not answer.", f"See why there: journalctl -u {site.unit}")
        run("systemctl", "stop", _keeper(site))
        _state(site).write_text("starting\n")


def release_jobs(site: Site) -> None:
    """The cluster starts the workers at its next check."""
    Path(site.home, "paused").unlink(missing_ok=True)
    paths = glob.glob(str(_drop_in(site, "*")))
    for path in paths:
        os.unlink(path)
        with suppress(OSError):
            os.rmdir(os.path.dirname(path))
    if paths:
        run("systemctl", "daemon-reload")


def _drop_in(site: Site, unit: str) -> Path:
    return Path(f"/etc/systemd/system/{unit}.d/relais-restore-{site.name}.conf")


def _state(site: Site) -> Path:
    return Path(server_state(site.ready))


def _keeper(site: Site) -> str:
    return f"relais-paused-{site.ready}.service"


def _is_active(unit: str) -> bool:
    return run("systemctl", "show", "--property=ActiveState", "--value", unit).strip() not in ("inactive", "failed")


def _runs_php(folder: str) -> bool:
    """A worker of the shared php-fpm is in the folder of its script for as long as the request takes."""
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            is_php = (process / "comm").read_bytes().startswith(b"php-fpm")
            if is_php and (process / "cwd").readlink().is_relative_to(os.path.realpath(folder)):
                return True
    return False


def _await(seconds: float, is_done: Callable[[], bool]) -> bool:
    end = time.monotonic() + seconds
    while not is_done():
        if time.monotonic() > end:
            return False
        time.sleep(0.3)
    return True
