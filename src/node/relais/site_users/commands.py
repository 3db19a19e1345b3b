"""site-users set|switch|revoke. Each can be repeated. See docs/decisions/site-users.md

set      stores the settings on stdin; none if that is empty. Sites that are not in them return to www-data. The others
         get their own php-fpm, which still runs as their present account
switch   after the web server has begun to use these: gives files, sessions and PHP to the new account
revoke   after all nodes have switched: former accounts lose their rights in the databases
"""

import fcntl
import os
import signal
import sys
from contextlib import ExitStack, suppress
from pathlib import Path

from relais.contracts.site_users import Login, Settings, Site
from relais.site_users import copies, folders, logins, pools, sessions
from relais.site_users.machine import SHARED, call, update_file
from relais.site_users.pool_files import SHARED_SOCKET
from relais.site_users.state import FINISHED, SETTINGS, State, add_once, parse_settings, read_state
from relais.system.files import read_text
from relais.system.paths import SITE_USERS_LOCK
from relais.system.process import Failed


def main() -> None:
    verbs = {"set": prepare, "switch": switch, "revoke": revoke}
    if len(sys.argv) != 2 or sys.argv[1] not in verbs:
        sys.exit(__doc__)
    os.chdir("/")
    os.umask(0o022)
    os.setgroups([])
    os.environ["LC_ALL"] = "C.UTF-8"
    # A paused php-fpm must not stay so.
    for number in (signal.SIGHUP, signal.SIGTERM):
        signal.signal(number, lambda *_: sys.exit(143))
    # A site that could open the file could hold the lock.
    fcntl.flock(os.open(SITE_USERS_LOCK, os.O_CREAT, 0o600), fcntl.LOCK_EX)
    try:
        if sys.argv[1] == "set":
            _store(sys.stdin.read())
        verbs[sys.argv[1]](parse_settings(read_text(SETTINGS)), read_state())
    except OSError as error:
        sys.exit(str(error))


def _store(text: str) -> None:
    parse_settings(text)
    FINISHED.unlink(missing_ok=True)
    if text:
        update_file(SETTINGS, text)
    else:
        SETTINGS.unlink(missing_ok=True)


# ---- set ----
def prepare(settings: Settings, state: State) -> None:
    _give_back(settings, state)
    for site in settings["sites"]:
        name = site["name"]
        if name in state.sites and state.sites[name]["pool"] and not site["pool"]:
            pools.remove(state.sites[name])
        state.sites[name] = site
        state.runs_as.setdefault(name, SHARED if _is_live(site) else site["user"])
        for folder in site["written"]:
            add_once(state.owners.setdefault(folder, []), SHARED if folders.is_shared(folder) else site["user"])
        # It is closed before its content comes.
        if f"/srv/relais/{name}" in site["closed"]:
            os.makedirs(f"/srv/relais/{name}", exist_ok=True)
    folders.set_access(settings, state)
    pools.provide([(site, state.runs_as[site["name"]]) for site in settings["sites"] if site["pool"]])
    for login in settings["logins"]:
        if server := logins.connect(_key(login)):
            _grant(server, login, state)


def _is_live(site: Site) -> bool:
    confs = (Path(f"/etc/{server}/sites-available/relais-{site['name']}.conf") for server in ("apache2", "nginx"))
    return any(map(folders.is_shared, site["written"])) or any(SHARED_SOCKET in read_text(conf) for conf in confs)


