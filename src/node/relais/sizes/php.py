"""The settings of php-fpm. A plan reads them in the same way, on a bare machine, too: src/subjects/sizes/look.pl."""

import glob
import os
import re
from contextlib import suppress

from relais.sizes.machine import NOTICE, ROOT, delete, put
from relais.system.files import read_or_empty
from relais.system.output import log
from relais.system.process import succeeds

STATUS_SOCKET = "/run/php/relais-status.sock"
# A request has so long to end at a reload.
FINISH_S = 10
DEBIANS_WORKERS = "5"
DEBIANS_SPARES = {"pm": "dynamic", "pm.start_servers": "2", "pm.min_spare_servers": "1", "pm.max_spare_servers": "3"}

# By section and name.
Settings = dict[str, dict[str, str]]


def pool_file(version: str) -> str:
    return f"{ROOT}/etc/php/{version}/fpm/pool.d/zz-relais.conf"


def drop_in(version: str) -> str:
    return f"{ROOT}/etc/systemd/system/php{version}-fpm.service.d/relais-sizes.conf"


def list_versions() -> list[str]:
    """Returns those that have settings here, the newest first."""
    names = (path.split("/")[-2] for path in glob.glob(f"{ROOT}/etc/php/*/fpm"))
    return sorted((name for name in names if re.fullmatch(r"[0-9]+\.[0-9]", name)), key=float, reverse=True)


def find_version() -> str | None:
    """Returns the version behind /run/php/php-fpm.sock. Only that one has the status socket.

    Unless the admin has chosen one, the link leads to the newest that runs, and so is wrong while that one starts.
    """
    installed = [each for each in list_versions() if os.access(f"{ROOT}/usr/sbin/php-fpm{each}", os.X_OK)]
    link = ""
    with suppress(OSError):
        link = os.readlink(f"{ROOT}/etc/alternatives/php-fpm.sock")
    is_chosen = read_or_empty(f"{ROOT}/var/lib/dpkg/alternatives/php-fpm.sock").startswith("manual")
    enabled = f"{ROOT}/etc/systemd/system/multi-user.target.wants"
    for each in installed:
        if f"php{each}-fpm" in link or (not is_chosen and os.path.islink(f"{enabled}/php{each}-fpm.service")):
            return each
    return installed[0] if installed else None


def read_settings(version: str) -> Settings:
    """Leaves out those of relais. The last one counts."""
    settings: Settings = {}
    section, done = "global", {pool_file(version)}

    def include(path: str) -> None:
        nonlocal section
        if path in done:
            return
        done.add(path)
        for line in read_or_empty(path).split("\n"):
            if heading := re.match(r"\s*\[([^\]]+)\]", line, re.A):
                section = heading[1].lower()
            elif setting := re.fullmatch(r"""\s*([\w.]+)\s*=\s*["']?([^;"']*?)\s*(?:[;"'].*)?""", line, re.A):
                name, value = setting.groups()
                if name != "include":
                    settings.setdefault(section, {})[name] = value
                    continue
                for each in sorted(glob.glob(ROOT + os.path.join("/usr", value))):
                    include(each)

    include(f"{ROOT}/etc/php/{version}/fpm/php-fpm.conf")
    return settings


def accepts_settings(version: str) -> bool:
    return succeeds(f"{ROOT}/usr/sbin/php-fpm{version}", "-t")


def write_pool(workers: int | None) -> None:
    """With 0 workers, Debian's number stays. With None, relais sets nothing at all."""
    version = find_version()
    former = [each for each in list_versions() if each != version and delete(pool_file(each))]
    # php-fpm ends at a reload while another version listens there.
    if former:
        delete(ROOT + STATUS_SOCKET)
    if version is None:
        return
    text = "" if workers is None else make_pool(version, workers)
    if put(pool_file(version), text) and not accepts_settings(version):
        log(f"php-fpm{version} -t fails, so it gets no settings of relais.")
        delete(pool_file(version))


def make_pool(version: str, workers: int) -> str:
    settings = read_settings(version)
    if "www" not in settings:
        return ""
    pool = settings["www"]
    # PHP 7 does not know pm.status_listen.
    status = {"pm.status_listen": STATUS_SOCKET, "pm.status_path": "/relais-status"} if float(version) >= 8 else {}
    lines: dict[str, str | int] = {name: value for name, value in status.items() if name not in pool}
    if workers and pool.get("pm.max_children", DEBIANS_WORKERS) == DEBIANS_WORKERS:
        lines["pm.max_children"] = workers
        # With Debian's three idle workers, each burst of visitors waits until further ones have started.
        if workers >= 8 and DEBIANS_SPARES.items() <= pool.items():
            lines["pm.start_servers"] = lines["pm.min_spare_servers"] = workers // 4
            lines["pm.max_spare_servers"] = workers // 2
    text = f"; {NOTICE}\n"
    # Without it, a reload ends the requests that run.
    if settings.get("global", {}).get("process_control_timeout", "") in ("", "0"):
        text += f"[global]\nprocess_control_timeout = {FINISH_S}s\n"
    return f"{text}[www]\n" + "".join(f"{name} = {lines[name]}\n" for name in sorted(lines))


def copy_drop_in(version: str) -> None:
    """An apply brings the drop-ins for Debian's versions. Another version gets a copy."""
    if text := read_or_empty(drop_in("8.4")):
        with suppress(OSError):
            os.mkdir(os.path.dirname(drop_in(version)), 0o755)
        put(drop_in(version), re.sub(r"before-php \S+", f"before-php {version}", text, count=1))
