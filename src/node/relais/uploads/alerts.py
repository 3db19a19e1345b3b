"""Decides which troubles of the copies may pass, and sends an alert for those that last."""

import json
import os
import time

from relais.contracts.uploads import Trouble
from relais.system import paths, process
from relais.uploads import copies
from relais.uploads.watch_record import WatchRecord

HERE = os.uname().nodename
NOTIFY = f"{paths.PROGRAMS}/notify"
# What may pass automatically, and within how many seconds: Syncthing starts and connects, and a lost node boots.
PASSING = {"stopped": 60, "unconnected": 60, "missing": 300, "held": 120}


def key_of(trouble: Trouble) -> str:
    return json.dumps([trouble["kind"], trouble["folders"], trouble.get("peer"), trouble.get("at")])


def mark_passing(troubles: list[Trouble], record: WatchRecord) -> None:
    now = time.time()
    for each in troubles:
        is_young = 0 <= now - record.get("since", {}).get(key_of(each), now) < PASSING.get(each["kind"], 0)
        if (is_young or (each["kind"] == "stopped" and is_examining(each["user"]))) and may_pass(each):
            each["passing"] = True


def is_examining(user: str) -> bool:
    """Whether the folders are being examined before Syncthing starts. A large one takes minutes."""
    try:
        return time.time() - os.path.getmtime(f"{paths.FILES}/{user}/examining") > 5
    except OSError:
        return False


def may_pass(trouble: Trouble) -> bool:
    if trouble["kind"] == "stopped":
        unit = f"relais-files@{trouble['user']}.service"
        shown = process.attempt("systemctl", "show", "--property=ActiveState", unit)
        return shown.text.strip() in ("ActiveState=active", "ActiveState=activating")
    return not trouble.get("strangers")


def note_since(record: WatchRecord, troubles: list[Trouble]) -> None:
    """Notes when each was seen first. For a lost node, that counts from its return on."""
    before, members = record.get("since", {}), copies.list_members() if troubles else []
    keys = [
        key_of(each)
        for each in troubles
        if each["kind"] in PASSING and (each["kind"] != "unconnected" or each["peer"] in members)
    ]
    record["since"] = {key: before.get(key, time.time()) for key in keys}


def send_alerts(troubles: list[Trouble], record: WatchRecord) -> None:
    """A trouble that lasts for two looks gets one alert, and another only after it was gone."""
    found = {key_of(each): each for each in troubles if not each.get("passing")}
    told = record.get("told", {})
    members = copies.list_members() if found else []
    for key, trouble in found.items():
        if told.get(key) != "seen":
            continue
        if trouble["kind"] == "unconnected" and (trouble["peer"] not in members or min(members) != HERE):
            continue
        if os.access(NOTIFY, os.X_OK):
            text = f"{describe(trouble)} See what to do: relais status"
            process.start("runuser", "-u", "hacluster", "--", NOTIFY, "say", text).wait()
        told[key] = "told"
    record["told"] = {key: told.get(key, "seen") for key in found}


def describe(trouble: Trouble) -> str:
    folder, names = ", ".join(trouble["folders"]), ", ".join(trouble.get("names", []))
    return {
        "stopped": f"{HERE} does not copy {folder}: Syncthing is down there, or does not answer.",
        "new-key": f"{HERE} does not copy {folder}: the other nodes do not know its key.",
        "unconnected": f"{folder} is not copied between {HERE} and {trouble.get('peer')}.",
        "folder-error": f"{folder} on {HERE} is empty or not mounted. Nothing was deleted elsewhere.",
        "not-copied": f"{trouble.get('count')} files of {folder} are not copied to {HERE}: {names}.",
        "not-read": f"{trouble.get('count')} files of {folder} are only on {HERE}, which cannot read them: {names}.",
        "refused-name": f"{trouble.get('count')} files of {folder} are only on {HERE}, and need other names: {names}.",
        "incomplete": (
            f"{trouble.get('peer')} does not have {trouble.get('count')} "
            f"of {trouble.get('items')} files of {folder} yet."
        ),
        "missing": (
            f"{trouble.get('count')} files of {folder} are only on {', '.join(trouble.get('peers', []))}, "
            f"which is down: {names}."
        ),
        "conflicts": f"Files in {folder} were changed on two nodes: {names}.",
        "deleted": f"{trouble.get('count')} files in {folder} were deleted. The other nodes still have them.",
        "held": f"Files of {folder} on {HERE} are not copied until they were compared with another node's.",
        "unflushed": f"A power cut of {HERE} would lose the last 30 s of files in {folder}.",
        "unwatched": f"New files in {folder} may be copied late: {trouble.get('why')}",
        "late": f"{trouble.get('count')} files of {folder} were copied late: {names}.",
        "rows-kept": f"{trouble.get('count')} entries of {folder} are missing on the site. They are in {names}.",
        "no-snapshot": f"{folder} is not copied: {trouble.get('why')}",
        "rows-away": f"{folder}: what was last written on {trouble.get('peer')} is still on its disk.",
        "written-here": f"Something on {HERE} writes into {folder}, though visitors are on another node: {names}.",
    }[trouble["kind"]]
