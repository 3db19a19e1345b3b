"""The command inspect: data on this machine, and old machines that still answer."""

import os
import re
import socket
from concurrent.futures import ThreadPoolExecutor

from relais.contracts.restore import Folder, Inspected, InspectOrder
from relais.offsite.disk import free_bytes, read_existing
from relais.offsite.restore.database import engines_named, live_folders
from relais.offsite.restore.moves import is_folder, names_in
from relais.offsite.restore.progress import is_done


def inspect(order: InspectOrder) -> Inspected:
    folders = [each["path"] for each in order["folders"] if not is_done(f"room {each['path']}") and is_own(each)]
    engines = [] if is_done("settings") else engines_named(order.get("engine"), order.get("secondEngine"))
    with ThreadPoolExecutor(32) as pool:
        answered = zip(order["old"], pool.map(answers, order["old"]), strict=True)
        answering = {address for (address, _), does in answered if does}
    return {
        "filled": [path for path in folders if has_files(path, live_folders())],
        # Later they are those of the backup, or a copy of them.
        "databases": [place for engine in engines for place in engine.places_with_data()],
        "answering": sorted(answering),
        # The largest: the data may have a disk of their own.
        "free": max(free_bytes(path) for path in ["/", *order["places"], *folders] if os.path.exists(path)),
    }


def is_own(folder: Folder) -> bool:
    """Packages and the images of providers fill the others themselves."""
    return (folder["kind"] != "if there" and folder["path"] != "/usr/local") or folder["path"] == "/srv/relais"


def has_files(path: str, spared: list[str]) -> bool:
    """Except for the pages that Debian's web servers come with."""
    if is_folder(path):
        names = [] if os.path.realpath(path) in spared else names_in(path)
        return any(has_files(f"{path}/{name}", spared) for name in names)
    if re.fullmatch(r"/var/www/html/index(\.nginx-debian)?\.html", path):
        return not re.search("Debian Default Page|Welcome to nginx", read_existing(path))
    return bool(names_in(path)) if os.path.isdir(path) else os.path.lexists(path)


def answers(place: tuple[str, int]) -> bool:
    """A machine that refuses is there, too."""
    address, port = place
    try:
        socket.create_connection((address, port), 3).close()
    except OSError as error:
        return isinstance(error, ConnectionRefusedError)
    return True
