"""A job that is copied as it is would run twice. So the node that serves first gives it a condition, as twin does."""

import os
import re
import stat
from collections.abc import Mapping

from relais.contracts.follow import Settings
from relais.setup.follow.state import UNITS, is_plain
from relais.system.files import read_text, write_file
from relais.system.process import run

DROP_IN = "relais-beside.conf"


def is_job(key: str, settings: Settings) -> bool:
    kinds = settings["jobs"]["kinds"]
    return bool(re.fullmatch("|".join((r"unit:.*\.timer", *(each["files"] for each in kinds))), key))


def describe(key: str) -> str | None:
    """Returns what the spare has of a job that it wants."""
    return read_text(key) if key.startswith("/") and os.path.exists(key) else None


def add_conditions(of_spare: Mapping[str, str | None], settings: Settings) -> tuple[list[str], list[str]]:
    """On the node that serves. Returns the services of the timers, and the files that can't get the condition."""
    services = [find_service(key.removeprefix("unit:")) for key in of_spare if key.startswith("unit:")]
    prepare(services, settings)
    refused = []
    for path, there in ((key, text) for key, text in of_spare.items() if key.startswith("/")):
        text = read_text(path)
        guarded = with_conditions(path, text, there, settings)
        if guarded is None or (guarded != text and not is_plain(path)):
            refused.append(path)
        elif guarded != text:
            found = os.stat(path)
            write_file(path, guarded, mode=stat.S_IMODE(found.st_mode), owner=(found.st_uid, found.st_gid))
    return services, refused


def with_conditions(path: str, text: str, there: str | None, settings: Settings) -> str | None:
    """A command that the spare runs without the condition stays as it is: it looks after its own machine."""
    kind = next(each for each in settings["jobs"]["kinds"] if re.fullmatch(each["files"], path))
    job, program = re.compile(kind["job"], re.M), settings["jobs"]["program"]
    on_both = {found[2] for found in job.finditer(there or "")}
    guarded = job.sub(lambda found: found[0] if found[2] in on_both else found[1] + kind["condition"] + found[2], text)
    is_program = kind["condition"].endswith("\n")
    return None if is_program and program not in guarded and (there is None or program in there) else guarded


def find_service(timer: str) -> str:
    return run("systemctl", "show", "--value", "--property=Unit", "--", timer).strip()


def prepare(services: list[str], settings: Settings) -> None:
    """On both nodes."""
    jobs = settings["jobs"]
    if not os.path.exists(jobs["program"]):
        write_file(jobs["program"], jobs["programText"], mode=0o755)
    for folder in (f"{UNITS}/{os.path.basename(each)}.d" for each in services):
        os.makedirs(folder, 0o755, exist_ok=True)
        write_file(f"{folder}/{DROP_IN}", jobs["dropInText"], mode=0o644)
    if services:
        run("systemctl", "daemon-reload")
