"""Messages between processes on different nodes, through Corosync: cpg_overview(3).

Corosync encrypts them, and reports at once when a process ends or its node is lost. So they need no port and no key.
"""

import ctypes
import select
import struct
import time
from ctypes import byref, c_size_t, c_uint32, c_uint64, c_void_p

CS_OK, CS_ERR_TRY_AGAIN, CS_DISPATCH_ALL, CPG_TYPE_AGREED = 1, 6, 2, 2
# Corosync accepts nothing while the nodes agree on a new membership.
PATIENCE_S = 15

DELIVER = ctypes.CFUNCTYPE(None, c_uint64, c_void_p, c_uint32, c_uint32, c_void_p, c_size_t)
CHANGE = ctypes.CFUNCTYPE(None, c_uint64, c_void_p, c_void_p, c_size_t, c_void_p, c_size_t, c_void_p, c_size_t)
# struct cpg_address: node, process, reason
MEMBER = struct.Struct("=III")


class Group:
    """This process is a member until it ends. All methods raise OSError."""

    def __init__(self, name: str) -> None:
        self.library = ctypes.CDLL("libcpg.so.4")
        self.handle, self.own, self.file = c_uint64(), c_uint32(), ctypes.c_int()
        self.nodes: set[int] = set()
        # The messages of other nodes, and None where the last of them has left.
        self.news: list[bytes | None] = []
        # They have to live as long as the handle.
        self.callbacks = DELIVER(self.note_message), CHANGE(self.note_members)
        pointers = (c_void_p * 2)(*(ctypes.cast(each, c_void_p) for each in self.callbacks))
        self.call("initialize", byref(self.handle), pointers)
        self.call("local_get", self.handle, byref(self.own))
        self.call("fd_get", self.handle, byref(self.file))
        # struct cpg_name
        self.call("join", self.handle, struct.pack("=I128s", len(name), name.encode("ascii")))
        while self.own.value not in self.nodes:
            if not select.select([self.fileno()], [], [], PATIENCE_S)[0]:
                raise TimeoutError("Corosync gives no answer")
            self.receive()

    def fileno(self) -> int:
        return self.file.value

    def has_others(self) -> bool:
        return bool(self.nodes - {self.own.value})

    def send(self, message: bytes) -> None:
        buffer = ctypes.create_string_buffer(message)
        vector = struct.pack("PN", ctypes.addressof(buffer), len(message))
        self.call("mcast_joined", self.handle, CPG_TYPE_AGREED, vector, 1)

    def receive(self) -> None:
        """Adds to `news`, and does not wait."""
        self.call("dispatch", self.handle, CS_DISPATCH_ALL)

    def note_message(self, _handle: int, _name: int, node: int, _process: int, message: int, length: int) -> None:
        if node != self.own.value:
            self.news.append(ctypes.string_at(message, length))

    def note_members(self, _handle: int, _name: int, members: int, count: int, *_changes: int) -> None:
        had_others = self.has_others()
        self.nodes = {node for node, _, _ in MEMBER.iter_unpack(ctypes.string_at(members, count * MEMBER.size))}
        if had_others and not self.has_others():
            self.news.append(None)

    def call(self, name: str, *arguments: object) -> None:
        until = time.monotonic() + PATIENCE_S
        while (code := getattr(self.library, f"cpg_{name}")(*arguments)) != CS_OK:
            if code != CS_ERR_TRY_AGAIN or time.monotonic() > until:
                raise OSError(f"Corosync answers cpg_{name} with error {code}")
            time.sleep(0.05)
