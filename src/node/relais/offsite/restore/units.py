"""The commands jobs and start: the admin's cron jobs and units."""

import glob
import os
import re

from relais.contracts.restore import Jobs, JobsOrder, Started, StartOrder
from relais.offsite.programs import call, succeeds_soon
from relais.offsite.restore.old_files import copy_old, differs, with_addresses
from relais.offsite.restore.old_machine import OLD, is_of_old_machine, old_paths, old_text, read_about
from relais.offsite.restore.progress import is_done, is_rehearsal, note_done
from relais.offsite.state import ROOT
from relais.system.output import report
from relais.system.process import start

UNITS = "/etc/systemd/system"
CRONTABS = "/var/spool/cron/crontabs"
OF_CRON = re.compile(rf"/etc/crontab|/etc/cron\.\w+/[\w-]+|{CRONTABS}/[^/]+")
CONDITION = re.compile(rf"{UNITS}/[^/]+\.d/relais-beside\.conf")
# A wrong address or firewall would lock the admin out.
OF_NETWORK = re.compile(r"(?i)network|ifup|dhcp|resolv|cloud-|wg-quick|nftables|netfilter|ufw|firewalld|ssh")
SETS_ADDRESSES = re.compile(r"^Exec\w+=.*\b(ip (-\S+ )*(a|addr|address|r|route|link)|ifconfig|iptables|nft)\b", re.M)


def restore_jobs(order: JobsOrder) -> Jobs:
    """A job without the condition of relais twin comes back on the first machine only. Returns the admin's units."""
    of_machine, change = re.compile(order["ofMachine"]), with_addresses(order["addresses"])
    files = [each for top in ("/etc", CRONTABS) for each in old_paths(top)]

    def is_job(path: str) -> bool:
        return bool(OF_CRON.fullmatch(path)) and not of_machine.fullmatch(path) and not is_of_old_machine(path)

    def is_guarded(timer: str) -> bool:
        return f"{UNITS}/{started_by(timer)}.d/relais-beside.conf" in guarded

    guarded: list[str] = [
        path for path in files if (is_job(path) or CONDITION.fullmatch(path)) and "only-beside" in old_text(path)
    ]
    if not is_done("jobs"):
        for path in filter(is_job, files if order["isFirst"] else []):
            if path in read_about().get("packagedJobs", []) and not os.path.lexists(ROOT + path):
                report(f"leaves out {path}: its package is not installed")
            elif path not in guarded and differs(path):
                copy_old(path)
        for path in guarded:
            copy_old(path, change)
        note_done("jobs")
    own = [unit for unit in units_at_boot(order["ofRelais"]) if is_of_admin(unit) and not sets_addresses(unit)]
    units = [unit for unit in own if order["isFirst"] or not unit.endswith(".timer") or is_guarded(unit)]
    return {"hasConditions": bool(guarded), "units": units}


def start_units(order: StartOrder) -> Started:
    """Enables the units that started at the old machine's boot. Returns those that fail, or were left out."""
    call("systemctl", "daemon-reload")
    at_boot = units_at_boot(order["ofRelais"])
    left_out = list(filter(sets_addresses, at_boot))
    paused = list(filter(runs_jobs, at_boot)) if order["pausesJobs"] else []
    units = [unit for unit in at_boot if unit not in left_out + paused]
    units = [unit for unit in units if succeeds_soon("systemctl", "cat", "--", unit)]
    failed = []
    for unit in units:
        # The database runs with its data already. Others have started with the settings of their package.
        verb = "start" if re.match(r"mariadb|postgresql|systemd-|dbus|.*\.(target|socket)$", unit) else "restart"
        is_on = succeeds_soon("systemctl", "--quiet", "enable", "--", unit)
        if not is_on or start("systemctl", verb, "--", unit).wait() != 0:
            failed.append(unit)
    return {"failed": failed, "leftOut": left_out, "paused": paused}


def units_at_boot(of_relais: str) -> list[str]:
    targets = ("multi-user", "sockets", "timers", "paths")
    wanted = [path for each in targets for path in glob.glob(f"{OLD}{UNITS}/{each}.target.wants/*")]
    names = {os.path.basename(each) for each in wanted if not re.match(of_relais, os.path.basename(each))}
    return sorted(unit for unit in names if not (OF_NETWORK.search(unit) or (is_rehearsal() and acts_for_site(unit))))


def is_of_admin(unit: str) -> bool:
    return os.path.isfile(f"{UNITS}/{unit}") and not os.path.islink(f"{UNITS}/{unit}")


def started_by(timer: str) -> str:
    named: list[str] = re.findall(r"^Unit=(\S+)", old_text(f"{UNITS}/{timer}"), re.M)
    return named[-1] if named else f"{timer.removesuffix('.timer')}.service"


def acts_for_site(unit: str) -> bool:
    """Jobs, workers that relais twin has given its condition, and tunnels with the keys of the real machine."""
    has_condition = os.path.exists(f"{OLD}{UNITS}/{unit}.d/relais-beside.conf")
    return has_condition or bool(re.search(r"\.timer$|^(ana)?cron\.|openvpn|strongswan|tailscale", unit))


def runs_jobs(unit: str) -> bool:
    """Timers of packages rotate logs and renew certificates."""
    return unit == "cron.service" or (unit.endswith(".timer") and os.path.isfile(f"{UNITS}/{unit}"))


def sets_addresses(unit: str) -> bool:
    return bool(SETS_ADDRESSES.search(old_text(f"{UNITS}/{unit}")))
