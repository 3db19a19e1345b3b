"""Prints each second how many messages Corosync has delivered on this node, or an empty line.

Pacemaker has no event for a private node attribute. But another node can change one only by such a message.
"""

import ctypes
import os
import signal
import time

# cmap_keys(7). The call 3 of the service cpg is MESSAGE_REQ_EXEC_CPG_MCAST.
KEY = b"runtime.services.cpg.3.rx"
CS_OK = 1


def main() -> None:
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)
    library, handle, count = ctypes.CDLL("libcmap.so.4"), ctypes.c_uint64(), ctypes.c_uint64()
    while True:
        if library.cmap_initialize(ctypes.byref(handle)) == CS_OK:
            while library.cmap_get_uint64(handle, KEY, ctypes.byref(count)) == CS_OK:
                os.write(1, b"%d\n" % count.value)
                time.sleep(1)
            library.cmap_finalize(handle)
        os.write(1, b"\n")
        time.sleep(1)
