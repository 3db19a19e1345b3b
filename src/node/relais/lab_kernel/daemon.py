"""Runs the second kernel of a lab host, with the host's files as its root. It ends when one of its parts does."""

import os
import signal
import socket
import sys
import threading
import time
from collections.abc import Callable
from contextlib import suppress

from relais.lab_kernel import packets, wire
from relais.lab_kernel.commands import Commands
from relais.lab_kernel.forward import SOCKET
from relais.lab_kernel.namespaces import GuestNetwork
from relais.system import process
from relais.system.files import read_text, remove, write_file

PROGRAMS = os.path.dirname(sys.argv[0])
RUN = os.path.dirname(SOCKET)
# Exists after the first command. Without it, the guest does not boot, so an arbiter has none.
USED = "/var/lib/lab-kernel-used"
MEMORY_MB = 256
BOOT_LIMIT_S = 180
# /usr/sbin/drbdadm would choose this one only if the host's own kernel had DRBD 8.4.
DRBDADM = "/lib/drbd/drbdadm-84"
# What DRBD gives its helper, and the folder of the forwarding programs.
HANDLER_ENVIRONMENT = {"HOME": "/", "TERM": "linux", "PATH": "/usr/local/sbin:/sbin:/usr/sbin:/bin:/usr/bin"}


def main() -> None:
    remove(SOCKET)
    callers = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
    callers.bind(SOCKET)
    os.chmod(SOCKET, 0o600)
    callers.listen(128)
    network = GuestNetwork()
    # Below /dev, systemd leaves a mount alone at the shutdown.
    device_folder = f"/dev/lab-kernel-{os.urandom(6).hex()}"
    os.mkdir(device_folder)
    with network.entered():
        make_taps()
        reports = socket.create_server((wire.HOST_IP, wire.HOST_PORT))
        files = process.start(f"{PROGRAMS}/device-files", device_folder, stdout=process.PIPE)
    assert files.stdout is not None
    files.stdout.read()
    if files.poll() is not None:
        sys.exit("The device files could not be mounted.")
    notify_systemd()

    first = None if os.path.exists(USED) else callers.accept()[0]
    write_file(USED, "")
    commands = Commands(network, device_folder)
    with network.entered():
        kernel = start_kernel()
    reports.settimeout(BOOT_LIMIT_S)
    threading.Thread(target=serve, args=(reports, callers, first, commands), daemon=True).start()
    while files.poll() is None and kernel.poll() is None and not is_power_cut():
        time.sleep(0.5)
    # All I/O fails from here on, so nothing waits for it any more.
    files.kill()
    with suppress(ProcessLookupError):
        os.killpg(kernel.pid, signal.SIGKILL)
    sys.exit("The second kernel has ended.")


def make_taps() -> None:
    lines = [f"tuntap add {name} mode tap\nlink set {name} mtu 65000 up" for name in ("control", packets.TAP)]
    process.run("ip", "-batch", "-", stdin="\n".join([*lines, f"address add {wire.HOST_IP}/30 dev control"]))


def notify_systemd() -> None:
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
        systemd.sendto(b"READY=1", os.environ["NOTIFY_SOCKET"])


def start_kernel() -> process.Process:
    """The guest's first process gets the words that the kernel does not know as its environment."""
    return process.start(
        *("linux.uml", f"mem={MEMORY_MB}M", "rootfstype=hostfs", "rootflags=/", "rw", f"uml_dir={RUN}/memory"),
        *("con=null", "con0=null,fd:1", "ssl=null", "quiet", f"init={PROGRAMS}/boot"),
        # Without gro=1, the driver of Linux 6.1 drops what the host sends.
        "vec0:transport=tap,gro=1,ifname=control,mac=02:00:00:00:00:01",
        f"vec1:transport=tap,gro=1,ifname={packets.TAP},mac={packets.GUEST_MAC}",
        *(f"host_name={socket.gethostname()}", f"guest_ip={wire.GUEST_IP}"),
        *(f"first_port={packets.GUEST_PORTS[0]}", f"last_port={packets.GUEST_PORTS[-1]}"),
        options=process.Options(env={**os.environ, "TMPDIR": f"{RUN}/memory", "HOME": RUN}, is_own_session=True),
    )


def is_power_cut() -> bool:
    """A cut kills the host's first process, whose end kills all others. It can't end while it waits for frozen I/O."""
    pending = read_text("/proc/1/status").partition("ShdPnd:")[2].split()[0]
    return int(pending, 16) >> (signal.SIGKILL - 1) & 1 == 1


def serve(reports: socket.socket, callers: socket.socket, first: socket.socket | None, commands: Commands) -> None:
    try:
        reports.accept()[0].close()
    except TimeoutError:
        print(f"The second kernel has not booted within {BOOT_LIMIT_S} s.", flush=True)
        os._exit(1)
    reports.settimeout(None)
    print("The second kernel is up.", flush=True)
    threading.Thread(target=accept_all, args=(reports, run_handler), daemon=True).start()
    if first is not None:
        threading.Thread(target=run_command, args=(first, commands), daemon=True).start()
    accept_all(callers, lambda caller: run_command(caller, commands))


def accept_all(listener: socket.socket, work: Callable[[socket.socket], None]) -> None:
    while True:
        threading.Thread(target=work, args=(listener.accept()[0],), daemon=True).start()


def run_command(caller: socket.socket, commands: Commands) -> None:
    """The caller sends its words, with its output and error output, and gets the exit code."""
    with caller, suppress(ConnectionError):
        words, outputs, _, _ = socket.recv_fds(caller, 1 << 16, 2)
        try:
            code = commands.run(os.fsdecode(words).split("\0"), caller, outputs) if words else 1
        finally:
            for output in outputs:
                os.close(output)
        caller.send(bytes([code]))


def run_handler(guest: socket.socket) -> None:
    """The host's own drbdadm finds the handler in the host's files, and sets its variables."""
    with guest, guest.makefile() as lines:
        words, variables = lines.readline().split(), lines.readline().split()
        environment = HANDLER_ENVIRONMENT | {name: value for name, _, value in (v.partition("=") for v in variables)}
        try:
            code = process.start(DRBDADM, *words, options=process.Options(env=environment)).wait()
        except process.Failed:
            code = 127
        guest.sendall(b"%d\n" % (code if code >= 0 else 128 - code))
