"""A virtual host from outside of relais.yaml has no gate, and may use any part. These checks raise OSError for one."""

import os
import re

from relais_node.programs import run

DEBIANS_SITE = "/etc/apache2/sites-enabled/000-default.conf"


def check_nginx() -> None:
    try:
        _, *files = re.split(r"^# configuration file (.*):$", run("nginx", "-T"), flags=re.MULTILINE)
    except UnicodeError as error:
        raise OSError("the configuration of nginx is not in UTF-8") from error
    for path, text in zip(files[::2], map(without_comments, files[1::2]), strict=True):
        if re.search(r"\bserver\s*\{", text):
            check_own(path)
        if re.search(r"\bopen_file_cache_errors\s+\W?on", text):
            raise OSError(f"with open_file_cache_errors in {path}, nginx may not notice that a gate has closed")


def check_apache() -> None:
    for path in re.findall(r"\((/.*):\d+\)$", run("apache2ctl", "-t", "-D", "DUMP_VHOSTS"), re.MULTILINE):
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
