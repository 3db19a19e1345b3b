#!/usr/bin/python3
# Made by relais: copies PHP's session files to the other nodes as soon as they change, so that visitors stay logged in.
# See docs/sessions.md
#
# Each node sends what changes in its own folder, and writes what the others send. PHP is not involved:
# its sessions stay files, with its own locks, lifetime and clean-up, also while no other node answers.
import asyncio, ctypes, fcntl, glob, json, os, pwd, re, socket, ssl, stat, struct, sys, time

SETTINGS = "/etc/relais/sessions.json"
KEY, CERTIFICATE = "/etc/relais/node-key/node.key", "/etc/relais/node-key/node.pem"
STATE = "/run/relais-sessions/state"
# PHP's own names (mod_files.c, ps_files_valid_key). Nothing else is sent, or written.
NAME = re.compile(r"sess_[A-Za-z0-9,-]{1,256}")
LARGEST = 64 << 20
# From inotify(7).
CLOSE_WRITE, DELETE, Q_OVERFLOW = 0x8, 0x200, 0x4000


# ---- this node's folder ----


class Folder:
    """PHP's sessions on this node.
    `written` has what came from other nodes, by name and time, so that it is not sent back.
    """

    def __init__(self, path):
        self.path = path
        self.written = {}
        for unfinished in glob.glob(self.at(".relais-*")):
            os.unlink(unfinished)

    def at(self, name):
        return os.path.join(self.path, name)

    def times(self):
        """When each session was last used, in nanoseconds."""
        found = {}
        with os.scandir(self.path) as entries:
            for entry in entries:
                try:
                    if NAME.fullmatch(entry.name) and entry.is_file(follow_symlinks=False):
                        found[entry.name] = entry.stat(follow_symlinks=False).st_mtime_ns
                except FileNotFoundError:
                    pass
        return found

    def read(self, name):
        """Undefined while PHP writes it: the end of that is the next change.
        Any program may write into this folder, so links are not followed.
        """
        try:
            file = os.open(self.at(name), os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK)
        except OSError:
            return None
        with open(file, "rb") as session:
            about = os.fstat(file)
            content = session.read(LARGEST)
            if not stat.S_ISREG(about.st_mode) or about.st_nlink != 1 or (not content and not take_lock(file)):
                return None
            try:
                user = pwd.getpwuid(about.st_uid).pw_name
            except KeyError:
                return None
            return {"name": name, "user": user, "time": about.st_mtime_ns}, content

    def write(self, name, user, changed, content):
        try:
            owner = pwd.getpwnam(user)
        except KeyError:
            return
        try:
            file = os.open(self.at(name), os.O_RDWR | os.O_NOFOLLOW | os.O_NONBLOCK)
        except FileNotFoundError:
            self.create(name, owner, changed, content)
            return
        except OSError:
            return
        with open(file, "r+b") as session:
            about = os.fstat(file)
            # Where PHP uses it at this moment, a visitor is here already, and the newer session is this one.
            is_free = about.st_uid == owner.pw_uid and stat.S_ISREG(about.st_mode) and take_lock(file)
            self.written[name] = changed if is_free else about.st_mtime_ns
            if not is_free:
                return
            session.write(content)
            session.truncate()
            session.flush()
            os.utime(file, ns=(changed, changed))

    def create(self, name, owner, changed, content):
        """PHP refuses a session that belongs to another user, so it appears with its owner."""
        new = self.at(f".relais-{os.getpid()}")
        file = os.open(new, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
        try:
            with open(file, "wb") as session:
                session.write(content)
                session.flush()
                os.fchown(file, owner.pw_uid, owner.pw_gid)
                os.utime(file, ns=(changed, changed))
            os.link(new, self.at(name))
        except FileExistsError:
            pass  # PHP has begun it here at the same time.
        finally:
            os.unlink(new)

    def delete(self, name):
        try:
            os.unlink(self.at(name))
        except FileNotFoundError:
            pass


def take_lock(file):
    try:
        fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        return True
    except BlockingIOError:
        return False


class Changes:
    """Changes by PHP in the folder, from inotify(7)."""

    def __init__(self, folder):
        self.folder = folder
        self.closed = {}
        libc = ctypes.CDLL(None, use_errno=True)
        self.file = libc.inotify_init1(os.O_NONBLOCK | os.O_CLOEXEC)
        if libc.inotify_add_watch(self.file, folder.path.encode(), CLOSE_WRITE | DELETE) < 0:
            sys.exit(f"{folder.path}: {os.strerror(ctypes.get_errno())}")

    def read(self):
        """Returns pairs of a name and `changed` or `ended`.
        Without a name, there were more changes than the kernel remembers.
        """
        found = []
        events = os.read(self.file, 1 << 16)
        at = 0
        while at < len(events):
            _, mask, _, length = struct.unpack_from("iIII", events, at)
            name = os.fsdecode(events[at + 16 : at + 16 + length].rstrip(b"\0"))
            at += 16 + length
            if mask & Q_OVERFLOW:
                found.append((None, "changed"))
            elif NAME.fullmatch(name):
                found += self.judge(name, mask)
        return found

    def judge(self, name, mask):
        now = time.monotonic()
        if mask & CLOSE_WRITE:
            self.closed = (
                {each: at for each, at in self.closed.items() if at > now - 1}
                if len(self.closed) > 1000
                else self.closed
            )
            self.closed[name] = now
            try:
                changed = os.stat(self.folder.at(name), follow_symlinks=False).st_mtime_ns
            except FileNotFoundError:
                return []
            return [] if self.folder.written.get(name) == changed else [(name, "changed")]
        self.folder.written.pop(name, None)
        # PHP closes a session just before it ends it, as at a logout. Debian's clean-up of old sessions only deletes.
        # Each node does that itself: one with a wrong clock must not end the sessions of all.
        return [(name, "ended")] if self.closed.pop(name, 0) > now - 1 else []


# ---- between the nodes ----


async def send_frame(writer, head, content=b""):
    head = json.dumps(head).encode()
    writer.write(struct.pack("!II", len(head), len(content)) + head + content)
    await writer.drain()


async def read_frame(reader):
    head, content = struct.unpack("!II", await reader.readexactly(8))
    if head > LARGEST or content > LARGEST:
        raise OSError("not a session")
    return json.loads(await reader.readexactly(head)), await reader.readexactly(content)


def tls(side):
    """Nodes have one key in common: whoever has it is a node."""
    context = ssl.SSLContext(side)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_REQUIRED
    context.load_cert_chain(CERTIFICATE, KEY)
    context.load_verify_locations(CERTIFICATE)
    return context


def is_serving(addresses):
    """Whether this node has an address for visitors: nothing else can be bound to."""
    for address in addresses:
        with socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, socket.SOCK_DGRAM) as probe:
            try:
                probe.bind((address, 0))
                return True
            except OSError:
                pass
    return False


