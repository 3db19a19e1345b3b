"""Writes the record of the node with the jobs to the disk of this one, which may return alone after a power cut.

Pacemaker has no event for a private node attribute. But another node can change one only by a message of Corosync.
"""

import ctypes
import threading
import time
from collections import Counter
from queue import Empty, SimpleQueue

from relais.jobs.service import list_services
from relais.system.package import Inputs

# cmap_keys(7). The call 3 of the service cpg is MESSAGE_REQ_EXEC_CPG_MCAST.
KEY = b"runtime.services.cpg.3.rx"
CS_OK = 1


def follow() -> None:
    """Ends when this program is replaced. systemd starts the new one."""
    inputs = Inputs()
    counts: SimpleQueue[int] = SimpleQueue()
    # In a thread, because the library waits without limit for a Corosync that hangs.
    threading.Thread(target=count_messages, args=(counts,), daemon=True).start()
    count, answers = 0, Counter[str]()
    while not inputs.has_changed():
        for service in list_services():
            # Asks twice after each message of Corosync: the first question may overtake it.
            if answers[service.name] < 2 and not service.read_turn():
                shared = service.read_shared()
                service.learn(shared.values())
                answers[service.name] += bool(shared)
        before, count = count, await_count(counts)
        if not count or count != before:
            answers.clear()


def await_count(counts: SimpleQueue[int]) -> int:
    """Returns the number of Corosync's messages after about a second, or 0 if it is unknown."""
    try:
        count = counts.get(timeout=1.02)
    except Empty:
        return 0
    while not counts.empty():
        count = counts.get()
    return count


def count_messages(counts: SimpleQueue[int]) -> None:
    """Tells each second how many messages Corosync has delivered on this node, or 0."""
    library, handle, count = ctypes.CDLL("libcmap.so.4"), ctypes.c_uint64(), ctypes.c_uint64()
    while True:
        if library.cmap_initialize(ctypes.byref(handle)) == CS_OK:
            while library.cmap_get_uint64(handle, KEY, ctypes.byref(count)) == CS_OK:
                counts.put(count.value)
                time.sleep(1)
            library.cmap_finalize(handle)
        counts.put(0)
        time.sleep(1)
