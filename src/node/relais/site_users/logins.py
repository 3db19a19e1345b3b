"""A site's login to its database: by its account on the node, without a password. Each node runs these statements."""

import os
import re
import time
from contextlib import suppress

from relais.site_users.machine import SHARED, as_user, call
from relais.system.process import Failed

PATIENCE_S = 30

# Galera refuses a statement while a backup ends on this node, or while the node rejoins after a stall.
NOT_NOW = re.compile(r"\bERROR (1047|1205|1213) ")

# REASSIGN OWNED leaves out: rights on the objects of others, default privileges, memberships, and the role's settings.
_COPY_RIGHTS = r"""
SELECT format('GRANT %s%s ON %s TO %s%s', privilege_type, columns, object, {user},
    CASE WHEN is_grantable THEN ' WITH GRANT OPTION' END)
  FROM (SELECT relacl, relowner, '', 'TABLE ' || oid::regclass FROM pg_class
    UNION ALL SELECT attacl, relowner, format(' (%I)', attname), 'TABLE ' || attrelid::regclass
      FROM pg_attribute JOIN pg_class ON oid = attrelid WHERE NOT attisdropped
    UNION ALL SELECT nspacl, nspowner, '', 'SCHEMA ' || oid::regnamespace FROM pg_namespace
    UNION ALL SELECT proacl, proowner, '', 'ROUTINE ' || oid::regprocedure FROM pg_proc
    UNION ALL SELECT typacl, typowner, '', 'TYPE ' || oid::regtype FROM pg_type
    UNION ALL SELECT datacl, datdba, '', format('DATABASE %I', datname) FROM pg_database WHERE datname = current_catalog
  ) AS objects (acl, owner, columns, object), aclexplode(acl) WHERE grantee = {former} AND owner <> grantee \gexec
SELECT format('ALTER DEFAULT PRIVILEGES FOR ROLE %s%s GRANT %s ON %s TO %s',
    CASE defaclrole WHEN {former} THEN {user} ELSE defaclrole::regrole END,
    ' IN SCHEMA ' || nullif(defaclnamespace, 0)::regnamespace, privilege_type,
    CASE defaclobjtype WHEN 'r' THEN 'TABLES' WHEN 'S' THEN 'SEQUENCES' WHEN 'f' THEN 'FUNCTIONS'
      WHEN 'T' THEN 'TYPES' ELSE 'SCHEMAS' END,
    CASE grantee WHEN 0 THEN 'PUBLIC' WHEN {former} THEN {user}::text ELSE grantee::regrole::text END)
  FROM pg_default_acl, aclexplode(defaclacl) WHERE {former} IN (defaclrole, grantee) \gexec
SELECT format('GRANT %s TO %s', roleid::regrole, {user}) FROM pg_auth_members JOIN pg_roles ON pg_roles.oid = roleid
  WHERE member = {former} AND NOT rolcanlogin \gexec
SELECT format('SELECT set_config(%L, %L, true); ALTER ROLE %s IN DATABASE %I SET %1$I FROM CURRENT;'
    'SET search_path = pg_catalog; SET lock_timeout = 20000; RESET statement_timeout',
    split_part(setting, '=', 1), substr(setting, strpos(setting, '=') + 1), {user}, current_catalog)
  FROM pg_db_role_setting, unnest(setconfig) AS setting
  WHERE setrole = {former} AND setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_catalog))
    AND setting !~ '^(role|session_authorization)=' ORDER BY setdatabase \gexec
"""


def _checked(*names: str) -> None:
    for name in names:
        if not re.fullmatch(r"[A-Za-z0-9_][A-Za-z0-9_-]{0,63}", name):
            raise Failed(f"{name!r} is not the name of a database or an account")


class Mariadb:
    def __init__(self, database: str) -> None:
        _checked(database)
        self.database = database
        self.client = ["mariadb", "--no-defaults", "-NBr"]
        # MariaDB's root may have a password.
        with suppress(Failed, KeyError):
            debians = [*as_user("mysql"), *self.client, "--user=mysql"]
            call(*debians)
            self.client = debians
        if self.sql("SELECT @@wsrep_on; SHOW STATUS LIKE 'wsrep_ready'").split() != ["1", "wsrep_ready", "ON"]:
            raise Failed("MariaDB is not connected to the other nodes")

    def sql(self, text: str) -> str:
        """The statements must be safe to repeat."""
        until = time.monotonic() + PATIENCE_S
        while True:
            try:
                return call(*self.client, stdin=text)
            except Failed as why:
                if not NOT_NOW.search(str(why)) or time.monotonic() > until:
                    raise
            time.sleep(1)

    def grant(self, user: str, connections: int, _others: list[str]) -> None:
        """An account that exists keeps its way to log in. In a grant, _ stands for any character."""
        _checked(user)
        hosts = self.sql(f"SELECT Host FROM mysql.user WHERE User = '{user}'").split()
        if hosts and "localhost" not in hosts and user != SHARED:
            # MariaDB takes the account with the most specific host, and tries no other.
            raise Failed(f"MariaDB has the account {user}@{hosts[0]}, which would be locked out. Choose another user.")
        pattern = self.database.replace("_", "\\_")
        limit = f"WITH MAX_USER_CONNECTIONS {connections:d}" if connections else ""
        self.sql(f"""CREATE USER IF NOT EXISTS '{user}'@'localhost' IDENTIFIED VIA unix_socket;
            GRANT ALL ON `{pattern}`.* TO '{user}'@'localhost' {limit};
            CREATE DATABASE IF NOT EXISTS `{self.database}` CHARACTER SET utf8mb4""")

    def revoke(self, former: str, _user: str) -> None:
        """Views, triggers, routines and events run with the rights of the account that has made them."""
        _checked(former)
        kinds = {"views": "table", "triggers": "trigger", "routines": "routine", "events": "event"}
        made = f"_schema = '{self.database}' AND definer = '{former}@localhost';"
        if self.sql("".join(f"SELECT 1 FROM information_schema.{of} WHERE {by}{made}" for of, by in kinds.items())):
            print(f"{former} keeps its rights in {self.database}, because it is the DEFINER of objects there.")
            return
        granted = f"SELECT Db FROM mysql.db WHERE User = '{former}' AND Host = 'localhost'"
        for pattern in {self.database, self.database.replace("_", "\\_")} & set(self.sql(granted).splitlines()):
            try:
                self.sql(f"REVOKE ALL ON `{pattern}`.* FROM '{former}'@'localhost'")
            except Failed:
                # Another node may have been first.
                if pattern in self.sql(granted).splitlines():
                    raise

    def give_back(self, former: str) -> None:
        _checked(former)
        self.grant(SHARED, 0, [])
        self.sql(f"ALTER USER IF EXISTS '{former}'@'localhost' WITH MAX_USER_CONNECTIONS 0")


