# ---- What people had set up on the old machine, and no apply makes ----
SOURCES = ("/etc/apt/keyrings", "/etc/apt/trusted.gpg.d", "/etc/apt/sources.list.d")
# These are copied as a whole, and the next although they are settings of the machine.
WHOLE = ("/etc/letsencrypt", "/etc/ssl/private")
NEEDED = ("/etc/localtime", "/etc/timezone", "/etc/locale.gen", "/etc/mailname", "/etc/postfix/main.cf")
# Its key is in /etc/ssl/private.
NEEDED += ("/etc/ssl/certs/ssl-cert-snakeoil.pem",)
# With this file of relais twin, certbot leaves the certificate to relais.
NEEDED += ("/etc/systemd/system/certbot.service.d/relais.conf",)
ORIGIN = "/var/lib/relais/origin"
CRONTABS = "/var/spool/cron/crontabs"
OF_CRON = re.compile(rf"/etc/crontab|/etc/cron\.\w+/[\w-]+|{CRONTABS}/[^/]+")
# Packages make these, and the database server has its own step.
MADE_HERE = re.compile(r"/etc/(alternatives|rc\w\.d|mysql|apt|systemd/system/[^/]+\.(wants|requires))(/|$)")
# A wrong address or firewall would lock the admin out.
OF_NETWORK = re.compile(r"(?i)network|ifup|dhcp|resolv|cloud-|wg-quick|nftables|netfilter|ufw|firewalld|ssh")
SETS_ADDRESSES = re.compile(r"^Exec\w+=.*\b(ip (-\S+ )*(a|addr|address|r|route|link)|ifconfig|iptables|nft)\b", re.M)


def sources(_):
    """Those of other makers than Debian, with their keys."""
    for path in (each[len(OLD) :] for top in SOURCES for each in paths_in(OLD + top)):
        is_debian = re.search(r"debian\.org|/debian(-security)?/? ", old_text(path)) and "sources.list" in path
        if os.path.isfile(OLD + path) and not os.path.lexists(path) and not is_debian:
            copy_old(path)


@functools.cache
def recorded(*words: str) -> set[str]:
    """Names from the old machine's origin.pl. A backup of an earlier version has none."""
    return set(re.findall(rf"^(?:{'|'.join(words)})\t(.+)", old_text(ORIGIN), re.M))


def is_of_old_machine(path: str) -> bool:
    """A file that was changed after the record is the admin's."""
    return path in recorded("machine", "part") and os.lstat(OLD + path).st_mtime <= os.stat(OLD + ORIGIN).st_mtime


def rebind(path: str, order: dict) -> None:
    """A program that was bound to the old machine's address gets that of this one."""
    if os.path.isfile(path) and not os.path.islink(path) and os.path.isfile(OLD + path):
        change = with_addresses(order.get("bound", order["addresses"]))
        if read_text(path) in (old_text(path), with_addresses(order["addresses"])(old_text(path))):
            copy_old(path, change)


def server(order):
    """Copies what differs in /etc, but for the files that each machine has for itself."""
    if is_done("server"):
        return
    people = [each[0] for uid, each in old_entries("passwd").items() if 1000 <= uid < 60000]
    make_accounts([*people, *users_of_units(["/etc/systemd/system"]), *names_in(OLD + CRONTABS)])
    of_machine, change = re.compile(order["ofMachine"]), with_addresses(order["addresses"])
    made = read_json(f"{OLD}/var/lib/relais/applied.json", {}).get("made", {})
    of_apply = {each.get("path") for each in made.values()}
    for path in (each[len(OLD) :] for each in paths_in(f"{OLD}/etc")):
        is_own = of_machine.fullmatch(path) or MADE_HERE.match(path) or is_of_old_machine(path)
        is_wanted = path in NEEDED or not is_own
        is_later = path.startswith(WHOLE) or OF_CRON.fullmatch(path) or path in of_apply
        if is_wanted and not is_later and differs(path):
            is_text = re.match(r"/etc/((apache2|nginx|haproxy)/|postfix/main\.cf$)", path)
            copy_old(path, change if is_text else None)
    for path in WHOLE:
        copy_old(path)
    # Such as Debian's default site.
    for link in glob.glob("/etc/apache2/*-enabled/*") + glob.glob("/etc/nginx/*-enabled/*"):
        if os.path.isdir(OLD + os.path.dirname(link)) and not os.path.lexists(OLD + link):
            set_aside(link)
    note_done("server")