def patient(writer):
    """A node without power is noticed after 5 seconds (tcp(7))."""
    connection = writer.get_extra_info("socket")
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    for option, value in (
        (socket.TCP_KEEPIDLE, 2),
        (socket.TCP_KEEPINTVL, 1),
        (socket.TCP_KEEPCNT, 3),
        (socket.TCP_USER_TIMEOUT, 5000),
        (socket.TCP_NODELAY, 1),
    ):
        connection.setsockopt(socket.IPPROTO_TCP, option, value)


class Receiver:
    """Writes what another node sends."""

    def __init__(self, folder, settings):
        self.folder, self.settings = folder, settings

    async def serve(self, reader, writer):
        try:
            patient(writer)
            await send_frame(writer, {"serving": is_serving(self.settings["addresses"]), "times": self.folder.times()})
            while True:
                head, content = await read_frame(reader)
                if NAME.fullmatch(head["name"]):
                    if "ended" in head:
                        self.folder.delete(head["name"])
                    else:
                        self.folder.write(head["name"], head["user"], head["time"], content)
                writer.write(b"+")
                await writer.drain()
        except (OSError, asyncio.IncompleteReadError, ValueError, KeyError):
            pass
        finally:
            writer.close()


class Sender:
    """Sends this node's sessions to one other node."""

    def __init__(self, name, addresses, folder, settings, ended):
        self.name, self.addresses, self.folder, self.settings, self.ended = name, addresses, folder, settings, ended
        self.waiting, self.unanswered = {}, 0
        self.news = asyncio.Event()
        self.since, self.why = time.time(), "not tried yet"

    def add(self, name, what):
        self.waiting[name] = what
        self.news.set()

    async def run(self):
        while True:
            for address in self.addresses:
                try:
                    opened = asyncio.open_connection(address, self.settings["port"], ssl=tls(ssl.PROTOCOL_TLS_CLIENT))
                    reader, writer = await asyncio.wait_for(opened, 3)
                except (OSError, asyncio.TimeoutError) as error:
                    self.note(getattr(error, "strerror", None) or "no answer")
                    continue
                try:
                    patient(writer)
                    await self.send_all(reader, writer)
                except (OSError, asyncio.IncompleteReadError, ValueError) as error:
                    self.note(getattr(error, "strerror", None) or "the connection ended")
                finally:
                    writer.close()
            await asyncio.sleep(1)

    def note(self, why):
        if (why == "") != (self.why == ""):
            self.since = time.time()
        self.why = why

    async def send_all(self, reader, writer):
        theirs, _ = await read_frame(reader)
        self.waiting = self.differences(theirs)
        self.unanswered = 0
        self.note("")
        answers = asyncio.ensure_future(self.count_answers(reader))
        try:
            while not answers.done():
                while self.waiting:
                    name = next(iter(self.waiting))
                    await self.send(writer, name, self.waiting.pop(name))
                self.news.clear()
                news = asyncio.ensure_future(self.news.wait())
                await asyncio.wait([answers, news], return_when=asyncio.FIRST_COMPLETED)
                news.cancel()
            answers.result()
        finally:
            answers.cancel()

    async def send(self, writer, name, what):
        if what == "ended":
            await send_frame(writer, {"name": name, "ended": True})
        else:
            session = self.folder.read(name)
            if session is None:
                return
            await send_frame(writer, *session)
        self.unanswered += 1

    async def count_answers(self, reader):
        while True:
            answers = await reader.read(4096)
            if not answers:
                raise OSError("the connection ended")
            self.unanswered -= len(answers)

    def differences(self, theirs):
        """The node that visitors use knows best. Otherwise the newer session counts."""
        serving = is_serving(self.settings["addresses"])
        times = theirs["times"]
        newer = {}
        for name, changed in self.folder.times().items():
            other = times.get(name)
            if other is None or (other != changed and (serving if serving != theirs["serving"] else changed > other)):
                newer[name] = "changed"
        return {**newer, **{name: "ended" for name in self.ended if name in times}}