class Postgresql:
    def __init__(self, database: str) -> None:
        _checked(database)
        self.database, self.is_primary = database, True
        call("systemctl", "is-active", "patroni.service")
        self.is_primary = self.sql("SELECT pg_is_in_recovery()") == "f"

    def sql(self, text: str, database: str = "postgres") -> str:
        """A standby does nothing. The owner of a database could hide the system's functions behind its own."""
        client = ["psql", "-XAtq", "-p", "5432", "-v", "ON_ERROR_STOP=1", database]
        head = "SET search_path = pg_catalog; SET lock_timeout = '20s';\n"
        return call(*as_user("postgres"), *client, stdin=head + text) if self.is_primary else ""

    def has_role(self, name: str) -> bool:
        _checked(name)
        return self.sql(f"SELECT 1 FROM pg_roles WHERE rolname = '{name}'") != ""

    def grant(self, user: str, connections: int, others: list[str]) -> None:
        """The others continue as members of the new owner, until their PHP has ended on all nodes."""
        self.sql(f"""{"ALTER" if self.has_role(user) else "CREATE"} ROLE "{user}" LOGIN
              CONNECTION LIMIT {connections:d};
            SELECT 'CREATE DATABASE "{self.database}" OWNER "{user}"',
              'REVOKE ALL ON DATABASE "{self.database}" FROM PUBLIC'
              WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = '{self.database}') \\gexec""")
        for former in filter(self.has_role, others):
            self._reassign(former, user, f'REVOKE "{former}" FROM "{user}"; GRANT "{user}" TO "{former}"')
        # After `give_back`, the site's earlier account is still the owner, and www-data its member.
        owner = self.sql(f"""SELECT rolname FROM pg_database JOIN pg_roles ON pg_roles.oid = datdba
            WHERE datname = '{self.database}' AND rolname <> '{user}' AND datdba IN
              (SELECT roleid FROM pg_auth_members WHERE member = to_regrole('"{SHARED}"'))""")
        if owner and os.path.isdir(f"/var/lib/site-users/{owner}"):
            self._reassign(owner, user, "")

    def revoke(self, former: str, user: str) -> None:
        if self.has_role(former):
            self._reassign(former, user, f'REVOKE "{user}" FROM "{former}"')

    def give_back(self, former: str) -> None:
        if not self.has_role(SHARED):
            self.sql(f'CREATE ROLE "{SHARED}" LOGIN')
        if self.has_role(former):
            self.sql(f'GRANT "{former}" TO "{SHARED}"; ALTER ROLE "{former}" CONNECTION LIMIT -1')

    def _reassign(self, former: str, user: str, then: str) -> None:
        """REASSIGN OWNED also takes the role's other databases and its tablespaces. These return at once."""
        role, new_role = (f"""'"{name}"'::regrole""" for name in (former, user))
        self.sql(
            f"""BEGIN;
            CREATE TEMP TABLE kept AS
              SELECT 'DATABASE' AS kind, datname FROM pg_database WHERE datdba = {role} AND datname <> current_catalog
              UNION SELECT 'TABLESPACE', spcname FROM pg_tablespace WHERE spcowner = {role};
            {_COPY_RIGHTS.format(former=role, user=new_role)}
            REASSIGN OWNED BY "{former}" TO "{user}";
            SELECT format('ALTER %s %I OWNER TO "{former}"', kind, datname) FROM pg_temp.kept \\gexec
            {then};
            COMMIT""",
            self.database,
        )


def connect(key: str) -> Mariadb | Postgresql | None:
    """Returns None while the server of "ENGINE DATABASE" does not run as a part of the cluster."""
    engine, database = key.split()
    try:
        return Mariadb(database) if engine == "mariadb" else Postgresql(database)
    except Failed:
        return None


def connect_patiently(key: str) -> Mariadb | Postgresql | None:
    """For steps that can't do without the server: it may be rejoining."""
    until = time.monotonic() + PATIENCE_S
    while (server := connect(key)) is None and time.monotonic() < until:
        time.sleep(1)
    return server
