"""/usr/local/lib/relais/ssh-login COMMAND… becomes that command once this node may write for the client.

systemd starts it for each connection, with that as its input. In a move, the address arrives before the folders do.
"""

import glob
import os
import socket
import sys
from contextlib import suppress
from ipaddress import IPv6Address, ip_address

from relais.system.addresses import find_held
from relais.system.paths import BEHIND
from relais.system.waiting import wait_until

PATIENCE_S = 60
# RFC 4253, 4.2: a server may send other lines before its version.
REFUSAL = b"This server may lack the newest data, and accepts no logins at this address now.\r\n"


def main() -> None:
    with socket.socket(fileno=os.dup(0)) as client:
        address = read_own_address(client)
        if not wait_until(lambda: may_write(address), PATIENCE_S, 0.1):
            with suppress(OSError):
                client.sendall(REFUSAL)
            sys.exit(f"A login at {address} was refused, because this node does not serve, or may be behind.")
    os.execv(sys.argv[1], sys.argv[1:])


def read_own_address(client: socket.socket) -> str:
    address = ip_address(client.getsockname()[0])
    return str(address.ipv4_mapped or address if isinstance(address, IPv6Address) else address)


def may_write(address: str) -> bool:
    return bool(find_held([address])) and not glob.glob("*", root_dir=BEHIND)
