"""Finds the other containers that a container names as hosts."""

import re
from collections.abc import Iterable, Mapping, Sequence


def names_host(environment: Mapping[str, str], command: Sequence[str], names: Iterable[str]) -> bool:
    """A part of a word, of an option or of a path is no host name. Neither is the name of a variable."""
    text = "\n".join([*environment.values(), *command])
    before, after = r"(?:(?<![\w./-])|(?<=//)|(?<=\s-h))", r"(?![\w=@-]|\.\w|:[A-Za-z_])"
    return any(re.search(before + re.escape(name) + after, text) for name in names)
