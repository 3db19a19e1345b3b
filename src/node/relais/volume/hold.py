"""Holds each packet of a volume's programs until all their earlier writes are on both nodes.

With data=journal, an fsync of a folder commits the journal, and with it each finished write(2). That costs nothing if
nothing was written. The stack has the rules that queue its packets. Without this thread, the kernel drops them.
"""

import errno
import os
import threading

from relais.system.held_packets import Queue
from relais.volume.places import Volume

# Of each ext4 file system.
ROOT_INODE = 2


class Hold:
    def __init__(self, volume: Volume) -> None:
        self.volume, self.queue = volume, Queue(volume.settings["number"])
        # The watcher sets it: see rule.may_answer.
        self.may_answer = threading.Event()
        self.error = ""

    def run(self) -> None:
        self.queue.run(self.commit)

    def commit(self) -> bool:
        try:
            # It is opened each time, because it has to be unmounted in a move.
            folder = os.open(self.volume.folder, os.O_RDONLY | os.O_DIRECTORY)
            try:
                # Containers keep their own mount if somebody unmounts this one.
                if os.fstat(folder).st_ino != ROOT_INODE:
                    raise OSError(errno.ENOENT, "it is not mounted")
                os.fsync(folder)
            finally:
                os.close(folder)
        except OSError as error:
            self.error = f"{self.volume.folder} can't be written: {error.strerror}"
            return False
        self.error = ""
        return self.may_answer.wait(1) and not os.path.exists(self.volume.muted)
