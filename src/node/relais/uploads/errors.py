"""Sorts the files that Syncthing lists as errors of a folder, for `relais status`.

Syncthing sends only names in UTF-8 with composed letters (NFC). A Mac may write an accent as a letter of its own, and
old programs write Latin-1. relais does not rename such a file, because its program knows it by its name.
"""

import os
import re
import unicodedata
from urllib.parse import quote

from relais.contracts.uploads import Trouble

Error = dict[str, str]

_SHOWN = 3


def sort_errors(folder: str, user: str, errors: list[Error], count: int) -> list[Trouble]:
    """Returns a trouble for each kind. `errors` are the first ones of `count`, as /rest/folder/errors has them."""
    names = sorted(find_refused_names(folder, errors))
    others = [each for each in errors if not _is_about_name(each)]
    # All other errors come from a scan of this node's own files.
    unfetched = [each for each in others if each["error"].startswith("syncing: ")]
    unread = [each for each in others if not each["error"].startswith("syncing: ")]
    shown = {
        "not-copied": [_with_reason(each) for each in unfetched],
        "not-read": [_with_reason(each) for each in unread],
        "refused-name": [_as_reported(name) for name in names],
    }
    counts = {kind: len(found) for kind, found in shown.items()}
    # Errors beyond the first page are probably of the commonest kind.
    counts[max(counts, key=counts.__getitem__)] += max(0, count - len(errors))
    troubles: list[Trouble] = [
        {"kind": kind, "user": user, "folders": [folder], "count": counts[kind], "names": found[:_SHOWN]}
        for kind, found in shown.items()
        if found
    ]
    if names:
        troubles[-1]["rename"] = {"bytes": quote(os.fsencode(names[0])), "to": _composed(names[0])}
    return troubles


def find_refused_names(folder: str, errors: list[Error]) -> set[str]:
    """Returns the real names of the files that are still there."""
    reported = {each["path"] for each in errors if _is_about_name(each)}
    found: set[str] = set()
    for parent in {os.path.dirname(path) for path in reported}:
        try:
            there = [os.path.join(parent, name) for name in os.listdir(os.path.join(folder, parent))]
        except (FileNotFoundError, NotADirectoryError):
            there = []
        except OSError:
            there = [path for path in reported if os.path.dirname(path) == parent]
        found.update(path for path in there if _as_reported(path) in reported)
    return found


def find_outdated(folder: str, errors: list[Error]) -> list[str]:
    """Returns the subfolders to scan. Syncthing ignores events of names in Latin-1, so it misses their deletion."""
    there = {_as_reported(name) for name in find_refused_names(folder, errors)}
    gone = {each["path"] for each in errors if _is_about_name(each)} - there
    return sorted({os.path.dirname(path) for path in gone})


def _is_about_name(error: Error) -> bool:
    return re.search(r"item is not in [\w ]*UTF8 \w+( form)?$", error["error"]) is not None


def _with_reason(error: Error) -> str:
    return f"{error['path']} ({error['error'].split(': ')[-1]})"


def _as_reported(name: str) -> str:
    """Syncthing's JSON has U+FFFD for each byte that is not UTF-8."""
    return re.sub("[\udc80-\udcff]", "\ufffd", name)


def _composed(name: str) -> str:
    """Takes bytes that are not UTF-8 for Latin-1."""
    return unicodedata.normalize("NFC", re.sub("[\udc80-\udcff]", lambda byte: chr(ord(byte[0]) - 0xDC00), name))
