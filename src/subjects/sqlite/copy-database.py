#!/usr/bin/python3
# Made by relais: copies an SQLite database while programs read and write it.
# Runs as its owner, for the program `databases` next to it.
#
#   copy-database take DATABASE BASE COPY        compares it with an earlier copy, BASE, and prints what is in COPY:
#                                                `part`, the pages that differ, or `whole`, the database.
#                                                Without BASE ('') it is the latter
#   copy-database place BASE PART DATABASE SEEN  gives the database the content of BASE, and of PART if there is one
#                                                (''). If a program writes the database, or has written it since SEEN
#                                                (sizes and times of its files), it stays as it is: exit code 3
#   copy-database keep DATABASE COPY             copies all of it
#   copy-database check DATABASE                 prints `damaged` or `whole`
#   copy-database hold MARK DATABASE...          has programs wait before they write, in the background:
#                                                until MARK is gone
#
# .backup of the shell copies in steps, and begins again whenever a program has written
# (sqlite.org/c3ref/backup_finish.html). With two entries a second it never ends. So a copy is one read here.
import fcntl, os, signal, sqlite3, struct, sys, time, urllib.parse

BLOCK = 1 << 20
PAGE = 4096
# Without a write-ahead log, programs wait while somebody reads: at most this long, in seconds.
LONGEST_WAIT = 2
# A transaction that is under way when writes are held has this long, in seconds.
# Nobody holds them for longer than visitors wait.
LONGEST_TRANSACTION = 5
LONGEST_HOLD = 150
NO_LIMIT = float("inf")
ENDINGS = ("-wal", "-shm", "-journal")

# Results of a piece of work.
DONE, FAILED, LATE, MUCH = 0, 1, 3, 4
# The exit code if nothing was changed.
UNTOUCHED = 3


def act_as_owner_of(path: str | None) -> None:
    """Only in volumes whose files have several owners."""
    if "RELAIS_OWNER" in os.environ:
        sys.path.append(os.path.realpath("/usr/local/lib/relais/python/current"))
        from relais.uploads import act_as

        act_as.act_as_owner_of(path)


