"""The same pages on the other nodes.

The attribute of another node may be seconds old. Its pages may have the same error by now, as during the installation
of a program. Then a move would only cut off the visitors.
"""

import os
import re
from contextlib import suppress
from typing import NamedTuple

from relais.system.process import Failed, attempt
from relais.websites.health.curl import LOGINS, MARK
from relais.websites.health.machine import now, read_bytes, read_output
from relais.websites.health.options import HEALTHY, Options
from relais.websites.health.page import Page

COROSYNC_FILE = "/etc/corosync/corosync.conf"
INGRESS_SETTINGS = "/etc/relais/door.json"
# In two places, only these source ports reach the other node itself: ingress/machine.py
HEALTH_PORTS = "600-1023"
MISSING = (403, 404)


class Reply(NamedTuple):
    # 0 without an answer.
    status: int = 0
    body: bytes = b""
    is_connected: bool = False


def fails_everywhere(options: Options, pages: list[Page]) -> bool:
    """Whether each other node that is ready has an error on one of the first three bad pages, too."""
    others, bad = find_ready_others(options), [page for page in pages if page.is_bad()][:3]
    return bool(others) and all(any(has_error(options, other, page) for page in bad) for other in others)


def compare_missing(options: Options, page: Page, patience_s: float) -> bool:
    """A site may have no first page, so 403 and 404 are errors only if another node has the page.

    Returns whether it has asked for that.
    """
    if page.result != HEALTHY or page.status not in MISSING or any(status is not None for status, _ in page.expected):
        page.is_lacking, page.compare_at = False, None
        return False
    page.compare_at = page.compare_at or now() + patience_s
    if now() < page.compare_at:
        return False
    is_elsewhere = any(ask_node(options, other, page).status // 100 == 2 for other in find_ready_others(options))
    # A rule may refuse 127.0.0.1 alone. So this node is asked in the same way as the others.
    page.is_lacking = is_elsewhere and any(
        is_own(address) and ask_node(options, address, page).status in MISSING for address in read_addresses().values()
    )
    page.compare_at = now() + (5 if page.is_lacking else 30)
    return True


def has_error(options: Options, address: str, page: Page) -> bool:
    """It is an error, too, if the node accepts the request and gives no answer in time."""
    status, body, is_connected = ask_node(options, address, page)
    # Its password hides whether the page works there.
    if status == 401 and page.status != 401:
        return False
    return is_connected if status == 0 else page.judge(status, body) != HEALTHY


def ask_node(options: Options, address: str, page: Page) -> Reply:
    try:
        output = attempt(
            *("curl", "--silent", "--insecure", "--globoff", "--noproxy", "*", "--user-agent", "relais"),
            *("--netrc-optional", "--netrc-file", LOGINS, "--max-time", f"{options.limit_s:g}"),
            *("--connect-to", f"::[{address}]:" if ":" in address else f"::{address}:"),
            *(("--local-port", HEALTH_PORTS) if os.path.exists(INGRESS_SETTINGS) else ()),
            *("--write-out", f"{MARK} %{{http_code}} %{{time_connect}}", page.asked_url()),
        ).stdout
    except Failed:
        return Reply()
    body, mark, end = output.rpartition(MARK.encode())
    figures = re.fullmatch(rb" (\d+) ([\d.]+)", end)
    return Reply(int(figures[1]), body, float(figures[2]) > 0) if mark and figures else Reply()


def find_ready_others(options: Options) -> list[str]:
    """Returns the addresses of the other nodes that ask for visitors."""
    addresses = read_addresses()
    if not addresses:
        return []
    output = read_output("attrd_updater", "--name", options.attribute, "--query", "--all", limit_s=2)
    ready = re.findall(r'host="([^"]*)" value="1"', output)
    return [addresses[node] for node in ready if node in addresses and not is_own(addresses[node])]


def read_addresses() -> dict[str, str]:
    """Returns them by the names of the nodes: corosync.conf(5), nodelist."""
    addresses = {}
    for node in re.findall(r"\bnode\s*\{([^}]*)\}", os.fsdecode(read_bytes(COROSYNC_FILE))):
        name, address = (re.search(rf"^\s*{key}:\s*(\S+)", node, re.M) for key in ("name", "ring0_addr"))
        if name and address:
            addresses[name[1]] = address[1]
    return addresses


def is_own(address: str) -> bool:
    from relais.system.addresses import find_present

    with suppress(OSError, ValueError):
        return bool(find_present([address]))
    return False
