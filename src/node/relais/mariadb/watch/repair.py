"""Helps a server that does not find back by itself.

Nothing is done to a server that answers, other than to bring it back into its group.
"""

import os
import time
from math import inf

from relais.mariadb.cluster import has_visitors, ready_elsewhere
from relais.mariadb.data_folder import find_data_folder, history_of
from relais.mariadb.machine import is_busy, now, save
from relais.mariadb.own_data import find_group_in_journal, release_links, replace_all
from relais.mariadb.places import COPYING
from relais.mariadb.server import IN_GROUP, Server, Status, has_copy_begun
from relais.mariadb.unit import kill_server, systemctl
from relais.mariadb.upgrade import Upgrade
from relais.mariadb.watch.journal import find_failed_transfer
from relais.mariadb.watch.resume import Resume


class Repair:
    def __init__(self, server: Server, resume: Resume, upgrade: Upgrade) -> None:
        self.server, self.resume, self.upgrade = server, resume, upgrade
        self.restarted_at = self.replaced_at = self.journal_at = -inf
        # Since when another node takes writes, while this one waits.
        self.elsewhere_since: float | None = None

    def help(self, status: Status, seconds: int) -> None:
        """It has been in this state for these seconds."""
        self.bring_back(status, seconds)
        if status.state == "joining" and status.members and seconds > 10:
            self.retry_catching_up()
        if status.state in IN_GROUP:
            release_links(status.history, has_all_data=True)
        if status.state == "copying":
            release_links(find_group_in_journal(), has_all_data=False)
            if not os.path.exists(COPYING) and has_copy_begun():
                save(COPYING)

    def bring_back(self, status: Status, seconds: int) -> None:
        state = status.state
        self.elsewhere_since = (self.elsewhere_since or now()) if state == "waiting" and ready_elsewhere() else None
        is_damaged = state == "damaged" or (state == "ready" and self.upgrade.is_hopeless() and not has_visitors())
        if state == "silent" and seconds >= (30 if is_busy() else 8):
            # One that hangs can't be stopped, only killed.
            kill_server("MariaDB does not answer: killed")
        elif state == "dropped" and self.server.has_room() and now() - self.restarted_at > 60:
            # It would stay without the group for ever.
            if kill_server("MariaDB dropped out of the group: started again, it gets what it lacks"):
                self.restarted_at = now()
        elif is_damaged and self.may_replace():
            self.replace("The data of MariaDB are damaged here")
        elif self.resume.is_holding():
            self.resume.go_on(status)
        elif state == "waiting":
            self.help_waiting(status, seconds)
        else:
            self.resume.forget_position()

    def help_waiting(self, status: Status, seconds: int) -> None:
        if self.remembers_too_much(status):
            kill_server(
                "MariaDB waits for a node that may have newer data: "
                "started again, so that it does not take its own for the newest"
            )
        elif status.members and self.elsewhere_since is not None and now() - self.elsewhere_since > 15:
            # It found the arbiter, and both missed the node that goes on. When a cable is back,
            # the group needs some seconds to take it in, and a member that ends meanwhile would break it up.
            kill_server("MariaDB waits, while another node takes writes: started again")
        elif seconds > (30 if is_busy() else 20):
            self.resume.go_on_at_times(status)

    def remembers_too_much(self, status: Status) -> bool:
        """A server that lost the others, and finds some of them again, remembers the last group that it was in.

        When the node comes back that went on without it, Galera takes the oldest memory for the state of all,
        since that node remembers nothing, and its rows are given up (state_quorum_remerge in gcs_state_msg.cpp).
        Started again, every node has its position alone, and the newest wins.
        """
        if status.members < 2:
            return False
        # While a group forms, this is so for a moment.
        time.sleep(0.3)
        again = self.server.look()
        return again.state == "waiting" and again.members > 1

    def retry_catching_up(self) -> None:
        """After a failed incremental state transfer, a server stays outside of the group, and is "Joining" for ever."""
        if now() - self.journal_at < 10:
            return
        self.journal_at = now()
        failure = find_failed_transfer()
        if failure is None or not kill_server("MariaDB failed to catch up: started again"):
            return
        # The cache of either node has half a write set. Each further attempt would meet it again.
        if "checksum" in failure and self.may_replace():
            self.replace("Galera's cache is damaged")

    def may_replace(self) -> bool:
        return bool(ready_elsewhere()) and now() - self.replaced_at > 3600

    def replace(self, why: str) -> None:
        self.replaced_at = now()
        if not replace_all(why, history_of(find_data_folder() or "")):
            systemctl("start", "--no-block")
