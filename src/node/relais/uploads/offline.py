"""Reads Syncthing's index before Syncthing starts, through a second Syncthing that gets a copy and scans nothing."""

import os
import shutil
import time
from pathlib import Path
from xml.etree import ElementTree

from relais.clients.syncthing import Indexed, Syncthing
from relais.system.process import DEVNULL, Options, Process, start
from relais.uploads.settings import Folder, Settings

# Syncthing neither scans nor changes a folder whose marker is missing.
MISSING_MARKER = ".stfolder-examined"
MAX_START_S = 120


def serve_command(home: Path) -> list[str]:
    """Returns the command line of Syncthing."""
    return ["syncthing", "serve", f"--home={home}", "--no-browser", "--no-restart", "--logflags=0"]


def read_indexes(settings: Settings, folders: list[Folder]) -> dict[str, dict[str, Indexed]]:
    """Returns this node's entries by the folder's id and their name. Raises OSError if Syncthing fails."""
    home = settings.state / "offline"
    api_socket = settings.api_socket.with_name("offline.sock")
    shutil.rmtree(home, ignore_errors=True)
    home.mkdir()
    try:
        for index in settings.state.glob("index-*"):
            shutil.copytree(index, home / index.name, copy_function=_copy_index_file)
        for name in ("cert.pem", "key.pem", "https-cert.pem", "https-key.pem"):
            if (settings.state / name).exists():
                shutil.copy(settings.state / name, home)
        _write_configuration(settings, folders, home / "config.xml", api_socket)
        # STMONITORED: one process, without the monitor that would start it again.
        environment = {**os.environ, "STMONITORED": "yes", "STHASHING": "standard"}
        with start(*serve_command(home), stdout=DEVNULL, options=Options(env=environment)) as process:
            try:
                syncthing = _await_api(process, Syncthing(api_socket))
                return {folder.id: read_index(syncthing, folder.id) for folder in folders}
            finally:
                process.kill()
    finally:
        shutil.rmtree(home, ignore_errors=True)
        api_socket.unlink(missing_ok=True)


def read_index(syncthing: Syncthing, folder: str) -> dict[str, Indexed]:
    """Syncthing answers requests before it has added its folders."""
    limit = time.monotonic() + MAX_START_S
    while True:
        try:
            return syncthing.list_all(folder)
        except OSError as error:
            if "no such folder" not in str(error) or time.monotonic() > limit:
                raise
        time.sleep(0.1)


def _copy_index_file(source: str, target: str) -> None:
    """LevelDB never changes a table that it has written."""
    if source.endswith(".ldb"):
        os.link(source, target)
    else:
        shutil.copyfile(source, target)


def _write_configuration(settings: Settings, folders: list[Folder], file: Path, api_socket: Path) -> None:
    tree = ElementTree.parse(settings.configuration)
    root = tree.getroot()
    for element in root.findall("folder"):
        if not any(folder.id == element.get("id") for folder in folders):
            root.remove(element)
        element.set("fsWatcherEnabled", "false")
        ElementTree.SubElement(element, "markerName").text = MISSING_MARKER
        # Syncthing drops the entries of nodes that it does not know.
        for child in element.findall("device") + element.findall("versioning"):
            element.remove(child)
    for element in root.findall("device"):
        root.remove(element)
    for element in root.iter("listenAddress"):
        element.text = "tcp://127.0.0.1:0"
    for element in root.findall("gui/address"):
        element.text = str(api_socket)
    tree.write(file)


def _await_api(process: Process, syncthing: Syncthing) -> Syncthing:
    while process.poll() is None:
        try:
            syncthing.ask("GET", "system/ping")
        except OSError:
            time.sleep(0.1)
        else:
            return syncthing
    message = f"Syncthing ended with exit code {process.returncode}"
    raise OSError(message)
