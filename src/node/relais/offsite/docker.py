"""The program `save-docker`: puts what the backups need of Docker into /var/lib/relais-docker. See docs/backups.md

save-docker           before each look at the files: the images, and a copy of each database
save-docker restore   on a new machine that has the files back: makes the containers of Compose, with these data
save-docker start     starts them. A unit of the admin may have done so, and a restart of Docker may have stopped some

The files of a database are copied while it runs, and what has changed since is copied while it is paused. So the copy
is what a crash would have left, which every such server is made to start from. That needs no password.
"""

import contextlib
import glob
import json
import os
import shutil
import signal
import sys
import time
from typing import Any

from relais.offsite.disk import SPARE_BYTES
from relais.system.files import read_json, write_file
from relais.system.output import report
from relais.system.process import Failed, run, succeeds

SENT = "/var/lib/relais-docker"
# The copy that rsync changes. Those in SENT are hard links to its files, and never change.
WORK = "/var/lib/relais-docker-work"
# For the program offsite, and for a restore.
PATHS = "/var/lib/relais/docker.json"
SIGNS = ("PG_VERSION", "*/PG_VERSION", "*/*/PG_VERSION", "ibdata1", "*/ibdata1", "WiredTiger", "appendonlydir")
RSYNC = ("rsync", "--archive", "--no-D", "--numeric-ids", "--delete", "--modify-window=-1")

# As docker inspect prints it.
Container = dict[str, Any]


def main() -> None:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    try:
        {"": save, "restore": restore, "start": start}["".join(sys.argv[1:])]()
    except OSError as failure:
        sys.exit(str(failure))


def write_if_changed(path: str, value: object) -> None:
    """A file that is written again would be a reason to send."""
    if read_json(path, {}) != value:
        write_file(path, json.dumps(value))


def all_containers(*filters: str) -> list[Container]:
    ids = run("docker", "ps", "--all", "--quiet", *filters).split()
    # One may be gone by now.
    return list(json.loads(run("docker", "inspect", *ids, codes=(0, 1)).strip() or "[]")) if ids else []


def label(container: Container, name: str) -> str:
    return str((container["Config"].get("Labels") or {}).get(f"com.docker.compose.{name}", ""))


def written_folders(container: Container) -> dict[str, str]:
    """The keys are their paths in the container."""
    return {each["Destination"]: each["Source"] for each in container["Mounts"] if is_written_folder(each)}


def is_written_folder(mount: dict[str, Any]) -> bool:
    """A container that watches over the machine has its top folders."""
    source = mount.get("Source", "")
    return mount["RW"] and os.path.isdir(source) and not SENT.startswith(f"{source.rstrip('/')}/")


def is_database(folder: str) -> bool:
    return any(glob.glob(f"{glob.escape(folder)}/{sign}") for sign in SIGNS)


def check_room(size: int, what: str) -> None:
    if shutil.disk_usage(SENT).free < size + SPARE_BYTES:
        raise Failed(f"{SENT} has no room for {what} of {size // 10**6} MB.")


# ---- Before the files are sent ----
def save() -> None:
    for folder in f"{SENT}/images", f"{SENT}/databases", WORK, os.path.dirname(PATHS):
        os.makedirs(folder, 0o700, exist_ok=True)
    os.chmod(SENT, 0o700)
    # It may have been killed in a pause.
    for each in read_json(f"{WORK}/paused", []):
        run("docker", "unpause", each, codes=(0, 1))
    write_if_changed(f"{WORK}/paused", [])
    containers = all_containers()
    folders = sorted({folder for each in containers for folder in written_folders(each).values()})
    databases = [folder for folder in folders if is_database(folder)]
    # If one folder is inside another, the inner one is the server's.
    databases = [each for each in databases if not any(other.startswith(f"{each}/") for other in databases)]
    failures = []
    for folder in databases:
        users = [each for each in containers if each["State"]["Running"] and folder in written_folders(each).values()]
        try:
            save_database(folder, [each["Id"] for each in users if not each["State"]["Paused"]])
        except Failed as why:
            failures.append(str(why))
    forget_others(databases)
    copied = [each for each in databases if copies_of(each)]
    write_if_changed(PATHS, {"byNumber": [SENT, *folders], "live": copied})
    started = [each for each in containers if label(each, "project") and label(each, "oneoff") != "True"]
    write_if_changed(f"{SENT}/containers.json", sorted(map(describe, started), key=str))
    save_images({each["Image"] for each in started})
    if failures:
        raise Failed(failures[0])


def describe(container: Container) -> dict[str, Any]:
    names = ("project", "service", "project.working_dir", "project.config_files", "project.environment_file")
    return {
        **{name.removeprefix("project."): label(container, name) for name in names},
        "image": container["Image"],
        "reference": container["Config"]["Image"],
        "runs": container["State"]["Running"],
        "folders": written_folders(container),
    }


def save_images(ids: set[str]) -> None:
    """A registry may never have had an image, and its tags move."""
    wanted = {f"{SENT}/images/{each.removeprefix('sha256:')}.tar": each for each in ids}
    for path, image in wanted.items():
        if not os.path.exists(path):
            check_room(int(run("docker", "image", "inspect", "--format={{.Size}}", image)), "an image")
            run("docker", "save", f"--output={WORK}/image", image)
            run("sync", f"{WORK}/image")
            os.replace(f"{WORK}/image", path)
    for path in set(glob.glob(f"{SENT}/images/*")) - wanted.keys():
        os.unlink(path)


def name_of(folder: str) -> str:
    return folder.strip("/").replace("%", "%25").replace("/", "%2F")


def copies_of(folder: str) -> list[str]:
    """The oldest first."""
    return sorted(glob.glob(f"{SENT}/databases/{glob.escape(name_of(folder))}/*"))


