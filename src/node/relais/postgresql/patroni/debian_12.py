"""
Debian 12 has Patroni 3.0.2, which can lose writes in two ways. This replaces what does, much as later versions have it.

- A node that was frozen, or had no processor for 20 s, takes the lock back from the one that has taken over since.
  https://github.com/patroni/patroni/pull/2693 and https://github.com/patroni/patroni/pull/2787
- Where Patroni starts again while PostgreSQL runs on, commits do not wait for the other node any more.
  https://github.com/patroni/patroni/pull/2876 and https://github.com/patroni/patroni/pull/2877
"""

import time
from importlib import import_module

from relais.postgresql.patroni.patching import Method, Patroni, override


def correct_lock() -> None:
    etcd3 = import_module("patroni.dcs.etcd3")

    def update_leader(store: Patroni) -> bool:
        """Writes the lock only where the store, and not this node's copy of it, says that it is this node's."""
        turn = store._retry.copy()

        def again(work: Method, *words: object) -> object:
            return turn(work, *words, retry=turn)

        store._run_and_handle_exceptions(store._do_refresh_lease, True, retry=again)
        lock = store.cluster and store.cluster.leader
        if lock and lock.session == store._lease:
            return True
        turn.deadline = turn.stoptime - time.time()
        if turn.deadline < 1:
            raise etcd3.Etcd3Error("update_leader timeout")
        key, own = etcd3.base64_encode(store.leader_path), etcd3.base64_encode(store._name)
        is_own = {"key": key, "target": "VALUE", "value": own}
        renewal = {"request_put": {"key": key, "value": own, "lease": store._lease}}
        return bool(store._run_and_handle_exceptions(store._client.txn, is_own, renewal, retry=again))

    etcd3.Etcd3._update_leader = import_module("patroni.dcs").catch_return_false_exception(update_leader)

    @override(etcd3.PatroniEtcd3Client)
    def txn(plain: Method, client: Patroni, *words: object, **named: object) -> object:
        """What the store refuses was decided by an old copy."""
        done = plain(client, *words, **named)
        if not done:
            client._restart_watcher()
        return done


def correct_synchronous_mode() -> None:
    parse_names = import_module("patroni.postgresql.sync").parse_sync_standby_names

    @override(import_module("patroni.postgresql.config").ConfigHandler)
    def write_postgresql_conf(plain: Method, config: Patroni, *words: object) -> None:
        """The first time, Patroni does not know yet for which node the server waits."""
        server = config._postgresql
        is_first = not hasattr(config, "has_written") and config._synchronous_standby_names is None
        is_leading = server.state == "running" and server.role in ("master", "primary")
        if is_first and is_leading and (names := server.query("SHOW synchronous_standby_names").fetchone()[0]):
            config._synchronous_standby_names = config._server_parameters["synchronous_standby_names"] = names
        config.has_written = True
        plain(config, *words)

    @override(import_module("patroni.ha").Ha)
    def process_sync_replication(plain: Method, ha: Patroni) -> object:
        """
        The store must always name who has every write, which is this node alone at first,
        and no node for which the server does not wait. The next turn has the server wait for others.
        https://github.com/patroni/patroni/pull/2820
        Nor must the server wait for ever for a node that is neither in the store nor connected.
        """
        sync, server = ha.cluster.sync, ha.state_handler
        if not ha.is_synchronous_mode():
            return plain(ha)
        names = server.synchronous_standby_names()
        if sync.is_empty or (sync.members and not names):
            return ha.dcs.write_sync_state(server.name, None, index=sync.index)
        known = {*sync.members, *(row["application_name"] for row in server.pg_stat_replication())}
        if sync.leader == server.name and not known.issuperset(parse_names(names)["members"]):
            return server.sync_handler.set_synchronous_standby_names(sync.members)
        return plain(ha)
