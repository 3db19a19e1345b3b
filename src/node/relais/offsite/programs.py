"""Runs the tools of backups. They print much when they fail, and `relais status` has room for one line."""

import re
import tempfile
from collections.abc import Sequence

from relais.system.process import DEVNULL, PIPE, USUAL, Options, attempt, start, succeeds


class Refused(Exception):
    """Its first argument is a message for the admin. The restore of a site may add a remedy."""


FAILURES = (Refused, OSError)


def call(*words: str, stdin: str = "", limit_s: float | None = None, options: Options = USUAL) -> str:
    """Returns its output. Raises Refused if it fails, and OSError if it is missing or late."""
    done = attempt(*words, stdin=stdin, limit_s=limit_s, options=options)
    if done.code != 0:
        raise Refused(find_reason(done.error) or f"{words[0]} failed.")
    return done.text


def succeeds_soon(*words: str) -> bool:
    return succeeds(*words, limit_s=30)


def pipe(producer: Sequence[str], consumer: Sequence[str]) -> None:
    """Fails if one of the two does."""
    with tempfile.TemporaryFile() as errors:
        with (
            start(*consumer, stdin=PIPE, stdout=DEVNULL, stderr=errors) as reader,
            start(*producer, stdout=reader.stdin, stderr=PIPE) as writer,
        ):
            try:
                _, of_writer = writer.communicate()
            except BaseException:
                writer.kill()
                raise
        errors.seek(0)
        ends = [(writer.returncode, of_writer), (reader.returncode, errors.read())]
    if any(code != 0 for code, _ in ends):
        why = " ".join(find_reason(output.decode(errors="replace")) for code, output in ends if code != 0).strip()
        raise Refused(why or f"{producer[0]} | {consumer[0]} failed.")


def find_reason(output: str) -> str:
    """Returns the first error, or else the last line."""
    lines = [line.strip() for line in output.splitlines() if line.strip()]
    return next((line for line in lines if re.match(r"ERROR|FATAL|Fatal", line)), lines[-1] if lines else "")[:400]


def as_user(name: str) -> list[str]:
    return ["setpriv", f"--reuid={name}", f"--regid={name}", "--clear-groups"]