class Image:
    """The content of a database at one moment: a file, and newer pages from elsewhere, as (offset, length,
    file, position).
    """

    def __init__(self, file, size, newer=()):
        self.file, self.size, self.newer = file, size, {}
        for page in newer:
            self.newer.setdefault(page[0] // BLOCK, []).append(page)

    def blocks(self):
        for at in range(0, self.size, BLOCK):
            length = min(BLOCK, self.size - at)
            block = os.pread(self.file, length, at)
            pages = self.newer.get(at // BLOCK, [])
            if pages or len(block) < length:
                block = bytearray(block.ljust(length, b"\0"))
                for offset, size, file, position in pages:
                    block[offset - at : offset - at + size] = os.pread(file, size, position)
            yield at, bytes(block[:length])


def image_of(file):
    return Image(file, os.fstat(file).st_size)


# ---- Reading a database that programs write ----


def live_image(path):
    """Needs an open read transaction: until its end, neither the file nor the log loses what is read here
    (sqlite.org/walformat.html).
    """
    file = os.open(path, os.O_RDONLY)
    try:
        index, log = (os.open(path + ending, os.O_RDONLY) for ending in ("-shm", "-wal"))
    except FileNotFoundError:
        return image_of(file)
    while True:
        head = os.pread(index, 100, 0)
        # Its two copies differ while a program writes them.
        if head[:48] == head[48:96]:
            break
        time.sleep(0.001)
    page_size, frames, pages = struct.unpack_from("=HII", head, 14)
    page_size = 65536 if page_size == 1 else page_size
    (in_file,) = struct.unpack_from("=I", head, 96)
    if in_file >= frames:
        return image_of(file)
    newer = {}
    for frame in range(frames):
        position = 32 + frame * (24 + page_size)
        (number,) = struct.unpack(">I", os.pread(log, 4, position))
        newer[number] = ((number - 1) * page_size, page_size, log, position + 24)
    return Image(file, pages * page_size, [page for number, page in newer.items() if number <= pages])


def work_on(path, make_image, work, limit):
    """In a process of its own: SQLite's locks are gone when their process closes the file
    (sqlite.org/howtocorrupt.html, 2.2).
    """
    child = os.fork()
    if child == 0:
        code = FAILED
        try:
            code = work(make_image(path), time.monotonic() + limit)
        except Exception as error:
            print(f"{path}: {error}", file=sys.stderr, flush=True)
        os._exit(code)
    code = os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
    if code not in (DONE, LATE, MUCH):
        sys.exit(FAILED)
    return code


def read(path, work, is_whole=False):
    act_as_owner_of(path)
    source = sqlite3.connect(os.fsencode(path), timeout=30, isolation_level=None)
    has_log = source.execute("pragma journal_mode").fetchone()[0] == "wal"
    act_as_owner_of(None)
    for turn in range(4):
        if not has_log and (is_whole or turn > 0):
            # What is read here is worth nothing yet, but then most of it is in memory, and in the copy:
            # programs wait for a comparison alone.
            work_on(path, lambda _: image_of(os.open(path, os.O_RDONLY)), work, NO_LIMIT)
        source.execute("begin")
        source.execute("select count(*) from sqlite_master").fetchone()
        code = work_on(path, live_image, work, NO_LIMIT if has_log else LONGEST_WAIT)
        source.execute("commit")
        if code != LATE:
            return code
    sys.exit(
        f"{path} takes more than {LONGEST_WAIT} s to read, and its programs would have to wait. "
        "With a write-ahead log they need not."
    )


def write(image, copy, end=NO_LIMIT):
    """Writes only what differs."""
    file = os.open(copy, os.O_RDWR | os.O_CREAT, 0o600) if isinstance(copy, str) else copy
    for at, block in image.blocks():
        if time.monotonic() > end:
            return LATE
        if os.pread(file, len(block), at) != block:
            os.pwrite(file, block, at)
    os.ftruncate(file, image.size)
    return DONE


def write_part(image, base, copy, end):
    """A part has the size of the database, then offset, length and content of each page that BASE lacks."""
    base = os.open(base, os.O_RDONLY)
    # A part is sent again and again until there is a new base.
    most = max(BLOCK, image.size // 100)
    with open(copy, "wb") as part:
        part.write(struct.pack(">Q", image.size))
        for at, block in image.blocks():
            if time.monotonic() > end:
                return LATE
            former = os.pread(base, len(block), at)
            if former == block:
                continue
            for offset in range(0, len(block), PAGE):
                page = block[offset : offset + PAGE]
                if former[offset : offset + PAGE] != page:
                    part.write(struct.pack(">QI", at + offset, len(page)) + page)
            if part.tell() > most:
                return MUCH
    return DONE


def sync(path):
    file = os.open(path, os.O_RDONLY)
    os.fsync(file)
    os.close(file)


def keep(database, copy):
    read(database, lambda image, end: write(image, copy, end), is_whole=True)
    sync(copy)


def take(database, base, copy):
    if base and read(database, lambda image, end: write_part(image, base, copy, end)) == DONE:
        sync(copy)
        return print("part")
    open(copy, "wb").close()
    keep(database, copy)
    print("whole")


def check(database: str) -> None:
    """A lock, or a part of SQLite that only its program has, is not damage."""
    act_as_owner_of(database)
    try:
        source = sqlite3.connect(f"file:{urllib.parse.quote(os.fsencode(database))}?mode=rw", uri=True)
        (result,) = source.execute("pragma quick_check(1)").fetchone()
        is_damaged = result.startswith("*** in database")
    except sqlite3.DatabaseError as error:
        is_damaged = error.sqlite_errorname.startswith(("SQLITE_CORRUPT", "SQLITE_NOTADB"))
    print("damaged" if is_damaged else "whole")


# ---- Letting nobody write ----


def hold(mark, *databases):
    """Returns once writes wait. Reading goes on. A lock ends with its process, so this one stays behind."""
    said, saying = os.pipe()
    if os.fork():
        os.close(saying)
        sys.stderr.write(os.fdopen(said, errors="surrogateescape").read())
        return
    os.setsid()
    nothing = os.open(os.devnull, os.O_RDWR)
    for stream in range(3):
        os.dup2(nothing, stream)
    # A process that deletes the mark waits until this lock ends.
    fcntl.flock(os.open(mark, os.O_RDONLY), fcntl.LOCK_SH)
    end = time.monotonic() + LONGEST_TRANSACTION
    held = [lock(database, max(0, end - time.monotonic()), saying) for database in databases]
    os.close(saying)
    end = time.monotonic() + LONGEST_HOLD
    while held and os.path.exists(mark) and time.monotonic() < end:
        time.sleep(0.05)
    for source in filter(None, held):
        source.close()
    os._exit(DONE)


def lock(database, limit, saying):
    act_as_owner_of(database)
    try:
        source = sqlite3.connect(
            f"file:{urllib.parse.quote(os.fsencode(database))}?mode=rw", uri=True, timeout=limit, isolation_level=None
        )
        source.execute("begin immediate")
        return source
    except sqlite3.Error as error:
        os.write(saying, os.fsencode(f"{database}: programs may still write: {error}\n"))
        return None


# ---- Replacing the content of a database ----


def image_with_part(base, part):
    file = os.open(base, os.O_RDONLY)
    if not part:
        return image_of(file)
    part = os.open(part, os.O_RDONLY)
    (size,) = struct.unpack(">Q", os.pread(part, 8, 0))
    newer, position = [], 8
    while head := os.pread(part, 12, position):
        offset, length = struct.unpack(">QI", head)
        newer.append((offset, length, part, position + 12))
        position += 12 + length
    return Image(file, size, newer)


def place(base, part, database, seen):
    act_as_owner_of(database if os.path.exists(database) else os.path.dirname(database))
    try:
        image = image_with_part(base, part)
    except FileNotFoundError:
        leave("A newer snapshot has just replaced this one.")
    if os.path.exists(database) and write_alone(image, database, seen):
        return
    whole = f"{database}.relais-new"
    open(whole, "wb").close()
    write(image, whole)
    sync(whole)
    if not os.path.exists(database) or not restore(whole, database, seen):
        remove_logs(database)
        os.rename(whole, database)
        sync(os.path.dirname(os.path.abspath(database)))
    elif os.path.exists(whole):
        os.remove(whole)


def write_alone(image, database, seen):
    """While no program has the file open.
    With a lease on it, a program that opens it waits until this is done (fcntl(2), F_SETLEASE).
    """
    file = os.open(database, os.O_RDWR)
    differing = sum(len(block) for at, block in image.blocks() if os.pread(file, len(block), at) != block)
    signal.signal(signal.SIGIO, signal.SIG_IGN)
    try:
        # The kernel ends a lease after 45 s.
        if differing > 256 * BLOCK:
            return False
        fcntl.fcntl(file, fcntl.F_SETLEASE, fcntl.F_WRLCK)
    except OSError:
        return False
    refuse_changed(database, seen)
    if image.size > os.fstat(file).st_size:
        os.posix_fallocate(file, 0, image.size)
    remove_logs(database)
    write(image, file)
    os.fsync(file)
    os.close(file)
    return True


def restore(copy, database, seen):
    """SQLite itself does it, so that a program with an open file sees the new content.
    Returns whether the file could be written as a database.
    """
    source = sqlite3.connect(f"file:{urllib.parse.quote(os.fsencode(copy))}?immutable=1", uri=True)
    target = sqlite3.connect(os.fsencode(database), timeout=5, isolation_level=None)
    looks = []

    def look(code, *_):
        # Without this, .backup() would wait for ever.
        if code in (sqlite3.SQLITE_BUSY, sqlite3.SQLITE_LOCKED):
            leave(f"{database} is written at the moment.")
        # From the first page on, nobody else can write. Until the last one, SQLite can still go back.
        if not looks:
            looks.append(code)
            refuse_changed(database, seen, ("", "-wal"))

    try:
        source.backup(target, pages=1, progress=look)
        return True
    except sqlite3.DatabaseError as error:
        # Also where the pages have another size. All else may pass, such as the lock of another program.
        if any(words in str(error) for words in ("readonly", "not a database", "malformed")):
            return False
        raise


def refuse_changed(database, seen, endings=("", "-wal", "-journal")):
    """`seen` is `SIZE:TIME` or `-`, for the file, its log and its journal."""
    for path, then in zip((database + ending for ending in endings), seen.split()):
        size, at = (float(each) for each in then.split(":")) if then != "-" else (0, 0)
        now = os.stat(path) if os.path.exists(path) else None
        if (now.st_size if now else 0) != size or (size and abs(now.st_mtime - at) > 0.001):
            leave(f"{path} was written just now.")


def leave(why):
    print(why, file=sys.stderr)
    sys.exit(UNTOUCHED)


def remove_logs(database):
    for path in (database + ending for ending in ENDINGS):
        if os.path.lexists(path):
            os.remove(path)


tasks = {"take": (take, 3), "place": (place, 4), "keep": (keep, 2), "check": (check, 1), "hold": (hold, None)}

if __name__ == "__main__":
    task, count = tasks.get(sys.argv[1] if len(sys.argv) > 1 else "", (None, 0))
    if task is None or len(sys.argv) - 2 < (count or 2) or count not in (None, len(sys.argv) - 2):
        sys.exit(
            "usage: copy-database take DATABASE BASE COPY "
            "| place BASE PART DATABASE SEEN | keep DATABASE COPY | check DATABASE | hold MARK DATABASE..."
        )
    try:
        task(*sys.argv[2:])
    except (sqlite3.Error, OSError) as error:
        sys.exit(f"{sys.argv[2]}: {error}")
