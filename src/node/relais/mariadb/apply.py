"""The verbs that start MariaDB, for relais apply, relais recover, and an admin."""

import os
import sys
import time
from typing import NoReturn

from relais.clients.mariadb import OWN_CLIENT
from relais.mariadb.aria import has_aria_failed, repair_aria
from relais.mariadb.cluster import (
    has_visitors,
    is_address_leaving,
    read_attribute,
    read_others,
    read_settings,
    ready_attribute,
    ready_elsewhere,
)
from relais.mariadb.data_folder import (
    Database,
    find_data_folder,
    folder_in_use,
    has_run_alone,
    history_of,
    is_half_copied,
    list_databases,
)
from relais.mariadb.first_copy import take_majority
from relais.mariadb.hand_over import hand_over
from relais.mariadb.machine import call, clock, delete, now, save
from relais.mariadb.own_data import replace_all, write_out_copy
from relais.mariadb.places import LEAVING
from relais.mariadb.server import IN_GROUP, Server
from relais.mariadb.unit import is_started_as_member, send_kill, systemctl, until_noticed_s
from relais.mariadb.waiting import await_ready, give_up
from relais.system.output import log, report
from relais.system.process import DEVNULL

MAKE_ACCOUNT = (
    "CREATE USER IF NOT EXISTS mysql@localhost; ALTER USER mysql@localhost IDENTIFIED VIA unix_socket ACCOUNT UNLOCK; "
    "GRANT ALL ON *.* TO mysql@localhost WITH GRANT OPTION"
)


def alone() -> None:
    # One that waits for the others ignores a stop.
    send_kill()
    # With more than two nodes, another one may have sound data.
    begin(was_killed=True, is_last=len(read_settings()["nodes"]) <= 2)


def begin(*, was_killed: bool = False, is_last: bool = False) -> None:
    """A new history: with the old one a node that had been a member before would be given only what it "missed"."""
    server = Server()
    if server.recall()["state"] == "ready":
        return
    data = require_data_folder()
    refuse_closed(server)
    systemctl("stop")
    # As in watch/resume.py: the arbiter has to notice the end of the old member first.
    if was_killed:
        time.sleep(until_noticed_s())
    delete(f"{data}/grastate.dat", f"{data}/gvwstate.dat")
    began = clock()
    if not (start_new_group() or (is_last and has_aria_failed(began) and repair_aria(data) and start_new_group())):
        give_up("MariaDB did not start")
    await_ready(server, 300)
    prepare_account()
    if not was_killed:
        take_majority()


def start_new_group() -> bool:
    if call("galera_new_cluster"):
        return True
    # It would start again and again, and wait for a group that there is not.
    systemctl("stop")
    return False


def join(*known_histories: str) -> None:
    refuse_unknown_data(known_histories)
    data = require_data_folder()
    # Settings that came from another machine may name a folder that this one does not have yet.
    if not os.path.exists(data) and not call("install", "-d", "-o", "mysql", "-g", "mysql", "-m", "700", data):
        give_up(f"The folder {data} can't be made")
    own = list_filled_databases(data)
    if own and has_run_alone(data, own):
        if not replace_all("MariaDB has run here without the group", ""):
            give_up(f"The data in {data} can't be kept beside a copy, so nothing was replaced")
    else:
        # It may run by itself, without the group.
        if not is_started_as_member():
            systemctl("stop")
        systemctl("--no-block", "start")
    await_ready(Server(), 180)
    if not write_out_copy():
        give_up(f"The copy in {data} can't be written to the disk")


def copy_again() -> None:
    if has_visitors() or not ready_elsewhere():
        refuse("Nothing was changed: another node has to serve, and to accept writes. See: relais status")
    if not replace_all("An admin has asked for a full copy", ""):
        give_up("The data can't be kept beside a copy, so nothing was replaced")
    await_ready(Server(), 180)
    if not write_out_copy():
        give_up("The copy can't be written to the disk")


def restart() -> None:
    server = Server()
    require_data_folder()
    refuse_closed(server)
    if server.recall()["state"] not in IN_GROUP and not ready_elsewhere():
        # Nobody takes writes, and this one may wait for a lost node afterwards, too: relais recover is the way out.
        # It would ignore a stop.
        report("MariaDB starts again, and waits for other nodes as before")
        send_kill()
        systemctl("--no-block", "restart")
        return
    # Another node may still get its copy from this one, as after an apply that was cut off.
    if read_others(ready_attribute()):
        hand_over(server=server)
    had_visitors = has_visitors()
    if not can_other_database_move():
        sys.exit(1)
    send_visitors_away()
    # A member that leaves holds up the others' writes for a moment, and Pacemaker would plan the move again.
    if had_visitors and not has_visitors():
        call("timeout", "60", "crm_resource", "--wait", output=DEVNULL)
    systemctl("restart")
    await_ready(server, 180)
    prepare_account()


def can_other_database_move() -> bool:
    """PostgreSQL moves with the address, and nothing can refuse that move once it has begun."""
    program = read_settings().get("movesAlong")
    if program is None or not os.access(program, os.X_OK) or not has_visitors() or not ready_elsewhere():
        return True
    return call(program, "before-move")


def send_visitors_away() -> None:
    """An address first waits for its jobs and files."""
    until = now() + 120
    while has_visitors() and ready_elsewhere() and (now() < until or is_address_leaving()):
        save(LEAVING)
        time.sleep(0.5)


def prepare_account() -> None:
    """Full copies log in as mysql@localhost. A server that came from an old release may lack it."""
    if call(*OWN_CLIENT, "-e", "DO 1", output=DEVNULL):
        return
    if not call("mariadb", "--no-defaults", "-e", MAKE_ACCOUNT, output=DEVNULL):
        give_up("Copies of the database need the account mysql@localhost")


# ---- Before anything is changed ----
def refuse(why: str) -> NoReturn:
    log(why)
    sys.exit(1)


def refuse_closed(server: Server) -> None:
    """A server that lets relais in no more can't be looked after once it has started again."""
    status = server.look()
    if status.state == "closed":
        refuse(
            f"MariaDB does not let relais log in: {status.why}\n"
            "Nothing was changed. Type this on this node, with the password of MariaDB's root:\n"
            f'mariadb -p -e "{MAKE_ACCOUNT}"'
        )


def refuse_unknown_data(known_to_plan: tuple[str, ...]) -> None:
    """Ends where the node has databases that nobody spoke of."""
    known = {*known_to_plan, *read_attribute("database-history").values()} - {""}
    data = require_data_folder()
    own = list_filled_databases(data)
    if not own or is_half_copied(data) or history_of(data) in known:
        return
    names = ", ".join(f"{name} ({size // 10**6 + 1} MB, last changed {time.ctime(at)})" for name, size, at in own)
    refuse(
        f"MariaDB on this node has databases that the other nodes do not have: {names}. "
        f"They are in {data}, and a copy would replace them. Nothing was changed.\n"
        "relais check says what to do."
    )


def list_filled_databases(data: str) -> list[Database]:
    return [database for database in list_databases(data) if database.size_bytes > 0]


def require_data_folder() -> str:
    """Ends where nobody can say which data a start would use."""
    data, in_use = find_data_folder(), folder_in_use()
    if data is None:
        refuse("The settings of MariaDB can't be read: my_print_defaults --mysqld\nNothing was changed.")
    if in_use not in (None, data):
        refuse(
            f"MariaDB runs with the data in {in_use}, and its settings name {data}: "
            "after a start its databases would not be there. Nothing was changed.\n"
            "Correct datadir in the files below /etc/mysql: grep -rn datadir /etc/mysql"
        )
    return data
