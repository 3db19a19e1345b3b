"""Before the server starts: makes its append-only files readable, and sets aside what has to go for that.

The files are a base, the writes since then in one or more increments, and a manifest that lists them. After a power
cut the last increment may end in zeros, and the server then refuses to start. The rest has its own history, so
the server learns what it lacks from another node.
"""

import glob
import os
import pwd
import re
from collections.abc import Iterator
from contextlib import contextmanager
from typing import BinaryIO

from relais.system.files import sync_path, write_file
from relais.system.process import USUAL, Options, attempt
from relais.valkey.history import KEYS, LAST_SECONDS_MS
from relais.valkey.machine import Machine
from relais.valkey.server_settings import read_settings, split_words
from relais.valkey.watch import PAUSE_S

PIECE = 1 << 20


def repair(machine: Machine, name: str) -> None:
    """`name` is valkey or redis. The unit deletes the mark `starting` as soon as the server has read its data."""
    has_failed = machine.recall("starting") != ""
    machine.remember("starting", "yes")
    settings = read_settings(machine.server_file)
    folder = settings.get("dir", f"/var/lib/{name}")
    # Another folder may be on a disk that is not mounted.
    if folder == f"/var/lib/{name}" and not os.path.lexists(folder):
        user = pwd.getpwnam(name)
        os.mkdir(folder, 0o750)
        os.chown(folder, user.pw_uid, user.pw_gid)
        sync_path("/var/lib")
    Files(machine, name, folder, settings).repair(has_failed=has_failed)


class Files:
    def __init__(self, machine: Machine, name: str, folder: str, settings: dict[str, str]) -> None:
        self.machine, self.name, self.top = machine, name, folder
        self.folder = os.path.join(folder, settings.get("appenddirname", "appendonlydir"))
        self.prefix = os.path.join(self.folder, settings.get("appendfilename", "appendonly.aof"))
        self.dump = os.path.join(folder, settings.get("dbfilename", "dump.rdb"))
        self.owner = os.stat(folder)

    @contextmanager
    def as_owner(self) -> Iterator[None]:
        """The server can put links into its folder, so root opens nothing there."""
        user, group = os.geteuid(), os.getegid()
        if user == 0:
            os.setegid(self.owner.st_gid)
            os.seteuid(self.owner.st_uid)
        try:
            yield
        finally:
            os.seteuid(user)
            os.setegid(group)

    def repair(self, *, has_failed: bool) -> None:
        """Reads whole files only where there is a reason: they may have many gigabytes."""
        with self.as_owner():
            if not glob.glob(f"{glob.escape(self.prefix)}.*"):
                return
            listed = self.read_manifest() or self.guess_manifest()
        if listed is None or (has_failed and not all(self.is_whole_base(file) for file in listed[0])):
            self.begin_again()
            return
        with self.as_owner():
            cut_off = self.copy_damaged_end(listed[1]) if has_failed or not ends_cleanly(listed[1]) else None
        if cut_off is None:
            return
        at, length, copy = cut_off
        kept = f"It is in {self.machine.set_aside(copy)}" if copy else "It had only zeros"
        with self.as_owner():
            # The last one first: later writes must never follow a gap.
            for file in reversed(listed[1][at + 1 :]):
                shorten(file, 0)
            shorten(listed[1][at], length)
        self.machine.note(f"The end of {listed[1][at]} could not be read, and was cut off. {kept}")

    # ---- The manifest, and the base ----

    def read_manifest(self) -> tuple[list[str], list[str]] | None:
        """Returns the base, if there is one, and the increments. None if the server would refuse the manifest."""
        try:
            with open(f"{self.prefix}.manifest", "rb") as file:
                text = file.read()
        except FileNotFoundError:
            return None
        if not text.endswith(b"\n") or b"\0" in text:
            return None
        files: dict[str, list[str]] = {"b": [], "i": [], "h": []}
        for line in text.splitlines():
            if line.startswith(b"#"):
                continue
            words = split_words(line)
            entry = dict(zip(words[::2], words[1::2], strict=False))
            if entry.get("type") not in files or "/" in entry.get("file", "/") or not entry.get("seq", "").isdecimal():
                return None
            files[entry["type"]].append(os.path.join(self.folder, entry["file"]))
        return (files["b"], files["i"]) if files["b"] or files["i"] else None

    def guess_manifest(self) -> tuple[list[str], list[str]] | None:
        """With more than one of each, nobody knows which increments the base has already."""
        bases, increments = (glob.glob(f"{glob.escape(self.prefix)}.[0-9]*.{kind}.*") for kind in ("base", "incr"))
        if len(bases) != 1 or len(increments) != 1:
            return None
        self.write_manifest({"b": bases[0], "i": increments[0]})
        self.machine.note(f"{self.prefix}.manifest could not be read, and was written again")
        return bases, increments

    def write_manifest(self, files: dict[str, str]) -> None:
        lines = []
        for kind, file in files.items():
            number = file.removeprefix(f"{self.prefix}.").partition(".")[0]
            lines.append(f'file "{os.path.basename(file)}" seq {number} type {kind}\n')
        write_file(f"{self.prefix}.manifest", "".join(lines))

    def is_whole_base(self, file: str) -> bool:
        with self.as_owner():
            if not os.path.exists(file):
                return False
            if file.endswith(".aof"):
                with open(file, "rb") as commands:
                    return readable_length(commands) == os.path.getsize(file)
        as_owner = Options(user=self.owner.st_uid, group=self.owner.st_gid) if os.geteuid() == 0 else USUAL
        check = attempt(f"{self.name}-check-rdb", file, options=as_owner)
        # A check that was killed, or could not open the file, has found nothing.
        return b"RDB ERROR DETECTED" not in check.stdout

    def begin_again(self) -> None:
        """With the server's last dump if that is whole, otherwise without data."""
        kept = self.machine.set_aside(self.folder)
        self.machine.note(f"{self.folder} could not be read. It is in {kept}")
        if not self.is_whole_base(self.dump):
            return
        with self.as_owner():
            os.mkdir(self.folder, 0o750)
            base = f"{self.prefix}.1.base.rdb"
            # The server replaces its dump, and never writes into it.
            os.link(self.dump, base)
            self.write_manifest({"b": base})
            sync_path(self.top)

    # ---- The increments ----

    def copy_damaged_end(self, increments: list[str]) -> tuple[int, int, str | None] | None:
        """Returns the first damaged increment, its readable length, and a copy of all after that unless it is zeros."""
        for at, file in enumerate(increments):
            length = 0
            if os.path.exists(file):
                with open(file, "rb") as commands:
                    length = readable_length(commands)
                if length == os.path.getsize(file):
                    continue
            if not any(piece.strip(b"\0") for piece in read_from(increments[at:], length)):
                return at, length, None
            entries = sum(piece.count(KEYS[1].encode()) for piece in read_from(increments[at:], length))
            # relais status knows by the name how much it is.
            is_short = entries * PAUSE_S * 1000 <= LAST_SECONDS_MS
            path = f"{self.top}/{'last-seconds' if is_short else 'unreadable'}.aof"
            with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o640), "wb") as copy:
                copy.writelines(read_from(increments[at:], length))
                copy.flush()
                os.fsync(copy.fileno())
            return at, length, path
        return None


