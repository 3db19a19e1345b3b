"""Lists and restores files that were deleted or replaced in a copied folder.

Syncthing keeps them on the nodes that received the change. Runs as root, but touches files only as the folder's owner.

list FOLDER VERSIONS SINCE      prints `deleted|replaced|newer TIME SIZE PATH`, with times in s since the epoch:
                                the last version of a deleted file, or that of a replaced file at the time SINCE.
                                `newer`: that one is not kept any more, or the file did not exist at that time
list-at FOLDER VERSIONS SINCE   the same, but a deleted file has its version of that time, too.
                                `later`: it has none, because it was made afterwards
restore FOLDER VERSIONS         restores the files on stdin, lines `deleted|replaced TIME PATH`.
                                The current version of a replaced file is kept as another version.
                                If there is a new file in place of a deleted one, it stays

USER in VERSIONS stands for the name of the owner. In a path, %XX stands for characters other than plain ASCII.
"""

import errno
import os
import pwd
import re
import stat
import sys
import time
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from urllib.parse import quote, unquote_to_bytes

from relais.clients.syncthing_versions import parse_version
from relais.system.output import report
from relais.system.process import Failed, run, start

PLAIN = bytes(range(0x21, 0x7F)).replace(b"%", b"")


@dataclass(frozen=True)
class Version:
    # When it was deleted or replaced.
    kept_at: int
    size: int
    # When its content was written.
    written_at: int


def main() -> None:
    verb, folder, versions, *rest = sys.argv[1:]
    user = os.environ.get("USER", "") if keeps_owners() else become_owner(folder)
    versions = versions.replace("/USER/", f"/{user}/", 1)
    os.umask(0o022)
    if verb == "restore":
        restore_all(folder, versions)
    else:
        print_list(folder, versions, float(rest[0]), is_at_time=verb == "list-at")


def keeps_owners() -> bool:
    """Where the files have several owners, `as-owner` has started this program."""
    return bool(os.environ.get("RELAIS_OWNER"))


def become_owner(folder: str) -> str:
    """Returns the name."""
    found = inspect(folder)
    if found is None or not stat.S_ISDIR(found.st_mode):
        sys.exit(f"relais: {folder} is not there")
    if found.st_uid == 0:
        sys.exit(f"relais: {folder} belongs to root, and is not copied")
    name = find_user(folder, found.st_uid)
    # Only root may do this, and the owner need not.
    with suppress(OSError):
        os.setgroups([found.st_gid])
        os.setgid(found.st_gid)
    with suppress(OSError):
        os.setuid(found.st_uid)
    if (os.getuid(), os.geteuid()) != (found.st_uid, found.st_uid):
        sys.exit(f"relais: can't become {name}")
    return name


def find_user(folder: str, uid: int) -> str:
    # The user of containers may have the number of another account.
    if stack := re.search(r"/srv/volumes/([^/]{1,24})", folder):
        with suppress(KeyError):
            if pwd.getpwnam(name := f"compose-{stack[1].lower()}").pw_uid == uid:
                return name
    with suppress(KeyError):
        return pwd.getpwuid(uid).pw_name
    return ""


def inspect(path: str) -> os.stat_result | None:
    try:
        return os.lstat(path)
    except OSError:
        return None


def to_plain(path: str) -> str:
    return quote(os.fsencode(path), PLAIN)


def state_folder(versions: str) -> str | None:
    found = re.match(r"(.*?)/versions(?:/|\Z)", versions)
    return found[1] if found else None


# ---- list ----
def print_list(folder: str, versions: str, since: float, *, is_at_time: bool) -> None:
    for path, kept in find_versions(versions):
        later = sorted((each for each in kept if each.kept_at >= since), key=lambda each: each.kept_at)
        if later:
            is_there = os.path.lexists(f"{folder}/{path}")
            is_of_then = is_there or is_at_time
            version = later[0 if is_of_then else -1]
            if is_of_then and version.written_at > since:
                kind = "newer" if is_there else "later"
            else:
                kind = "replaced" if is_there else "deleted"
            print(kind, version.kept_at, version.size, to_plain(path))


