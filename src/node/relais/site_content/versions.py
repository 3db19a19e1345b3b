"""The folders in versions and brought: how one becomes complete, becomes live, and is deleted."""

import ctypes
import os
from contextlib import suppress

from relais.site_content.folders import (
    explained,
    inspect,
    is_folder,
    list_names,
    make,
    make_link,
    move,
    point,
    read_lines,
    remove,
    run_tool,
    try_rmdir,
    try_unlink,
    write_lines,
    written_at,
)
from relais.site_content.site import Site
from relais.system.process import PIPE, Failed, find, start

AT_FDCWD, RENAME_EXCHANGE = -100, 2


def name_version(folder: str, name: str) -> None:
    with explained(f"{folder}/.htversion"), open(f"{folder}/.htversion", "wb") as file:
        file.write(os.fsencode(name))


def store_version(new: str, folder: str) -> None:
    """It is complete under its name, or not marked as such."""
    if is_complete(folder) and not os.path.exists(f"{folder}.unknown"):
        return
    make(os.path.dirname(folder))
    remove(folder)
    run_tool("sync", "-f", new)
    move(new, folder)
    try_unlink(f"{folder}.unknown")
    write_lines(f"{folder}.complete")


def is_complete(folder: str) -> bool:
    return is_folder(folder) and os.path.exists(f"{folder}.complete")


# ---- What others wrote ----
def list_written_to(site: Site) -> list[str]:
    """Looks at each version, so that it fails if any of them can't be read."""
    return [name for name in list_names(site.versions) if is_written_to(f"{site.versions}/{name}")]


def is_written_to(version: str) -> bool:
    return is_complete(version) and bool(find_younger(version, "-print0", "-quit"))


def find_younger(version: str, *words: str) -> list[str]:
    """Returns what is younger than the mark of the version."""
    with explained(f"{version} can't be read"):
        output = find(version, "-cnewer", f"{version}.complete", *words)
        # `find` excuses whatever is missing. Without one of these two, its empty answer would be wrong.
        os.lstat(version)
        os.lstat(f"{version}.complete")
    return [os.fsdecode(path) for path in output.split(b"\0")[:-1]]


def note_unknown(site: Site, name: str) -> list[str]:
    """Returns the paths, which stay noted where this is done again after the files were moved."""
    version, note = f"{site.versions}/{name}", f"{site.brought}/{name}.unknown"
    paths = [path.removeprefix(f"{version}/") for path in find_younger(version, "!", "-type", "d", "-print0")]
    if unknown := {*paths, *read_lines(note)}:
        write_lines(note, *sorted((path for path in unknown if "\n" not in path), key=os.fsencode))
    return paths


# ---- From versions to live ----
def go_live(site: Site, digest: str) -> None:
    """The folder that is served becomes live as it is, in one go, with all that is open in it.

    Its former path leads there.
    """
    served, live = site.find_served(), site.live.path
    try_rmdir(live)
    if not is_folder(live):
        try_unlink(live)
        if served is not None and is_folder(f"{site.versions}/{served}"):
            split_off(site, served)
            write_lines(site.live_from, served)
            become_live(f"{site.versions}/{served}", live)
        else:
            remove(f"{live}.new")
            run_tool("cp", "-a", f"{site.brought}/{digest}", f"{live}.new")
            run_tool("sync", "-f", site.folder)
            write_lines(site.live_from, digest)
            move(f"{live}.new", live)
    if served is not None:
        if is_folder(f"{site.versions}/{served}"):
            raise Failed(f"{live} is there, and {site.link} leads elsewhere: move the one or the other away")
        # Only without renameat2(2), and cut off right there.
        if not os.path.exists(f"{site.versions}/{served}"):
            point(f"{site.versions}/{served}", "../live")
    try_unlink(f"{live}/.htversion")
    for name in list_names(site.versions):
        if is_folder(f"{site.versions}/{name}"):
            retire(site, name)


def become_live(version: str, live: str) -> None:
    """The version is a link to live afterwards. With renameat2(2), nobody finds either name missing."""
    make_link(live, "../live")
    if ctypes.CDLL(None).renameat2(AT_FDCWD, os.fsencode(version), AT_FDCWD, os.fsencode(live), RENAME_EXCHANGE) != 0:
        try_unlink(live)
        move(version, live)
        make_link(version, "../live")


def split_off(site: Site, name: str) -> None:
    """Copies what relais brought of the version that is served: what is younger than its mark may not be that."""
    version, copy = f"{site.versions}/{name}", f"{site.brought}/{name}"
    if os.path.exists(f"{copy}.complete"):
        return
    make(site.brought)
    remove(copy, f"{copy}.new")
    make(f"{copy}.new")
    unchanged = ("-type", "f", "!", "-cnewer", f"{version}.complete", "!", "-path", f"{version}/.htversion")
    tar = 'tar -c -C "$1" --no-recursion --null -T - | tar -x -C "$2"'
    with start("find", version, *unchanged, "-printf", "%P\\0", stdout=PIPE) as listing:
        if start("sh", "-c", tar, "sh", version, f"{copy}.new", stdin=listing.stdout).wait() != 0:
            raise Failed(f"{version} can't be copied")
    run_tool("sync", "-f", f"{copy}.new")
    note_unknown(site, name)
    move(f"{copy}.new", copy)
    write_lines(f"{copy}.complete")


def retire(site: Site, name: str) -> None:
    """For an earlier version that nobody is given any more. What others wrote there, and live lacks, returns."""
    version, live = f"{site.versions}/{name}", site.live
    if not os.path.exists(f"{version}.complete"):
        remove(version)
        return
    make(site.brought)
    try_unlink(f"{version}/.htversion")
    for path in note_unknown(site, name):
        folder, file = os.path.split(path)
        if live.enter(folder, makes=True) and inspect(file, live.here) is None:
            with suppress(OSError):
                os.link(f"{version}/{path}", file, dst_dir_fd=live.here, follow_symlinks=False)
        move(f"{version}/{path}", site.make_room_to_keep(path))
    remove(f"{site.brought}/{name}")
    move(version, f"{site.brought}/{name}")
    move(f"{version}.complete", f"{site.brought}/{name}.complete")
    point(version, "../live")


# ---- Old versions ----
def remove_old(site: Site, digest: str, served: str | None) -> None:
    """The two newest versions before this one stay, and the one that was served until now.

    A rollback may have brought that one back from long ago.
    """
    for folder in site.versions, site.brought:
        names = [name.removesuffix(".complete") for name in list_names(folder) if name.endswith(".complete")]
        ages = {name: (-written_at(os.stat(f"{folder}/{name}.complete")), os.fsencode(name)) for name in names}
        old = [name for name in sorted(names, key=ages.__getitem__) if name not in (digest, served)]
        in_live = read_lines(site.live_from)
        for name in old[2:]:
            if name in in_live or (folder == site.versions and is_written_to(f"{folder}/{name}")):
                continue
            remove(f"{folder}/{name}", f"{folder}/{name}.complete", f"{folder}/{name}.unknown")
            if os.path.islink(f"{site.versions}/{name}"):
                try_unlink(f"{site.versions}/{name}")
