"""Keeps, for each folder, in which boot it was examined and which of its files are held back from the other nodes."""

import json
import re
from dataclasses import asdict, dataclass, field
from pathlib import Path

from relais.uploads.disk import replace_text
from relais.uploads.settings import Folder

# Syncthing compares each file with each pattern. For more names, the whole folder is held.
MAX_HELD = 2000


@dataclass
class FolderRecord:
    """The doubts about one folder of this node."""

    # The boot in which it was last examined.
    boot: str
    # Names that Syncthing ignores until they were compared with another node's.
    held: list[str] = field(default_factory=list)
    holds_all: bool = False
    # Name → ctime in ns, of files that may be incomplete. A file that was written again since is not meant.
    suspects: dict[str, int] = field(default_factory=dict)
    # When the folder was found to come from a backup, in seconds since 1970.
    restored_at: float | None = None
    # Whether this node had the visitors when it stopped.
    had_visitors: bool = True
    # It fetches nothing until it has compared its index with another node's.
    is_learning: bool = False
    # Until it has heard another node, and has fetched what it lacked.
    is_behind: bool = True

    @property
    def is_holding(self) -> bool:
        """Whether anything is held back."""
        return self.holds_all or bool(self.held)


def read_records(state: Path) -> dict[str, FolderRecord]:
    """Returns the records by the folder's id."""
    try:
        found = json.loads((state / "examined.json").read_bytes())
    except FileNotFoundError:
        return {}
    except ValueError:
        print("examined.json is damaged. All folders are examined again.", flush=True)
        return {}
    return {folder: FolderRecord(**fields) for folder, fields in found.items()}


def write_records(state: Path, records: dict[str, FolderRecord]) -> None:
    """troubles.py reads this file, too. The empty file `behind` is for hand_over/."""
    replace_text(state / "examined.json", json.dumps({folder: asdict(each) for folder, each in records.items()}))
    if any(each.is_behind for each in records.values()):
        (state / "behind").touch()
    else:
        (state / "behind").unlink(missing_ok=True)


def write_held(folder: Folder, record: FolderRecord | None) -> None:
    """Lets Syncthing ignore what is held, from its next scan on."""
    patterns = [] if record is None else ["*"] if record.holds_all else [pattern_of(name) for name in record.held]
    write_patterns(folder, "held", patterns)


def write_patterns(folder: Folder, name: str, patterns: list[str]) -> None:
    """Writes a file in the marker, and includes it in .stignore. sqlite/search.py writes the same line."""
    include = f"#include .stfolder/{name}"
    replace_if_other(folder.marker / name, "".join(f"{pattern}\n" for pattern in patterns))
    ignore_file = folder.path / ".stignore"
    text = _read(ignore_file) or ""
    if include not in text.split("\n"):
        replace_text(ignore_file, f"{include}\n{text}")


def pattern_of(name: str) -> str:
    """Syncthing's patterns are lines without blanks at their end (lib/ignore/ignore.go)."""
    return "/" + re.sub(r"[\x00-\x1f]|\s\Z", "?", re.sub(r"[\\*?\[\]{}]", r"\\\g<0>", name))


def _read(file: Path) -> str | None:
    return file.read_text(encoding="utf-8", errors="surrogateescape") if file.exists() else None


def replace_if_other(file: Path, text: str) -> None:
    """An unchanged file keeps its time."""
    if _read(file) != text:
        replace_text(file, text)
