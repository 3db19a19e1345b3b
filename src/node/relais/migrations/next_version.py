"""Shows one process the next version of a site at the usual path, with the data of the served one.

The mounts are in a namespace of that process, so they end with it, and no `rm -r` of anybody else follows them.
The site's user may change `live` at any time. So root opens it part by part, and follows no link.
"""

import ctypes
import filecmp
import os
import shutil
import stat
import time
from contextlib import suppress
from functools import cache

from relais.system.files import write_file
from relais.system.process import Failed, Options, run, start

LIBC = ctypes.CDLL(None, use_errno=True)
CLONE_NEWNS, MS_BIND, MS_REC, MS_PRIVATE = 0x20000, 0x1000, 0x4000, 0x40000
# Single files are links into this folder. SQLite follows a link, and so finds the journal that the old version uses.
SERVED = ".relais-live"


class NextVersion:
    def __init__(self, site: str, folder: str) -> None:
        self.site, self.folder, self.mark = site, folder, f"{folder}.begun"

    def unpack(self) -> None:
        self.remove()
        os.mkdir(self.folder)
        os.umask(0o022)
        if code := start("tar", "-x", "-C", self.folder, "--no-same-owner", stdin=None).wait():
            raise Failed(f"tar ended with {code}")
        os.chmod(self.folder, 0o755)

    def mount(self) -> None:
        served = os.path.realpath(f"{self.site}/current")
        if LIBC.unshare(CLONE_NEWNS) != 0:
            raise OSError(ctypes.get_errno(), "this machine allows no mount namespace")
        mount("none", "/", MS_PRIVATE)
        if os.path.basename(served) == "live":
            version = os.path.basename(os.readlink(f"{self.site}/current"))
            add_data(served, f"{self.site}/brought/{version}", self.folder, f"{served}/{SERVED}")
            os.mkdir(f"{self.folder}/{SERVED}")
            mount(served, f"{self.folder}/{SERVED}", MS_BIND)
        mount(self.folder, served, MS_BIND)
        write_file(self.mark, "")
        # The times of files advance in ticks of up to 10 ms.
        time.sleep(0.02)

    def remove(self) -> None:
        """Files that the command wrote are kept: it may have moved the only copy there."""
        if os.path.exists(self.mark):
            if written := self.find_written():
                kept = time.strftime(f"{self.site}/kept/%Y-%m-%dT%H-%M-%S-migration")
                os.makedirs(kept, mode=0o700, exist_ok=True)
                words = ("/bin/cp", "-a", "--parents", "-t", kept, "--")
                names = b"\0".join(map(os.fsencode, written))
                run("/usr/bin/xargs", "-0", *words, stdin=names, options=Options(cwd=self.folder))
                run("/bin/sync", "-f", kept)
                print(f"Files that it wrote next to new code, such as {written[0]!r}, are not served: see {kept}")
            os.unlink(self.mark)
        if os.path.exists(self.folder):
            shutil.rmtree(self.folder)

    def find_written(self) -> list[str]:
        since, found = os.stat(self.mark).st_mtime_ns, []
        for folder, _, names in os.walk(self.folder):
            for name in names:
                seen = os.lstat(f"{folder}/{name}")
                if stat.S_ISREG(seen.st_mode) and seen.st_ctime_ns > since and not name.endswith(".pyc"):
                    found.append(os.path.relpath(f"{folder}/{name}", self.folder))
        return sorted(found)


def mount(source: str, target: str, flags: int) -> None:
    if LIBC.mount(os.fsencode(source), os.fsencode(target), None, ctypes.c_ulong(flags | MS_REC), None) != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()), target)


def add_data(live: str, old: str, new: str, alias: str) -> None:
    """Adds to the folder `new` what the apply will leave in `live`. `old` is what relais brought there."""
    seen = os.stat(live)
    for path in (new, *(f"{new}/{name}" for name in os.listdir(new))):
        os.lchown(path, seen.st_uid, seen.st_gid)
    os.chmod(new, stat.S_IMODE(seen.st_mode))
    for name in set(os.listdir(live)) - {SERVED, "__pycache__"}:
        with suppress(FileNotFoundError):
            handle = os.open(f"{live}/{name}", os.O_PATH | os.O_NOFOLLOW)
            try:
                add_entry(handle, f"{old}/{name}", f"{new}/{name}", f"{alias}/{name}")
            finally:
                os.close(handle)


def add_entry(handle: int, old: str, new: str, alias: str) -> None:
    live, mode = f"/proc/self/fd/{handle}", os.fstat(handle).st_mode
    if stat.S_ISDIR(mode):
        if os.path.isfile(new):
            return
        is_unchanged = is_same(old, new)
        os.makedirs(new, exist_ok=True)
        if is_unchanged:
            mount(live, new, MS_BIND)
        else:
            add_data(live, old, new, alias)
    elif not os.path.isdir(new) and (not stat.S_ISREG(mode) or is_data(live, old, new)):
        with suppress(FileNotFoundError):
            os.unlink(new)
        os.symlink(alias, new)


def is_data(live: str, old: str, new: str) -> bool:
    """Follows `judge` in site_content/merge.py. An empty file may become a database."""
    if os.path.isfile(old) and filecmp.cmp(live, old):
        with open(old, "rb") as file:
            return is_same(old, new) and file.read(16) in (b"", b"SQLite format 3\0")
    return not os.path.exists(new) or is_same(old, new) or os.path.getmtime(live) >= os.path.getmtime(new)


@cache
def is_same(old: str, new: str) -> bool:
    if os.path.isdir(old) and os.path.isdir(new):
        return all(is_same(f"{old}/{name}", f"{new}/{name}") for name in {*os.listdir(old), *os.listdir(new)})
    if os.path.isfile(old) and os.path.isfile(new):
        return filecmp.cmp(old, new, shallow=False)
    return not os.path.exists(old) and not os.path.exists(new)