def find_versions(versions: str) -> Iterator[tuple[str, list[Version]]]:
    """Yields the path of each file that has any."""
    folders = [""]
    for at in folders:
        names: list[str] = []
        with suppress(OSError):
            names = os.listdir(f"{versions}/{at}")
        files: dict[str, list[Version]] = {}
        for name in names:
            found = inspect(f"{versions}/{at}{name}")
            if found is not None and stat.S_ISDIR(found.st_mode):
                folders.append(f"{at}{name}/")
            elif found is not None and (parsed := parse_version(name)):
                version = Version(parsed[1], found.st_size, found.st_mtime_ns // 10**9)
                files.setdefault(at + parsed[0], []).append(version)
        yield from ((path, files[path]) for path in sorted(files, key=os.fsencode))


# ---- restore ----
def restore_all(folder: str, versions: str) -> None:
    began, count = int(time.time()), 0
    for line in sys.stdin.buffer:
        wanted = re.fullmatch(rb"(deleted|replaced) (\d+) (\S+)\n?", line)
        path = os.fsdecode(unquote_to_bytes(wanted[3])) if wanted else ""
        if wanted is None or re.search(r"(?:^|/)\.\.?(?:/|\Z)|^/|\0", path):
            continue
        try:
            restore(folder, versions, path, int(wanted[2]), replaces=wanted[1] == b"replaced")
            count += 1
        except OSError as error:
            report(f"failed {to_plain(path)} {error.strerror or error}")
    if count:
        # Tells uploads/changes.py that no program wrote them.
        if (state := state_folder(versions)) is not None:
            with suppress(OSError), open(f"{state}/restored", "w", encoding="ascii") as note:
                note.write(f"{began}\n")
        with suppress(Failed):
            start("sync", "-f", "--", folder).wait()
    report(f"back {count}")


def restore(folder: str, versions: str, path: str, kept_at: int, *, replaces: bool) -> None:
    version, target = version_of(versions, path, kept_at), f"{folder}/{path}"
    make_folders_for(target)
    if keeps_owners():
        give_owner(version, target)
    if replaces and os.path.lexists(target):
        present, former = version_of(versions, path, int(time.time())), temporary_for(target, "former")
        make_folders_for(present)
        discard(former)
        try:
            fetch(version, former)
            fetch(target, present)
            os.rename(former, target)
        finally:
            discard(former)
    else:
        fetch(version, target)
    discard(version)


def version_of(versions: str, path: str, kept_at: int) -> str:
    stem = re.sub(r"\.[^./]*\Z", "", path)
    return f"{versions}/{stem}~{time.strftime('%Y%m%d-%H%M%S', time.localtime(kept_at))}{path[len(stem) :]}"


def temporary_for(path: str, purpose: str) -> str:
    """Syncthing ignores such a name. Only next to its target is it certainly in the same mount."""
    return f"{os.path.dirname(path)}/.syncthing.relais-{purpose}-{os.getpid()}.tmp"


def make_folders_for(path: str) -> None:
    at = ""
    for part in path.split("/")[:-1]:
        at += f"{part}/"
        with suppress(OSError):
            os.mkdir(at)
            if keeps_owners():
                above = os.stat(f"{at}..")
                os.chown(at, above.st_uid, above.st_gid)


def give_owner(version: str, target: str) -> None:
    """Syncthing keeps a version without its owner. It gets that of the file that it replaces, or of its folder."""
    like = inspect(target)
    if like is not None and stat.S_ISREG(like.st_mode) and not os.path.islink(version):
        with suppress(OSError):
            os.chmod(version, like.st_mode & 0o777)
    with suppress(OSError):
        like = like or os.stat(os.path.dirname(target))
        os.lchown(version, like.st_uid, like.st_gid)


def fetch(source: str, target: str) -> None:
    """Between two mounts the file is copied, and gets its name when it is complete. It never replaces a file."""
    try:
        os.link(source, target, follow_symlinks=False)
        return
    except OSError as error:
        if error.errno not in (errno.EXDEV, errno.EPERM):
            raise
    draft = temporary_for(target, "new")
    discard(draft)
    try:
        run("cp", "-p", "--", source, draft)
        run("sync", "--", draft)
        os.link(draft, target, follow_symlinks=False)
    finally:
        discard(draft)


def discard(path: str) -> None:
    with suppress(OSError):
        os.unlink(path)
