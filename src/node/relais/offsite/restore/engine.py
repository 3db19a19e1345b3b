"""What the restore of a machine needs of a database server, beyond what backups need."""

import glob
import os
from abc import abstractmethod
from collections.abc import Mapping

from relais.offsite.engine import Engine
from relais.offsite.formats import Position
from relais.offsite.recovery import Opened
from relais.offsite.restore.moves import is_folder
from relais.offsite.restore.progress import HOME

# A large database needs minutes to write all that it has in memory.
ENDS_IN_ORDER = ("TimeoutStopSec=infinity",)


class RestoredEngine(Engine):
    def __init__(self, is_second: bool = False) -> None:
        super().__init__(is_second)
        self.fetched = f"{HOME}/{self.log}"

    @abstractmethod
    def units(self) -> list[str]:
        """Returns the one that gets the data first."""

    @abstractmethod
    def place(self) -> str:
        """Returns the folder for the data."""

    @abstractmethod
    def places_with_data(self) -> list[str]:
        """Returns the folders in which this machine has databases already."""

    @abstractmethod
    def take_settings(self, addresses: Mapping[str, str]) -> None:
        """Gives the server those of the old machine."""

    @abstractmethod
    def recover_all(self, opened: Opened, stop: Position | None) -> None:
        """Starts the second server with the backup."""

    @abstractmethod
    def skip_numbers(self) -> None:
        """Advances the counters in the second server, so that no number is given twice."""

    @abstractmethod
    def move_to(self, place: str) -> None:
        """Moves the data of the second server there."""


def numbers_to_skip(last: int, highest: int) -> int:
    """Nobody knows how many numbers were given after the backup: as many as ever before, but not all that are left."""
    return max(0, min(10_000_000, max(10_000, last), (highest - last) // 4))


def remove_all(folder: str, *patterns: str) -> None:
    for path in (path for pattern in patterns for path in glob.glob(f"{glob.escape(folder)}/{pattern}")):
        if not is_folder(path):
            os.remove(path)
