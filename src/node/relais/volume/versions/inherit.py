"""Takes over the versions that Syncthing has kept on this node, so that `relais files` still finds them.

Their folders belong to an account. So root opens them part by part, and follows no link.
"""

import glob
import os
import stat
from contextlib import ExitStack, suppress

from relais.clients.syncthing_versions import parse_version
from relais.system.files import sync_path
from relais.volume import syncthing
from relais.volume.versions import entries
from relais.volume.versions.history import History
from relais.volume.versions.restore import open_folder


def inherit_versions(history: History, top: str, folder: str, inside: str) -> None:
    """`top` shows the volume, on which the folder has the path `inside`. That is empty for a stack. Raises OSError."""
    if syncthing.list_users(folder):
        return
    for state in glob.glob(f"{syncthing.STATES}/*"):
        with ExitStack() as stack:
            source = state
            try:
                for name in f"versions{folder}/.".split("/"):
                    source = f"/proc/self/fd/{stack.enter_context(open_folder(source))}/{name}"
            except (FileNotFoundError, NotADirectoryError):
                continue
            for parent, _, names, handle in os.fwalk(source):
                below = inside + f"{parent}/"[len(source) + 1 :]
                for name, version in ((each, parse_version(each)) for each in names):
                    if version is not None:
                        file = f"/proc/self/fd/{handle}/{name}"
                        inherit(history, top, file, below + version[0], version[1], keeps_owner=bool(inside))


def inherit(history: History, top: str, file: str, path: str, at: int, *, keeps_owner: bool) -> None:
    """Syncthing keeps the files of a stack without their owners. They get that of their folder."""
    found, (*folders, name) = os.lstat(file), path.split("/")
    if name in ("", ".", "..") or not (stat.S_ISREG(found.st_mode) or stat.S_ISLNK(found.st_mode)):
        return
    like = find_nearest_folder(top, folders)
    owner = found if keeps_owner else like
    entries.make_draft(file, history.draft)
    if not keeps_owner:
        os.lchown(history.draft, owner.st_uid, owner.st_gid)
    target = history.folder_at(at)
    for part in ("", *folders):
        with suppress(FileExistsError):
            os.mkdir(target := f"{target}/{part}", 0o700)
            os.chown(target, owner.st_uid, owner.st_gid)
            os.chmod(target, like.st_mode & 0o777)
            sync_path(os.path.dirname(target.rstrip("/")))
        if not stat.S_ISDIR(os.lstat(target).st_mode):
            return
    os.rename(history.draft, f"{target}/{name}")
    sync_path(target)
    os.unlink(file)


def find_nearest_folder(top: str, folders: list[str]) -> os.stat_result:
    nearest = os.lstat(top)
    for name in folders:
        found = entries.look(top := f"{top}/{name}")
        if found is None or not stat.S_ISDIR(found.st_mode):
            break
        nearest = found
    return nearest
