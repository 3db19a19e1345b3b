#!/usr/bin/python3
# Made by relais: says how the copies of folders stand on this node.
# Python, since Pacemaker brings it and Syncthing answers in JSON.
#   state   prints it as JSON, for relais status
#   watch   notes what Syncthing forgets, wakes a folder whose disk is back, and tells people (a timer calls it)
#   caught-up   fails, with the reason, until this node has learned from another one since its boot
#   guard   before Syncthing starts, as its user: sees that the folders are those that it knows
import datetime, glob, http.client, json, os, pwd, re, shutil, socket, stat, subprocess, sys, time, urllib.parse
import xml.etree.ElementTree as xml

sys.dont_write_bytecode = True

HERE = os.uname().nodename
RECORD = "/var/lib/relais/files.json"
NOTIFY = "/usr/local/lib/relais/notify"
CONFLICT = re.compile(r"\.sync-conflict-\d{8}-\d{6}-")
DAY = 86400
# From one look to the next, in seconds: relais-files-watch.timer.
PERIOD = 30
# What may pass by itself, and within how many seconds: Syncthing starts and connects, and a lost node boots.
PASSING = {"stopped": 60, "unconnected": 60, "missing": 300, "held": 120}
MANY = 100
# Seconds for an answer of Syncthing. An admin waits for `state`, and nobody for the timer.
ANSWER_S = 20 if sys.argv[1:] == ["watch"] else 3 * int(os.environ.get("RELAIS_SLOWNESS", "1"))
WITHOUT_ALERT = ("unprotected", "store-claimed", "store-kept", "store-away")


# ---- Syncthing and its folders ----
class Api:
    def __init__(self, user):
        self.socket = f"/run/relais-files/{user}/api.sock"

    def ask(self, path, method="GET", limit=ANSWER_S, **query):
        connection = http.client.HTTPConnection("localhost", timeout=limit)
        connection.sock = socket.socket(socket.AF_UNIX)
        connection.sock.settimeout(limit)
        connection.sock.connect(self.socket)
        connection.request(
            method,
            f"/rest/{path}?{urllib.parse.urlencode(query, doseq=True, errors='surrogateescape')}",
            headers={"X-API-Key": "relais"},
        )
        answer = connection.getresponse()
        body = answer.read()
        if answer.status != 200:
            raise OSError(body.decode(errors="replace").strip())
        return json.loads(body or b"null")


def copies():
    """By user, what relais configured: folders, and the other nodes by their id."""
    for file in sorted(glob.glob("/etc/relais/files/*.xml")):
        root = xml.parse(file).getroot()
        peers = {each.get("id"): each.get("name") for each in root.findall("device")}
        yield os.path.basename(file)[:-4], [
            each.get("id") for each in root.findall("folder") if each.get("id") == each.get("path")
        ], peers


def read_json(path):
    try:
        with open(path) as file:
            return json.load(file)
    except (OSError, ValueError):
        return {}


def write_json(path, value):
    with open(f"{path}.new", "w") as file:
        json.dump(value, file)
        file.flush()
        os.fsync(file.fileno())
    os.replace(f"{path}.new", path)
    folder = os.open(os.path.dirname(path), os.O_RDONLY)
    os.fsync(folder)
    os.close(folder)


def marker_of(folder):
    """Inode and time of birth of the folder's marker: a copy of it, as on a disk that was restored, has others."""
    return subprocess.run(["stat", "-c", "%i %W", f"{folder}/.stfolder"], capture_output=True, text=True).stdout.strip()


def guard():
    """What a folder from a backup lacks would count as deleted, on all nodes.
    Without its marker Syncthing leaves it alone, and relais apply has it filled.
    """
    # The user of containers may have the number of another account. systemd sets the name that the unit has.
    name = os.environ.get("USER", "")
    user = name if name.startswith("compose-") else pwd.getpwuid(os.getuid()).pw_name
    file = f"/var/lib/relais-files/{user}/markers.json"
    known = read_json(file)
    for folder in [folder for owner, folders, _ in copies() if owner == user for folder in folders]:
        marker = marker_of(folder)
        if marker and known.setdefault(folder, marker) != marker:
            print(
                f"{folder} is not the folder that was copied before: it came from a backup, or is on another disk.",
                file=sys.stderr,
            )
            shutil.rmtree(f"{folder}/.stfolder")
    write_json(file, known)


