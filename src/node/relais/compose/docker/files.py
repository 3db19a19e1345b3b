"""Copies the volumes of Docker onto the mirrored volume of a stack, or into the folders that Syncthing copies."""

import os
import shutil

from relais.compose.docker.containers import Container
from relais.compose.volumes import VOLUMES
from relais.contracts.stack_definition import Mount, StackDefinition
from relais.system.paths import PROGRAMS
from relais.system.process import Failed, run

# Docker's programs still need the disk.
RESERVE = 300_000_000
# A mirrored volume has an inode for so many bytes, and a small file takes a whole block.
BYTES_PER_FILE = 8192
# A write through mmap(2) changes the time of its file only if the page was clean. The kernel cleans it within a minute.
UNDATED_S = 600


class Files:
    def __init__(self, name: str, stack: StackDefinition) -> None:
        self.name, self.stack, self.top = name, stack, f"{VOLUMES}/{name}"
        # Syncthing keeps its folder until an apply has moved it: see volume/switch.py
        self.is_mirrored = "volumeNumber" in stack and not os.path.exists(f"{self.top}/.stfolder")

    def mounts(self) -> list[tuple[str, Mount]]:
        """Returns each with the name of its container."""
        pairs = ((each["name"], mount) for each in self.stack["containers"] for mount in each["mounts"])
        return [(name, mount) for name, mount in pairs if mount["kind"] == "copied"]

    def folders(self, containers: dict[str, Container]) -> dict[str, str]:
        """Returns Docker's folder for each one of the stack."""
        found = {}
        for name, mount in self.mounts():
            source = containers[name].source_of(mount["to"]) if name in containers else ""
            if not os.path.isdir(source):
                raise Failed(f"In Docker, {name} has no volume at {mount['to']}. Is it the same file?")
            below = f"/{mount['below']}" if "below" in mount else ""
            found[f"{self.top}/{mount['from']}"] = source.removesuffix(below)
        return found

    # ---- Before a copy ----
    def mount(self, containers: dict[str, Container]) -> None:
        """With room for Docker's files. The volume would not grow as quickly as they are copied."""
        if self.is_mirrored:
            needed = measure(list(self.folders(containers).values()))
            # The address may have made it already.
            for verb in "take", "room":
                run(f"{PROGRAMS}/volume", verb, self.name, str(needed))

    def check_empty(self) -> None:
        self.check_mounted()
        for folder in (f"{self.top}/{mount['from']}" for _, mount in self.mounts()):
            if os.path.isdir(folder) and os.listdir(folder):
                raise Failed(f"{folder} has files already. To set them aside: mv -T {folder} {folder}.old")

    def check_room(self, containers: dict[str, Container]) -> None:
        if sources := list(self.folders(containers).values()):
            needed, free = measure(sources) + RESERVE, shutil.disk_usage(self.top).free
            if free < needed:
                raise Failed(f"The volumes need {needed // 10**6} MB in {self.top}, and {free // 10**6} MB are free")

    def check_mounted(self) -> None:
        if self.is_mirrored and not os.path.ismount(self.top):
            raise Failed(f"{self.top} is no longer mounted on this node. To see why: relais status")

    def doubt(self, first_copy_at: float) -> None:
        """The next copy compares the content of each file that may have been written during an earlier one."""
        if self.is_mirrored:
            self.check_mounted()
            recent = "-type", "f", "-newermt", f"@{int(first_copy_at) - UNDATED_S}"
            for target in filter(os.path.isdir, {f"{self.top}/{mount['from']}" for _, mount in self.mounts()}):
                run("find", target, *recent, "-exec", "touch", "--date=@0", "{}", "+")

    # ---- The copy ----
    def copy(self, containers: dict[str, Container], *, is_still: bool) -> None:
        owner = self.stack.get("owner")
        owners = [] if self.stack.get("keepsOwners") else [f"--chown={owner}:{owner}"]
        # Nanoseconds count, or a change in the second of the last copy would be missed. 24: a file has vanished.
        rsync = "rsync", "--archive", "--no-D", "--numeric-ids", "--delete", "--modify-window=-1"
        for target, source in self.folders(containers).items():
            self.check_mounted()
            if os.path.islink(target):
                raise Failed(f"{target} is a link")
            options = options_on_volume(target) if self.is_mirrored else []
            run(*rsync, *owners, *options, f"{source}/", f"{target}/", codes=(0,) if is_still else (0, 24))

    def commit(self) -> None:
        """Returns when a power cut no longer loses the copy."""
        if self.is_mirrored:
            run(f"{PROGRAMS}/volume", "commit", self.name)
        elif self.mounts():
            run("sync", "-f", self.top)


def options_on_volume(target: str) -> list[str]:
    """Only the changed blocks of a server's large files are written. That would also change a former hard link."""
    has_links = os.path.isdir(target) and run("find", target, "-type", "f", "-links", "+1", "-print", "-quit")
    return ["--acls", "--xattrs", "--hard-links", *([] if has_links else ["--inplace", "--no-whole-file"])]


def measure(sources: list[str]) -> int:
    """Returns the bytes that their copies need. `du` fails for a file that vanishes."""

    def total(option: str) -> int:
        return int(run("du", "--summarize", "--total", option, *sources, codes=(0, 1)).split()[-2])

    return total("--bytes") + BYTES_PER_FILE * total("--inodes")
