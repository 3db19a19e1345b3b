"""Reads the admin's valkey.conf or redis.conf as the server does."""

import glob
import re

WORD = re.compile(rb"""([^\s"']*)(?:"((?:\\.|[^"\\])*)"|'((?:\\'|[^'])*)')|(\S+)""")
ESCAPE = re.compile(rb"\\(x[0-9a-fA-F]{2}|.)")
ESCAPED = {b"n": b"\n", b"r": b"\r", b"t": b"\t", b"b": b"\b", b"a": b"\a"}
MOST_INCLUDES_DEEP = 8


def read_settings(file: str, depth: int = 0) -> dict[str, str]:
    """Returns the last value of each setting that has one word. A file that can't be read has none."""
    try:
        with open(file, "rb") as text:
            lines = [line.strip() for line in text]
    except OSError:
        return {}
    settings: dict[str, str] = {}
    for line in lines:
        words = [] if line.startswith(b"#") else split_words(line)
        if len(words) != 2:
            continue
        name, value = words[0].lower(), words[1]
        if name != "include":
            settings[name] = value
        elif depth < MOST_INCLUDES_DEEP:
            for included in sorted(glob.glob(value)):
                settings.update(read_settings(included, depth + 1))
    return settings


def split_words(line: bytes) -> list[str]:
    words = [
        plain or before + ESCAPE.sub(unescape, in_double_quotes) + in_single_quotes.replace(b"\\'", b"'")
        for before, in_double_quotes, in_single_quotes, plain in WORD.findall(line)
    ]
    return [word.decode(errors="surrogateescape") for word in words]


def unescape(found: re.Match[bytes]) -> bytes:
    sign = found[1]
    return bytes([int(sign[1:], 16)]) if len(sign) == 3 else ESCAPED.get(sign, sign)
