"""repack FOLDER NAME...   makes a .deb of each installed package, unless the folder has one of it

A mirror has only the newest version. dpkg-repack(1) would pack the admin's edits as the package's own settings, which
the next upgrade then replaces without a question. So edited conffiles are left out, and dpkg keeps them as obsolete.
"""

import hashlib
import os
import re
import shutil
import sys
import tempfile

from relais.system.files import read_text, sync_path, write_file
from relais.system.process import run

# These fields describe the installation: deb-control(5).
OF_INSTALLATION = re.compile(r"(?m)^(Status|Conffiles|Config-Version|Triggers-\w+):.*\n( .*\n)*")
IN_ENGLISH = ("env", "LC_ALL=C", "dpkg-query")


def main() -> None:
    try:
        repack_all(sys.argv[1], sys.argv[2:])
    except OSError as error:
        sys.exit(str(error))


def repack_all(folder: str, names: list[str]) -> None:
    os.makedirs(folder, 0o700, exist_ok=True)
    for name in names:
        if not os.path.exists(deb := f"{folder}/{name.replace(':', '_')}.deb"):
            with tempfile.TemporaryDirectory(dir=folder) as work:
                repack(name, work, deb)
    sync_path(folder)


def repack(name: str, work: str, deb: str) -> None:
    tree, status = f"{work}/tree", run(*IN_ENGLISH, "--status", name)
    sums = dict(re.findall(r"(?m)^ (/.+?) ([0-9a-f]{32}|newconffile)\b", status))
    conffiles = [path for path, md5 in sums.items() if os.path.isfile(path) and md5_of(path) == md5]
    places = {path: place for path, place in list_files(name).items() if path not in sums or path in conffiles}
    os.umask(0o022)
    os.makedirs(f"{tree}/DEBIAN")
    copy_files(places, tree)
    write_file(f"{tree}/DEBIAN/control", OF_INSTALLATION.sub("", status), is_durable=False)
    if listed := "".join(f"{path}\n" for path in conffiles if path in places):
        write_file(f"{tree}/DEBIAN/conffiles", listed, is_durable=False)
    for path in run(*IN_ENGLISH, "--control-path", name).splitlines():
        shutil.copy(path, f"{tree}/DEBIAN/{path.rpartition('.')[2]}")
    run("dpkg-deb", "--nocheck", "-Zzstd", "-z1", "--build", tree, f"{work}/deb")
    sync_path(f"{work}/deb")
    os.rename(f"{work}/deb", deb)


def md5_of(path: str) -> str:
    return hashlib.md5(os.fsencode(read_text(path))).hexdigest()


def list_files(name: str) -> dict[str, str]:
    """Returns where each file is, by its path in the package: another package may have diverted it."""
    listed = run(*IN_ENGLISH, "--listfiles", name)
    found = re.findall(r"(?m)^(/.*)\n(?:(?:locally diverted|diverted by \S+) to: (.*)\n)?", listed)
    return {path: place or path for path, place in found if path != "/." and os.path.lexists(place or path)}


def copy_files(places: dict[str, str], tree: str) -> None:
    """/bin is a folder in a package, and a link on the machine."""
    parents = {os.path.dirname(path) for path in places}
    folders = [path for path in places if path in parents or (os.path.isdir(path) and not os.path.islink(path))]
    for path in folders:
        os.makedirs(tree + path, exist_ok=True)
        found = os.stat(path)
        os.chown(tree + path, found.st_uid, found.st_gid)
        os.chmod(tree + path, found.st_mode)
    files = places.keys() - folders
    if names := "\0".join(path[1:] for path in files if places[path] == path):
        run("xargs", "-0", "cp", "--archive", "--parents", "-t", tree, "--", stdin=names)
    for path in (each for each in files if places[each] != each):
        run("cp", "--archive", "--no-target-directory", "--", places[path], tree + path)