def addresses_of(folder: str) -> list[str]:
    """Returns the address of the folder's service. Raises OSError if nobody has said it."""
    with open("/etc/relais/files/addresses") as file:
        return [line.split()[0] for line in file if line.split()[1] == folder]


def left_at(folder: str) -> float:
    """Returns when its address last left this node, or 0. Visitors may come and go between two looks."""
    try:
        return max((os.path.getmtime(f"/run/relais-left-{each}") for each in addresses_of(folder)), default=0)
    except OSError:
        return 0


def holds(folder):
    """Whether visitors reach the folder's program on this node; None where nobody said which address that takes."""
    try:
        addresses = addresses_of(folder)
    except OSError:
        return None
    return any(
        subprocess.run(["ip", "-o", "address", "show", "to", each], capture_output=True).stdout for each in addresses
    )


# ---- The state of the copies ----
def members():
    """Names of the nodes that are in the cluster; none where that does not run here.
    Syncthing itself notices a dead node only after five minutes.
    """
    return subprocess.run(["crm_node", "--partition"], capture_output=True, text=True).stdout.split()


def why_unreachable(user, peer):
    """'' where it can be reached. Syncthing holds on to a connection for minutes after a firewall has closed it."""
    reason = ""
    for device in xml.parse(f"/etc/relais/files/{user}.xml").getroot().findall(f"device[@name='{peer}']"):
        for address in device.findall("address"):
            url = urllib.parse.urlsplit(address.text)
            try:
                socket.create_connection((url.hostname, url.port), 1.5).close()
                return ""
            except OSError as error:
                reason = (error.strerror or str(error)).lower()
    return reason


def key_of(trouble):
    return json.dumps([trouble["kind"], trouble["folders"], trouble.get("peer"), trouble.get("at")])


def may_pass(trouble):
    if trouble["kind"] == "stopped":
        shown = subprocess.run(
            ["systemctl", "show", "--property=ActiveState", f"relais-files@{trouble['user']}.service"],
            capture_output=True,
            text=True,
        )
        return shown.stdout.strip() in ("ActiveState=active", "ActiveState=activating")
    return not trouble.get("strangers")


def is_examining(user: str) -> bool:
    """Whether the folders are being examined before Syncthing starts. A large one takes minutes."""
    try:
        return time.time() - os.path.getmtime(f"/run/relais-files/{user}/examining") > 5
    except OSError:
        return False


def mark_passing(troubles, record):
    now = time.time()
    for each in troubles:
        is_young = 0 <= now - record.get("since", {}).get(key_of(each), now) < PASSING.get(each["kind"], 0)
        if (is_young or (each["kind"] == "stopped" and is_examining(each["user"]))) and may_pass(each):
            each["passing"] = True
    return troubles


def note_since(record, troubles):
    """When each was seen first. For a lost node, that counts from its return on."""
    before, there = record.get("since", {}), members() if troubles else []
    seen = [
        key_of(each)
        for each in troubles
        if each["kind"] in PASSING and (each["kind"] != "unconnected" or each["peer"] in there)
    ]
    record["since"] = {key: before.get(key, time.time()) for key in seen}


def lacking(api, folder, device):
    completion = api.ask("db/completion", folder=folder, device=device)
    return completion["needItems"] + completion["needDeletes"]


def lacking_names(api: Api, folder: str, device: str) -> list[str]:
    """Returns the first names that another node has not fetched yet."""
    answer = api.ask("db/remoteneed", folder=folder, device=device, perpage=MANY)
    return [each["name"] for each in answer.get("files") or []]


def is_stuck(api: Api, folder: str, device: str, before: object) -> bool:
    """While visitors upload, some file is always on its way. It counts if it was missing at the last look, too."""
    names = lacking_names(api, folder, device)
    return isinstance(before, list) and bool(before) and (len(names) >= MANY or not set(names).isdisjoint(before))


