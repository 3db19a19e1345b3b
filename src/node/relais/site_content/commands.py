"""Changes the content of a site, or of a program. Runs as root. site.py explains the folder.

place LINK DIGEST OWNER HOW   a new version, as a tar on stdin; OWNER may write there ('' for nobody but root);
                              HOW is 'program' where a unit is started from the folder
back LINK                     the link was put back to an earlier version: its files return
away LINK                     nobody wants the content any more: what others wrote stays
keep LINK                     relais leaves: the content stays in live, and the link leads there

A file is replaced or deleted only where it still has the bytes that relais brought. All is complete beside its place
before it is renamed, so that a run may end anywhere; the next one goes on from there.
"""

import glob
import io
import os
import pwd
import re
import signal
import stat
import sys
import time
from collections.abc import Callable
from contextlib import suppress

from relais.site_content import versions
from relais.site_content.folders import (
    is_folder,
    list_names,
    make,
    point,
    remove,
    run_tool,
    try_rmdir,
    try_unlink,
    write_lines,
)
from relais.site_content.merge import merge, take_out
from relais.site_content.site import Site
from relais.system.output import log
from relais.system.process import Failed


def main() -> None:
    verb, link, *words = sys.argv[1:]
    verbs: dict[str, Callable[..., None]] = {"place": place, "back": back, "away": away, "keep": keep}
    for stream in sys.stdout, sys.stderr:
        if isinstance(stream, io.TextIOWrapper):
            stream.reconfigure(errors="surrogateescape")
    if not re.fullmatch(r"(/[^/]+){2,}/current", link) or re.search(r"/\.\.?/", link):
        refuse(os.EX_USAGE, f"{link} is not the link of a site")
    if verb not in verbs:
        refuse(os.EX_USAGE, f"no such work: {verb}")
    os.umask(0o022)
    for number in signal.SIGHUP, signal.SIGINT, signal.SIGTERM:
        signal.signal(number, lambda *_: sys.exit(143))
    site = Site(os.path.dirname(link))
    try:
        try:
            verbs[verb](site, *words)
            finish(site)
        finally:
            remove(site.new, site.stage)
    except OSError as error:
        refuse(1, str(error))


def refuse(code: int, why: str) -> None:
    log(f"relais: {why}")
    sys.exit(code)


def finish(site: Site) -> None:
    if os.path.isdir(site.folder):
        # One syncfs(2) for all renames, however many files the site has.
        run_tool("sync", "-f", site.folder)
    # Until PHP looks at a file again, visitors and the check of this version get the old one: opcache.revalidate_freq.
    if site.has_replaced_php and any(map(is_socket, glob.glob("/run/php/*.sock") + glob.glob("/run/site-php/*.sock"))):
        time.sleep(3)


def is_socket(path: str) -> bool:
    with suppress(OSError):
        return stat.S_ISSOCK(os.stat(path).st_mode)
    return False


def place(site: Site, digest: str, owner: str, how: str) -> None:
    remove(*glob.glob(f"{glob.escape(site.folder)}/.new.*"), site.stage)
    os.makedirs(site.versions, exist_ok=True)
    make(site.new)
    run_tool("tar", "-x", "-C", site.new, "--no-same-owner")
    with suppress(OSError):
        os.chmod(site.new, 0o755)
    served, version = site.find_served(), f"{site.versions}/{digest}"
    for name in list_names(site.versions):
        folder = f"{site.versions}/{name}"
        if name != served and not name.endswith(".complete") and is_folder(folder) and not versions.is_complete(folder):
            remove(folder)
    if is_folder(site.live.path) or owner or how or versions.list_written_to(site):
        versions.store_version(site.new, f"{site.brought}/{digest}")
        versions.go_live(site, digest)
        if owner:
            give(site.live.path, owner)
        merge(site, digest, is_program=how != "")
        point(version, "../live")
    else:
        versions.name_version(site.new, digest)
        versions.store_version(site.new, version)
        # One that an earlier release brought.
        if not os.path.exists(f"{version}/.htversion"):
            versions.name_version(version, digest)
            write_lines(f"{version}.complete")
    # Once the link is set, the plan is empty, so no later run would delete them.
    remove(site.new, site.stage)
    point(site.link, f"versions/{digest}")
    versions.remove_old(site, digest, served)


def give(live: str, owner: str) -> None:
    """What root had there belongs to whom the program runs as."""
    try:
        uid = pwd.getpwnam(owner).pw_uid
    except KeyError:
        raise Failed(f"there is no user {owner}") from None
    if os.lstat(live).st_uid != uid:
        run_tool("chown", "-hR", "--from=0", f"{owner}:", live)


def back(site: Site) -> None:
    name = site.find_served()
    if name is None or is_folder(f"{site.versions}/{name}"):
        return
    if not is_folder(f"{site.brought}/{name}"):
        raise Failed(f"what {site.folder} had then is not there any more")
    if not is_folder(site.live.path):
        versions.go_live(site, name)
    merge(site, name, is_program=True)


def away(site: Site) -> None:
    """What relais brought goes, and the folder with it where nothing else is in it."""
    if not is_folder(site.live.path) and not versions.list_written_to(site):
        remove(site.folder)
        return
    if (served := site.find_served()) is not None:
        versions.go_live(site, served)
    take_out(site)
    try_unlink(site.link)
    try_unlink(site.live_from)
    remove(site.versions, site.brought, site.stage)
    try_rmdir(site.live.path)
    try_rmdir(site.folder)


def keep(site: Site) -> None:
    served, live = site.find_served(), site.live.path
    if served is not None and not is_folder(live):
        try_unlink(live)
        versions.become_live(f"{site.versions}/{served}", live)
    if not is_folder(live):
        return
    try_unlink(f"{live}/.htversion")
    point(site.link, "live")
    # PHP goes on for two minutes by the path that it has found before (realpath_cache_ttl), so links to live stay.
    others = (f"{site.versions}/{name}" for name in list_names(site.versions))
    remove(site.brought, site.stage, *(path for path in others if not os.path.islink(path)))
    try_unlink(site.live_from)
