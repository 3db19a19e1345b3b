"""The settings, and what is remembered from one call to the next. All works without that, as with a full /run."""

import json
import os
from contextlib import suppress
from typing import Any

from relais.contracts.provider import Settings
from relais.system.files import write_file
from relais.system.paths import PROVIDER

SETTINGS = "/etc/relais"
MEMORY = PROVIDER


def settings_path() -> str:
    return f"{SETTINGS}/provider.json"


def login_path(provider: str) -> str:
    return f"{SETTINGS}/provider-{provider}"


def memory_path(name: str) -> str:
    return f"{MEMORY}/{name}"


def read_settings() -> Settings:
    text = read(settings_path())
    settings: Settings = {"here": "", "nodes": {}, "addresses": []} if text is None else json.loads(text)
    return settings


def read(path: str) -> str | None:
    with suppress(OSError), open(path, encoding="utf-8", errors="surrogateescape") as file:
        return file.read()
    return None


def changed_at(path: str) -> int:
    """In whole seconds since 1970; 0 without the file."""
    with suppress(OSError):
        return int(os.stat(path).st_mtime)
    return 0


def remember(name: str, text: str) -> None:
    with suppress(OSError):
        os.mkdir(MEMORY, 0o755)
    with suppress(OSError):
        write_file(memory_path(name), text, is_durable=False)


def recall_json(name: str) -> Any:
    """Returns None for a missing or damaged file."""
    return parse_json(read(memory_path(name)) or "")


def forget(name: str) -> None:
    with suppress(OSError):
        os.unlink(memory_path(name))


def parse_json(text: str) -> Any:
    with suppress(ValueError):
        return json.loads(text)
    return None


def print_json(value: object) -> str:
    return json.dumps(value, sort_keys=True, separators=(",", ":"))
