# ---- The next version, before a visitor gets it ----
def check_next(service: str) -> tuple[Stack, Stack]:
    stack = Stack(service, is_trial=True)
    for each in stack.containers.values():
        check_image(each)
    old = Stack(service)
    check_volumes(old, stack)
    check_owners(old, stack)
    return old, stack


def migrate(service: str, name: str, command: str) -> None:
    from relais_stacks.migrate import run_migration

    old, stack = check_next(service)
    check_database(old.facts.get("account"), stack.facts.get("account"))
    keep_password(old.facts.get("account"), stack.facts)
    run_trial(stack, lambda: sys.exit(run_migration(stack, name, command)))


def try_next(service, *in_file):
    from relais_stacks.new_version import make_backup

    old, stack = check_next(service)
    if in_file and is_stopped(service):
        check_renamed(stack, in_file)
    if not has_containers(old):
        # It may publish other ports.
        stack.hold(True)
        return
    check_database(old.facts.get("account"), stack.facts.get("account"))
    stack = next_to(old)
    # The second engine of a file has its name after that of the program.
    engine = (stack.facts.get("account") or {}).get("engine")
    suffix = f"-{engine}" if os.path.exists(f"{PROGRAMS}/backups-{engine}") else ""
    backups, backup = f"{PROGRAMS}/backups{suffix}", ""
    has_backup = engine and os.path.exists(backups) and "HAS_BACKUP" not in os.environ
    is_live = "isTriedLive" in stack.facts or (engine and not has_backup)
    try:
        prepare_database(stack)
        backup = make_backup(backups) if has_backup else ""
        if not is_live:
            is_live = try_on_copies(next_to(old), backup, suffix) > LONG_START_S and engine
        if is_live:
            run_trial(stack)
    except Failed as why:
        kept = f" If the new one has changed tables, the backup {backup} has them as they were."
        again = "To fetch a corrected image with the same tag, change pulled: under compose:"
        raise Failed(f"{why}\nThe old version keeps running.{kept if is_live and backup else ''} {again}") from why
    if backup:
        succeeds(backups, "passed", backup, service)


# Visitors would get errors while it migrates the real database at its start. So it does that while the old one serves.
LONG_START_S = 45


def next_to(old: Stack) -> Stack:
    from relais_stacks.new_version import prepare_trial

    stack = Stack(old.service, is_trial=True)
    if "overlap" in stack.facts:
        prepare_trial(old, stack)
    keep_password(old.facts.get("account"), stack.facts)
    return stack


def try_on_copies(stack: Stack, backup: str, suffix: str) -> float:
    """Returns the seconds that its start took."""
    from relais_stacks.copies import with_copies

    with with_copies(stack.facts["servers"], backup, suffix) as servers:
        stack.facts["servers"], began = servers, time.monotonic()
        rehearse(stack)
        return time.monotonic() - began


def rehearse(stack: Stack) -> None:
    from relais_stacks.copies import cut_off
    from relais_stacks.new_version import try_page

    def try_alone() -> None:
        stack.set_up()
        with cut_off(stack.service, stack.bridge):
            try:
                try_page(stack)
            finally:
                stack.stop()

    run_trial(stack, None if "isTriedLive" in stack.facts else try_alone)


def run_trial(stack: Stack, instead=None) -> None:
    from relais_stacks.new_version import try_page

    try:
        instead() if instead else try_page(stack)
    finally:
        stack.stop()
        stack.remove()
        succeeds("podman", "network", "rm", stack.network)


def check_volumes(old: Stack, new: Stack) -> None:
    """The name of a volume and its answer are in its path. A program must not begin with an empty folder by mistake."""
    before, copied = folders_of(old, "copied"), folders_of(new, "copied")
    # The cache of a node without visitors is old.
    caches = folders_of(old, "cache") if has_containers(old) else {}
    for path, inner in {**before, **caches}.items():
        following = [each for each in copied if copied[each] == inner and each not in before]
        if path in copied or not has_files(path) or any(map(has_files, following)):
            continue
        if following:
            own = f" && chown -hR --reference={os.path.dirname(following[0])} {following[0]}"
            copy = f"cp -aT {path} {following[0]}{'' if new.facts.get('keepsOwners') else own}"
            remedy = f"mv -T {path} {following[0]}" if path in before else copy
        elif path in before:
            remedy = f"mv -T {path} {path}.old"
        else:
            continue
        raise Failed(
            f"{path} has files, and the new version would not get them. "
            f"To {'keep them' if following else 'go without'}, "
            f"type on the node with the address, and apply again: {remedy}"
        )


