"""Shows the second kernel's block devices as regular files, by FUSE. The structures are those of linux/fuse.h.

The guest has a device open exactly while its file is open. Nothing is cached. A slash in a name is written as `!`.
"""

import errno
import os
import stat
import struct
import sys
import threading
import time
from collections.abc import Callable
from contextlib import closing, suppress
from queue import SimpleQueue
from typing import NamedTuple

from relais.lab_kernel import namespaces, wire
from relais.system import process

LOOKUP, FORGET, GETATTR, SETATTR = 1, 2, 3, 4
OPEN, READ, WRITE, STATFS, RELEASE, FSYNC = 14, 15, 16, 17, 18, 20
INIT, INTERRUPT, BATCH_FORGET = 26, 36, 42

ROOT = 1
FOPEN_DIRECT_IO = 1
BIG_WRITES, MAX_PAGES = 1 << 5, 1 << 22
MAX_BYTES = 1 << 20
REQUEST_HEADER = struct.Struct("=IIQQ16x")
# fuse_read_in and fuse_write_in.
TRANSFER = struct.Struct("=QQI20x")
RELEASE_LIMIT_S = 5


class Request(NamedTuple):
    opcode: int
    unique: int
    node: int
    body: bytes


def main() -> None:
    """Runs in the guest's network namespace. Closes its output when the folder is mounted."""
    folder = sys.argv[1]
    channel = os.open("/dev/fuse", os.O_RDWR)
    options = f"fd={channel},rootmode=40000,user_id=0,group_id=0,allow_other,default_permissions"
    mount = ("mount", "--internal-only", "--no-canonicalize", "-t", "fuse", "-o", options, "lab-kernel", folder)
    process.run(*mount, options=process.Options(pass_fds=[channel]))
    # The last process of a mount namespace unmounts its volumes. This one would then wait for its own answers forever.
    namespaces.unshare_mounts()
    process.run("mount", "--make-rprivate", "/")
    os.dup2(2, 1)
    DeviceFiles(channel).serve()


class DeviceFiles:
    def __init__(self, channel: int) -> None:
        self.channel = channel
        # The index is the number of the inode.
        self.names = ["", ""]
        # Each open file has a thread, so that frozen I/O blocks only its own device.
        self.queues: dict[int, SimpleQueue[Request]] = {}
        self.closing: set[int] = set()

    def serve(self) -> None:
        buffer = memoryview(bytearray(MAX_BYTES + 4096))
        while True:
            # ENOENT: the request was interrupted before it was read.
            with suppress(FileNotFoundError):
                os.readv(self.channel, [buffer])
                length, opcode, unique, node = REQUEST_HEADER.unpack_from(buffer)
                self.dispatch(Request(opcode, unique, node, bytes(buffer[REQUEST_HEADER.size : length])))

    def dispatch(self, request: Request) -> None:
        if request.opcode in (READ, WRITE, FSYNC, RELEASE):
            (handle,) = struct.unpack_from("=Q", request.body)
            if request.opcode == RELEASE:
                self.closing.add(handle)
            self.queues[handle].put(request)
        elif request.opcode == OPEN:
            threading.Thread(target=self.serve_file, args=(request,), daemon=True).start()
        elif request.opcode == STATFS:
            threading.Thread(target=self.answer, args=(request, self.wait_for_releases), daemon=True).start()
        elif request.opcode not in (FORGET, BATCH_FORGET, INTERRUPT):
            self.answer(request, self.describe)

    def answer(self, request: Request, work: Callable[[Request], bytes]) -> bool:
        """Returns whether the request has succeeded."""
        try:
            code, body = 0, work(request)
        except OSError as error:
            code, body = errno.EIO if isinstance(error, ConnectionError) else error.errno, b""
        try:
            os.write(self.channel, struct.pack("=IiQ", 16 + len(body), -code, request.unique) + body)
        except FileNotFoundError:
            return False
        return code == 0

    # ---- Names and sizes ----
    def describe(self, request: Request) -> bytes:
        if request.opcode == INIT:
            flags = BIG_WRITES | MAX_PAGES
            return struct.pack("=IIIIHHIIH34x", 7, 31, 0, flags, 64, 48, MAX_BYTES, 1, MAX_BYTES // 4096)
        if request.opcode == LOOKUP:
            name = os.fsdecode(request.body.rstrip(b"\0")).replace("!", "/")
            # Programs look for their files on each mount, also before the guest has booted.
            if not name.startswith(("drbd", "mapper/")):
                raise FileNotFoundError(errno.ENOENT, name)
            if name not in self.names:
                self.names.append(name)
            node = self.names.index(name)
            return struct.pack("=Q32x", node) + self.read_attributes(node)
        # A block device ignores truncation, too.
        if request.opcode in (GETATTR, SETATTR):
            return bytes(16) + self.read_attributes(request.node)
        raise OSError(errno.ENOSYS, "not needed for a device")

    def read_attributes(self, node: int) -> bytes:
        mode, size = stat.S_IFDIR | 0o755, 0
        if node != ROOT:
            with closing(wire.connect_to_guest()) as guest:
                mode, size = stat.S_IFREG | 0o600, guest.ask(wire.SIZE, 0, os.fsencode(self.names[node])).number
        return struct.pack("=QQQ36xII12xI4x", node, size, size // 512, mode, 1, 4096)

    def wait_for_releases(self, _: Request) -> bytes:
        """close(2) does not wait for FUSE's release, but statfs(2) comes after it in the queue."""
        until = time.monotonic() + RELEASE_LIMIT_S
        while self.closing and time.monotonic() < until:
            time.sleep(0.002)
        return struct.pack("=40xIII28x", 4096, 255, 4096)

    # ---- Open files ----
    def serve_file(self, opening: Request) -> None:
        handle = opening.unique
        queue = self.queues[handle] = SimpleQueue()
        with closing(OpenFile(self.names[opening.node])) as file:
            is_open = self.answer(opening, file.execute)
            while is_open:
                request = queue.get()
                self.answer(request, file.execute)
                is_open = request.opcode != RELEASE
        del self.queues[handle]
        self.closing.discard(handle)


class OpenFile:
    def __init__(self, name: str) -> None:
        self.name = name
        self.guest: wire.Connection | None = None

    def execute(self, request: Request) -> bytes:
        if self.guest is None:
            self.guest = wire.connect_to_guest()
            (flags,) = struct.unpack_from("=I", request.body)
            # To write a part of a sector, the guest must read it.
            self.guest.ask(wire.OPEN, os.O_RDWR if flags & os.O_ACCMODE else os.O_RDONLY, os.fsencode(self.name))
            return struct.pack("=QI4x", request.unique, FOPEN_DIRECT_IO)
        if request.opcode in (FSYNC, RELEASE):
            return self.guest.ask(wire.FLUSH if request.opcode == FSYNC else wire.CLOSE).data
        _, offset, length = TRANSFER.unpack_from(request.body)
        if request.opcode == READ:
            return self.guest.ask(wire.READ, offset, b"%d" % length).data
        self.guest.ask(wire.WRITE, offset, request.body[TRANSFER.size :])
        return struct.pack("=I4x", length)

    def close(self) -> None:
        if self.guest is not None:
            self.guest.close()
