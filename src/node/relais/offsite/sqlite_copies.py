"""Copies the databases of SQLite for the store. A file that is read while a program writes it would be corrupt."""

import glob
import hashlib
import os
import pwd
from contextlib import suppress

from relais.offsite.about import ABOUT
from relais.offsite.disk import SPARE_BYTES, free_bytes, read_existing, read_record, stats
from relais.offsite.formats import SqliteCopy
from relais.offsite.programs import FAILURES, Refused, call
from relais.offsite.state import PROGRAMS, ROOT
from relais.system.files import sync_path

# A folder for each user, since a database is opened only by its owner.
SQLITE = f"{ROOT}/var/lib/relais-offsite-sqlite"


def copy_databases(databases: dict[str, os.stat_result]) -> tuple[dict[str, SqliteCopy], list[str]]:
    """Returns the copies by path, and what failed."""
    before: dict[str, SqliteCopy] = read_record(ABOUT, {}).get("sqlite", {})
    copies, failures = {}, []
    for path, found in databases.items():
        keeper = keeper_of(path)
        folder = f"{SQLITE}/{keeper.pw_uid if keeper else found.st_uid}"
        copy = f"{folder}/{hashlib.sha256(os.fsencode(path)).hexdigest()[:32]}.db"
        seen = [[each.st_size, each.st_mtime_ns] for each in (found, *stats(f"{path}-wal")) if each.st_size > 0]
        entry = SqliteCopy(copy=copy, seen=seen, uid=found.st_uid, gid=found.st_gid, mode=found.st_mode & 0o777)
        try:
            if before.get(path) != entry or not os.path.exists(copy):
                copy_database(path, found, copy)
            copies[path] = entry
        except FAILURES as why:
            failures.append(f"{path} can't be copied: {why}")
            copies.update({path: before[path]} if path in before else {})
    for old in set(glob.glob(f"{SQLITE}/*/*")) - {each["copy"] for each in copies.values()}:
        os.remove(old)
    return copies, failures


def keeper_of(path: str) -> pwd.struct_passwd | None:
    """The user who copies a volume whose files have several owners. Only that one reaches them."""
    for file in glob.glob(f"{ROOT}/etc/relais/files/*.owners"):
        with suppress(FileNotFoundError, KeyError):
            if path.startswith(f"{os.path.realpath(read_existing(file).strip())}/"):
                return pwd.getpwnam(os.path.basename(file).removesuffix(".owners"))
    return None


def copy_database(path: str, found: os.stat_result, copy: str) -> None:
    keeper = keeper_of(path)
    os.makedirs(os.path.dirname(copy), 0o700, exist_ok=True)
    os.chmod(SQLITE, 0o711)
    os.chown(os.path.dirname(copy), *((keeper.pw_uid, keeper.pw_gid) if keeper else (found.st_uid, -1)))
    if free_bytes(SQLITE) < found.st_size + SPARE_BYTES:
        raise Refused(f"{SQLITE} has no room for a copy.")
    owner = ["setpriv", f"--reuid={found.st_uid}", f"--regid={found.st_gid}", "--clear-groups"]
    as_owner = [f"{PROGRAMS}/as-owner", keeper.pw_name] if keeper else owner if os.getuid() == 0 else []
    call(*as_owner, f"{PROGRAMS}/offsite-sqlite", "take", path, "", f"{copy}.new", limit_s=3600)
    # about.json says next that this copy is up to date. Its owner may have put a pipe there, so the open must not wait.
    descriptor = os.open(f"{copy}.new", os.O_RDONLY | os.O_NONBLOCK)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)
    os.replace(f"{copy}.new", copy)
    sync_path(os.path.dirname(copy))