def list_errors(api: Api, folder: str) -> list[dict[str, str]]:
    return api.ask("folder/errors", folder=folder, perpage=MANY).get("errors") or []


def look_at_user(user, folders, peers, record):
    api = Api(user)
    try:
        status = api.ask("system/status")
    except OSError as error:
        return {"troubles": [{"kind": "stopped", "user": user, "folders": folders, "said": str(error)}], "folders": []}
    own = status["myID"]
    connections = api.ask("system/connections")["connections"]
    there = members()
    others = {id: name for id, name in peers.items() if id != own}
    away = [
        name
        for id, name in others.items()
        if not connections.get(id, {}).get("connected") or (there and name not in there)
    ]
    troubles = []
    if own not in peers:
        troubles.append({"kind": "new-key", "user": user, "folders": folders})
    strangers = [each.get("address", "") for each in (api.ask("cluster/pending/devices") or {}).values()]
    for name in away:
        trouble = {
            "kind": "unconnected",
            "user": user,
            "folders": folders,
            "peer": name,
            "said": why_unreachable(user, name) if name in there else "",
        }
        troubles.append({**trouble, "strangers": strangers} if strangers else trouble)
    seen = []
    for folder in folders:
        now = api.ask("db/status", folder=folder)
        need = now["needTotalItems"]
        names = []
        if need:
            missing = api.ask("db/need", folder=folder, perpage=20)
            names = [each["name"] for part in ("progress", "queued", "rest") for each in missing.get(part) or []]
        seen.append(
            {
                "folder": folder,
                "user": user,
                "state": now["state"],
                "items": now["globalTotalItems"],
                "missing": need,
                "names": names,
            }
        )
        if now.get("error"):
            troubles.append({"kind": "folder-error", "folders": [folder], "said": now["error"]})
        if errors := list_errors(api, folder):
            from relais_files.errors import sort_errors

            troubles += sort_errors(folder, user, errors, max(now["errors"], now.get("pullErrors", 0)))
        if now.get("watchError"):
            troubles.append({"kind": "unwatched", "folders": [folder], "said": now["watchError"]})
        if need and away:
            troubles.append({"kind": "missing", "folders": [folder], "peers": away, "count": need, "names": names[:3]})
        noted = record.get("folders", {}).get(folder, {})
        for id, name in others.items():
            lacks = 0 if name in away else lacking(api, folder, id)
            if not lacks or not is_stuck(api, folder, id, noted.get("lacking", {}).get(name)):
                continue
            reason = why_unreachable(user, name)
            if reason:
                troubles.append(
                    {"kind": "unconnected", "user": user, "folders": [folder], "peer": name, "said": reason}
                )
            else:
                troubles.append(
                    {
                        "kind": "incomplete",
                        "folders": [folder],
                        "peer": name,
                        "count": lacks,
                        "items": now["globalTotalItems"],
                    }
                )
        conflicts = [path for path in noted.get("conflicts", []) if os.path.lexists(os.path.join(folder, path))]
        if conflicts:
            troubles.append({"kind": "conflicts", "folders": [folder], "count": len(conflicts), "names": conflicts[:3]})
        deleted = noted.get("deleted")
        if deleted and time.time() - deleted["at"] < DAY:
            troubles.append({"kind": "deleted", "folders": [folder], **deleted})
        late = noted.get("late")
        if late and late.get("again") and time.time() - late["at"] < 3600:
            troubles.append({"kind": "late", "folders": [folder], "count": late["count"], "names": late["names"]})
        written = noted.get("written")
        # Visitors may have come since the last look.
        if written and time.time() - written["at"] < DAY and not holds(folder):
            troubles.append({"kind": "written-here", "folders": [folder], **written})
    troubles += after_power_cut(user, folders, away) + databases(user, away) + stores(user, folders, away)
    if os.path.exists(f"/etc/relais/files/{user}.owners"):
        troubles = [{**each, "keepsOwners": True} for each in troubles]
    return {"troubles": troubles, "folders": seen}