# ---- the whole ----


def note_changes(changes, senders, ended):
    for name, what in changes.read():
        if name is None:
            # Beginning again compares everything.
            os.execv(sys.executable, [sys.executable, *sys.argv])
        if what == "ended":
            ended[name] = time.monotonic()
        else:
            ended.pop(name, None)
        for sender in senders:
            sender.add(name, what)


def report(senders):
    """For relais status."""
    state = {
        each.name: {"since": int(each.since), "why": each.why, "waiting": len(each.waiting) + each.unanswered}
        for each in senders
    }
    with open(f"{STATE}.new", "w") as file:
        json.dump(state, file)
    os.replace(f"{STATE}.new", STATE)


async def main():
    with open(SETTINGS) as file:
        settings = json.load(file)
    folder, ended = Folder(settings["folder"]), {}
    changes = Changes(folder)
    receiver = Receiver(folder, settings)
    server = await asyncio.start_server(receiver.serve, None, settings["port"], ssl=tls(ssl.PROTOCOL_TLS_SERVER))
    senders = [Sender(name, addresses, folder, settings, ended) for name, addresses in settings["nodes"].items()]
    asyncio.get_running_loop().add_reader(changes.file, note_changes, changes, senders, ended)
    tasks = [asyncio.ensure_future(each.run()) for each in senders]
    files = [__file__, SETTINGS, CERTIFICATE]
    started = [os.stat(file).st_mtime_ns for file in files]
    # systemd starts it again with what an apply has changed.
    while [os.stat(file).st_mtime_ns for file in files] == started and not any(task.done() for task in tasks):
        report(senders)
        for name in [name for name, at in ended.items() if at < time.monotonic() - 86400]:
            del ended[name]
        await asyncio.sleep(2)
    server.close()


if __name__ == "__main__":
    asyncio.run(main())
