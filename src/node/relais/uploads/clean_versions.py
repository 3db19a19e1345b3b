"""Deletes the deleted and replaced files that this node has kept for long enough.

    files clean-versions CONFIGURATION STATE   of Syncthing. STATE has the note on which day each file was first seen

It runs as the owner of the copied folders, once for each day that the machine has run: watch.py counts them.
Syncthing would go by the date: a clock that is a year ahead for a minute would delete all.
"""

import json
import os
from xml.etree import ElementTree

from relais.system.files import write_file


def clean(configuration: str, state: str) -> None:
    note = f"{state}/versions.json"
    try:
        with open(note, errors="surrogateescape") as file:
            today, seen = json.load(file)
    except (OSError, ValueError):
        today, seen = 0, {}
    today += 1
    kept = {}
    for versioning in ElementTree.parse(configuration).getroot().iter("versioning"):
        days = next(
            (int(each.attrib["val"]) for each in versioning.findall("param") if each.get("key") == "keepDays"), None
        )
        folder = versioning.findtext("fsPath")
        if days is None or not folder:
            continue
        for top, _, names in os.walk(folder, topdown=False):
            for path in (os.path.join(top, name) for name in names):
                first = seen.get(path, today)
                if today - first <= days:
                    kept[path] = first
                else:
                    os.remove(path)
            if top != folder and not os.listdir(top):
                os.rmdir(top)
    write_file(note, json.dumps([today, kept]), is_durable=False)
