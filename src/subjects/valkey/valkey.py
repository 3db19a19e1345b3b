#!/usr/bin/python3
# Made by relais: has Valkey, or Redis, accept writes on the node that visitors use, and copy them to the others.
# See docs/sessions.md
#
#   valkey leave     for the address agent, before the address leaves this node:
#                    another node takes over with the last writes
#   valkey left      after it has left
#   valkey arrive    before it comes to this node
#   valkey watch     for as long as it runs: sees every second that all is so
#   valkey state     prints how it is, as JSON, for relais status
#   valkey kept FILE [COMMAND...]   opens data that were set aside: valkey kept FILE keys "*"
#   valkey hand-over NODE      a part of `leave`, while visitors wait
#
# Nobody is elected: the node with the address accepts writes. relais-valkey-link.service connects the nodes.
import fcntl, json, os, re, secrets, shutil, signal, socket, subprocess, sys, syslog, tempfile, time

SETTINGS = "/etc/relais/valkey.json"
FOLDER = "/run/relais-valkey"
LEAVING = f"{FOLDER}/leaving"
SET_ASIDE = "/usr/local/lib/relais/set-aside"
# Programs use 127.0.0.1, which may be the server of another node. This one is always the node's own server.
OWN = ("127.0.0.2", 6379)
NOBODY = ("127.0.0.1", 1)
# At a power cut, the other node lacks the last second. A busy machine needs more.
LOST_AT_MOST_MS = 3000


# ---- servers ----


class Refused(OSError):
    """An error of the server itself."""


class Server:
    """The protocol of Valkey and Redis, RESP 2."""

    def __init__(self, at, limit=0.7):
        self.connection = socket.create_connection(at, limit)
        self.connection.settimeout(limit)
        self.answers = self.connection.makefile("rb")
        if PASSWORD:
            self.ask("AUTH", PASSWORD)
        self.ask("CLIENT", "SETNAME", "relais")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.answers.close()
        self.connection.close()

    def ask(self, *words, limit=None):
        if limit:
            self.connection.settimeout(limit)
        parts = [str(word).encode() for word in words]
        self.connection.sendall(
            b"*%d\r\n" % len(parts) + b"".join(b"$%d\r\n%s\r\n" % (len(part), part) for part in parts)
        )
        return self.read()

    def read(self):
        line = self.answers.readline()
        if not line.endswith(b"\r\n"):
            raise OSError("the connection ended")
        kind, text = line[:1], line[1:-2].decode(errors="replace")
        if kind == b"-":
            raise Refused(text)
        if kind == b"$":
            return None if text == "-1" else self.answers.read(int(text) + 2)[:-2].decode(errors="replace")
        if kind == b"*":
            return [self.read() for _ in range(int(text))]
        return int(text) if kind == b":" else text

    def info(self, section):
        return dict(line.split(":", 1) for line in self.ask("INFO", section).split("\r\n") if ":" in line)

    def setting(self, name):
        return self.ask("CONFIG", "GET", name)[1]

    def follow(self, at):
        self.ask("REPLICAOF", *at)

    def end_clients(self):
        """Programs then connect again, to the server that accepts writes."""
        for client in self.ask("CLIENT", "LIST", "TYPE", "normal").splitlines():
            number = re.match(r"id=(\d+) ", client)
            if number and " name=relais " not in client:
                self.ask("CLIENT", "KILL", "ID", number[1])

    def select_last(self):
        self.ask("SELECT", int(self.setting("databases")) - 1)

    def keys(self):
        """Those of programs: one is relais's own, see Age."""
        count = sum(int(re.search(r"keys=(\d+)", text).group(1)) for text in self.info("keyspace").values())
        self.select_last()
        return count - self.ask("EXISTS", "relais")


def password():
    """The one in the admin's configuration, which stays in force."""
    for file in ("/etc/valkey/valkey.conf", "/etc/redis/redis.conf"):
        try:
            with open(file) as lines:
                found = re.findall(r'^requirepass\s+"?([^"\s]+)', lines.read(), re.M)
                if found:
                    return found[-1]
        except OSError:
            pass
    return ""


def note(text):
    syslog.openlog("relais", 0, syslog.LOG_DAEMON)
    syslog.syslog(syslog.LOG_NOTICE, text)


# ---- which data are newer ----


class Age:
    """
    The newest moment of a server's data, in milliseconds since 1970, and where they come from: each time that a node
    takes over, they get a new name, and `begun`, the newest moment of the data that it had then.
    It is in the last database, which programs hardly use, so that it is copied with the data.
    """

    def __init__(self, name="", begun=0, now=0):
        self.name, self.begun, self.now = name, int(begun), int(now)

    def write(self, server):
        self.now = max(int(time.time() * 1000), self.now + 1)
        server.select_last()
        server.ask("SET", "relais", f"{self.name} {self.begun} {self.now}")


def age_of(server):
    server.select_last()
    words = (server.ask("GET", "relais") or "").split()
    if len(words) == 3:
        return Age(*words)
    # Data from before relais are newer than none.
    return Age("", 0, 1 if server.keys() else 0)
