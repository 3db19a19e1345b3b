"""Patterns for paths, as restic reads them."""

import re
from collections.abc import Callable, Iterable


def patterns_in(folder: str, names: Iterable[str]) -> list[str]:
    """The names are those of `except:`. One that begins with a slash matches only at the top."""
    return [escape(folder) + (name if name.startswith("/") else f"/**/{name}").rstrip("/") for name in names]


def escape(path: str) -> str:
    return re.sub(r"([\\*?\[])", r"\\\1", path)


def matcher(patterns: Iterable[str]) -> Callable[[str], object]:
    signs = {"/**/": "/(?:.*/)?", "**": ".*", "*": "[^/]*", "?": "[^/]"}

    def translate(sign: re.Match[str]) -> str:
        return signs.get(sign[0]) or re.escape(sign[0][-1])

    texts = [re.sub(r"/\*\*/|\*\*|\\.|.", translate, pattern) for pattern in patterns]
    return re.compile("|".join(texts) or "(?!)", re.DOTALL).fullmatch
