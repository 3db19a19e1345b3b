"""Two machines have the same mark for the same file."""

import hashlib
import itertools
import os
import re
import stat
import struct
from collections.abc import Iterable, Iterator
from contextlib import suppress

from relais.setup.machine import ROOT, owner_of
from relais.setup.walk import Entries

MAIN_CF = "/etc/postfix/main.cf"
CRONTABS = "/var/spool/cron/crontabs"
# A larger file is compared only by its size and both ends.
WHOLE_BYTES = 1 << 20
# Each mail server has its own name and interfaces, so only its relay is compared.
OF_RELAY = re.compile(rb"^(relayhost|smtp_sasl_auth_enable|smtp_sasl_password_maps)[ \t]*=[ \t]*(.*?)[ \t]*$", re.M)


def digest(parts: Iterable[object]) -> str:
    return hashlib.sha256(ascii(list(parts)).encode()).hexdigest()[:12]


def acl_of(path: str) -> list[tuple[str, int, int, str]]:
    """With names, because their numbers differ between machines. The format: linux/posix_acl_xattr.h"""
    found = []
    with suppress(OSError):
        for name in os.listxattr(ROOT + path, follow_symlinks=False):
            if name.startswith("system.posix_acl_"):
                for tag, rights, number in struct.iter_unpack("<HHI", os.getxattr(ROOT + path, name)[4:]):
                    who = owner_of(number, 0) if tag == 2 else owner_of(0, number) if tag == 8 else ""
                    found.append((name, tag, rights, who))
    return sorted(found)


def content_of(path: str, found: os.stat_result) -> bytes:
    if stat.S_ISLNK(found.st_mode):
        # Debian has two names for UTC, and for the folder of the zones.
        return re.sub(rb"^.*/zoneinfo/(Etc/)?", b"", os.fsencode(os.readlink(ROOT + path)))
    with open(os.open(ROOT + path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK), "rb") as file:
        if found.st_size <= WHOLE_BYTES:
            return file.read(WHOLE_BYTES)
        start = file.read(WHOLE_BYTES // 2)
        file.seek(found.st_size - WHOLE_BYTES // 2)
        return b"%d %b%b" % (found.st_size, start, file.read(WHOLE_BYTES // 2))


def files_in(entries: Entries) -> Iterator[tuple[str, str, bytes]]:
    """Path, mark and content of each."""
    for path, found in entries:
        with suppress(FileNotFoundError):
            if not stat.S_ISDIR(found.st_mode):
                content = content_of(path, found)
                yield path, mark_of(path, found, content), content


def mark_of(path: str, found: os.stat_result, content: bytes) -> str:
    if path == MAIN_CF:
        return digest(sorted(each for each in dict(OF_RELAY.findall(content)).items() if each[1] not in (b"", b"no")))
    # postmap(1) writes other bytes each time.
    if re.fullmatch(r"/etc/.*\.(db|lmdb|cdb)", path) and os.path.isfile(ROOT + os.path.splitext(path)[0]):
        return digest([path])
    # crontab(1) writes the time into a comment.
    compared = re.sub(rb"(?m)^#.*\n", b"", content) if path.startswith(CRONTABS) else content
    owner = "" if stat.S_ISLNK(found.st_mode) else owner_of(found.st_uid, found.st_gid)
    return digest([path, found.st_mode, owner, hashlib.sha256(compared).digest(), *acl_of(path)])


def acls_of_folders(entries: Entries) -> dict[str, str]:
    folders = (path for path, found in entries if stat.S_ISDIR(found.st_mode))
    return {path: digest([path, acl]) for path in folders if (acl := acl_of(path))}


def folder_mark(entries: list[tuple[str, os.stat_result]]) -> str:
    """Empty without files, and `default` if they are only the pages that web servers come with."""
    marks = list(acls_of_folders(entries).values())
    is_default = not marks
    for _, mark, content in files_in(entries):
        marks.append(mark)
        is_default = is_default and (b"Debian Default Page" in content or b"Welcome to nginx!" in content)
    return "" if not marks else "default" if is_default else digest(marks)


def marks_of_programs(entries: Entries) -> dict[str, str]:
    """Programs of the image and of the admin share the folders in /usr/local."""
    local = (each for each in entries if each[0].startswith("/usr/local/"))
    groups = itertools.groupby(local, lambda each: "/".join(each[0].split("/")[:5]))
    return {path: mark for path, group in groups if (mark := folder_mark(list(group)))}


def version_of(entries: Entries) -> str:
    """Changes with any of these files, and needs none of them to be read."""
    return digest((path, found.st_ino, found.st_ctime_ns) for path, found in entries)