def check_owners(old: Stack, new: Stack) -> None:
    """Syncthing could no longer read or replace the files of other users."""
    top, owner = f"/srv/volumes/{new.service}", new.facts.get("owner")
    if not old.facts.get("keepsOwners") or new.facts.get("keepsOwners") or owner is None or not os.path.isdir(top):
        return
    if other := run("find", top, "-ignore_readdir_race", "!", "-uid", str(owner), "-print", "-quit"):
        writer = next((each.name for each in new.containers.values() if each.facts.get("writes")), "SERVICE")
        raise Failed(
            f"{other} does not belong to {owner}, and the new version copies only the files of that user. "
            f"To keep copying all, write under compose: writes-as: {{ {writer}: any }}"
        )


def check_renamed(new: Stack, in_file: tuple[str, ...]) -> None:
    """A stack goes, and a new one has a volume at the same place: it may be the same program, without its files."""
    wanted = {inner for path, inner in folders_of(new, "copied").items() if not has_files(path)}
    for path in sorted(glob.glob(f"{DEFINITIONS}/*.json")):
        name = os.path.basename(path).removesuffix(".json")
        if name in in_file or name.endswith(".next"):
            continue
        for folder, inner in folders_of(Stack(name), "copied").items():
            if inner in wanted and has_files(folder):
                keep = f"write under its compose: name: {name}" if "site" in new.facts else f"call the service {name}"
                raise Failed(
                    f"{folder} has files of the stack {name}, and {new.service} would begin without them. "
                    f"If it is the same program, {keep}\nOtherwise remove {name} first, with an apply of its own."
                )


def folders_of(stack: Stack, kind: str) -> dict[str, str]:
    """Returns for each folder on the node where a container has it."""
    mounts = ((each, mount) for each in stack.containers.values() for mount in each.facts["mounts"])
    return {each.path_of(mount): mount["to"] for each, mount in mounts if mount["kind"] == kind}


def has_files(path: str) -> bool:
    return os.path.isdir(path) and bool(os.listdir(path))


def check_database(old: dict | None, new: dict | None) -> None:
    """Another name would give the program an empty database next to its full one."""
    if not old or not new or old["engine"] != new["engine"] or old["database"] == new["database"]:
        return
    if new["engine"] == "postgresql":
        names = run("runuser", "-u", "postgres", "--", "psql", "-XAtc", "SELECT datname FROM pg_database")
    else:
        client = ("mariadb", "--no-defaults", "--user=mysql")
        names = run("runuser", "-u", "mysql", "--", *client, "-NBe", "SHOW DATABASES")
    if new["database"] not in names.splitlines():
        raise Failed(
            f"The data are in the database {old['database']}, "
            f"and the new version would get the empty {new['database']}. "
            f"Give it the former name again. To begin with an empty one, create it first: CREATE DATABASE"
        )


def keep_password(old: dict | None, facts: dict) -> None:
    """The running version needs its password, so the trial uses that one, too. The real start sets the new one."""
    new = facts.get("account")
    if not old or not new or old["user"] != new["user"] or old["password"] == new["password"]:
        return
    # A login without a password works with any, and sets none.
    if not old["password"] or not new["password"]:
        return
    plain, encoded = (re.escape(each) for each in (new["password"], urllib.parse.quote(new["password"], safe="")))

    def with_former(text: str) -> str:
        """A short password may be the name of the user, too. So only its place shows that it is the password."""
        text = re.sub(f"(?<=:)({plain}|{encoded})(?=@)", lambda _: urllib.parse.quote(old["password"], safe=""), text)
        named = rf"""(?i:(\w*(?:pass|pwd|secret)\w*['"]?\s*(?:=>?|:|,)\s*['"]?)){plain}(?![^\s'";&])"""
        return re.sub(named, lambda found: found[1] + old["password"], text)

    for each in facts["containers"]:
        lines = {name: with_former(f"{name}={value}") for name, value in each["environment"].items()}
        each["environment"].update({name: line.removeprefix(f"{name}=") for name, line in lines.items()})
    for path, text in facts["files"].items():
        facts["files"][path] = old["password"] if text.strip() == new["password"] else with_former(text)
    facts["account"] = {**new, "password": old["password"]}


