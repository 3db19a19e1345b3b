"""Carries DRBD's TCP segments between the second kernel and the host's own network.

They leave and arrive by a raw socket, so they pass the host's routes, tunnels and firewall like its own. TCP runs from
guest to guest, and a silent peer is silent. The host's TCP would answer each segment with a reset, so it gets sockets
for the same ports, whose filter drops everything.
"""

import ctypes
import socket
import struct
import threading
from collections.abc import Collection, Sequence
from contextlib import suppress

from relais.lab_kernel.namespaces import GuestNetwork

TAP = "mirror"
GUEST_MAC = "02:00:00:00:00:02"
# For connections that the guest opens. Linux takes its own from below 61000.
GUEST_PORTS = range(61000, 61128)

ETH_P_IP, LONGEST_FRAME = 0x0800, 1500
IP_PKTINFO, IP_MTU_DISCOVER, IP_FREEBIND = 8, 10, 15
SO_ATTACH_FILTER, SO_SNDBUFFORCE, SO_RCVBUFFORCE = 26, 32, 33
TCP_REPAIR = 19
SYN, ACK = 0x02, 0x10

Address = tuple[str, int]
# Classic BPF: the operation, the jumps if true and if false, and a value.
Instruction = tuple[int, int, int, int]
LOAD_HEADER_LENGTH, LOAD_SHORT, IF_EQUAL, IF_AT_LEAST, RETURN = 0xB1, 0x48, 0x15, 0x35, 0x06
DROP: Instruction = (RETURN, 0, 0, 0)
KEEP: Instruction = (RETURN, 0, 0, 1 << 16)


class Packets:
    def __init__(self, network: GuestNetwork) -> None:
        with network.entered():
            self.inner = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM)
            self.inner.bind((TAP, ETH_P_IP))
        self.outer = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_TCP)
        # The guest's segments are longer than a packet. The host's kernel splits them into fragments.
        self.outer.setsockopt(socket.IPPROTO_IP, IP_MTU_DISCOVER, 0)
        for each in self.inner, self.outer:
            for option in SO_SNDBUFFORCE, SO_RCVBUFFORCE:
                each.setsockopt(socket.SOL_SOCKET, option, 8 << 20)
        self.listeners: dict[Address, socket.socket] = {}
        self.connections: dict[int, socket.socket] = {}
        self.listen(())
        for direction in self.carry_out, self.carry_in:
            threading.Thread(target=direction, daemon=True).start()

    def listen(self, addresses: Collection[Address]) -> None:
        """Gives these addresses of the host to the guest, and takes all others back."""
        for address in self.listeners.keys() - addresses:
            self.listeners.pop(address).close()
        for address in set(addresses) - self.listeners.keys():
            # If a program has the port, it keeps it, and DRBD gets no connection there.
            with suppress(OSError):
                listener = make_silent_socket()
                listener.bind(address)
                listener.listen()
                self.listeners[address] = listener
        attach_filter(self.outer, keep_ports(sorted({port for _, port in self.listeners})))

    def carry_out(self) -> None:
        while True:
            # A packet without a route, or one that the firewall drops, is lost.
            with suppress(OSError):
                packet = self.inner.recv(1 << 16)
                if packet[9] != socket.IPPROTO_TCP:
                    continue
                source, target, segment = packet[12:16], socket.inet_ntoa(packet[16:20]), read_segment(packet)
                source_port, target_port = struct.unpack_from("!HH", segment)
                if segment[13] & (SYN | ACK) == SYN:
                    self.reserve((socket.inet_ntoa(source), source_port), (target, target_port))
                sender = (socket.IPPROTO_IP, IP_PKTINFO, bytes(4) + source + bytes(4))
                self.outer.sendmsg([segment], [sender], 0, (target, 0))

    def reserve(self, source: Address, target: Address) -> None:
        """In repair mode, a socket connects and closes without a packet."""
        if source[1] in self.connections:
            self.connections[source[1]].close()
        connection = self.connections[source[1]] = make_silent_socket()
        connection.setsockopt(socket.IPPROTO_TCP, TCP_REPAIR, 1)
        connection.bind(source)
        connection.connect(target)

    def carry_in(self) -> None:
        guest = (TAP, ETH_P_IP, 0, 0, bytes.fromhex(GUEST_MAC.replace(":", "")))
        while True:
            with suppress(OSError):
                packet = self.outer.recv(1 << 16)
                header = bytearray(packet[: 4 * (packet[0] & 15)])
                set_checksum(header, 10, b"")
                # Only a second kernel sends fragments, and its segments have their checksum.
                segment = packet[len(header) :] if len(packet) > LONGEST_FRAME else read_segment(packet)
                self.inner.sendto(header + segment, guest)


def read_segment(packet: bytes) -> bytearray:
    """Returns it with its checksum, which virtual network cards leave out."""
    segment = bytearray(packet[4 * (packet[0] & 15) :])
    set_checksum(segment, 16, packet[12:20] + struct.pack("!HH", socket.IPPROTO_TCP, len(segment)))
    return segment


def set_checksum(data: bytearray, at: int, pseudo_header: bytes) -> None:
    """RFC 1071. The ones' complement sum of 16-bit words is the remainder of a division by 0xFFFF."""
    data[at : at + 2] = bytes(2)
    number = int.from_bytes(pseudo_header + data + bytes(len(data) % 2))
    data[at : at + 2] = (-number % 0xFFFF).to_bytes(2)


def make_silent_socket() -> socket.socket:
    silent = socket.socket()
    silent.setsockopt(socket.IPPROTO_IP, IP_FREEBIND, 1)
    attach_filter(silent, [DROP])
    return silent


def keep_ports(ports: Sequence[int]) -> list[Instruction]:
    """Returns a filter for the target port, so that the host's other traffic is not copied here."""
    program = [(LOAD_HEADER_LENGTH, 0, 0, 0), (LOAD_SHORT, 0, 0, 2)]
    for port in ports:
        program += [(IF_EQUAL, 0, 1, port), KEEP]
    return [*program, (IF_AT_LEAST, 0, 2, GUEST_PORTS.start), (IF_AT_LEAST, 1, 0, GUEST_PORTS.stop), KEEP, DROP]


def attach_filter(target: socket.socket, program: Sequence[Instruction]) -> None:
    code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *each) for each in program))
    target.setsockopt(socket.SOL_SOCKET, SO_ATTACH_FILTER, struct.pack("HP", len(program), ctypes.addressof(code)))
