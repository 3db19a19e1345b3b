"""Recognises the files that keep git from changing a repository: gitrepository-layout(5)."""

import os


def find_repository(path: str) -> str | None:
    """Returns the repository that has this file at its top, or among its refs."""
    above = os.path.dirname(path)
    candidates = [above, *(above[:at] for at in range(len(above)) if f"{above[at:]}/".startswith("/refs/"))]
    signs = ("HEAD", "objects", "refs")
    return next((top for top in candidates if all(os.path.lexists(f"{top}/{each}") for each in signs)), None)


def is_lock(path: str) -> bool:
    """One that a killed git has left refuses each later push."""
    return path.endswith(".lock") and find_repository(path) is not None
