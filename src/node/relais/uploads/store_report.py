"""Lists what `relais status` reports about the stores of one folder."""

from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from relais.uploads.store_copies import LABEL, UNMERGED
from relais.uploads.stores import GIT, SUBVERSION, is_within


def report_stores(
    folder: str, note: dict[str, Any], away: list[str], read_json: Callable[[Path], dict[str, str]]
) -> Iterator[dict[str, object]]:
    """`note` has the fields of `StoreNote`, and `away` the nodes without a connection."""
    claimed = note.get("claimed", [])
    for name, kind in note.get("stores", {}).items():
        if kind not in {GIT, SUBVERSION} and not is_within(name, note.get("rebuilt", [])):
            yield {"kind": "unprotected", "names": [name], "said": kind}
            if away and name in claimed:
                yield {"kind": "store-away", "names": [name], "peers": away}
    if claimed and not away:
        yield {"kind": "store-claimed", "count": len(claimed), "names": [name or "the store" for name in claimed[:3]]}
    if Path(folder, ".stfolder/kept").is_dir():
        yield {"kind": "store-kept"}
    for label in sorted(Path(folder, UNMERGED).glob(f"*/{LABEL}")):
        name = read_json(label).get("name", "") if label.is_file() else ""
        if (label.parent / name).exists():
            at = int(label.lstat().st_mtime)
            yield {"kind": "store-unmerged", "names": [name], "said": str(label.parent), "at": at}