def _give_back(settings: Settings, state: State) -> None:
    users = {site["user"] for site in settings["sites"]}
    for key in sorted(state.grantees.keys() - set(map(_key, settings["logins"]))):
        server = logins.connect(key)
        if server is None:
            print(f"{key}: the server does not run here. Another node has to give {SHARED} its rights.")
            continue
        for former in sorted(set(state.grantees.pop(key)) - {SHARED}):
            server.give_back(former)
            if former in users:
                server.revoke(former, SHARED)
    staying = {site["name"] for site in settings["sites"]}
    leaving = [site for name, site in state.sites.items() if name not in staying]
    dropped = state.owners.keys() - {folder for site in settings["sites"] for folder in site["written"]}
    with copies.stopped(_concerned(dict.fromkeys(dropped, SHARED), state)):
        for site in leaving:
            _switch_site(site, SHARED, sorted(dropped.intersection(site["written"])), state)
        for folder in sorted(dropped):
            _give(folder, SHARED, state)
            _move_copies(folder, SHARED, state)
            del state.owners[folder]
    for site in leaving:
        if site["pool"]:
            pools.remove(site)
        with suppress(OSError):
            os.rmdir(f"/srv/relais/{site['name']}")
        del state.sites[site["name"]]
    state.save()


def _key(login: Login) -> str:
    return f"{login['engine']} {login['database']}"


def _grant(server: logins.Mariadb | logins.Postgresql, login: Login, state: State) -> None:
    user, grantees = login["user"], state.grantees.setdefault(_key(login), [SHARED])
    add_once(grantees, user)
    state.save()
    server.grant(user, login["connections"], [each for each in grantees if each != user])


# ---- switch ----
def switch(settings: Settings, state: State) -> None:
    for login in settings["logins"]:
        server = logins.connect_patiently(_key(login))
        if server is None:
            raise Failed(f"{login['user']} gets no login, because {login['engine']} does not run. See: relais status")
        _grant(server, login, state)
    wanted = {folder: site["user"] for site in settings["sites"] for folder in site["written"]}
    for folder, user in wanted.items():
        for former in _formers(folder, user, state):
            copies.refuse_if_behind(folder, former)
    with copies.stopped(_concerned(wanted, state)):
        for site in settings["sites"]:
            _switch_site(site, site["user"], site["written"], state)
    folders.set_access(settings, state)
    if all(state.grantees[_key(login)] == [login["user"]] for login in settings["logins"]):
        update_file(FINISHED, "")


def _formers(folder: str, user: str, state: State) -> list[str]:
    return [each for each in state.owners.get(folder, []) if each != user and os.path.isdir(folder)]


def _concerned(wanted: dict[str, str], state: State) -> set[str]:
    return {each for path, user in wanted.items() for former in _formers(path, user, state) for each in (former, user)}


def _switch_site(site: Site, user: str, written: list[str], state: State) -> None:
    former, moving = state.runs_as[site["name"]], [folder for folder in written if _formers(folder, user, state)]
    if former == user and not moving:
        return
    # Visitors wait less if the kernel has read the folders before.
    with suppress(Failed):
        call("du", "-s", "--", "/dev/null", *moving)
    with ExitStack() as pause:
        if site["pool"]:
            pools.change_user(site, user)
            pause.enter_context(pools.paused(site))
        for folder in moving:
            _give(folder, user, state)
        if site["pool"] and former != user:
            sessions.hand_over(site["pool"], former, user)
        state.runs_as[site["name"]] = user
        state.save()
    sessions.compare_with_other_nodes()
    for folder in moving:
        _move_copies(folder, user, state)


def _give(folder: str, user: str, state: State) -> None:
    add_once(state.owners[folder], user)
    state.save()
    for former in _formers(folder, user, state):
        folders.give(folder, former, user)


def _move_copies(folder: str, user: str, state: State) -> None:
    for former in _formers(folder, user, state):
        call("sync", "-f", folder)
        copies.hand_over(folder, former, user)
    state.owners[folder] = [user]
    state.save()


# ---- revoke ----
def revoke(settings: Settings, state: State) -> None:
    for login in settings["logins"]:
        key, user = _key(login), login["user"]
        for former in sorted(set(state.grantees[key]) - {user}):
            server = logins.connect_patiently(key)
            if server is None:
                raise Failed(f"{former} keeps its rights, because {login['engine']} does not run. See: relais status")
            server.revoke(former, user)
        state.grantees[key] = [user]
    state.save()
    update_file(FINISHED, "")
