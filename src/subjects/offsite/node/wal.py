# ---- The files of PostgreSQL's log: see its manual, "WAL Internals" ----
def place_of(text):
    high, low = text.split("/")
    return int(high, 16) << 32 | int(low, 16)


def text_of(place):
    return f"{place >> 32:X}/{place & 0xFFFFFFFF:X}"


def segments(folder):
    """Returns number, timeline and path of each. All have the same size."""
    paths = [path for path in glob.glob(f"{glob.escape(folder)}/*") if SEGMENT.fullmatch(os.path.basename(path))]
    size = segment_bytes([(0, 0, path) for path in paths])
    found = []
    for path in paths:
        timeline, high, low = (int(part, 16) for part in SEGMENT.fullmatch(os.path.basename(path)).groups())
        found.append((high * ((1 << 32) // size) + low, timeline, path))
    return sorted(found)


def segment_bytes(found):
    """The newest one may just be growing to its size, or getting its last name."""
    sizes = [each.st_size for _, _, path in found[:3] for each in stats(path)]
    return max((size for size in sizes if size >= 1 << 20 and size & (size - 1) == 0), default=1 << 24)


def timelines(folder, newest):
    """Returns number, beginning and end of a timeline and of those that it came from. It has no end itself."""
    found, begin = [], 0
    with suppress(FileNotFoundError):
        for timeline, end in re.findall(r"^(\d+)\s+([0-9A-F/]+)", read_text(f"{folder}/{newest:08X}.history"), re.M):
            found.append((int(timeline), begin, place_of(end)))
            begin = place_of(end)
    return [*found, (newest, begin, None)]


def link_segments(files, folder):
    """Under the names that PostgreSQL reads: of an unfinished segment it takes as much as there is."""
    shutil.rmtree(folder, ignore_errors=True)
    os.makedirs(folder, 0o700)
    for path in sorted(files):
        whole = path.removesuffix(".partial")
        source, link = whole if os.path.exists(whole) else path, f"{folder}/{os.path.basename(whole)}"
        if not os.path.exists(link):
            try:
                os.link(source, link)
            except OSError:
                shutil.copy(source, link)
    return folder


def read_record(line):
    """Reads a line of pg_waldump. Returns None for all but commits and deleted databases."""
    found = re.search(r"lsn: ([0-9A-F]+/[0-9A-F]+), prev \S+ desc: (.*)", line)
    if found is None:
        return None
    stop, text = found.groups()
    if dropped := re.match(r"DROP dir \d+/(\d+)", text):
        return {"stop": stop, "database": dropped[1]}
    commit = re.match(r"COMMIT(?:_PREPARED \d+:)? (\S+ \S+) UTC", text)
    if commit is None:
        return None
    part = lambda name: "".join(re.findall(rf"; {name}:([^;]*)", text))
    return {
        "stop": stop,
        "at": datetime.datetime.fromisoformat(f"{commit[1]}+00:00").timestamp(),
        "files": re.findall(r"(\d+/\d+)(?= |$)", part("rels")),
        # 2 is the kind of a table's statistics.
        "tables": re.findall(r" 2/(\d+/\d+)", part("dropped stats")),
    }
