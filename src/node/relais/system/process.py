"""Runs other programs. No other module imports subprocess."""

import os
import subprocess
from collections.abc import Collection, Mapping
from subprocess import DEVNULL, PIPE, STDOUT
from typing import IO, Any, NamedTuple

__all__ = ["DEVNULL", "PIPE", "STDOUT"]

Word = str | os.PathLike[str]
Process = subprocess.Popen[bytes]
Stream = int | IO[Any] | None


class Failed(OSError):
    """Its text is for the admin."""


class TimedOut(Failed, TimeoutError):
    """The program was killed."""


class Options(NamedTuple):
    """How a program is started. With a user or a group, it has no other groups."""

    user: str | int | None = None
    group: str | int | None = None
    # Its whole environment. Default: that of this process.
    env: Mapping[str, str] | None = None
    # Another account may be unable to enter the folder of this process.
    cwd: Word | None = "/"
    # It outlives a signal to this process and its children.
    is_own_session: bool = False
    pass_fds: Collection[int] = ()
    # os.killpg reaches it and its children. It stays in the session of this process.
    is_own_group: bool = False


USUAL = Options()


class Result(NamedTuple):
    code: int
    stdout: bytes
    stderr: bytes

    @property
    def text(self) -> str:
        return self.stdout.decode(errors="replace")

    @property
    def error(self) -> str:
        return self.stderr.decode(errors="replace").strip()


def run(
    *words: Word,
    stdin: str | bytes = b"",
    limit_s: float | None = None,
    codes: Collection[int] = (0,),
    options: Options = USUAL,
) -> str:
    """Returns its output. Raises Failed if it is missing, is late, or ends with a code that is not among `codes`."""
    done = attempt(*words, stdin=stdin, limit_s=limit_s, options=options)
    if done.code not in codes:
        raise Failed((done.error or done.text.strip())[-1000:] or f"{words[0]} ended with {done.code}")
    return done.text


def find(*words: Word) -> bytes:
    """find(1) in folders that are in use. Its -ignore_readdir_race does not excuse a folder that was just deleted."""
    done = attempt("env", "LC_ALL=C", "find", *words)
    errors = [line for line in done.error.splitlines() if not line.endswith(": No such file or directory")]
    if done.code != 0 and (errors or not done.error):
        raise Failed("\n".join(errors)[-1000:] or f"find ended with {done.code}")
    return done.stdout


def succeeds(*words: Word, stdin: str | bytes = b"", limit_s: float | None = None, options: Options = USUAL) -> bool:
    try:
        return attempt(*words, stdin=stdin, limit_s=limit_s, options=options).code == 0
    except Failed:
        return False


def attempt(*words: Word, stdin: str | bytes = b"", limit_s: float | None = None, options: Options = USUAL) -> Result:
    """Accepts each exit code. Raises Failed if it is missing or late."""
    given = stdin.encode(errors="surrogateescape") if isinstance(stdin, str) else stdin
    with start(*words, stdin=PIPE if given else DEVNULL, stdout=PIPE, stderr=PIPE, options=options) as process:
        try:
            stdout, stderr = process.communicate(given or None, limit_s)
        except BaseException as why:
            process.kill()
            if isinstance(why, subprocess.TimeoutExpired):
                raise TimedOut(f"{words[0]} gave no answer for {limit_s:.0f} s") from why
            raise
    return Result(process.returncode, stdout, stderr)


def start(
    *words: Word, stdin: Stream = DEVNULL, stdout: Stream = None, stderr: Stream = None, options: Options = USUAL
) -> Process:
    """For pipes, and programs that run next to this one. A stream that is None is that of this process."""
    try:
        return subprocess.Popen(
            words,
            stdin=stdin,
            stdout=stdout,
            stderr=stderr,
            user=options.user,
            group=options.group,
            extra_groups=None if options.user is None and options.group is None else [],
            env=options.env,
            cwd=options.cwd,
            start_new_session=options.is_own_session,
            process_group=0 if options.is_own_group else None,
            pass_fds=tuple(options.pass_fds),
        )
    except FileNotFoundError as error:
        raise Failed(f"{error.filename} is not there") from error
    except OSError as error:
        raise Failed(f"{words[0]} can't be started: {error}") from error


def wait_for(process: Process, limit_s: float) -> int | None:
    """Returns its exit code, or None if it still runs."""
    try:
        return process.wait(limit_s)
    except subprocess.TimeoutExpired:
        return None