def after_power_cut(user: str, folders: list[str], away: list[str]) -> list[dict[str, object]]:
    """Files that wait for a comparison with another node's, and files that are not written to the disk at once."""
    troubles: list[dict[str, object]] = []
    records = read_json(f"/var/lib/relais-files/{user}/examined.json")
    for folder in folders:
        record = records.get(folder, {})
        names = record.get("held", [])
        if names or record.get("holds_all"):
            about = {"user": user, "folders": [folder], "peers": away}
            troubles.append({"kind": "held", **about, "count": len(names), "names": names[:3]})
    if records and subprocess.run(["systemctl", "is-active", "--quiet", f"relais-files-flush@{user}"]).returncode:
        troubles.append({"kind": "unflushed", "user": user, "folders": folders})
    return troubles


def stores(user: str, folders: list[str], away: list[str]) -> list[dict[str, object]]:
    """Stores that nothing protects, and those that were set aside: see relais_files/store_notes.py."""
    from relais_files.store_report import report_stores

    notes = read_json(f"/var/lib/relais-files/{user}/stores.json")
    return [
        {**each, "user": user, "folders": [folder]}
        for folder in folders
        for each in report_stores(folder, notes.get(folder, {}), away, read_json)
    ]


def why_behind() -> str:
    """Returns '' once each user's Syncthing has learned from another node since the boot."""
    for user, folders, _ in copies():
        if not os.path.exists(f"/run/relais-files/{user}/api.sock"):
            return f"{', '.join(folders)} is not copied: relais-files@{user}.service does not run"
        if os.path.exists(f"/var/lib/relais-files/{user}/behind"):
            return f"{', '.join(folders)} was not compared with another node's since the boot"
    return ""


def databases(user, away):
    """SQLite entries that only one node has, and databases without a new snapshot: see databases.pl."""
    own = f"/var/lib/relais-files/{user}"
    troubles = []
    for file in sorted(glob.glob(f"{own}/databases/*/entries/*.sql")):
        path, count = read_entries(file)
        if count:
            peer = file.split("/")[-3]
            troubles.append(
                {"kind": "rows-kept", "user": user, "folders": [path], "peer": peer, "count": count, "names": [file]}
            )
    try:
        with open(f"{own}/databases.json", errors="surrogateescape") as file:
            known = json.load(file)
    except (OSError, ValueError):
        known = {}
    for path, entry in sorted(known.items()):
        behind = entry.get("behind")
        if behind and behind["node"] in away:
            troubles.append({"kind": "rows-away", "folders": [path], "peer": behind["node"], "at": behind["at"]})
        failing = entry.get("failing")
        if failing:
            troubles.append(
                {
                    "kind": "no-snapshot",
                    "user": user,
                    "folders": [path],
                    "at": failing["since"],
                    "said": failing["said"],
                }
            )
    return troubles


def read_entries(file):
    """A list of entries begins with the path of its database.
    The owner of the folders writes it, so it may be anything.
    """
    if not stat.S_ISREG(os.lstat(file).st_mode):
        return "", 0
    with open(file, errors="replace") as lines:
        path = lines.readline()[3:].rstrip("\n")
        return path, sum(line.startswith(("INSERT INTO ", "UPDATE ")) for line in lines)


def state(record):
    all = [look_at_user(*each, record) for each in copies()]
    # What the copy by rsync, which earlier versions of relais had, kept beside a folder.
    aside = [
        path
        for _, folders, _ in copies()
        for folder in folders
        for path in sorted(glob.glob(f"{glob.escape(folder)}.????-??-??T??-??-??"))
    ]
    return {
        "troubles": mark_passing([one for each in all for one in each["troubles"]], record),
        "folders": [one for each in all for one in each["folders"]],
        "aside": aside,
    }


# ---- Changes and deletions that were not copied ----
def walk(folder):
    """Conflict copies in all of a folder: the events of Syncthing are only the last 1000."""
    found = []
    for top, _, files in os.walk(folder):
        found += [os.path.relpath(os.path.join(top, name), folder) for name in files if CONFLICT.search(name)]
    return found


