"""Writes what this node sees of its cluster for node_exporter. relais-metrics.timer starts it."""

import calendar
import os
import re
import sys
import time
from collections.abc import Iterator
from contextlib import suppress

from relais.contracts.metrics import Page, Settings
from relais.metrics.cluster import read_output, sample_cluster
from relais.metrics.text import Sample, format_samples
from relais.system.addresses import find_present
from relais.system.files import read_json, read_text, write_file
from relais.system.paths import VISITORS
from relais.system.process import DEVNULL, PIPE, Failed, Process, start

SETTINGS = "/etc/relais/metrics.json"
PAGES_AT_ONCE = 10


def main() -> None:
    os.environ["LC_ALL"] = "C.UTF-8"
    settings: Settings | None = read_json(SETTINGS)
    if settings is None:
        sys.exit(f"{SETTINGS} is missing")
    own = os.uname().nodename
    samples = [
        *sample_cluster(own),
        *sample_addresses(settings, own),
        *sample_pages(settings["pages"]),
        *sample_visitors(own),
        *sample_certificates(settings["showCertificates"], own),
    ]
    try:
        write_as_owner(settings["file"], format_samples(samples, settings["descriptions"]))
    except OSError as error:
        sys.exit(str(error))


def sample_addresses(settings: Settings, own: str) -> Iterator[Sample]:
    present = find_present([each["address"] for each in settings["services"]])
    for each in settings["services"]:
        labels = {"service": each["name"], "address": each["address"], "node": own}
        yield Sample("relais_service_node", each["address"] in present, labels)


def sample_pages(pages: list[Page]) -> Iterator[Sample]:
    for first in range(0, len(pages), PAGES_AT_ONCE):
        for page, curl in [(page, request(page)) for page in pages[first : first + PAGES_AT_ONCE]]:
            answer = re.match(rb"(\d+) ([\d.]+)", curl.communicate()[0]) if curl else None
            status = int(answer[1]) if answer else 0
            labels = {"service": page["service"], "site": page["site"], "address": page["address"]}
            yield Sample("relais_page_up", 100 <= status < 400 or status == 401, labels)
            if answer and status >= 100:
                yield Sample("relais_page_duration_seconds", float(answer[2]), labels)


def request(page: Page) -> Process | None:
    host = f"[{page['address']}]" if ":" in page["address"] else page["address"]
    with suppress(Failed):
        return start(
            *("curl", "--silent", "--insecure", "--noproxy", "*", "--max-time", "3", "--user-agent", "relais"),
            *("--output", "/dev/null", "--netrc-optional", "--netrc-file", "/etc/relais/health.netrc"),
            *("--write-out", "%{http_code} %{time_total}", "--connect-to", f"::{host}:{page['port']}"),
            *("--", page["url"]),
            stdout=PIPE,
            stderr=DEVNULL,
        )
    return None


def sample_visitors(own: str) -> Iterator[Sample]:
    """relais-visitors.service writes the figures."""
    figures = read_text(f"{VISITORS}/figures").split()
    if len(figures) < 6:
        return
    requests, error, refused, abandoned, late, p90_ms = map(int, figures[:6])
    counts = {"abandoned": abandoned, "error": error, "late": late, "refused": refused}
    for outcome, count in {**counts, "served": requests - sum(counts.values())}.items():
        yield Sample("relais_visitor_requests", count, {"node": own, "outcome": outcome})
    if p90_ms:
        yield Sample("relais_visitor_p90_seconds", p90_ms / 1000, {"node": own})


def sample_certificates(script: str, own: str) -> Iterator[Sample]:
    for details in re.split("(?m)^== ", read_output("sh", "-c", script)):
        if found := re.match(r"(\S+)\n.*^notAfter=([^\n]+)", details, re.M | re.S):
            with suppress(ValueError):
                at = calendar.timegm(time.strptime(found[2], "%b %d %H:%M:%S %Y GMT"))
                yield Sample("relais_certificate_not_after_timestamp_seconds", at, {"site": found[1], "node": own})


def write_as_owner(path: str, text: str) -> None:
    """The folder's owner could put a link in the file's place: root would write to wherever it leads."""
    folder = os.stat(os.path.dirname(path))
    if os.geteuid() == 0:
        os.setgroups([folder.st_gid])
        os.setegid(folder.st_gid)
        os.seteuid(folder.st_uid)
    # It is written again in half a minute.
    write_file(path, text, mode=0o644, is_durable=False)
