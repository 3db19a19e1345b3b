"""Recovers a chain in a second database server."""

import os
import shutil
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from typing import NamedTuple

from relais.offsite.chain import Base, begin_chain
from relais.offsite.disk import SPARE_BYTES, free_bytes, read_record, stats
from relais.offsite.engine import READING, TRIAL, TRIAL_UNIT, Engine, Parts, is_trial_running
from relais.offsite.formats import Chain, Position
from relais.offsite.programs import Refused, succeeds_soon
from relais.offsite.restic import restic, restic_words
from relais.offsite.state import ROOT
from relais.system.locks import locked
from relais.system.paths import TRIAL_LOCK

# It ends after 6 hours, whatever becomes of who started it.
FOR_A_WHILE = ("RuntimeMaxSec=6h", "Nice=10", f"ExecStopPost=+/bin/rm -rf {TRIAL}")


class Opened(NamedTuple):
    chain: Chain
    # Those of its log.
    files: list[str]
    parts: Parts


def open_own(engine: Engine, base: Base) -> Opened:
    parts = {name: ["zstd", "-q", "-dc", path] for name, path in base.list_parts().items()}
    return Opened(begin_chain(engine, base), engine.log_files(base.position), parts)


def open_stored(engine: Engine, snapshot: str) -> Opened:
    """Fetches a snapshot of the log."""
    shutil.rmtree(engine.fetched, ignore_errors=True)
    restic("log", "restore", snapshot, "--target", engine.fetched, reads=True)
    chain: Chain = read_record(engine.fetched + engine.sent_file)
    if chain["engine"] != engine.name:
        raise Refused(f"This backup is of {chain['engine']}.")
    files = engine.fetched_files(chain)
    parts = {name: restic_words("all", "dump", part, f"/{name}", reads=True) for name, part in chain["parts"].items()}
    return Opened(chain, files, parts)


@contextmanager
def second_server(engine: Engine) -> Iterator[None]:
    """Ends the server and deletes its data if something fails."""
    with ExitStack() as held:
        try:
            held.enter_context(locked(ROOT + TRIAL_LOCK, waits=False))
        except BlockingIOError:
            is_taken = True
        else:
            is_taken = is_trial_running()
        if is_taken:
            raise Refused(f"Another restore is under way here. If it was cut off, end it: systemctl stop {TRIAL_UNIT}")
        try:
            yield
        except BaseException:
            end_second_server(engine)
            raise
        finally:
            for folder in (engine.fetched, READING):
                shutil.rmtree(folder, ignore_errors=True)


def end_second_server(engine: Engine) -> None:
    succeeds_soon("systemctl", "stop", TRIAL_UNIT)
    shutil.rmtree(engine.trial, ignore_errors=True)


def recover(engine: Engine, opened: Opened, stop: Position | None, properties: Sequence[str] = FOR_A_WHILE) -> None:
    """Unpacks the base, and applies the log before `stop`. None: all of it."""
    chain, files, parts = opened
    end_second_server(engine)
    os.mkdir(engine.trial, 0o700)
    needed = 1.1 * chain["about"]["dataBytes"] + sum(each.st_size for path in files for each in stats(path))
    if (free := free_bytes(engine.trial)) < needed + SPARE_BYTES:
        raise Refused(
            f"The backup needs {needed / 1e9:.1f} GB, and {engine.trial} has {free / 1e9:.1f} GB free. "
            "1 GB stays free for the database."
        )
    engine.unpack(parts)
    engine.recover(chain["position"], files, stop, properties)
