"""Stands before a program, and kills it before its change number $CUT of the names of files: cut-off.ts."""

import ctypes
import os
import signal
import subprocess
import sys
from types import SimpleNamespace


def prepare_cut():
    left, popen = int(os.environ.get("CUT", "0")), subprocess.Popen.__init__
    changes = {"os.rename", "os.link", "os.symlink", "os.remove", "os.mkdir", "os.rmdir"}

    def count():
        nonlocal left
        left -= 1
        if left == 0:
            os.kill(os.getpid(), signal.SIGKILL)

    def start(process, words, **options):
        if words[0] not in ("sync", "find"):
            count()
        # sync(1) only takes time here.
        popen(process, ["true"] if words[0] == "sync" else words, **options)

    sys.addaudithook(lambda event, _: event in changes and count())
    subprocess.Popen.__init__ = start
    os.fsync = lambda _: None
    if "NO_EXCHANGE" in os.environ:
        ctypes.CDLL = lambda _: SimpleNamespace(renameat2=lambda *_: count() or -1)


prepare_cut()
