"""The members of the cluster, and whether they have quorum. Corosync reports both at once: quorum_overview(3)."""

import ctypes
import re
import struct
from ctypes import byref, c_uint32, c_uint64, c_void_p

from relais.system.process import run

CS_OK, CS_DISPATCH_ALL, CS_TRACK_CURRENT, CS_TRACK_CHANGES = 1, 2, 1, 2
NOTIFY = ctypes.CFUNCTYPE(None, c_uint64, c_uint32, c_uint64, c_uint32, c_void_p)


class Members:
    """All methods raise OSError. The connection lasts as long as the process."""

    def __init__(self) -> None:
        self.library = ctypes.CDLL("libquorum.so.5")
        self.handle, self.file = c_uint64(), ctypes.c_int()
        self.has_quorum = False
        # It changes with the members.
        self.ring = 0
        self.ids: list[int] = []
        self.names: dict[int, str] = {}
        # It has to live as long as the handle.
        self.callback = NOTIFY(self.note)
        pointers = (c_void_p * 1)(ctypes.cast(self.callback, c_void_p))
        self.call("initialize", byref(self.handle), pointers, byref(c_uint32()))
        self.call("fd_get", self.handle, byref(self.file))
        self.call("trackstart", self.handle, CS_TRACK_CURRENT | CS_TRACK_CHANGES)

    def fileno(self) -> int:
        return self.file.value

    def receive(self) -> frozenset[str]:
        """Returns their names, and does not wait."""
        self.call("dispatch", self.handle, CS_DISPATCH_ALL)
        if not self.names.keys() >= set(self.ids):
            listed = run("corosync-cmapctl", "nodelist.node.", limit_s=10)
            values = dict(re.findall(r"^nodelist\.node\.(\S+) \(\w+\) = (.*)$", listed, re.MULTILINE))
            ids = {int(value): key.removesuffix("nodeid") for key, value in values.items() if key.endswith(".nodeid")}
            self.names = {each: values.get(f"{ids.get(each)}name", "") for each in (*ids, *self.ids)}
        return frozenset(self.names[each] for each in self.ids)

    def note(self, _handle: int, is_quorate: int, ring: int, count: int, ids: int) -> None:
        self.has_quorum, self.ring = bool(is_quorate), ring
        self.ids = list(struct.unpack(f"={count}I", ctypes.string_at(ids, 4 * count)))

    def call(self, name: str, *arguments: object) -> None:
        if (code := getattr(self.library, f"quorum_{name}")(*arguments)) != CS_OK:
            raise OSError(f"Corosync answers quorum_{name} with error {code}")
