#!/usr/bin/python3
# Made by relais: deletes the deleted and replaced files that this node has kept for long enough.
# Runs as the owner of the copied folders, once for each day that the machine has run (watch-copies.py counts them).
# Syncthing would go by the date: a clock that is a year ahead for a minute would delete all.
#
#   clean-versions CONFIGURATION STATE      of Syncthing;
#                                           in STATE is the note on which of these days each file was first seen
import json, os, sys
import xml.etree.ElementTree as xml


def clean(configuration, state):
    note = f"{state}/versions.json"
    try:
        with open(note, errors="surrogateescape") as file:
            today, seen = json.load(file)
    except (OSError, ValueError):
        today, seen = 0, {}
    today += 1
    kept = {}
    for versioning in xml.parse(configuration).getroot().iter("versioning"):
        days = next(
            (int(each.get("val")) for each in versioning.findall("param") if each.get("key") == "keepDays"), None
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
    with open(f"{note}.new", "w", errors="surrogateescape") as file:
        json.dump([today, kept], file)
    os.replace(f"{note}.new", note)


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit("usage: clean-versions CONFIGURATION STATE")
    clean(*sys.argv[1:])
