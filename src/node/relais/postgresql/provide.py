"""Installs what a machine needs, besides the data, to serve them."""

import os
import re
import shutil

from relais.postgresql.needs import lacking
from relais.postgresql.queries import WRITER
from relais.postgresql.steps import give_up, run_or_exit
from relais.system.process import Options


def what_is_missing(version: str) -> list[tuple[str, ...]]:
    """Pairs of kind and name."""
    try:
        return [tuple(line.split(" ", 1)) for line in lacking(WRITER, version)]
    except OSError as error:
        give_up(f"The node that accepts writes does not say what its databases need ({error})")


def install_or_give_up(version: str) -> None:
    """Before this node gets a copy: data that it can't serve are of no use."""
    missing = what_is_missing(version)
    others = [" ".join(each) for each in missing if each[0] not in ("locale", "folder")]
    if others:
        give_up(
            f"PostgreSQL could not serve the databases here: this machine lacks {', '.join(others)}. "
            "relais check names the commands"
        )
    install(missing)


def install(missing: list[tuple[str, ...]]) -> bool:
    """Locales, and the folders of tablespaces. Returns whether there were any."""
    locales = [name for kind, name in missing if kind == "locale"]
    folders = [name for kind, name in missing if kind == "folder"]
    if locales:
        install_locales(locales)
    for folder in folders:
        run_or_exit("install", "-d", "-o", "postgres", "-g", "postgres", "-m", "700", folder)
    return bool(locales or folders)


def install_locales(names: list[str]) -> None:
    """Debian generates those that /etc/locale.gen has."""
    if shutil.which("locale-gen") is None:
        run_or_exit(
            "apt-get", "-qq", "install", "--yes", "--no-install-recommends", "locales",
            options=Options(env={**os.environ, "DEBIAN_FRONTEND": "noninteractive"}),
        )
    with open("/usr/share/i18n/SUPPORTED") as file:
        known = {plain_name(line.split()[0]): line.strip() for line in file if line.strip()}
    unknown = [name for name in names if plain_name(name) not in known]
    if unknown:
        give_up(f"Debian has no locale {', '.join(unknown)}. Make it here as on the other node (localedef)")
    with open("/etc/locale.gen", "a+") as file:
        file.seek(0)
        text = file.read()
        lines = [known[plain_name(name)] for name in names]
        file.write("".join(f"{line}\n" for line in lines if line not in text.splitlines()))
    print(f"installs the locale {', '.join(names)}", flush=True)
    run_or_exit("locale-gen")


def plain_name(locale: str) -> str:
    """`de_DE.UTF-8` and `de_DE.utf8` are the same."""
    return re.sub("[-_]", "", locale).lower()
