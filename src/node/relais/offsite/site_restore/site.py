"""What belongs to the site."""

from dataclasses import dataclass

from relais.system.addresses import find_held

HOME = "/var/lib/relais-site-restore"


@dataclass
class Site:
    """The contract `SiteParts`. An empty text means that it has no such part."""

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
        return bool(find_held([self.ip]))
