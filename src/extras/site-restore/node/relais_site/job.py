"""Made by relais: what belongs to the site. It is a `SiteParts` of parts.ts."""

import subprocess
from dataclasses import dataclass

HOME = "/var/lib/relais-site-restore"


class Refused(Exception):
    """Its arguments are a message, and perhaps a remedy."""


@dataclass
class Site:
    """An empty text means that it has no such part."""

    name: str
    ip: str
    folders: list[str]
    jobs: list[str]
    workers: list[str]
    code: str = ""
    migration: str = ""
    pool: str = ""
    scripts: str = ""
    stack: str = ""
    unit: str = ""
    ready: str = ""
    once: bool = False

    @property
    def home(self) -> str:
        return f"{HOME}/{self.name}"

    def is_served_here(self) -> bool:
        return bool(run("ip", "-o", "address", "show", "to", self.ip, "permanent"))


def run(*words: str) -> str:
    done = subprocess.run(words, capture_output=True, text=True, errors="replace", check=False)
    if done.returncode != 0:
        raise Refused(f"{words[0]} failed: {done.stderr.strip()[-400:]}")
    return done.stdout.strip()
