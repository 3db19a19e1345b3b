"""Makes a line of a crontab a comment: FILE LINE JOB. cron notices a new file in its folders within a minute."""

import os
import stat
import sys

from relais.system.files import write_file


def main() -> None:
    path, wanted, job = sys.argv[1:]
    try:
        turn_off(os.path.realpath(path), os.fsencode(wanted).split(), os.fsencode(job))
    except OSError as error:
        sys.exit(str(error))


def turn_off(path: str, words: list[bytes], job: bytes) -> None:
    comment = b"# Now the job %s in relais.yaml: " % job
    with open(path, "rb") as file:
        found = os.fstat(file.fileno())
        lines = [comment + line if line.split() == words else line for line in file]
    # The name of the draft begins with a dot, so cron skips it.
    write_file(path, b"".join(lines), mode=stat.S_IMODE(found.st_mode), owner=(found.st_uid, found.st_gid))
