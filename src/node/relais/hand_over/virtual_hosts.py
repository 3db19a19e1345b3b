"""A virtual host from outside of relais.yaml can't be paused, and may use any part. These checks raise OSError."""

import os
import re

from relais.system.process import run

LIMIT_S = 10
DEBIANS_SITE = "/etc/apache2/sites-enabled/000-default.conf"


def check_nginx() -> None:
    _, *files = re.split(r"^# configuration file (.*):$", run("nginx", "-T", limit_s=LIMIT_S), flags=re.MULTILINE)
    for path, text in zip(files[::2], map(without_comments, files[1::2]), strict=True):
        if re.search(r"\bserver\s*\{", text):
            check_own(path)
        if re.search(r"\bopen_file_cache_errors\s+\W?on", text):
            raise OSError(f"with open_file_cache_errors in {path}, nginx may not notice that a site is paused")


def check_apache() -> None:
    hosts = run("apache2ctl", "-t", "-D", "DUMP_VHOSTS", limit_s=LIMIT_S)
    for path in re.findall(r"\((/.*):\d+\)$", hosts, re.MULTILINE):
        if path != DEBIANS_SITE or is_reachable(path):
            check_own(path)


def is_reachable(path: str) -> bool:
    """Without a name or an address, it gets no visitors: a site of relais is the first one."""
    with open(path, errors="replace") as file:
        return bool(re.search(r"(?i)\bServer(Name|Alias)\b|<VirtualHost\s+[^*\s]", without_comments(file.read())))


def check_own(path: str) -> None:
    if not os.path.basename(path).removeprefix("000-0-").startswith("relais-"):
        raise OSError(f"{path} has a site that is not in relais.yaml")


def without_comments(text: str) -> str:
    return re.sub(r"^[ \t]*#.*", "", text, flags=re.MULTILINE)
