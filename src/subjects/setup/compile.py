#!/usr/bin/python3 -BIS
"""Made by relais: compiles the Python modules next to this program, so that the steps of a move start sooner.

The programs run with -B: they read these files, and write none. Python would not sync its own, and a file that a
power cut leaves half written fails each later import. Python ignores a file that was made from another text, because
it has the hash of its source (PEP 552).
"""

import glob
import marshal
import os
from contextlib import suppress
from importlib.util import MAGIC_NUMBER, cache_from_source, source_hash

CHECKED_HASH = (0b11).to_bytes(4, "little")


def compile_all(library: str) -> None:
    for folder in (library, *glob.glob(f"{library}/relais_*")):
        sources = {cache_from_source(path): path for path in glob.glob(f"{folder}/*.py")}
        for compiled in sorted({*sources, *glob.glob(f"{folder}/__pycache__/*")}):
            # The disk is full, or an apply has just removed the file. Programs also run from their sources.
            with suppress(OSError, SyntaxError):
                if compiled in sources:
                    update(compiled, sources[compiled])
                else:
                    os.remove(compiled)


def update(compiled: str, source: str) -> None:
    with open(source, "rb") as file:
        text = file.read()
    head = MAGIC_NUMBER + CHECKED_HASH + bytes(source_hash(text))
    with suppress(FileNotFoundError), open(compiled, "rb") as file:
        if file.read(len(head)) == head:
            return
    code = marshal.dumps(compile(text, source, "exec", dont_inherit=True))
    os.makedirs(os.path.dirname(compiled), exist_ok=True)
    with open(f"{compiled}.{os.getpid()}", "wb") as draft:
        draft.write(head + code)
        draft.flush()
        os.fsync(draft.fileno())
    os.replace(draft.name, compiled)


if __name__ == "__main__":
    os.umask(0o022)
    compile_all(os.path.dirname(__file__))
