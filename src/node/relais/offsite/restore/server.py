"""The commands sources, server and settings: what the old machine had, and no apply makes."""

import glob
import os
import re

from relais.contracts.restore import ServerOrder, SettingsOrder
from relais.offsite.disk import read_existing, read_record
from relais.offsite.programs import call
from relais.offsite.restore.accounts import make_accounts, old_entries, users_of_units
from relais.offsite.restore.database import old_engines
from relais.offsite.restore.moves import names_in, set_aside
from relais.offsite.restore.old_files import copy_old, differs, overwrite, with_addresses
from relais.offsite.restore.old_machine import OLD, is_of_old_machine, old_paths, old_text, recorded
from relais.offsite.restore.progress import is_done, is_rehearsal, note_done
from relais.offsite.restore.units import CRONTABS, OF_CRON
from relais.offsite.snapshots import SITE_FILE, list_snapshots, read_site

SOURCES = ("/etc/apt/keyrings", "/etc/apt/trusted.gpg.d", "/etc/apt/sources.list.d")
# These are copied as a whole.
WHOLE = ("/etc/letsencrypt", "/etc/ssl/private")
# These are copied although they are settings of the machine.
NEEDED = (
    *("/etc/localtime", "/etc/timezone", "/etc/locale.gen", "/etc/mailname", "/etc/postfix/main.cf"),
    # Its key is in /etc/ssl/private.
    "/etc/ssl/certs/ssl-cert-snakeoil.pem",
    # With this file of relais twin, certbot leaves the certificate to relais.
    "/etc/systemd/system/certbot.service.d/relais.conf",
)
# Packages make these, and the database server has its own step.
MADE_HERE = re.compile(r"/etc/(alternatives|rc\w\.d|mysql|apt|systemd/system/[^/]+\.(wants|requires))(/|$)")


def restore_sources() -> None:
    """Those of other makers than Debian, with their keys."""
    for path in (each for top in SOURCES for each in old_paths(top)):
        is_debian = re.search(r"debian\.org|/debian(-security)?/? ", old_text(path)) and "sources.list" in path
        if os.path.isfile(OLD + path) and not os.path.lexists(path) and not is_debian:
            copy_old(path)


def restore_server(order: ServerOrder) -> None:
    """Copies what differs in /etc, but for the files that each machine has for itself."""
    if is_done("server"):
        return
    people = [each[0] for uid, each in old_entries("passwd").items() if 1000 <= uid < 60000]
    make_accounts([*people, *users_of_units(["/etc/systemd/system"]), *names_in(OLD + CRONTABS)])
    of_machine, change = re.compile(order["ofMachine"]), with_addresses(order["addresses"])
    made = read_record(f"{OLD}/var/lib/relais/applied.json", {}).get("made", {})
    of_apply = {each.get("path") for each in made.values()}
    for path in old_paths("/etc"):
        is_own = of_machine.fullmatch(path) or MADE_HERE.match(path) or is_of_old_machine(path)
        is_wanted = path in NEEDED or not is_own
        is_later = path.startswith(WHOLE) or OF_CRON.fullmatch(path) or path in of_apply
        if is_wanted and not is_later and differs(path):
            is_text = re.match(r"/etc/((apache2|nginx|haproxy)/|postfix/main\.cf$)", path)
            copy_old(path, change if is_text else None)
    for path in WHOLE:
        copy_old(path)
    # Such as Debian's default site.
    for link in glob.glob("/etc/apache2/*-enabled/*") + glob.glob("/etc/nginx/*-enabled/*"):
        if os.path.isdir(OLD + os.path.dirname(link)) and not os.path.lexists(OLD + link):
            set_aside(link)
    note_done("server")


def restore_settings(order: SettingsOrder) -> None:
    if is_done("settings"):
        return
    make_accounts([*order["users"], *users_of_units(order["keep"])])
    for path in order["keep"]:
        copy_old(path)
    # An old machine that starts again can't send any more, once a new one has.
    # A rehearsal does not get the name of the site, so the store refuses it even if it is told to send.
    if not is_rehearsal():
        count = 1 + max(each["restores"] for each in list_snapshots("all"))
        overwrite(SITE_FILE, f"{read_site()}\n{count}\n")
    for engine in old_engines():
        engine.take_settings(order["addresses"])
    for path in recorded("bound"):
        rebind(path, order)
    call("systemctl", "daemon-reload")
    note_done("settings")


def rebind(path: str, order: SettingsOrder) -> None:
    """A program that was bound to the old machine's address gets that of this one."""
    if os.path.isfile(path) and not os.path.islink(path) and os.path.isfile(OLD + path):
        change = with_addresses(order.get("bound", order["addresses"]))
        if read_existing(path) in (old_text(path), with_addresses(order["addresses"])(old_text(path))):
            copy_old(path, change)
