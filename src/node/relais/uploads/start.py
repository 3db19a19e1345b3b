"""Starts Syncthing. A folder that was not examined in this boot is examined first, or is not copied."""

import json
import os
import time
from contextlib import suppress
from xml.etree import ElementTree

from relais.system.process import attempt
from relais.uploads.boot import Boot
from relais.uploads.catch_up import catch_up
from relais.uploads.checkpoint import checkpoints_folder
from relais.uploads.disk import make_folders
from relais.uploads.examine import examine, remove_empty_suspects
from relais.uploads.offline import MISSING_MARKER, read_indexes, serve_command
from relais.uploads.owner_list import FETCHED
from relais.uploads.record import FolderRecord, read_records, write_held, write_records
from relais.uploads.settings import Folder, Settings

# From the end of a volume, or a change of owner, to the start of Syncthing. Later, the other node may have lost files.
SAME_APPLY_S = 6 * 3600


def start_syncthing(settings: Settings, boot: Boot) -> None:
    """Does not return: this process becomes Syncthing."""
    # start-copy.sh and alerts.py wait while it exists.
    examining = settings.api_socket.with_name("examining")
    examining.touch()
    ids = {folder.id for folder in settings.folders}
    records = {folder: record for folder, record in read_records(settings.state).items() if folder in ids}
    _begin_new_folders(settings, boot, records)
    folders = [folder for folder in settings.folders if folder.marker.is_dir()]
    _examine_all(settings, boot, records, [folder for folder in folders if not _is_examined(folder, boot, records)])
    for folder_id in records.keys() - {folder.id for folder in folders}:
        records[folder_id].is_behind = True
    write_records(settings.state, records)
    (settings.state / "restored-folders").unlink(missing_ok=True)
    for folder in folders:
        write_held(folder, records[folder.id])
        remove_empty_suspects(settings, folder, records[folder.id])
    for file in checkpoints_folder(settings.state).glob("*"):
        if file.name not in {boot.name, *(record.boot for record in records.values())}:
            file.unlink()
    _write_configuration(settings, boot, records)
    command = serve_command(settings.state)
    if any(records[folder.id].is_behind for folder in folders):
        command.append(_whole_index_option())
        _catch_up_in_background(settings, records, folders)
    examining.unlink()
    if "RELAIS_OWNER" in os.environ:
        os.setgid(FETCHED)
    os.execvp(command[0], command)


def _is_examined(folder: Folder, boot: Boot, records: dict[str, FolderRecord]) -> bool:
    return folder.id in records and records[folder.id].boot == boot.name and folder.marker.is_dir()


def _begin_new_folders(settings: Settings, boot: Boot, records: dict[str, FolderRecord]) -> None:
    """A folder that the index does not know has nothing to compare with.

    If it was copied before, the index was deleted or lost, and all its files would count as new: all are held.
    """
    has_index = any(settings.state.glob("index-*"))
    restored, copied = [], {}
    # prepare-copy.sh writes the first file, and `files guard` the second.
    with suppress(FileNotFoundError):
        restored = (settings.state / "restored-folders").read_text(encoding="utf-8").splitlines()
    with suppress(FileNotFoundError, ValueError):
        copied = json.loads((settings.state / "markers.json").read_bytes())
    for folder in settings.folders:
        is_marked, is_restored = folder.marker.is_dir(), folder.id in restored
        was_copied = is_marked or is_restored or folder.id in copied or folder.id in records
        record, copy_until = records.get(folder.id, FolderRecord(boot.name)), folder.only_copy_until() or 0
        is_copy = copy_until > time.time() - SAME_APPLY_S and (record.holds_all or folder.id not in records)
        # With an index and no marker, the disk may not be mounted.
        if has_index and was_copied and not is_copy:
            continue
        holds = was_copied or is_copy
        record.held, record.holds_all, record.is_learning, record.is_behind = [], holds, holds, True
        record.restored_at = time.time() if is_restored else copy_until if is_copy else record.restored_at
        records[folder.id] = record
        write_records(settings.state, records)
        # Syncthing reports a folder that can't be written.
        with suppress(OSError):
            make_folders(folder.marker)


def _examine_all(settings: Settings, boot: Boot, records: dict[str, FolderRecord], folders: list[Folder]) -> None:
    for folder in folders:
        write_held(folder, records.get(folder.id))
    unknown = [folder for folder in folders if folder.id not in records or not records[folder.id].holds_all]
    indexes = {}
    try:
        indexes = read_indexes(settings, unknown) if unknown else {}
    except (OSError, KeyError, ValueError) as error:
        print(f"relais can't compare the folders with their index, and holds all files: {error}", flush=True)
    for folder in folders:
        records[folder.id] = examine(settings, folder, boot, records.get(folder.id), indexes.get(folder.id))


def _write_configuration(settings: Settings, boot: Boot, records: dict[str, FolderRecord]) -> None:
    """Syncthing rewrites its configuration, and an older release may reject the result. So it gets a new copy."""
    tree = ElementTree.parse(settings.configuration)
    for folder, element in zip(settings.folders, tree.getroot().findall("folder"), strict=True):
        if not _is_examined(folder, boot, records):
            # When its disk is mounted, changes.py starts this program again.
            ElementTree.SubElement(element, "markerName").text = MISSING_MARKER
        elif records[folder.id].is_learning:
            element.set("type", "sendonly")
    tree.write(settings.state / "config.xml")


def _whole_index_option() -> str:
    """An index that has lost its last entries gives their numbers again, and other nodes only ask for higher ones."""
    version = attempt("syncthing", "--version").stdout
    return "--debug-reset-delta-idxs" if version.startswith(b"syncthing v2") else "--reset-deltas"


def _catch_up_in_background(settings: Settings, records: dict[str, FolderRecord], folders: list[Folder]) -> None:
    """Forks twice, because Syncthing does not collect a child that has ended. systemd ends it with the unit."""
    if child := os.fork():
        os.waitpid(child, 0)
        return
    if os.fork() == 0:
        catch_up(settings, records, folders)
    os._exit(0)
