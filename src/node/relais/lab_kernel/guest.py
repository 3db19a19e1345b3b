"""The only daemon in the second kernel. Runs the host's commands, and reads and writes block devices for it."""

import errno
import mmap
import os
import select
import signal
import socket
import threading
from contextlib import closing, suppress

from relais.lab_kernel import wire
from relais.system import process

SECTOR = 4096
# The largest request of FUSE, and a part of a sector at each end.
BUFFER_BYTES = (1 << 20) + 2 * SECTOR


def main() -> None:
    listener = socket.create_server((wire.GUEST_IP, wire.GUEST_PORT))
    with socket.socket() as host:
        host.connect((wire.HOST_IP, wire.HOST_PORT))
    while True:
        threading.Thread(target=serve, args=(wire.Connection(listener.accept()[0]),)).start()


def serve(host: wire.Connection) -> None:
    with closing(host), suppress(ConnectionError):
        first = host.receive()
        if first.kind == wire.RUN:
            host.send(wire.DONE, run(host, os.fsdecode(first.data).split("\0")), list_devices())
        elif first.kind == wire.OPEN:
            serve_device(host, os.fsdecode(first.data), first.number)
        else:
            host.send(wire.DONE, read_size(os.fsdecode(first.data)))


# ---- Commands ----
def run(host: wire.Connection, words: list[str]) -> int:
    """Passes the output on as it comes. Kills the command when the host hangs up."""
    # Debian's programs start these after a look at the kernel, and a start takes long here.
    words[0] = {"drbdadm": "/lib/drbd/drbdadm-84", "drbdsetup": "/lib/drbd/drbdsetup-84"}.get(words[0], words[0])
    outputs = {kind: os.pipe() for kind in (wire.STDOUT, wire.STDERR)}
    kinds = {reading: kind for kind, (reading, _) in outputs.items()}
    try:
        try:
            stdout, stderr = (writing for _, writing in outputs.values())
            child = process.start(*words, stdout=stdout, stderr=stderr, options=process.Options(is_own_session=True))
        finally:
            for _, writing in outputs.values():
                os.close(writing)
        try:
            pass_output(host, dict(kinds))
        except ConnectionError:
            os.killpg(child.pid, signal.SIGKILL)
            raise
        finally:
            code = child.wait()
    except process.Failed as error:
        host.send(wire.STDERR, 0, f"{error}\n".encode())
        return 127
    finally:
        for reading in kinds:
            os.close(reading)
    return code if code >= 0 else 128 - code


def pass_output(host: wire.Connection, kinds: dict[int, int]) -> None:
    while kinds:
        for ready in select.select([host.socket.fileno(), *kinds], [], [])[0]:
            if ready not in kinds:
                raise ConnectionError("the caller has ended")
            if data := os.read(ready, 65536):
                host.send(kinds[ready], 0, data)
            else:
                del kinds[ready]


def list_devices() -> bytes:
    mirrored = [name for name in os.listdir("/dev") if name.startswith("drbd") and name[4:].isdigit()]
    mapped = [f"mapper/{name}" for name in os.listdir("/dev/mapper") if name != "control"]
    return os.fsencode("\0".join(mirrored + mapped))


# ---- Block devices ----
def read_size(name: str) -> int:
    """Does not open the device: DRBD refuses that on a secondary, and an open device can't be removed."""
    try:
        device = os.stat(f"/dev/{name}").st_rdev
        with open(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/size", "rb", buffering=0) as file:
            return int(file.read(32)) * 512
    except OSError:
        return -errno.ENOENT


def serve_device(host: wire.Connection, name: str, access: int) -> None:
    try:
        device = Device(name, access)
    except OSError as error:
        host.send(wire.DONE, -error.errno)
        return
    with closing(device):
        host.send(wire.DONE)
        while (request := host.receive()).kind != wire.CLOSE:
            try:
                answer = (0, device.execute(request))
            except OSError as error:
                answer = (-error.errno, b"")
            host.send(wire.DONE, *answer)
    host.send(wire.DONE)


class Device:
    """Bypasses the page cache, which would be out of date after the other node has written."""

    def __init__(self, name: str, access: int) -> None:
        self.descriptor = os.open(f"/dev/{name}", access | os.O_DIRECT)
        # O_DIRECT needs memory that begins at a page.
        self.buffer = memoryview(mmap.mmap(-1, BUFFER_BYTES, mmap.MAP_PRIVATE))

    def execute(self, request: wire.Message) -> bytes:
        if request.kind == wire.FLUSH:
            os.fsync(self.descriptor)
            return b""
        skipped = request.number % SECTOR
        start = request.number - skipped
        end = skipped + (int(request.data) if request.kind == wire.READ else len(request.data))
        sectors = self.buffer[: end + -end % SECTOR]
        if request.kind == wire.READ:
            return bytes(sectors[skipped : min(end, os.preadv(self.descriptor, [sectors], start))])
        if len(request.data) < len(sectors):
            os.preadv(self.descriptor, [sectors], start)
        sectors[skipped:end] = request.data
        if os.pwrite(self.descriptor, sectors, start) < end:
            raise OSError(errno.ENOSPC, "beyond the end of the device")
        return b""

    def close(self) -> None:
        os.close(self.descriptor)
