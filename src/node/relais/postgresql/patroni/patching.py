"""Changes methods of Patroni, which has no hooks for these decisions. run.py hands its classes over."""

import functools
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

# Patroni's classes have no types before version 3.1.
Patroni = Any
Method = Callable[..., Any]
# The roles of a server that accepts writes, or is about to. Version 3 says "master".
LEADING_ROLES = ("master", "primary", "promoted")


def override(owner: Patroni) -> Callable[[Method], None]:
    """The function replaces the method of its name, and gets that method as its first argument."""

    def install(method: Method) -> None:
        plain = getattr(owner, method.__name__)

        @functools.wraps(plain)
        def call(*words: object, **named: object) -> object:
            return method(plain, *words, **named)

        setattr(owner, method.__name__, call)

    return install


@contextmanager
def replaced(instance: Patroni, name: str, method: Method) -> Iterator[None]:
    setattr(instance, name, method)
    try:
        yield
    finally:
        delattr(instance, name)


def is_primary(server: Patroni) -> bool:
    """Asks PostgreSQL. Version 3.0 has another name for it."""
    return bool((getattr(server, "is_primary", None) or server.is_leader)())


def find_complete(ha: Patroni) -> list[str]:
    """Returns the nodes that have every acknowledged write, by the key `sync`."""
    sync = ha.cluster.sync
    return [name for name in (sync.leader, *(sync.sync_standby or "").split(",")) if name]
