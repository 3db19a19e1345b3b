"""Data that only this node may have: a full copy of another node's data would delete them.

Hard links cost no room, and keep what a full copy deletes.
"""

import os

from relais.mariadb.data_folder import (
    KEPT_INSIDE,
    find_data_folder,
    folder_in_use,
    folder_of_this_start,
    history_of,
    is_half_copied,
    resolve,
)
from relais.mariadb.machine import call, delete, find, find_all, first_line, note, output_of, save, stat, sync_folder_of
from relais.mariadb.places import COPYING, SET_ASIDE
from relais.mariadb.unit import read_journal_of_this_start, read_options, systemctl

# MariaDB goes on writing into these: by them, a server would refuse the data that were kept.
RUNNING_FILES = ("tc.log", "ddl.log", "ddl_recovery.log", "galera.cache", "gvwstate.dat", "grastate.dat")


def links_of(data: str) -> str:
    """Returns the folder for the links. They can't leave a disk: where the data have one of their own, they are on it.

    Galera's script leaves that folder alone by its name (cpat in wsrep_sst_mariabackup: any that ends with .sst).
    """
    return f"{data}/{KEPT_INSIDE}/mysql.relais-before" if is_own_disk(data) else f"{data}.relais-before"


def is_own_disk(data: str) -> bool:
    own, above = (found.st_dev if (found := stat(path)) else 0 for path in (data, f"{data}/.."))
    return own != above


def make_links(data: str, links: str, history: str) -> bool:
    """The history is that of the group which has these data, too."""
    draft = f"{links}.new"
    call("rm", "-rf", draft)
    is_made = (
        call("mkdir", "-p", "-m", "700", draft)
        and call_on_entries(data, ("cp", "-al", "-t", draft), KEPT_INSIDE)
        and write_history(draft, history)
        and call("sync", "-f", draft)
        and rename(draft, links)
    )
    # MariaDB's own user has to get there when it is looked into: see kept_rows.py.
    if os.path.isdir(f"{data}/{KEPT_INSIDE}"):
        call("chmod", "711", f"{data}/{KEPT_INSIDE}")
    if not is_made:
        call("rm", "-rf", draft)
    return is_made


def call_on_entries(data: str, words: tuple[str, ...], *spared: str) -> bool:
    """Gives a command all in the folder whose names match none of the spared patterns."""
    tests = [word for pattern in spared for word in ("!", "-name", pattern)]
    return call("find", data, "-mindepth", "1", "-maxdepth", "1", *tests, "-exec", *words, "{}", "+")


def rename(draft: str, path: str) -> bool:
    try:
        os.rename(draft, path)
    except OSError:
        return False
    return sync_folder_of(path)


def write_history(links: str, history: str) -> bool:
    return save(f"{links}/relais-history", f"{history or 'none'}\n")


def is_of_group(links: str, history: str) -> bool:
    line = first_line(f"{links}/relais-history")
    return history == ("none" if line is None else line)


def explain_files_outside(data: str) -> str | None:
    """InnoDB's own files on another disk: Galera's script empties these folders as well."""
    names = "data[-_]home[-_]dir|log[-_]group[-_]home[-_]dir|undo[-_]directory"
    for folder in find_all(rf"^--innodb[-_](?:{names})=(.+?)/*$", read_options()):
        if resolve(os.path.join(data, folder)) not in (None, data):
            return f"InnoDB has files in {folder}, which can't be kept beside a copy"
    return None


# ---- Once the group is known ----
def write_out_copy() -> bool:
    """Galera's script leaves a full copy in memory.

    After a power cut, the definitions of its tables would be empty files.
    """
    if not call("sync", "-f", find_data_folder() or folder_in_use() or "/"):
        return False
    if delete(COPYING):
        sync_folder_of(COPYING)
    return True


def release_links(history: str, *, has_all_data: bool) -> None:
    """The history is that of the group. Until this node has all its data, only links of the same group go."""
    known = folder_of_this_start()
    if known is None or not os.path.exists(links_of(known)) or (data := find_data_folder()) is None:
        return
    links = links_of(data)
    if history and os.path.exists(links) and (has_all_data or is_of_group(links, history)):
        settle(data, links, history)


def settle(data: str, links: str, history: str) -> bool:
    """Deletes the links where the group of this history has these data, too, or where they are still the ones in use.

    Else they stay for good.
    """
    if is_of_group(links, history) or is_in_use(data, links):
        return call("rm", "-rf", links)
    kept = set_aside(links)
    if kept is None:
        return False
    delete(*(f"{kept}/{name}" for name in RUNNING_FILES))
    note(f"The data that this node had before are kept as {kept}")
    return True


def set_aside(folder: str) -> str | None:
    """Returns its new name."""
    return find("^(.+)$", output_of(SET_ASIDE, folder, stderr=None))


def is_in_use(data: str, links: str) -> bool:
    """Whether the links lead to the files that the server has."""
    linked, used = stat(f"{links}/ibdata1"), stat(f"{data}/ibdata1")
    return linked is not None and used is not None and linked.st_ino == used.st_ino


def find_group_in_journal() -> str:
    """Only this start counts: an earlier one may have met the group that has only this node's data."""
    data = find_data_folder()
    if data is None or not os.path.exists(links_of(data)):
        return ""
    return ["", *find_all(r"Group state: ([\da-f-]{36})", read_journal_of_this_start())][-1]


def replace_all(why: str, history: str) -> bool:
    """Has it get everything from the other nodes.

    By the position that is in its tables, Galera would send it only what it "missed". Its own data are kept first,
    as before any full copy. The history is that of the group which has them, too; empty where nobody has.
    """
    data = find_data_folder()
    if data is None:
        return False
    links = links_of(data)
    if explain_files_outside(data):
        return False
    note(f"{why}: it gets all data from the other nodes")
    systemctl("stop")
    if not (os.path.exists(links) and is_half_copied(data)):
        if os.path.exists(links) and not settle(data, links, history_of(data)):
            return False
        if not make_links(data, links, history):
            return False
    call_on_entries(data, ("rm", "-rf"), KEPT_INSIDE)
    systemctl("start", "--no-block")
    return True
