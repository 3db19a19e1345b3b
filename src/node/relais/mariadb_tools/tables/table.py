"""Reads a table, whatever its engine is."""

from dataclasses import dataclass

from relais.mariadb_tools.sql import quoted
from relais.mariadb_tools.tables.connection import Connection, literal

# Each node notes its own times and versions in Priv, and salts a password of PARSEC itself.
PRIVILEGES = (
    *(f"JSON_VALUE(Priv, '$.{key}')" for key in ("access", "plugin", "account_locked")),
    "IF(JSON_VALUE(Priv, '$.plugin') = 'parsec', '', JSON_VALUE(Priv, '$.authentication_string'))",
)


@dataclass(frozen=True)
class Table:
    connection: Connection
    database: str
    name: str
    # Pieces of SQL: its quoted name, its columns, a digest of a row, and a row as it stands in an INSERT.
    sql: str
    columns: str
    digest: str
    row: str

    def read_checksum(self, copy: str | None = None) -> str:
        """The number of rows, and a sum. Unlike CHECKSUM TABLE, it is the same for each engine and row format."""
        total = f"SUM(CAST(CONV(LEFT({self.digest}, 15), 16, 10) AS UNSIGNED))"
        return self.connection.value(f"SELECT CONCAT_WS(' ', COUNT(*), {total}) FROM {copy or self.sql}")

    def read_definition(self) -> str:
        return self.connection.query(f"SHOW CREATE TABLE {self.sql}")[0][1]

    def list_triggers(self) -> list[str]:
        rows = self.connection.query(
            "SELECT trigger_name FROM information_schema.triggers "
            f"WHERE {self.match('event_object_schema', 'event_object_table')} ORDER BY action_order, trigger_name"
        )
        return [row[0] for row in rows]

    def match(self, database_column: str, name_column: str) -> str:
        """Returns a condition for information_schema."""
        database, name = literal(self.database), literal(self.name)
        return f"{database_column} = _utf8mb4 {database} AND {name_column} = _utf8mb4 {name}"


def open_table(connection: Connection, database: str, name: str) -> Table:
    sql = quoted(database, name)
    types = {
        quoted(column): column_type
        for column, column_type, _, _, _, extra in connection.query(f"SHOW COLUMNS FROM {sql}")
        if "GENERATED" not in extra and not (database == "mysql" and column in ("Timestamp", "Grantor", "Priv"))
    }
    # A FLOAT is printed with six digits only.
    values = [f"CAST({each}{' + 0e0' if types[each].startswith('float') else ''} AS BINARY)" for each in types]
    if (database, name) == ("mysql", "global_priv"):
        values += PRIVILEGES
    digests = ", ".join(f"IFNULL(MD5({each}), '-')" for each in values)
    literals = ", ',', ".join(f"IF({each} IS NULL, '', '_binary'), QUOTE({each})" for each in values)
    digest, row = f"MD5(CONCAT({digests}))", f"CONCAT('(', {literals}, ')')"
    return Table(connection, database, name, sql, ", ".join(types), digest, row)
