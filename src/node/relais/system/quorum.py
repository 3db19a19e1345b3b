"""Corosync reports at once which nodes are on this side, and whether it may act: quorum_initialize(3)."""

import ctypes
import select
from ctypes import byref, c_uint32, c_uint64
from typing import Any

CS_OK, CS_ERR_TRY_AGAIN, CS_DISPATCH_ALL = 1, 6, 2
CS_TRACK_CURRENT, CS_TRACK_CHANGES = 1, 2
NOTIFY = ctypes.CFUNCTYPE(None, c_uint64, c_uint32, c_uint64, c_uint32, ctypes.POINTER(c_uint32))


class Quorum:
    """All methods raise OSError when Corosync does not run, and BlockingIOError while it forms a membership."""

    def __init__(self) -> None:
        self.library = ctypes.CDLL("libquorum.so.5")
        self.is_quorate = False
        self.members: set[int] = set()
        # Has to live as long as the handle.
        self.callbacks = (NOTIFY * 1)(NOTIFY(self.note_members))
        self.handle, self.file = c_uint64(), ctypes.c_int()
        self.call("initialize", byref(self.handle), self.callbacks, byref(c_uint32()))
        try:
            self.call("trackstart", self.handle, ctypes.c_uint(CS_TRACK_CURRENT | CS_TRACK_CHANGES))
            self.call("fd_get", self.handle, byref(self.file))
        except OSError:
            self.close()
            raise

    def close(self) -> None:
        self.library.quorum_finalize(self.handle)

    def wait(self, limit_s: float | None) -> bool:
        """Returns whether there is news."""
        if not select.select([self.file.value], [], [], limit_s)[0]:
            return False
        self.call("dispatch", self.handle, ctypes.c_int(CS_DISPATCH_ALL))
        return True

    def note_members(self, _handle: int, is_quorate: int, _ring: int, count: int, members: Any) -> None:
        self.is_quorate, self.members = bool(is_quorate), set(members[:count])

    def call(self, name: str, *arguments: object) -> None:
        answer = getattr(self.library, f"quorum_{name}")(*arguments)
        if answer != CS_OK:
            raise (BlockingIOError if answer == CS_ERR_TRY_AGAIN else OSError)(f"quorum_{name}: error {answer}")
