"""What the jobs ask of this machine and of Pacemaker.

No question has a time limit of its own: a late answer would count as none, and a replaced node would run a job.
"""

import glob
import os
import re
import time
from contextlib import suppress

from relais.system import paths
from relais.system.files import read_or_empty
from relais.system.process import DEVNULL, PIPE, Failed, Stream, start

RINGS = "/var/lib/corosync/ringid_*"


def node_name() -> str:
    return os.uname().nodename


def uptime_s() -> float:
    return time.clock_gettime(time.CLOCK_BOOTTIME)


def discard(path: str) -> bool:
    """Returns whether it has deleted the file."""
    with suppress(OSError):
        os.unlink(path)
        return True
    return False


def changed_at(path: str) -> int | None:
    try:
        return os.stat(path).st_mtime_ns // 10**9
    except OSError:
        return None


def call(*words: str) -> bool:
    """Returns whether it succeeds. Its output goes to the log of the caller."""
    try:
        return start(*words).wait() == 0
    except Failed:
        return False


def ask(*words: str, stderr: Stream = DEVNULL) -> str:
    """Returns its output, whatever its exit code."""
    try:
        return start(*words, stdout=PIPE, stderr=stderr).communicate()[0].decode(errors="surrogateescape")
    except Failed:
        return ""


def list_lacking_data() -> list[str]:
    """Returns the kinds of data of which this node may lack a part. With `files`, that holds for the record, too."""
    return glob.glob("*", root_dir=paths.BEHIND)


def read_values(attribute: str) -> dict[str, str]:
    """Returns the values of a private node attribute, by the names of their nodes: attrd_updater(8)."""
    output = ask("attrd_updater", "--query", "--all", "--name", attribute)
    return dict(re.findall(r'host="([^"\n]+)" value="([^"\n]+)"', output))


def set_value(attribute: str, value: str, node: str) -> None:
    call("attrd_updater", "--private", "--name", attribute, "--update", value, "--node", node)


def read_ring() -> str:
    """Corosync stores the id of each new ring before it delivers a message there."""
    return "".join(map(read_or_empty, sorted(glob.glob(RINGS)))).encode(errors="surrogateescape").hex()


def is_ring_new() -> bool:
    return any(abs(int(time.time()) - (changed_at(each) or 0)) < 10 for each in glob.glob(RINGS))