def forget_others(databases: list[str]) -> None:
    """Without a container, its own files are sent."""
    for top in f"{SENT}/databases", f"{WORK}/databases":
        for path in set(glob.glob(f"{top}/*")) - {f"{top}/{name_of(each)}" for each in databases}:
            shutil.rmtree(path)


def is_sending() -> bool:
    for path in glob.glob("/proc/[0-9]*/cmdline"):
        with contextlib.suppress(OSError), open(path, "rb") as file:
            words = file.read().split(b"\0")
            if words[0].endswith(b"restic") and b"backup" in words and SENT.encode() in words:
                return True
    return False


def save_database(folder: str, users: list[str]) -> None:
    work, last = f"{WORK}/databases/{name_of(folder)}", copies_of(folder)
    noted = read_json(f"{work}/times", {})
    is_recent = abs(time.time() - noted.get("at", 0)) < noted.get("everyS", 0) and "RELAIS_BY_HAND" not in os.environ
    if last and (is_recent or is_sending()):
        return
    size = int(run("du", "-sb", folder, codes=(0, 1)).split()[0])
    check_room(size, f"a copy of {folder}")
    os.makedirs(work, exist_ok=True)
    # Until the end, it says that the copy may have changes which are not published.
    write_if_changed(f"{work}/times", {})
    copy = (*RSYNC, "--itemize-changes", f"{folder}/", f"{work}/files/")
    # 24: a file has vanished.
    changes = [run(*copy, codes=(0, 24)) for _ in range(2)]
    began = time.monotonic()
    write_if_changed(f"{WORK}/paused", users)
    try:
        for each in users:
            run("docker", "pause", each)
        changes.append(run(*copy))
    finally:
        for each in users:
            run("docker", "unpause", each, codes=(0, 1))
        write_if_changed(f"{WORK}/paused", [])
    # It is paused for one part in a hundred at most, and each copy is read whole for the store.
    every_s = max(60, 100 * (time.monotonic() - began), size / 1e6)
    if any(changes) or not last or not noted:
        publish(work, folder, last)
    write_if_changed(f"{work}/times", {"at": time.time(), "everyS": every_s})


def publish(work: str, folder: str, last: list[str]) -> None:
    """The one before stays, because restic may just have begun to read it."""
    shutil.rmtree(f"{work}/new", ignore_errors=True)
    run("cp", "-al", f"{work}/files", f"{work}/new")
    run("sync", "-f", work)
    top = f"{SENT}/databases/{name_of(folder)}"
    os.makedirs(top, exist_ok=True)
    os.rename(f"{work}/new", f"{top}/{int(os.path.basename(last[-1])) + 1 if last else 1:09}")
    for old in last[:-1]:
        shutil.rmtree(old)


# ---- On a new machine ----
def restore() -> None:
    os.makedirs(WORK, 0o700, exist_ok=True)
    if not os.path.exists(f"{WORK}/restarted"):
        # Docker looks for volumes only at its start.
        run("systemctl", "restart", "docker")
        write_if_changed(f"{WORK}/restarted", True)
    for top in glob.glob(f"{SENT}/databases/*"):
        folder = "/" + os.path.basename(top).replace("%2F", "/").replace("%25", "%")
        if copies_of(folder) and not is_database(folder):
            report(f"puts {folder} back")
            os.makedirs(os.path.dirname(folder), exist_ok=True)
            put(copies_of(folder)[-1], folder)
    for known in running_projects():
        create(known)


def running_projects() -> list[list[dict[str, Any]]]:
    known = read_json(f"{SENT}/containers.json", [])
    projects = sorted({each["project"] for each in known if each["runs"]})
    return [[each for each in known if each["project"] == project] for project in projects]


def put(source: str, folder: str) -> None:
    """Files that were there are kept."""
    run(*RSYNC, f"{source}/", f"{folder}.relais-new/")
    run("sync", "-f", f"{folder}.relais-new")
    if os.path.isdir(folder) and os.listdir(folder):
        os.rename(folder, f"{folder}.kept-{time.strftime('%Y-%m-%d-%H%M%S')}")
    os.replace(f"{folder}.relais-new", folder)


def compose_up(known: list[dict[str, Any]], how: str) -> None:
    first = known[0]
    is_plugin = succeeds("docker", "compose", "version")
    run(
        *("env", f"--chdir={first['working_dir']}", f"PWD={first['working_dir']}"),
        *(("docker", "compose") if is_plugin else ("docker-compose",)),
        f"--project-name={first['project']}",
        *(f"--file={each}" for each in first["config_files"].split(",")),
        *(f"--env-file={each}" for each in first["environment_file"].split(",") if each),
        *("up", how, "--no-build", *sorted({each["service"] for each in known if each["runs"]})),
    )


def create(known: list[dict[str, Any]]) -> None:
    for each in {each["reference"]: each for each in known}.values():
        run("docker", "load", "--quiet", f"--input={SENT}/images/{each['image'].removeprefix('sha256:')}.tar")
        if "@" not in each["reference"] and not each["reference"].startswith("sha256:"):
            run("docker", "tag", each["image"], each["reference"])
    compose_up(known, "--no-start")
    folders = {each["service"]: each["folders"] for each in known}
    for new in all_containers(f"--filter=label=com.docker.compose.project={known[0]['project']}"):
        old: dict[str, str] = folders.get(label(new, "service"), {})
        # A volume without a name gets another one with each new container.
        for inner, path in written_folders(new).items() if new["State"]["Status"] == "created" else []:
            if old.get(inner, path) != path and os.path.isdir(old[inner]):
                put(old[inner], path)


def start() -> None:
    for known in running_projects():
        compose_up(known, "--detach")
