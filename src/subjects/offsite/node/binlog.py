# ---- The files of MariaDB's log: see its documentation, "Replication Protocol" ----
EVENT_HEAD = struct.Struct("<IBIIIH")
QUERY_EVENT, STOP_EVENT, ROTATE_EVENT, XID_EVENT, GTID_EVENT, ENCRYPTION_EVENT = 2, 3, 4, 16, 162, 164
NAME = r"""(?:`(?:[^`]|``)+`|"(?:[^"]|"")+"|[\w$]+)"""
# Names are matched first, so that they may have the signs of a comment. Text in /*! … */ counts.
COMMENT = re.compile(rf"({NAME})|/\*(?!M?!).*?(?:\*/|\Z)|/\*M?!\d*|\*/|(?:--\s|#)[^\n]*", re.DOTALL)


def number_of(path):
    return int(path.rsplit(".", 1)[1])


def events(path, offset):
    """Yields offset, size, time, kind, and a function that reads the rest. The last event may be cut off."""
    with open(path, "rb") as file:
        end = os.fstat(file.fileno()).st_size
        while offset + EVENT_HEAD.size <= end:
            file.seek(offset)
            at, kind, _, size, _, _ = EVENT_HEAD.unpack(file.read(EVENT_HEAD.size))
            if size < EVENT_HEAD.size or offset + size > end:
                return
            if kind == ENCRYPTION_EVENT:
                raise Refused("The binary log is encrypted (encrypt_binlog), so relais can't read it.")
            yield offset, size, at, kind, lambda: file.read(min(size - EVENT_HEAD.size, 1 << 20))
            offset += size


def whole_transactions_end(path):
    """The file was read while MariaDB wrote it, so its last transaction may be there only in part."""
    end, is_open, is_alone = 4, False, False
    for offset, size, _, kind, read_body in events(path, 4):
        if kind == GTID_EVENT:
            # FL_STANDALONE: a single statement, without COMMIT.
            end, is_open, is_alone = offset, True, read_body()[12] & 1
        elif kind == XID_EVENT or kind == QUERY_EVENT and (is_alone or read_query(read_body())[1] == "COMMIT"):
            is_open = False
        if not is_open:
            end = offset + size
    return end


def ends_in_order(path):
    """Whether its last event is a stop, or names the next file."""
    with open(path, "rb") as file:
        file.seek(max(0, os.fstat(file.fileno()).st_size - 400))
        tail = file.read()
    heads = (EVENT_HEAD.unpack_from(tail, at) + (len(tail) - at,) for at in range(len(tail) - EVENT_HEAD.size + 1))
    return any(kind in (STOP_EVENT, ROTATE_EVENT) and size == left for _, kind, _, size, _, _, left in heads)


def read_query(body):
    """Returns the database in use and the statement, without the checksum."""
    _, _, name_size, _, status_size = struct.unpack_from("<IIBHH", body)
    name_at = 13 + status_size
    text = body[name_at + name_size + 1 : -4]
    return body[name_at : name_at + name_size].decode(errors="replace"), text.decode(errors="replace")


def dropped_by(database, statement):
    """Returns what a statement empties or deletes: shop.orders, or shop for all of it."""
    text = COMMENT.sub(lambda found: found[1] or " ", statement[:100000])
    unquote = lambda name: name[1:-1].replace(name[0] * 2, name[0]) if name[0] in '`"' else name
    verb = r"(?:DROP|CREATE\s+OR\s+REPLACE)\s+(?:DATABASE|SCHEMA)\b\s*(?:IF\s+EXISTS\b\s*)?"
    if found := re.match(rf"\s*{verb}({NAME})", text, re.I):
        return [unquote(found[1])]
    path = rf"(?:({NAME})\s*\.\s*)?({NAME})"
    verb = r"DROP\s+TABLES?\b\s*(?:IF\s+EXISTS\b)?|TRUNCATE\b(?:\s+TABLE\b)?|CREATE\s+OR\s+REPLACE\s+TABLE\b"
    found = re.match(rf"\s*(?:{verb})\s*(?P<list>{path}(?:\s*,\s*{path})*)", text, re.I)
    listed = re.findall(path, found["list"]) if found else []
    return [f"{unquote(of) if of else database}.{unquote(table)}" for of, table in listed]
