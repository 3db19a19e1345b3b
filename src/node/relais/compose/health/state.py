"""`stack state`, for relais status."""

import json
import time

from relais.clients import podman
from relais.compose.health.outside import find_outside
from relais.compose.stack import Stack, list_stacks
from relais.contracts.stack_state import Failing, StackState
from relais.system.files import read_json


def print_states() -> None:
    pins = list_pins()
    print(json.dumps({name: read_state(Stack(name), pins) for name in list_stacks()}))


def list_pins() -> list[str]:
    """podman itself would take a second of a busy machine."""
    stored = read_json("/var/lib/containers/storage/overlay-images/images.json")
    if stored is None:
        return podman.run("images", "--format={{.Repository}}:{{.Tag}}").split()
    return [name for each in stored for name in each.get("names") or []]


def read_state(stack: Stack, pins: list[str]) -> StackState:
    failing = {
        name: Failing(count=count, error=each.get("error", ""))
        for name, each in read_json(f"{stack.folder}/failures.json", {}).items()
        if (count := sum(time.monotonic() - at < 120 for at in each["at"])) > 1
    }
    health = read_json(f"{stack.folder}/health.json", {"trouble": None, "restarts": []})
    return {
        "missing": sorted({each["reference"] for each in stack.facts["containers"] if each["pin"] not in pins}),
        "failing": failing,
        "isElsewhere": stack.is_in_docker() and not stack.has_mark("here"),
        "outside": find_outside(stack.work),
        "trouble": health["trouble"],
        "restarts": sum(time.monotonic() - at < 3600 for at in health["restarts"]),
    }
