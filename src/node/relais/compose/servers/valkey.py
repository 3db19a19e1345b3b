"""Asks the Valkey of a stack whether its programs can use it on this node."""

import os
import shutil

from relais.system.process import Failed, Options, attempt


def why_no_writes(host: str, port: int, password: str) -> str:
    """Returns an empty text if it accepts writes. Visitors wait, and python3-redis needs 170 ms to load."""
    client = shutil.which("valkey-cli") or "redis-cli"
    options = Options(env={**os.environ, "REDISCLI_AUTH": password} if password else None)
    try:
        done = attempt(client, "-h", host, "-p", str(port), "--raw", "ROLE", limit_s=3, options=options)
    except Failed as why:
        return str(why)
    role = done.text.partition("\n")[0]
    if role in ("slave", "replica"):
        return "it is a copy of that on another node"
    return "" if role == "master" else done.error or role or "it gives no answer"