def differs(path):
    old = OLD + path
    if is_folder(old):
        if not os.path.lexists(path):
            shutil.copytree(old, path, ignore=lambda _, names: names)
            os.chown(path, os.stat(old).st_uid, os.stat(old).st_gid)
            give_to_owners(path, new_numbers())
        return False
    if os.path.islink(old):
        is_made = path.startswith(("/etc/ssl/certs/", "/etc/systemd/"))
        return not is_made and (not os.path.islink(path) or os.readlink(path) != os.readlink(old))
    return os.path.isfile(old) and not (os.path.isfile(path) and filecmp.cmp(old, path, shallow=False))


def jobs(order: dict) -> dict:
    """A job without the condition of relais twin comes back on the first machine only. Returns the admin's units."""
    of_machine, change = re.compile(order["ofMachine"]), with_addresses(order["addresses"])
    files = [each[len(OLD) :] for top in ("/etc", CRONTABS) for each in paths_in(OLD + top)]
    is_condition = re.compile(r"/etc/systemd/system/[^/]+\.d/relais-beside\.conf").fullmatch
    is_job = lambda path: OF_CRON.fullmatch(path) and not of_machine.fullmatch(path) and not is_of_old_machine(path)
    guarded = [path for path in files if (is_job(path) or is_condition(path)) and "only-beside" in old_text(path)]
    if not is_done("jobs"):
        for path in filter(is_job, files) if order["isFirst"] else []:
            if path in about().get("packagedJobs", []) and not os.path.lexists(ROOT + path):
                say(f"leaves out {path}: its package is not installed")
            elif path not in guarded and differs(path):
                copy_old(path)
        for path in guarded:
            copy_old(path, change)
        note_done("jobs")
    is_own = lambda path: os.path.isfile(path) and not os.path.islink(path)
    own = [unit for unit in units_at_boot(order) if is_own(f"/etc/systemd/system/{unit}") and not sets_addresses(unit)]
    is_guarded = lambda timer: f"/etc/systemd/system/{started_by(timer)}.d/relais-beside.conf" in guarded
    units = [unit for unit in own if order["isFirst"] or not unit.endswith(".timer") or is_guarded(unit)]
    return {"hasConditions": bool(guarded), "units": units}


def started_by(timer: str) -> str:
    named = re.findall(r"^Unit=(\S+)", old_text(f"/etc/systemd/system/{timer}"), re.M)
    return [f"{timer.removesuffix('.timer')}.service", *named][-1]


def units_at_boot(order: dict) -> list[str]:
    targets = ("multi-user", "sockets", "timers", "paths")
    wanted = [path for each in targets for path in glob.glob(f"{OLD}/etc/systemd/system/{each}.target.wants/*")]
    names = {os.path.basename(each) for each in wanted if not re.match(order["ofRelais"], os.path.basename(each))}
    is_left_out = lambda unit: OF_NETWORK.search(unit) or is_rehearsal() and acts_for_site(unit)
    return sorted(unit for unit in names if not is_left_out(unit))


def acts_for_site(unit: str) -> bool:
    """Jobs, workers that relais twin has given its condition, and tunnels with the keys of the real machine."""
    has_condition = os.path.exists(f"{OLD}/etc/systemd/system/{unit}.d/relais-beside.conf")
    return has_condition or bool(re.search(r"\.timer$|^(ana)?cron\.|openvpn|strongswan|tailscale", unit))


def runs_jobs(unit: str) -> bool:
    """Timers of packages rotate logs and renew certificates."""
    return unit == "cron.service" or unit.endswith(".timer") and os.path.isfile(f"/etc/systemd/system/{unit}")


def sets_addresses(unit: str) -> bool:
    return bool(SETS_ADDRESSES.search(old_text(f"/etc/systemd/system/{unit}")))


def start(order):
    """Enables the units that started at the old machine's boot. Returns those that fail, or were left out."""
    run("systemctl", "daemon-reload")
    left_out = list(filter(sets_addresses, units_at_boot(order)))
    paused = list(filter(runs_jobs, units_at_boot(order))) if order.get("pausesJobs") else []
    units = [unit for unit in units_at_boot(order) if unit not in left_out + paused]
    units = [unit for unit in units if succeeds("systemctl", "cat", "--", unit)]
    failed = []
    for unit in units:
        # The database runs with its data already. Others have started with the settings of their package.
        verb = "start" if re.match(r"mariadb|postgresql|systemd-|dbus|.*\.(target|socket)$", unit) else "restart"
        is_on = succeeds("systemctl", "--quiet", "enable", "--", unit)
        failed += [] if is_on and subprocess.run(["systemctl", verb, "--", unit]).returncode == 0 else [unit]
    return {"failed": failed, "leftOut": left_out, "paused": paused}
