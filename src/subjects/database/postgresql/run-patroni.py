#!/usr/bin/python3 -I
# Made by relais: starts Patroni. Debian 12 has its version 3.0.2, which can lose entries in two ways.
# `correct` replaces what does, much as later versions have it:
# - A node that was frozen, or had no processor for 20 s, takes the lock back from the one that has taken over since.
#   https://github.com/patroni/patroni/pull/2693 and https://github.com/patroni/patroni/pull/2787
# - Where Patroni starts again while PostgreSQL runs on, commits do not wait for the other node any more.
#   https://github.com/patroni/patroni/pull/2876 and https://github.com/patroni/patroni/pull/2877
#
# -I: beside this file is a patroni.py, which would be imported as Patroni.
import os, re, sys, time

PROGRAM = "/usr/bin/patroni"


def correct():
    from patroni.dcs import catch_return_false_exception
    from patroni.dcs.etcd3 import Etcd3, Etcd3Error, PatroniEtcd3Client, base64_encode
    from patroni.ha import Ha
    from patroni.postgresql.config import ConfigHandler

    @catch_return_false_exception
    def update_leader(self):
        """Writes the lock only where the store, and not this node's copy of it, says that it is this node's."""
        turn = self._retry.copy()

        def again(work, *words):
            return turn(work, *words, retry=turn)

        self._run_and_handle_exceptions(self._do_refresh_lease, True, retry=again)
        lock = self.cluster and self.cluster.leader
        if lock and lock.session == self._lease:
            return True
        turn.deadline = turn.stoptime - time.time()
        if turn.deadline < 1:
            raise Etcd3Error("update_leader timeout")
        key, own = base64_encode(self.leader_path), base64_encode(self._name)
        is_own = {"key": key, "target": "VALUE", "value": own}
        return bool(
            self._run_and_handle_exceptions(
                self._client.txn, is_own, {"request_put": {"key": key, "value": own, "lease": self._lease}}, retry=again
            )
        )

    plain_txn = PatroniEtcd3Client.txn

    def txn(self, compare, success, retry=None):
        """What the store refuses was decided by an old copy."""
        done = plain_txn(self, compare, success, retry)
        if not done:
            self._restart_watcher()
        return done

    plain_is_healthiest_node = Ha.is_healthiest_node

    def is_healthiest_node(self):
        """A server that still accepts writes may have slept while another one took over, whose lock has ended since."""
        sync = self.cluster.sync
        if (
            self.state_handler.is_leader()
            and not self.is_paused()
            and not sync.is_empty
            and not sync.matches(self.state_handler.name)
        ):
            return False
        return plain_is_healthiest_node(self)

    plain_write_postgresql_conf = ConfigHandler.write_postgresql_conf

    def write_postgresql_conf(self, configuration=None):
        """The first time, Patroni does not know yet for which node the server waits."""
        server = self._postgresql
        if (
            not hasattr(self, "has_written")
            and self._synchronous_standby_names is None
            and server.state == "running"
            and server.role in ("master", "primary")
        ):
            names = server.query("SHOW synchronous_standby_names").fetchone()[0]
            if names:
                self._synchronous_standby_names = self._server_parameters["synchronous_standby_names"] = names
        self.has_written = True
        plain_write_postgresql_conf(self, configuration)

    plain_process_sync_replication = Ha.process_sync_replication

    def process_sync_replication(self):
        """
        The store must always name who has every write, which is this node alone at first,
        and no node for which the server does not wait. The next turn has the server wait for others.
        https://github.com/patroni/patroni/pull/2820
        """
        sync = self.cluster.sync
        if self.is_synchronous_mode() and (
            sync.is_empty or sync.members and not self.state_handler.synchronous_standby_names()
        ):
            self.dcs.write_sync_state(self.state_handler.name, None, index=sync.index)
        else:
            plain_process_sync_replication(self)

    Etcd3._update_leader = update_leader
    PatroniEtcd3Client.txn = txn
    Ha.is_healthiest_node = is_healthiest_node
    Ha.process_sync_replication = process_sync_replication
    ConfigHandler.write_postgresql_conf = write_postgresql_conf


if __name__ == "__main__":
    from patroni.version import __version__ as version

    # For database-copy. Patroni takes its own variables out of the environment.
    os.environ["RELAIS_POSTGRESQL_BIN"] = os.environ.get("PATRONI_POSTGRESQL_BIN_DIR", "")
    if tuple(int(each) for each in re.findall(r"\d+", version)[:2]) >= (3, 1):
        os.execv(PROGRAM, [PROGRAM, *sys.argv[1:]])
    from patroni.__main__ import main

    correct()
    sys.exit(main())