def ends_cleanly(increments: list[str]) -> bool:
    for file in increments:
        if not os.path.exists(file):
            return False
        with open(file, "rb") as commands:
            commands.seek(max(os.path.getsize(file) - 2, 0))
            if commands.read() not in (b"", b"\r\n"):
                return False
    return True


def readable_length(file: BinaryIO) -> int:
    """Returns where the last whole command ends that is not part of an unfinished transaction."""
    length, is_in_transaction = 0, False
    while line := file.readline(1024):
        # With aof-timestamp-enabled there are comments.
        if not re.fullmatch(rb"#[^\0]*\r\n", line):
            name = read_command(file, line)
            if name is None:
                break
            is_in_transaction = name == b"MULTI" or (is_in_transaction and name != b"EXEC")
        if not is_in_transaction:
            length = file.tell()
    return length


def read_command(file: BinaryIO, first_line: bytes) -> bytes | None:
    """Returns its name, or None if it is not whole."""
    name = None
    for _ in range(read_number(first_line, b"*") or 0):
        size = read_number(file.readline(32), b"$")
        if size is None:
            return None
        word = file.read(min(size, 16))
        file.seek(size - len(word), os.SEEK_CUR)
        if file.read(2) != b"\r\n":
            return None
        name = word.upper() if name is None else name
    return name


def read_number(line: bytes, sign: bytes) -> int | None:
    is_number = line.startswith(sign) and line.endswith(b"\r\n") and line[1:-2].isdigit() and len(line) < 15
    return int(line[1:-2]) if is_number else None


def read_from(files: list[str], offset: int) -> Iterator[bytes]:
    for at, file in enumerate(files):
        if os.path.exists(file):
            with open(file, "rb") as commands:
                commands.seek(offset if at == 0 else 0)
                while piece := commands.read(PIECE):
                    yield piece


def shorten(file: str, length: int) -> None:
    """Creates a file that is missing."""
    with open(os.open(file, os.O_WRONLY | os.O_CREAT, 0o640), "wb") as commands:
        commands.truncate(length)
        os.fsync(commands.fileno())
    sync_path(os.path.dirname(file))
