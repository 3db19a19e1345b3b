"""Runs a command of the host in the second kernel, and keeps the two in step: addresses, devices and sizes."""

import fcntl
import glob
import os
import re
import select
import socket
import threading
import time
from collections.abc import Sequence
from contextlib import closing, suppress

from relais.lab_kernel import wire
from relais.lab_kernel.namespaces import GuestNetwork
from relais.lab_kernel.packets import Address, Packets
from relais.system.files import read_text, remove

LOOP_SET_CAPACITY = 0x4C07
# These fail while the device is open.
NEED_CLOSED_DEVICE = {"secondary", "down", "remove", "remove_all"}
DETACH_LIMIT_S = 2


class Commands:
    def __init__(self, network: GuestNetwork, device_folder: str) -> None:
        self.network = network
        self.device_folder = device_folder
        self.packets = Packets(network)
        self.lock = threading.Lock()
        self.guest_ips: set[str] = set()
        self.links: set[str] = set()

    def run(self, words: Sequence[str], caller: socket.socket, outputs: Sequence[int]) -> int:
        """Returns its exit code. Raises OSError if the caller or the guest has ended."""
        if words[0] == "losetup":
            words = self.prepare_losetup(words)
        elif words[0] in ("drbdadm", "drbdsetup"):
            self.update_addresses()
        if not NEED_CLOSED_DEVICE.isdisjoint(words):
            self.wait_for_releases()
        with closing(self.start(words)) as guest:
            while True:
                if caller in select.select([caller, guest.socket], [], [])[0]:
                    raise ConnectionError("the caller has ended")
                kind, code, data = guest.receive()
                if kind == wire.DONE:
                    break
                while data:
                    data = data[os.write(outputs[kind - wire.STDOUT], data) :]
        self.update_links(set(os.fsdecode(data).split("\0")) - {""})
        if not {"resize", "resume", "adjust"}.isdisjoint(words):
            self.update_capacities()
        return code

    def start(self, words: Sequence[str]) -> wire.Connection:
        with self.network.entered():
            guest = wire.connect_to_guest()
        guest.send(wire.RUN, 0, os.fsencode("\0".join(words)))
        return guest

    def read_output(self, *words: str) -> str:
        output = b""
        with closing(self.start(words)) as guest:
            while (message := guest.receive()).kind != wire.DONE:
                output += message.data if message.kind == wire.STDOUT else b""
        return os.fsdecode(output).strip()

    def prepare_losetup(self, words: Sequence[str]) -> list[str]:
        """hostfs has no O_DIRECT, and keeps the size of an open file until the guest itself sets it."""
        if "--set-capacity" in words or "-c" in words:
            path = self.read_output("cat", f"/sys/block/{os.path.basename(words[-1])}/loop/backing_file")
            if os.path.isfile(path):
                self.read_output("truncate", "--no-create", f"--size={os.path.getsize(path)}", path)
        return [word for word in words if not word.startswith("--direct-io")]

    def update_addresses(self) -> None:
        """The guest has those addresses of DRBD's files that the host has at this moment."""
        with self.lock:
            addresses = {address for address in read_addresses() if can_bind(address[0])}
            self.packets.listen(addresses)
            ips = {ip for ip, _ in addresses}
            for ip in ips ^ self.guest_ips:
                self.read_output("ip", "address", "add" if ip in ips else "delete", f"{ip}/32", "dev", "vec1")
            self.guest_ips = ips

    def update_links(self, names: set[str]) -> None:
        with self.lock:
            # Two commands can end at once, so a list may be older than the last one.
            for name in self.links - names:
                if not os.path.exists(f"/dev/{name}"):
                    remove(f"/dev/{name}")
                    self.links.remove(name)
            for name in names - self.links:
                remove(f"/dev/{name}")
                os.symlink(f"{self.device_folder}/{name.replace('/', '!')}", f"/dev/{name}")
                self.links.add(name)

    # ---- The host's loop devices, which mount(8) makes for the files ----
    def list_loop_devices(self) -> list[str]:
        """All hosts see all loop devices of the machine. The folder's name is that of this boot alone."""
        found = []
        for path in glob.glob("/sys/block/loop*/loop/backing_file"):
            with suppress(OSError):
                if f"/{os.path.basename(self.device_folder)}/" in read_text(path):
                    found.append(path.split("/")[3])
        return found

    def wait_for_releases(self) -> None:
        """A loop device outlives its mount while any program looks at it, as each mount(8) on the machine does."""
        until = time.monotonic() + DETACH_LIMIT_S
        while time.monotonic() < until:
            if all(os.path.exists(f"/sys/fs/ext4/{name}") for name in self.list_loop_devices()):
                break
            time.sleep(0.01)
        os.statvfs(self.device_folder)

    def update_capacities(self) -> None:
        for name in self.list_loop_devices():
            with suppress(OSError), open(f"/dev/{name}", "rb", buffering=0) as device:
                # Older kernels take the size that FUSE has seen last.
                os.stat(read_text(f"/sys/block/{name}/loop/backing_file").strip())
                fcntl.ioctl(device, LOOP_SET_CAPACITY)


def read_addresses() -> list[Address]:
    text = "\n".join(read_text(path) for path in glob.glob("/etc/drbd.d/*.res"))
    found = re.findall(r"\baddress\s+(?:ipv4\s+)?([\d.]+):(\d+)", re.sub("#.*", "", text))
    return [(ip, int(port)) for ip, port in found]


def can_bind(ip: str) -> bool:
    """A route lookup with this source fails for a foreign address, also with net.ipv4.ip_nonlocal_bind."""
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as probe:
        try:
            probe.bind((ip, 0))
            probe.connect((ip, 9))
        except OSError:
            return False
    return True
