"""Gives a container a name server at 127.0.0.11, as Docker does.

nginx's `resolver` and some libraries never read /etc/hosts. The server is a dnsmasq in the network of the container,
so no firewall of the node is in between. It passes other names on to the servers that podman has chosen.
"""

import contextlib
import os
import re
import select
import time
from collections.abc import Iterable

from relais.system.process import PIPE, Failed, Process, run, start

ADDRESS = "127.0.0.11"
# Port 53 stays free for the container's own program. Linux gives no outgoing connection so high a port.
PORT = 61053
TO_PORT = f"""table ip names {{ chain output {{ type nat hook output priority -100;
  ip daddr {ADDRESS} meta l4proto {{ tcp, udp }} th dport 53 dnat to {ADDRESS}:{PORT}; }}; }}"""
# dnsmasq would take a name of digits for a time.
HOST_NAME = re.compile(r"(?![\d.]+$)[\w-]{1,63}(\.[\w-]{1,63})*", re.ASCII)
SERVER_LINE = re.compile(r"^nameserver[ \t]+(\S+).*\n?", re.MULTILINE)


def options_for(hosts: Iterable[tuple[str, str]], resolv_conf: str) -> list[str]:
    """See dnsmasq(8)."""
    known = [(name, ip) for name, ip in hosts if HOST_NAME.fullmatch(name)]
    return [
        *("--keep-in-foreground", "--conf-file=/dev/null", "--pid-file=", "--log-facility=/dev/null"),
        *(f"--listen-address={ADDRESS}", f"--port={PORT}", "--bind-interfaces"),
        *("--no-hosts", "--no-resolv", "--cache-size=0", "--strict-order", "--dns-forward-max=1024"),
        *(f"--server={each}" for each in SERVER_LINE.findall(resolv_conf) if each != ADDRESS),
        *(f"--host-record={name},{ip}" for name, ip in known),
        # No other server is asked for their IPv6 addresses. A service called `app` does not hide example.app.
        *(option for name, _ in known for option in (f"--local=/{name}/", f"--server=/*.{name}/#")),
    ]


class NameServer:
    def __init__(self, pid: int) -> None:
        """`pid` is the first process of a container that has its network."""
        self.pid = pid
        self.inside = "nsenter", f"--target={pid}", "--net"
        self.options: list[str] = []
        self.process: Process | None = None

    def start(self, hosts: Iterable[tuple[str, str]], resolv_conf: str) -> None:
        """If this fails, the container keeps its /etc/resolv.conf. That file is mounted, so it can't be replaced."""
        with open(resolv_conf, "r+") as file:
            text = file.read()
            self.options = options_for(hosts, text)
            run(*self.inside, "nft", "-f", "-", stdin=TO_PORT)
            self.listen()
            file.seek(0)
            file.write(f"nameserver {ADDRESS}\n{SERVER_LINE.sub('', text)}")
            file.truncate()

    def listen(self) -> None:
        process = start(*self.inside, "dnsmasq", *self.options, stderr=PIPE)
        self.process = process
        while not self.is_listening():
            if process.poll() is not None:
                self.process = None
                raise Failed(process.communicate()[1].decode(errors="replace").strip())
            time.sleep(0.005)

    def is_listening(self) -> bool:
        with open(f"/proc/{self.pid}/net/udp") as sockets:
            return f":{PORT:04X} 00000000:0000" in sockets.read()

    def serve_until(self, ended: int) -> None:
        """Starts the server again if it is killed. Returns when the descriptor `ended` can be read."""
        while self.process:
            own = os.pidfd_open(self.process.pid)
            ready, _, _ = select.select([ended, own], [], [])
            os.close(own)
            if ended in ready or select.select([ended], [], [], 1)[0]:
                return
            self.stop()
            with contextlib.suppress(OSError):
                self.listen()
        select.select([ended], [], [])

    def stop(self) -> None:
        if self.process:
            self.process.kill()
            self.process.communicate()
            self.process = None
