# ---- After a loss. ----
def write_position(folder):
    """
    How far the data of a server go, whether it runs or not: the timeline, and the last commit in its log.
    Of two nodes the greater one has every acknowledged write: a timeline begins only on a node that had all of them.
    """
    programs = server_setting("BIN_DIR")
    logs = sorted(each for each in os.listdir(f"{folder}/pg_wal") if re.fullmatch(r"[0-9A-F]{24}", each))
    newest = [each for each in logs if each[:8] == logs[-1][:8]]
    # Up to there it has all, also where nothing was committed since.
    control = output(f"{programs}/pg_controldata", folder)
    last, start = re.search(r"REDO location:\s*(\S+)\n.*REDO WAL file:\s*(\w+)", control).groups()
    # Without a last file it would read the first one alone. It fails where the log ends.
    words = (
        f"{programs}/pg_waldump",
        "--rmgr=Transaction",
        f"--path={folder}/pg_wal",
        start if start in newest else newest[0],
        newest[-1],
    )
    commit = ""
    with subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as reading:
        for commit in reading.stdout:
            pass
    high, low = (re.search(r"lsn: (\S+),", commit).group(1) if commit else last).split("/")
    return int(newest[0][:8], 16), (int(high, 16) << 32) + int(low, 16)


def position():
    timeline, write = read_fork() or write_position(data_folder())
    print(json.dumps({"timeline": timeline, "write": write}))


def stand_aside():
    """While another node begins again with its data."""
    run("systemctl", "stop", "patroni.service")


def follow():
    run("systemctl", "--no-block", "start", "patroni.service")


def alone():
    """Only when the admin has said that what other nodes have beyond this one's data may be lost,
    or when this one has the newest.
    """
    cluster = Cluster()
    own = json.dumps(read_fork() or write_position(data_folder()))
    for node in cluster.nodes:
        # A node that answers follows this one, and may serve later: it is not given up.
        if node != cluster.own and not cluster.ask("/patroni", node=node):
            cluster.put(f"kept/{node}", own)
    if cluster.stored("initialize"):
        run(
            "runuser", "-u", "postgres", "--", "patronictl", "-c", "/etc/patroni/config.yml", "failover",
            cluster.name,
            "--candidate",
            cluster.own,
            "--force",
            cwd="/",
        )
    else:
        begin_again(cluster)
    wait_until(lambda: look(cluster)["state"] == "ready", 60, "PostgreSQL accepts no writes")


def begin_again(cluster):
    """The arbiter has a new store: Patroni's settings come from its copy beside the data. This node is the first."""
    folder = data_folder()
    run("systemctl", "stop", "patroni.service")
    cluster.store_first("config", json.dumps(read_json(f"{folder}/patroni.dynamic.json") or cluster.settings["shared"]))
    cluster.store_first("initialize", str(own_server().system()))
    run("systemctl", "start", "patroni.service")


def keep():
    """
    Before Patroni starts. A node that was given up by `relais recover` may come back, with rows that no other one has:
    Patroni would take them away, to follow the others. Its data are moved aside first, and it gets a copy.
    A standby can have such rows, too, if the node that went on came from a snapshot.
    """
    settle_upgrade()
    folder = data_folder()
    if not answers(1):
        mark_behind()
    discard_half_copy(folder)
    cluster = Cluster()
    name = f"kept/{cluster.own}"
    try:
        check_generation(cluster, folder, write_position)
        given_up = cluster.stored(name)
    except OSError as error:
        # Patroni could not start either.
        give_up(f"The arbiter does not answer ({error})", journal="")
    if given_up is None:
        return
    # A later timeline: it took over from the node that goes on now, and its rows since then are nowhere else.
    if os.path.exists(f"{folder}/PG_VERSION") and may_have_more(read_fork() or write_position(folder), given_up):
        set_aside(folder)
    # Left there, it would count against this node after it has taken over.
    cluster.remove(name)


# database-copy writes the name of an empty folder there, and deletes the file when the copy is on the disk.
COPY_MARK = "/var/lib/postgresql/relais-copying"


def discard_half_copy(folder: str) -> None:
    """Patroni neither starts a copy that was cut off, nor repeats it. No server has run with it: it has no own rows."""
    try:
        with open(COPY_MARK) as file:
            # After a kill of Patroni alone, the copy still runs, and holds this lock.
            fcntl.flock(file, fcntl.LOCK_EX)
        with open(COPY_MARK) as file:
            marked = file.read().rstrip("\n")
    except FileNotFoundError:
        return
    # A server writes postmaster.opts at its start, and pg_basebackup does not copy that file.
    if marked == folder and os.path.isdir(folder) and not os.path.exists(f"{folder}/postmaster.opts"):
        note("The last copy of the data was cut off: it begins again")
        tablespaces = [link for link in glob.glob(f"{folder}/pg_tblspc/*") if os.path.isdir(link)]
        for each in (*tablespaces, folder):
            # As the owner, who could have put a link there.
            run(*as_postgres("find", f"{each}/", "-mindepth", "1", "-delete"), cwd="/")
        run("sync", "--file-system", folder)
    os.remove(COPY_MARK)


def folder_mb(folder):
    """With tablespaces, to which it has links."""
    return int((output("du", "-smL", folder, limit=600).split() or ["0"])[0])


def set_aside(folder):
    """A new copy wants the same folders, those of tablespaces included."""
    if free_mb() < folder_mb(folder) + ROOM_MB * 10:
        give_up(
            f"This node has rows in {folder} that no other one has, "
            "and no room for a copy of the others' data beside them. Move that folder to another disk.",
            journal="",
        )
    owner = os.stat(folder)
    for link in [f"{folder}/pg_wal", *glob.glob(f"{folder}/pg_tblspc/*")]:
        if os.path.islink(link):
            there = keep_and_replace(os.path.realpath(link), owner)
            os.remove(link)
            os.symlink(there, link)
    kept = keep_and_replace(folder, owner)
    # It is no part of the group any more.
    if os.path.exists(f"{kept}/patroni.dynamic.json"):
        os.remove(f"{kept}/patroni.dynamic.json")
    note(f"The data that this node had before are kept as {kept}")
    return kept


def keep_and_replace(folder, owner):
    """Returns where the folder is from then on."""
    kept = run("/usr/local/lib/relais/set-aside", folder).strip()
    os.mkdir(folder, 0o700)
    os.chown(folder, owner.st_uid, owner.st_gid)
    return kept