def restored(user):
    """From when to when `relais files restore` last brought files back here: see deleted-files.pl."""
    file = f"/var/lib/relais-files/{user}/restored"
    try:
        with open(file) as note:
            return int(note.read()), os.path.getmtime(file) + 1
    except (OSError, ValueError):
        return 0, 0


def is_new(folder, path, since, back):
    """What the first look of Syncthing finds was not written just now;
    nor did a program write what relais itself brings to a site, or restores.
    """
    site, _, inner = f"{folder}/{path}".partition("/live/")
    if site.startswith("/srv/relais/") and glob.glob(f"{glob.escape(site)}/brought/*/{glob.escape(inner)}"):
        return False
    try:
        found = os.lstat(os.path.join(folder, path))
        # A folder also changes with each file that Syncthing brings into it.
        changed = 0 if stat.S_ISDIR(found.st_mode) else found.st_ctime
        return not CONFLICT.search(path) and changed > since and not back[0] <= changed <= back[1]
    except OSError:
        return False


def note_changes(record):
    """Brings the record up to date with what Syncthing saw since the last look."""
    now = time.time()
    folders = record.setdefault("folders", {})
    for user, paths, peers in copies():
        api = Api(user)
        try:
            status = api.ask("system/status")
            started, own = status["startTime"], status["myID"]
            last = record.setdefault("events", {}).get(user, {})
            since = last.get("id", 0) if last.get("started") == started else 0
            events = api.ask("events/disk", since=since, timeout=0) or []
            record["events"][user] = {"started": started, "id": events[-1]["id"] if events else since}
            lost = events and events[0]["id"] > since + 1
            for folder in paths:
                noted = folders.setdefault(folder, {})
                own = [each for each in events if each["data"]["folder"] == folder]
                # A file that was written here before a power cut may have come from another node since.
                newest = {each["data"]["path"]: each for each in own}
                changed = [(each["type"], path) for path, each in newest.items() if each["data"]["action"] != "deleted"]
                conflicts = {*noted.get("conflicts", []), *(path for _, path in changed if CONFLICT.search(path))}
                if lost or now - noted.get("walked", 0) > 3600:
                    conflicts, noted["walked"] = set(walk(folder)), now
                noted["conflicts"] = sorted(path for path in conflicts if os.path.lexists(os.path.join(folder, path)))
                is_held = holds(folder)
                since_start = datetime.datetime.fromisoformat(started.replace("Z", "+00:00")).timestamp()
                if is_held:
                    noted["heldAt"] = now
                    noted.pop("written", None)
                # On a busy node Syncthing finds the last uploads some time after the address has left.
                since_left = max(noted.get("heldAt", 0), left_at(folder)) + 2 * PERIOD
                local = [
                    path
                    for kind, path in changed
                    if kind == "LocalChangeDetected"
                    and is_new(folder, path, max(since_start, since_left), restored(user))
                ]
                if local and is_held is False and noted.get("held") is False:
                    noted["written"] = {"at": now, "names": local[-1:]}
                noted["held"] = is_held
                status = api.ask("db/status", folder=folder)
                noted["lacking"] = {name: lacking_names(api, folder, id) for id, name in peers.items() if id != own}
                note_deletions(noted, status, now)
                # Syncthing scans nothing while it waits for a download from a lost node.
                if is_held and not status.get("state", "").startswith("sync") and (late := find_late(api, folder)):
                    note_late(noted, late, now)
                wake(user, folder, status)
                if status.get("errors") and not status.get("error"):
                    clear_outdated_errors(api, folder)
                if now - since_start > PERIOD and status.get("state") == "idle" and noted.get("lookedAgain") != started:
                    noted["lookedAgain"] = started
                    look_again(api, folder)
        except (OSError, KeyError, ValueError) as error:
            print(f"{user}: {error}", file=sys.stderr)


