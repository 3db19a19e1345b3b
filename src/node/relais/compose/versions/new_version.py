"""Chooses the containers of a new version that start next to the old one, and waits for their page."""

import json
import time
from collections.abc import Callable, Collection
from urllib.parse import urlsplit

from relais.compose.container import Container
from relais.compose.move.workers import find_silent
from relais.compose.network.pages import ask_page
from relais.compose.stack import Stack
from relais.compose.versions.embedded import find_embedded
from relais.compose.versions.mentions import names_host
from relais.system.process import Failed, run

# Programs may need minutes for their migrations.
TRIAL_S = 180


def make_backup(program: str) -> str:
    """Returns its name."""
    print("makes a backup of the database", flush=True)
    about = json.loads(run(program, "now"))
    for name in about.get("deleted", []):
        print(f"has deleted the backup {name}, because its disk has no room", flush=True)
    return str(about["name"])


def try_page(stack: Stack) -> None:
    names = [name for name in find_needed(stack) if name not in stack.later]
    print(f"starts {', '.join(names)}", flush=True)
    stack.start(names)
    await_health(stack, [stack.containers[name] for name in names])


def find_needed(stack: Stack) -> list[str]:
    """Returns the containers that a page needs. A worker would take real tasks."""
    return with_those_before(stack, [name for name, each in stack.containers.items() if each.facts["ports"]])


def with_those_before(stack: Stack, names: Collection[str]) -> list[str]:
    before = {other for name in names for other in stack.containers[name].facts["after"]}
    # A program may need a container by its name, without saying so.
    for name in names:
        own, others = stack.containers[name].facts, stack.containers.values()
        before |= {each.name for each in others if names_host(own["environment"], own["command"], each.facts["names"])}
    return sorted(names) if before <= set(names) else with_those_before(stack, {*names, *before})


def await_health(stack: Stack, tried: Collection[Container], check: Callable[[], None] = lambda: None) -> None:
    """All have started, none has ended twice, and the page has answered for some seconds. `check` may raise."""
    until, good = time.monotonic() + TRIAL_S, 0
    while good < 6:
        time.sleep(0.5)
        check()
        if ended := next((each for each in tried if len(each.failures.get("at", [])) > 1), None):
            output = ended.last_lines(8)
            if ended.failures["error"] not in output:
                output = f"{ended.failures['error']}\n{output}".strip()
            raise Failed(f"{output}\nThe new version of {ended.name} ends at once.")
        status = stack.status_of_page()
        are_running = all(each.pid or (each.completed.is_set() and not each.failures) for each in tried)
        good = good + 1 if are_running and 0 < status < 500 else 0
        if time.monotonic() > until and good == 0:
            output = "\n".join(each.last_lines(4) for each in tried if each.facts["ports"])
            how = f"answers with {status}" if status else "gives no answer"
            ports = [f"{each.name}:{port['target']}" for each in tried for port in each.facts["ports"]]
            where = f" at {ports[0]}" if len(ports) == 1 else ""
            raise Failed(f"{output}\nAfter {TRIAL_S} s, the new version still {how}{where}.")


def await_visit(stack: Stack) -> None:
    """Asks as a visitor does, who waits while the containers start."""
    page, until = urlsplit(stack.facts.get("page") or ""), time.monotonic() + TRIAL_S
    port = page.port or (443 if page.scheme == "https" else 80)
    while page.scheme and not 0 < (status := ask_page(page, "127.0.0.1", port)) < 500:
        if time.monotonic() > until:
            raise Failed(f"After {TRIAL_S} s, {page.path} {f'answers with {status}' if status else 'gives no answer'}.")
        time.sleep(0.5)


# ---- With `overlap: yes` ----
def prepare_trial(old: Stack, new: Stack) -> None:
    """The trial starts the same containers as the deploy will."""
    if is_serving(old):
        new.later = find_later(new)
    if found := find_embedded([new.containers[name] for name in find_needed(new) if name not in new.later], new.ending):
        raise Failed(f"{found}, which two versions must not share. Write under compose: overlap: no")


def is_serving(stack: Stack) -> bool:
    page = urlsplit(stack.facts.get("page") or "")
    return "site" in stack.facts and 0 < ask_page(page, "127.0.0.1", page.port or 80) < 500


def find_later(new: Stack) -> set[str]:
    """Returns those that must not run twice. A worker in `depends_on` is one whose old version accepts no connections.

    That holds only while the old version serves: a server that hangs in its start accepts none either.
    """
    silent = find_silent(new.service)
    needed, inner = find_needed(new), [name for name, each in new.containers.items() if not each.facts["ports"]]
    return {name for name in inner if name not in needed or f"{new.service}-{name}" in silent}
