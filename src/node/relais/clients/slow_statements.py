"""Collects the locks and slow statements that the watcher of a database sees in one minute, for `relais why --at`."""

import re
import time
from collections.abc import Iterable
from typing import Literal

from relais.contracts.look_back import DatabaseRecord, Statement
from relais.contracts.postgresql import Lock
from relais.system.look_back import keep_record, minute_of

SLOW_S = 1
MOST_LOCKS, MOST_STATEMENTS, MOST_CHARACTERS = 3, 5, 200

Engine = Literal["mariadb", "postgresql"]

# Names, numbers and operators. Where a quoted value ends depends on settings, so nothing after its start is kept.
# MariaDB takes "x" for a value. PostgreSQL takes it for a name, and $1 for a parameter, but $x$ begins a value.
PLAIN = r"[\w\s.,()*=<>!+%?@:;|&~\[\]]|-(?!-)|/(?!\*)"
HARMLESS = {
    "mariadb": re.compile(rf"(?:{PLAIN}|`[\w ]*`)*"),
    "postgresql": re.compile(rf'(?:{PLAIN}|"[\w ]*"|\$(?=\d))*'),
}
FIRST_COMMENT = re.compile(r"\s*/\*[^*]*(?<!/)\*/")


def without_values(statement: str, engine: Engine) -> str:
    """Returns its beginning, such as `SELECT * FROM orders WHERE id = ? AND mail = …`."""
    comment = FIRST_COMMENT.match(statement)
    whole = statement[comment.end() if comment else 0 :]
    found = HARMLESS[engine].match(whole)
    start = found[0] if found else ""
    text = " ".join(re.sub(r"\$?\b\d[\w.]*", "?", start).split())
    # Frameworks name each column, which would leave no room for the table.
    text = re.sub(r"(?i)^(SELECT) (?:(?! FROM ).){60,} (FROM) ", r"\1 … \2 ", text)
    return text if start == whole and len(text) <= MOST_CHARACTERS else f"{text[:MOST_CHARACTERS]} …".lstrip()


class SlowStatements:
    def __init__(self, engine: Engine) -> None:
        self.engine = engine
        # None until the server has answered in this minute: no answer does not mean that nothing was slow.
        self.record: DatabaseRecord | None = None

    def note(self, locks: Iterable[Lock], statements: Iterable[Statement]) -> None:
        """For each answer of the server. The statements still have their values."""
        self.end_minute()
        record = self.record = self.record or {
            "minute": minute_of(time.time()),
            "kind": "database",
            "engine": self.engine,
            "locks": [],
            "statements": [],
        }
        by_holder = {each["pid"]: each for each in sorted([*record["locks"], *locks], key=lambda it: it["waitedS"])}
        record["locks"] = sorted(by_holder.values(), key=lambda it: -it["waitedS"])[:MOST_LOCKS]
        new = [each.copy() for each in sorted(statements, key=lambda it: -it["seconds"])[:100]]
        for each in new:
            each["text"] = without_values(each["text"], self.engine)
        in_order = sorted([*record["statements"], *new], key=lambda it: it["seconds"])
        by_text = {(each["database"], each["text"]): each for each in in_order}
        record["statements"] = sorted(by_text.values(), key=lambda it: -it["seconds"])[:MOST_STATEMENTS]

    def end_minute(self) -> None:
        """Saves a minute that is over."""
        if self.record is not None and self.record["minute"] != minute_of(time.time()):
            keep_record(self.record)
            self.record = None