def note_deletions(noted, status, now):
    """Many files that are gone within ten minutes are worth a word: a script or a person may have meant less.
    Syncthing counts a renamed file as deleted, too, so the number of files must have fallen as well.
    """
    deleted, files = status["globalDeleted"], status["globalFiles"]
    # An earlier version of this program did not note the number of files.
    counts = [each for each in noted.get("counts", []) if now - each[0] < 600 and len(each) == 3]
    counts.append([now, deleted, files])
    gone = max(min(deleted - deleted_then, files_then - files) for _, deleted_then, files_then in counts)
    if gone >= MANY and gone >= files / 10:
        before = noted.get("deleted", {})
        # The last look before any of them was deleted.
        least = min(count for _, count, _ in counts)
        began = max(at for at, count, _ in counts if count == least)
        noted["deleted"] = {"at": before["at"] if now - before.get("at", 0) < 600 else began, "count": gone}
    noted["counts"] = counts


def note_late(noted, late, now):
    """Once, and a minute late, is not much: Syncthing may just have started, or a folder been new.
    What it is not told of again, it will go on to miss.
    """
    again = now - noted.get("late", {}).get("at", 0) < 3600
    noted["late"] = {"at": now, "count": len(late), "names": late[:3], "again": again}


def find_late(api, folder):
    """Files that visitors wrote a look ago, and that Syncthing does not know: it was not told of them.
    It is told here, so they are sent at once.
    """
    end = time.time() - PERIOD
    hidden = ["(", "-name", ".st*", "-o", "-name", ".syncthing.*", ")", "-prune", "-o"]
    recent = ["-type", "f", "-newerct", f"@{end - 4 * PERIOD}", "!", "-newerct", f"@{end}", "-printf", "%T@ %P\\0"]
    found = subprocess.run(["timeout", "20", "find", folder, *hidden, *recent], capture_output=True).stdout
    files = [each.split(" ", 1) for each in os.fsdecode(found).split("\0") if each][:100]
    unknown = [name for changed, name in files if not is_known(api, folder, name, float(changed))]
    if not unknown:
        return []
    try:
        api.ask("db/scan", "POST", limit=20, folder=folder, sub=unknown)
    except TimeoutError:
        pass  # Syncthing continues the scan.
    # What is unknown even then is left out on purpose, such as a database.
    return [name for name in unknown if is_known(api, folder, name, 0)]


def is_known(api, folder, name, changed):
    try:
        local = api.ask("db/file", folder=folder, file=name)["local"]
        seen = datetime.datetime.fromisoformat(
            re.sub(r"\.\d+", "", local["modified"]).replace("Z", "+00:00")
        ).timestamp()
        return not local.get("ignored") and seen >= int(changed)
    except (OSError, KeyError, TypeError, ValueError):
        return False


# ---- The watch, and its messages ----
def wake(user: str, folder: str, status: dict[str, str]) -> None:
    """A disk that was mounted late is examined at a start of the unit, and not copied before."""
    if "marker" in (status.get("error") or "") and marker_of(folder):
        subprocess.run(["runuser", "-u", user, "--", __file__, "guard"])
        if marker_of(folder):
            subprocess.run(["systemctl", "try-restart", "--no-block", f"relais-files@{user}.service"])


def look_again(api, folder):
    """Syncthing misses what is written while it looks through a folder for the first time,
    and does not watch all of it yet. It would find that after an hour.
    """
    try:
        api.ask("db/scan", "POST", limit=1, folder=folder)
    except TimeoutError:
        pass  # Syncthing continues the scan.


def clear_outdated_errors(api: Api, folder: str) -> None:
    from relais_files.errors import find_outdated

    if parents := find_outdated(folder, list_errors(api, folder)):
        try:
            api.ask("db/scan", "POST", limit=1, folder=folder, sub=[] if "" in parents else parents)
        except TimeoutError:
            pass  # Syncthing continues the scan.


