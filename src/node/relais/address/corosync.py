"""Asks Corosync for quorum, and talks to this program on the other nodes: quorum_overview(3), cpg_overview(3).

Each call waits as long as Corosync hangs. With quorum, none waits for a new membership: the lease has to go on then.
"""

import ctypes
import struct
from ctypes import byref, c_int, c_uint32, c_uint64, c_void_p

from relais.system.corosync import CHANGE, CPG_TYPE_AGREED, CS_DISPATCH_ALL, CS_OK, DELIVER, MEMBER

CS_TRACK_CHANGES = 2
LIBRARIES = {"quorum": 5, "votequorum": 8, "cpg": 4}
# The index of the flags in struct votequorum_info, and VOTEQUORUM_INFO_QUORATE.
FLAGS, QUORATE = 7, 2
GROUP = b"relais-lease"

# A message with its sender, or the nodes of the group after a change.
News = tuple[int, str] | frozenset[int]


class Corosync:
    """All methods raise ConnectionError if Corosync does not run."""

    def __init__(self) -> None:
        self.libraries = {name: ctypes.CDLL(f"lib{name}.so.{version}") for name, version in LIBRARIES.items()}
        self.handles = {name: c_uint64() for name in LIBRARIES}
        # They have to live as long as the handle.
        self.callbacks = DELIVER(self.note_message), CHANGE(self.note_members)
        self.news: list[News] = []
        self.files: list[int] = []
        self.own = 0

    def connect(self) -> None:
        pointers = (c_void_p * 2)(*(ctypes.cast(each, c_void_p) for each in self.callbacks))
        quorum, cpg, own, file = self.handles["quorum"], self.handles["cpg"], c_uint32(), c_int()
        self.call("quorum_initialize", byref(quorum), (c_void_p * 1)(), byref(c_uint32()))
        self.call("votequorum_initialize", byref(self.handles["votequorum"]), None)
        self.call("cpg_initialize", byref(cpg), pointers)
        # Its notices only end the wait for the next turn.
        self.call("quorum_trackstart", quorum, CS_TRACK_CHANGES)
        self.call("cpg_local_get", cpg, byref(own))
        self.own = own.value
        # struct cpg_name
        self.call("cpg_join", cpg, struct.pack("=I128s", len(GROUP), GROUP))
        for name, handle in self.handles.items():
            self.call(f"{name}_fd_get", handle, byref(file))
            self.files.append(file.value)

    def close(self) -> None:
        for name, handle in self.handles.items():
            if handle.value:
                self.try_call(f"{name}_finalize", handle)

    def is_quorate(self) -> bool:
        """Only votequorum answers while the nodes agree on a membership. Its "no" may be a count in between."""
        info = (c_uint32 * 128)()
        self.call("votequorum_getinfo", self.handles["votequorum"], self.own, info)
        if info[FLAGS] & QUORATE:
            return True
        answer = c_int()
        self.call("quorum_getquorate", self.handles["quorum"], byref(answer))
        return bool(answer.value)

    def receive(self) -> list[News]:
        for name, handle in self.handles.items():
            self.call(f"{name}_dispatch", handle, CS_DISPATCH_ALL)
        news, self.news = self.news, []
        return news

    def send(self, message: str) -> bool:
        """Returns False if Corosync accepts none at the moment."""
        data = message.encode()
        buffer = ctypes.create_string_buffer(data)
        vector = struct.pack("PN", ctypes.addressof(buffer), len(data))
        return self.try_call("cpg_mcast_joined", self.handles["cpg"], CPG_TYPE_AGREED, vector, 1) == CS_OK

    def note_message(self, _handle: int, _name: int, node: int, _process: int, message: int, length: int) -> None:
        self.news.append((node, ctypes.string_at(message, length).decode(errors="replace")))

    def note_members(self, _handle: int, _name: int, members: int, count: int, *_changes: int) -> None:
        listed = MEMBER.iter_unpack(ctypes.string_at(members, count * MEMBER.size))
        self.news.append(frozenset(node for node, _, _ in listed))

    def call(self, name: str, *arguments: object) -> None:
        if (code := self.try_call(name, *arguments)) != CS_OK:
            raise ConnectionError(f"Corosync answers {name} with error {code}")

    def try_call(self, name: str, *arguments: object) -> int:
        return int(getattr(self.libraries[name.split("_", maxsplit=1)[0]], name)(*arguments))
