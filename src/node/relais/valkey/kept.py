"""Opens data that were set aside, for the admin."""

import os
import shutil
import tempfile

from relais.system.process import Options, attempt, start
from relais.system.waiting import wait_until
from relais.valkey.machine import installed_name

# The admin may have typed a relative path.
IN_PLACE = Options(cwd=None)


def open_kept(path: str, command: list[str]) -> int:
    """A second server reads a copy of a dump, which no program reaches. Damaged files are only shown."""
    if os.path.isdir(path):
        print("The server could not read these files:", flush=True)
        return start("ls", "-l", "--", path, options=IN_PLACE).wait()
    with open(path, "rb") as file:
        if not file.read(6).startswith((b"REDIS", b"VALKEY")):
            print("The server could not read these writes:")
            file.seek(0)
            for line in file:
                print(repr(line.replace(b"\0", b"").rstrip(b"\r\n"))[2:-1])
            return 0
    name = installed_name()
    with tempfile.TemporaryDirectory() as folder:
        shutil.copy(path, f"{folder}/dump.rdb")
        options = ["--port", "0", "--unixsocket", f"{folder}/socket", "--dir", folder, "--logfile", f"{folder}/log"]
        client = [f"{name}-cli", "-s", f"{folder}/socket"]

        def has_loaded() -> bool:
            return attempt(*client, "ping").stdout.startswith(b"PONG")

        with start(f"{name}-server", *options, "--save", "", "--appendonly", "no") as server:
            try:
                wait_until(lambda: server.poll() is not None or has_loaded(), 600)
                return start(*client, *command, stdin=None, options=IN_PLACE).wait()
            finally:
                server.terminate()