def sentence(trouble):
    folder, names = ", ".join(trouble["folders"]), ", ".join(trouble.get("names", []))
    return {
        "stopped": f"{HERE} does not copy {folder}: Syncthing is down there, or does not answer.",
        "new-key": f"{HERE} does not copy {folder}: the other nodes do not know its key.",
        "unconnected": f"{folder} is not copied between {HERE} and {trouble.get('peer')}.",
        "folder-error": f"{folder} on {HERE} is empty or not mounted. Nothing was deleted elsewhere.",
        "not-copied": f"{trouble.get('count')} files of {folder} are not copied to {HERE}: {names}.",
        "not-read": f"{trouble.get('count')} files of {folder} are only on {HERE}, which cannot read them: {names}.",
        "refused-name": f"{trouble.get('count')} files of {folder} are only on {HERE}, and need other names: {names}.",
        "incomplete": (
            f"{trouble.get('peer')} does not have {trouble.get('count')} "
            f"of {trouble.get('items')} files of {folder} yet."
        ),
        "missing": (
            f"{trouble.get('count')} files of {folder} are only on {', '.join(trouble.get('peers', []))}, "
            f"which is down: {names}."
        ),
        "conflicts": f"Files in {folder} were changed on two nodes: {names}.",
        "deleted": f"{trouble.get('count')} files in {folder} were deleted. The other nodes still have them.",
        "held": f"Files of {folder} on {HERE} are not copied until they were compared with another node's.",
        "unflushed": f"A power cut of {HERE} would lose the last 30 s of files in {folder}.",
        "unwatched": f"New files in {folder} may be copied late: {trouble.get('said')}",
        "late": f"{trouble.get('count')} files of {folder} were copied late: {names}.",
        "rows-kept": f"{trouble.get('count')} entries of {folder} are missing on the site. They are in {names}.",
        "store-unmerged": f"{folder}/{names} may lack its last entries before a takeover. {HERE} has kept its copy.",
        "no-snapshot": f"{folder} is not copied: {trouble.get('said')}",
        "rows-away": f"{folder}: what was last written on {trouble.get('peer')} is still on its disk.",
        "written-here": f"Something on {HERE} writes into {folder}, though visitors are on another node: {names}.",
    }[trouble["kind"]]


def tell(troubles, record):
    """What lasts for two looks is told once, and again only after it was gone."""
    seen = {key_of(each): each for each in troubles if each["kind"] not in WITHOUT_ALERT and not each.get("passing")}
    told = record.get("told", {})
    there = members() if seen else []
    for key, trouble in seen.items():
        if told.get(key) != "seen" or (
            trouble["kind"] == "unconnected" and (trouble["peer"] not in there or HERE != min(there))
        ):
            continue
        if os.access(NOTIFY, os.X_OK):
            subprocess.run(
                [
                    "runuser", "-u", "hacluster", "--", NOTIFY, "say",
                    f"{sentence(trouble)} See what to do: relais status",
                ]
            )
        told[key] = "told"
    record["told"] = {key: told.get(key, "seen") for key in seen}


def clean_versions(record):
    """After each day that the machine has run, whatever its clock says."""
    record["looks"] = record.get("looks", 0) + 1
    if record["looks"] % (DAY // PERIOD) == 0:
        for user, _, _ in copies():
            state = f"/var/lib/relais-files/{user}"
            subprocess.run(
                [
                    "runuser", "-u", user, "--", "/usr/local/lib/relais/clean-versions",
                    f"/etc/relais/files/{user}.xml", state,
                ]
            )


def watch():
    record = read_json(RECORD)
    clean_versions(record)
    note_changes(record)
    troubles = state(record)["troubles"]
    note_since(record, troubles)
    tell(troubles, record)
    os.makedirs(os.path.dirname(RECORD), exist_ok=True)
    write_json(RECORD, record)


if __name__ == "__main__":
    task = sys.argv[1] if len(sys.argv) > 1 else ""
    if task == "state":
        print(json.dumps(state(read_json(RECORD))))
    elif task == "watch":
        watch()
    elif task == "guard":
        guard()
    elif task == "caught-up":
        if reason := why_behind():
            print(reason)
            sys.exit(1)
    else:
        sys.exit("relais: state, watch, caught-up, or guard")