def check_image(container):
    """Finds what only the image says: folders with data, its user, and whether it is a database server."""
    facts, name = container.facts, container.name
    (image,) = json.loads(run("podman", "image", "inspect", facts["pin"]))
    check_server_files(image["Config"], facts)
    kept = [each["to"] for each in facts["mounts"]]
    kept += [each.split("=")[1].split(":")[0] for each in facts["options"] if each.startswith("--tmpfs=")]
    lost = sorted(
        path for path in map(os.path.normpath, image["Config"].get("Volumes") or {})
        if not any(f"{path}/".startswith(f"{each}/") for each in kept)
    )
    if lost:
        raise Failed(
            f"The image of {name} keeps data in {', '.join(lost)}, and compose.yaml has no volume there. Write under "
            f"compose: volumes: {{ {', '.join(f'{name}:{each}: sync' for each in lost)} }}, or no for a cache."
        )
    user, owner = (image["Config"].get("User") or "").split(":")[0], container.stack.facts.get("owner")
    is_settled = container.asked_user() or container.stack.facts.get("keepsOwners")
    if facts.get("writes") and not is_settled and user.isdigit() and int(user) not in (0, owner):
        raise Failed(f"The image of {name} runs as {user}. Write under compose: writes-as: {{ {name}: {user} }}")


DATABASE_SERVERS = {"postgres": "PostgreSQL", "mariadbd": "MariaDB", "mysqld": "MySQL", "mongod": "MongoDB"}


def check_server_files(config: dict, facts: dict) -> None:
    """The files of a server are copied one by one while it writes them, so the copy would be damaged."""
    from relais_stacks.images import first_words

    command = facts["command"]
    # Official images start their server if they get only options.
    words = first_words(config, facts["options"], [] if command and command[0].startswith("-") else command)
    server = next((DATABASE_SERVERS[each] for each in map(os.path.basename, words[:2]) if each in DATABASE_SERVERS), "")
    variables = {**dict(each.partition("=")[::2] for each in config.get("Env") or []), **facts["environment"]}
    data = [f"{os.path.normpath(each)}/" for each in (*(config.get("Volumes") or {}), variables.get("PGDATA")) if each]
    for mount in (each for each in facts["mounts"] if server and each["kind"] == "copied" and not each["isReadOnly"]):
        if any(each.startswith(f"{mount['to']}/") for each in data):
            raise Failed(
                f"The image of {facts['name']} is {server}, whose files in {mount['to']} would be damaged on the other "
                "node. For PostgreSQL and MariaDB, write their official image in compose.yaml: relais replaces it. "
                "If a takeover may empty this database, set its volume to no."
            )


def overlap(service: str) -> None:
    from relais_stacks.overlap import request_deploy

    sys.exit(request_deploy(Stack(service)))


# ---- For relais restart ----
def await_page(service: str) -> None:
    from relais_stacks.new_version import await_visit

    await_visit(Stack(service))


# ---- For relais status ----
def state():
    """podman itself would take a second of a busy machine."""
    stored = read_json("/var/lib/containers/storage/overlay-images/images.json")
    if stored is None:
        pins = run("podman", "images", "--format={{.Repository}}:{{.Tag}}").split()
    else:
        pins = [name for each in stored for name in each.get("names") or []]
    from relais_stacks.outside import find_outside

    found = {}
    for path in glob.glob(f"{DEFINITIONS}/*.json"):
        service = os.path.basename(path).removesuffix(".json")
        if service.endswith(".next"):
            continue
        failing = {
            name: {"count": count, "said": each["said"]}
            for name, each in (read_json(f"{RUN}/{service}/failures.json") or {}).items()
            if (count := sum(time.monotonic() - at < 120 for at in each["at"])) > 1
        }
        missing = {each["reference"] for each in read_json(path)["containers"] if each["pin"] not in pins}
        is_elsewhere = Stack(service).is_in_docker() and not os.path.exists(f"/var/lib/relais-stacks/{service}.here")
        found[service] = {"missing": sorted(missing), "failing": failing, "isElsewhere": is_elsewhere}
        found[service]["outside"] = find_outside(Stack(service).work)
        health = read_json(f"{RUN}/{service}/health.json") or {"trouble": None, "restarts": []}
        found[service] |= {**health, "restarts": sum(time.monotonic() - at < 3600 for at in health["restarts"])}
    print(json.dumps(found))


VERBS = {"run": keep_running, "down": down, "hold": hold, "try": try_next, "await": await_page, "state": state}
VERBS |= {"expect": expect, "overlap": overlap, "migrate": migrate}
VERBS["prepare"] = lambda service: prepare_database(Stack(service, is_trial=True))
VERBS["stop-workers"] = lambda service: stop_workers(Stack(service))
VERBS["rehearse"] = lambda service: rehearse(Stack(service, is_trial=True))

if __name__ == "__main__":
    if len(sys.argv) < 2 or sys.argv[1] not in VERBS:
        say(f"stack {'|'.join(VERBS)}")
        sys.exit(64)
    if sys.argv[1] in ("try", "migrate", "rehearse"):
        signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
        signal.signal(signal.SIGHUP, lambda *_: sys.exit(129))
    try:
        VERBS[sys.argv[1]](*sys.argv[2:])
    except Failed as failure:
        say(str(failure).strip())
        sys.exit(1)
