"""What backups need of a database server."""

import time
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import NamedTuple, TypeVar

from relais.offsite.formats import Chain, Position
from relais.offsite.programs import Refused, call, succeeds_soon
from relais.offsite.state import HOME, PROGRAMS, ROOT, SETTINGS

# The second server, in which a backup is recovered. The restore that relais sends finds it there, and ends it.
TRIAL = f"{ROOT}/var/lib/relais-trial"
TRIAL_UNIT = "relais-backup-trial"
FETCHED = f"{HOME}/fetched"
# The segments of PostgreSQL's log, while pg_waldump reads them.
READING = f"{HOME}/reading"

# For each file of a base, the command that prints it.
Parts = dict[str, list[str]]


class Broken(Refused):
    """The log does not continue a base. Only a new base helps."""


class Drop(NamedTuple):
    """A statement that has emptied or deleted something."""

    at: int
    stop: Position
    names: list[str]
    statement: str


class Mark(NamedTuple):
    """The moment at which a test compares the rows."""

    # None: the end of the log.
    stop: Position | None
    # Each counts the rows of that moment by table: in the server in use, and in the second one.
    count_in_use: Callable[[], dict[str, int]]
    count_restored: Callable[[], dict[str, int]]


class Engine(ABC):
    """A database server of this machine. A second one has its name after those of its files, jobs and snapshots."""

    name = ""
    user = ""

    def __init__(self, is_second: bool = False) -> None:
        self.suffix = f"-{self.name}" if is_second else ""
        self.log, self.base = f"log{self.suffix}", f"base{self.suffix}"
        # This node's chain in the store.
        self.chain_file = f"{HOME}/chain{self.suffix}.json"
        # The same with the files of the log. It is in each snapshot of the log.
        self.sent_file = f"{HOME}/sent/chain{self.suffix}.json"
        self.backups_program = f"{PROGRAMS}/backups{self.suffix}"
        self.backups_folder = SETTINGS.get("backupsFolder", "") + self.suffix.replace("-", "/")
        # The restore of a machine has other folders for these.
        self.trial, self.fetched = TRIAL, FETCHED

    def ask_role(self) -> str:
        return call(self.backups_program, "role", limit_s=30).strip()

    def refuse_unless_ready(self) -> None:
        """In any other role, this node may lack entries."""
        if (role := self.ask_role()) not in ("standby", "serving"):
            raise Refused(f"The database is not ready ({role}).")

    # ---- The log ----
    @abstractmethod
    def refuse_unless_logging(self) -> None:
        """Raises Refused unless the server is ready, and its log is being kept."""

    @abstractmethod
    def await_log(self) -> None:
        """Waits until the files of the log have all that the server has now."""

    @abstractmethod
    def forget_if_unlogged(self) -> None:
        """Forgets the chains if the log is off."""

    @abstractmethod
    def position(self, folder: str) -> Position | None:
        """Returns where the log continues the base in this folder."""

    @abstractmethod
    def order(self, position: Position) -> tuple[int, ...]:
        """Returns a key that sorts bases by their age."""

    @abstractmethod
    def log_folder(self) -> str:
        """Returns where the log takes room."""

    @abstractmethod
    def log_files(self, position: Position) -> list[str]:
        """Returns those from this place on. Raises Broken."""

    @abstractmethod
    def has_crashed(self, position: Position) -> bool:
        """Whether a crash since this place calls for a new base."""

    @abstractmethod
    def paths_to_send(self, files: list[str]) -> list[str]:
        """Returns what a snapshot of these files of the log must have."""

    @abstractmethod
    def fetched_files(self, chain: Chain) -> list[str]:
        """Returns the files of a log that has come from the store."""

    @abstractmethod
    def describe_tables(self) -> None:
        """Notes the names that the log itself does not have."""

    @abstractmethod
    def purge(self, position: Position | None) -> None:
        """Deletes the log before a place, or all of it."""

    # ---- Where to stop ----
    @abstractmethod
    def stop_at_time(self, position: Position, files: list[str], at: int) -> Position | None:
        """Returns the first transaction at or after this time."""

    @abstractmethod
    def drops(self, position: Position, files: list[str]) -> Iterator[Drop]:
        """Yields the oldest first."""

    # ---- The second server ----
    @abstractmethod
    def unpack(self, parts: Parts) -> None:
        """Puts a base into the folder of the second server."""

    @abstractmethod
    def recover(self, position: Position, files: list[str], stop: Position | None, properties: Sequence[str]) -> None:
        """Starts it with these properties of systemd, and applies the log before `stop`."""

    @abstractmethod
    def answers(self) -> bool:
        """Whether it accepts a query."""

    @abstractmethod
    def why_no_start(self) -> str:
        """Returns a line of its messages."""

    @abstractmethod
    def open_for_restore(self, at: float) -> None:
        """Lets the restore read all of it."""

    @abstractmethod
    def mark(self) -> Mark:
        """Chooses the moment of a test."""

    def start_second_server(self, properties: Sequence[str], *words: str) -> None:
        options = [f"--property={each}" for each in (f"User={self.user}", *properties)]
        call("systemd-run", "--quiet", "--collect", f"--unit={TRIAL_UNIT}", *options, *words)
        while not self.answers():
            if not is_trial_running():
                raise Refused(f"The backup does not start. {self.why_no_start()}".strip())
            time.sleep(0.3)


def is_trial_running() -> bool:
    return succeeds_soon("systemctl", "is-active", "--quiet", TRIAL_UNIT)


Kind = TypeVar("Kind", bound=Engine)


def make_engines(first: str | None, second: str | None, kinds: Mapping[str, Callable[[bool], Kind]]) -> list[Kind]:
    return [kinds[name](at > 0) for at, name in enumerate((first, second)) if name is not None and name in kinds]
