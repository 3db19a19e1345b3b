"""The files by which the programs of a node know of each other. All in /run end with a reboot."""

import os

PROGRAMS = "/usr/local/lib/relais"
RUN_PREFIX = "/run/relais-"
# Has the ID of a process while an apply runs.
APPLY_LOCK = "/run/relais/lock"

# ---- Addresses and moves ----
MOVES = "/run/relais-moves"
# SITE.closed pauses the requests of a site.
PAUSED_SITES = "/run/relais-gates"
# A mark for each part whose data are still on another node.
ELSEWHERE = "/run/relais-elsewhere"
# Jobs and workers wait while it exists.
WORK_PAUSED = "/run/relais-work-rests"
JOBS = "/run/relais-jobs"
INGRESS = "/run/relais-door"
INGRESS_CLOSING = "/run/relais-closing"
# The ids and last answers of the providers of rented servers.
PROVIDER = "/run/relais-provider"


def files_elsewhere(folder: str | os.PathLike[str]) -> str:
    """In a move, the address may be here while this folder is still written on another node, or already."""
    return f"{ELSEWHERE}/files{os.fspath(folder).replace('/', ':')}"


def files_step(ip: str, user: str) -> str:
    """How far the hand-over of a user's folders has got."""
    return f"/run/relais-files-step-{ip}-{user}"


def address_started(name: str) -> str:
    return f"/run/relais-address-{name}"


def address_arriving(ip: str) -> str:
    return f"/run/relais-arriving-{ip}"


def address_leaving(resource: str) -> str:
    """While the node sends this address to another one."""
    return f"/run/relais-sends-{resource}"


def address_left(ip: str) -> str:
    """Has the time at which it left."""
    return f"/run/relais-left-{ip}"


# ---- Servers ----
STACKS = "/run/relais-stacks"
STACK_ISOLATION = "/run/stack-isolation"
VISITORS = "/run/relais-visitors"
SITE_USERS_LOCK = "/run/relais-site-users.lock"
# It exists while the servers may not have the stored sizes yet.
SIZES_UNFINISHED = "/run/relais-sizes.unfinished"
# What the other nodes have heard of changes here, and what they have `left`: setup/follow/exchange.py.
SETUP = "/run/relais-setup"
SETUP_CACHE = "/run/relais-setup.json"


def server_state(attribute: str) -> str:
    """The agent ocf:relais:unit writes it. With `.seen` after it, the last result of its health check."""
    return f"/run/relais-{attribute}"


def held_port(port: int | str) -> str:
    """Has content while the visitors of a program wait for it."""
    return f"{STACKS}/.held-{port}"


# ---- Data ----
ANSWERS = "/run/relais-answers"
# A mark for each kind of data in which this node may be behind.
BEHIND = "/run/relais-behind"
CURRENT = "/run/relais-current"
FILES = "/run/relais-files"
SESSIONS = "/run/relais-sessions"
VALKEY = "/run/relais-valkey"
# A folder for each mirrored volume.
VOLUMES = "/run/relais-volumes"
STACK_VALKEYS = "/run/relais-valkeys"
DATABASE = "/run/relais-database"
# The conversion to InnoDB: `.converts` has the ID of its process, and `.left` the tables that it had to leave.
TABLE_CONVERSION = "/run/relais-tables"
GENERATION_LOCK = "/run/relais-generation.lock"
PATRONI_STARTED = "/run/relais-patroni.started"
# For the second database server, in which a backup is tried.
TRIAL_LOCK = "/run/relais-trial.lock"
# Why the nightly backup failed, if its own disk is full or gone.
BACKUP_FAILURE = "/run/relais-backup-failure"


def only_copy_until(folder: str | os.PathLike[str]) -> str:
    """Has a time up to which this node had no file there that the others lacked. Syncthing then gets a new index."""
    return f"{RUN_PREFIX}only-copy{os.fspath(folder).replace('/', ':')}"


def syncthing_socket(user: str) -> str:
    return f"{FILES}/{user}/api.sock"
