"""Makes and lists snapshots, and chooses the one that a restore takes."""

import json
import re
from collections.abc import Callable, Mapping
from typing import TypeVar, cast

from relais.contracts.restore import Passed
from relais.offsite.disk import read_existing
from relais.offsite.formats import Snapshot
from relais.offsite.programs import Refused
from relais.offsite.restic import ACCESS, restic
from relais.offsite.state import ROOT, SETTINGS, note, recall
from relais.offsite.times import time_text
from relais.system.process import DEVNULL, Stream

# The same on all nodes. `relais restore` gives it to new ones, with a second line that counts the restores.
SITE_FILE = f"{ROOT}/etc/relais/offsite-site/id"
# Where nothing changes, a snapshot after this time still shows that the store works, and that the site was alive.
IDLE_S = 600
# More unusable snapshots than these are no accident of the last seconds.
MOST_TRIES = 10

Tags = Mapping[str, str | int]
Result = TypeVar("Result")


def back_up(
    repository: str,
    tags: Tags,
    *words: str,
    stdin: Stream = DEVNULL,
    limit_s: float = 86400,
    forgives: str | None = None,
) -> str:
    """Returns the id of the new snapshot."""
    every = {"site": read_site(), "restores": count_restores(), "node": SETTINGS["node"], **tags}
    listed = ",".join(f"{name}={value}" for name, value in every.items())
    command = ("backup", "--json", "--quiet", "--host", "relais", "--tag", listed, *words)
    output = restic(repository, *command, stdin=stdin, limit_s=limit_s, forgives=forgives)
    return str(json.loads(output.strip().splitlines()[-1])["snapshot_id"])


def back_up_changes(
    repository: str, tags: Tags, *words: str, limit_s: float = 86400, forgives: str | None = None
) -> str:
    """Returns the id. It names the snapshot before, so that restic need not read all of them to find that."""
    key = f"parent of {repository}" + "".join(str(tags["kind"]).partition("-")[1:])
    parent = recall(key)
    note(**{key: None})
    after = ["--parent", parent] if parent else []
    made = back_up(repository, tags, *after, *words, limit_s=limit_s, forgives=forgives)
    note(**{key: made})
    return made


def read_site() -> str:
    return read_existing(SITE_FILE).split()[0]


def count_restores() -> int:
    return int([*read_existing(SITE_FILE).split(), "0"][1])


def list_snapshots(repository: str) -> list[Snapshot]:
    """Those of relais, the oldest first."""
    found = []
    for each in json.loads(restic(repository, "snapshots", "--json", reads=True, limit_s=900)) or []:
        tags = dict(tag.split("=", 1) for tag in each.get("tags") or [] if "=" in tag)
        if "kind" in tags:
            numbers = {name: int(tags.get(name, 0)) for name in ("at", "era", "since", "restores")}
            found.append(cast(Snapshot, {**tags, **numbers, "id": each["id"]}))
    return sorted(found, key=lambda each: (each["era"], each["at"]))


def of_kind(kind: str, found: list[Snapshot]) -> list[Snapshot]:
    return [each for each in found if each["kind"] == kind]


def refuse_other_site(found: list[Snapshot]) -> None:
    """New machines with an empty database must not look like the newest state, and neither must old ones."""
    others = [each for each in found if each["site"] != read_site()]
    if others:
        raise Refused(
            f"The store has backups that other machines sent until {time_text(others[-1]['at'])}. "
            f"To bring them back: relais restore --from {ACCESS.store['name']} NODE NODE. "
            "For a new site, take another folder in the store, or on an arbiter write backups: arbiter/NAME"
        )
    if any(each["restores"] > count_restores() for each in found):
        raise Refused("This site was restored on other machines, so the data here are old. Switch this machine off.")


# ---- The snapshot that relais restore takes. The test takes it in the same way ----
def sent_files(everything: list[Snapshot]) -> list[Snapshot]:
    files = [each for each in of_kind("files", everything) if each["era"] > 0]
    if not files:
        raise Refused("The store has no backup of any files: its machines never finished their first one.")
    return files


def newest_first(snapshots: list[Snapshot]) -> list[Snapshot]:
    """The era decides, not a clock. But a sender may notice only after IDLE_S that another one has sent, too."""
    last = snapshots[-1]["at"] if snapshots else 0

    def is_later(each: Snapshot) -> bool:
        return each["era"] > 0 and last < each["at"] <= last + IDLE_S + 60

    later = sorted(filter(is_later, snapshots), key=lambda each: each["at"])
    return [*(each for each in snapshots if not is_later(each)), *later][::-1]


def first_usable(snapshots: list[Snapshot], try_it: Callable[[Snapshot], Result], passed: list[Passed]) -> Result:
    """Adds those that can't be used to `passed`."""
    for each in snapshots[:MOST_TRIES]:
        try:
            return try_it(each)
        except Refused as why:
            # That is not the snapshot's fault.
            if re.match(r"The store |.*No space left", str(why), re.I):
                raise
            passed.append({"kind": each["kind"], "time": time_text(each["at"]), "why": str(why)})
    raise Refused(f"The newest backups can't be read: {passed[-1]['why']} Name an earlier moment: --to TIME")
