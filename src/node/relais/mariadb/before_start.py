"""The verb `keep`, before each start of MariaDB.

A member that joins at a bad moment, or with old notes, breaks up a group that accepts writes.
And a full copy would delete what only this node has.
"""

import os
import sys
import time
from contextlib import suppress
from hashlib import sha256

from relais.clients.mariadb_tables import list_unconverted
from relais.mariadb.cluster import read_others, ready_attribute, ready_elsewhere
from relais.mariadb.data_folder import GROUP, find_data_folder, find_saved, history_of, is_half_copied, list_databases
from relais.mariadb.machine import call, delete, find, is_set, note, now, output_of, read, save, sync_folder_of
from relais.mariadb.own_data import (
    call_on_entries,
    explain_files_outside,
    is_in_use,
    links_of,
    make_links,
    settle,
    write_history,
)
from relais.mariadb.places import CONFIGURATION, COPYING, REFUSED, STARTED, read_member_at
from relais.mariadb.unit import until_noticed_s


def keep() -> None:
    # One that begins a new group asks nobody.
    if not is_new_group():
        await_majority()
        forget_last_group()
    note_start()
    delete(REFUSED)
    link_data()
    discard_incomplete_data()


def is_new_group() -> bool:
    return is_set("_WSREP_NEW_CLUSTER")


def note_start() -> None:
    """A plan compares it. Without relais's configuration, MariaDB starts outside of the group."""
    keys = find(r"^tkey=(.+)/node\.key$", read(CONFIGURATION))
    if keys is None:
        delete(STARTED)
        return
    digests = digest_of(CONFIGURATION), digest_of(f"{keys}/node.key", f"{keys}/node.pem")
    save(STARTED, f"{' '.join(digests)} {os.environ.get('INVOCATION_ID', '')}\n")


def digest_of(*paths: str) -> str:
    return sha256(os.fsencode("".join(map(read, paths)))).hexdigest()


# ---- When, and as who, it joins the others ----
def await_majority() -> None:
    """Galera wants each member to reach all others: reaching the arbiter, and not the other node, is not enough."""
    if has_majority():
        return
    note("MariaDB starts when this node reaches the others")
    time.sleep(0.5)
    while not has_majority():
        time.sleep(0.5)


def has_majority() -> bool:
    """Without Corosync nobody knows, unless it is about to start."""
    if quorate := find(r"^Quorate:\s+(\w+)", output_of("corosync-quorumtool", "-s")):
        return quorate == "Yes"
    unit = output_of("systemctl", "show", "--property=Job,ActiveState", "corosync.service")
    return not find("^(Job=[1-9]|ActiveState=activating)", unit)


def forget_last_group() -> None:
    """A server that was killed takes its identity from Galera's notes, and counts on from the view that they name.

    If it has used those numbers before, as after a snapshot, a member that remembers them does not listen to it,
    and another one does (is_msg_from_previous_view in evs_proto.cpp): these two then lose each other.
    The notes only help to begin again when no node accepts writes.
    """
    data = find_data_folder()
    if data is None:
        return
    notes = f"{data}/gvwstate.dat"
    if not os.path.exists(notes) or not goes_on_without_this_node():
        return
    note("Another node accepts writes: MariaDB joins as a new member")
    empty_cache(data)
    delete(notes)
    sync_folder_of(notes)


def empty_cache(data: str) -> None:
    """Galera never syncs its cache, so a power cut may leave half a write set there.

    To catch up, it prefers that to the one that it is sent, and fails.
    The cache stays where it alone names the group: see history_of().
    """
    if find_saved(data, rf"^uuid:\s*({GROUP})"):
        with suppress(OSError):
            os.close(os.open(f"{data}/galera.cache", os.O_WRONLY | os.O_TRUNC | os.O_NOFOLLOW))


def goes_on_without_this_node() -> bool:
    """Without the arbiter, the other node accepts writes only until it has noticed the end of this one."""
    await_word_of_others()
    until = now() + until_noticed_s() + 2
    while ready_elsewhere():
        if now() >= until:
            return True
        time.sleep(0.5)
    return False


def await_word_of_others() -> None:
    """After a boot, Pacemaker has the attributes some seconds after Corosync has its members."""
    if int(find(r"^Nodes:\s+(\d+)", output_of("corosync-quorumtool", "-s")) or 0) <= 1:
        return
    latest = now() + 15
    while now() < latest and not any(read_others(ready_attribute()).values()):
        time.sleep(0.3)


# ---- Its data ----
def link_data() -> None:
    data = find_data_folder()
    # Without its settings it does not start either.
    if data is None:
        return
    links, saved = links_of(data), find_saved(data, r"^uuid:\s*(\S+)")
    if os.path.exists(links):
        has_no_group = saved is None or saved.startswith("00000000-")
        # A full copy of another node's data was cut off: what is here now is half of each.
        if is_half_copied(data) or (has_no_group and not is_in_use(data, links)):
            return
        # The copy was finished, and the watcher has not seen it; or it never began, and there may be new tables since.
        if not settle(data, links, saved or ""):
            return
    if not list_databases(data):
        return
    is_linked = make_links(data, links, history_of(data))
    why = explain_files_outside(data) if is_linked else f"The data in {data} can't be kept beside a copy"
    if why is None:
        return
    note(why)
    # It may start where it gets what it missed alone.
    own = history_of(data)
    if others := sorted(node for node, history in read_others("database-history").items() if history not in ("", own)):
        save(REFUSED, f"{why}, and {' '.join(others)} would replace them\n")
        sys.exit(1)


def discard_incomplete_data() -> None:
    """Deletes data that a power cut has left incomplete, so that MariaDB asks for a full copy.

    link_data() has linked what was here before.
    """
    data = find_data_folder()
    if data is None:
        return
    saved = read(f"{data}/grastate.dat")
    # Half a copy may not start at all.
    is_cut_off = os.path.exists(COPYING) or (os.path.isdir(f"{data}/.sst") and not find(rf"^uuid:\s*({GROUP})", saved))
    may_lack_rows = bool(find(r"^seqno:\s*(-1)", saved)) and has_new_unsafe_table(data)
    if not (is_cut_off or may_lack_rows) or is_new_group() or explain_files_outside(data):
        return
    if not is_half_copied(data) and list_databases(data) and not os.path.exists(links_of(data)):
        return
    if not goes_on_without_this_node():
        return
    # Some of their rows may be nowhere else.
    if not is_cut_off and not write_history(links_of(data), ""):
        return
    note(f"{'A full copy was cut off' if is_cut_off else 'A table was not InnoDB yet'}: MariaDB gets all data again")
    with suppress(OSError):
        os.mkdir(f"{data}/.sst")
        call("chown", "-h", "mysql:", f"{data}/.sst")
    call_on_entries(data, ("rm", "-rf"), "*.sst", "galera.cache")


def has_new_unsafe_table(data: str) -> bool:
    """MyISAM loses rows in a crash, and Galera would not send them again.

    Older tables are the admin's, who decides by `relais tables convert` whose rows count.
    """
    member_at = read_member_at()
    if member_at is None:
        return False
    return any(table.has_lasting_rows and table.defined_at > member_at - 600 for table in list_unconverted(data))
