"""Made by relais: asks the Valkey of a stack whether its programs can use it on this node."""

import socket

from relais_stacks.keys import encode


def why_no_writes(host: str, port: int, password: str) -> str:
    """Returns an empty text if it accepts writes."""
    commands = [*([["AUTH", password]] if password else []), ["ROLE"], ["QUIT"]]
    try:
        with socket.create_connection((host, port), 3) as server:
            server.sendall(b"".join(map(encode, commands)))
            answer = server.makefile("rb").read()
    except OSError as error:
        return str(error)
    refusals = [line[1:].decode(errors="replace") for line in answer.splitlines() if line.startswith(b"-")]
    return "" if b"\r\nmaster\r\n" in answer else [*refusals, "it is a copy of that on another node"][0]
