"""The node attribute that leads visitors to this node, or away from it."""

import re
import time

from relais.websites.health.check import Check
from relais.websites.health.machine import (
    age_s,
    call,
    find_files,
    first_line,
    log_notice,
    now,
    overwrite,
    read_output,
    read_recent_words,
    set_attribute,
)
from relais.websites.health.options import ERRORS, HEALTHY, SILENT, UNAVAILABLE, UNKNOWN
from relais.websites.health.other_nodes import fails_everywhere, has_error

PHP_PID_FOLDER = "/run/php"


class Readiness:
    def __init__(self, check: Check) -> None:
        self.check, self.options = check, check.options

    def update(self, result: str, lasted_s: float) -> None:
        state_file = self.options.state_file
        state = first_line(state_file)
        # An apply restarts the server. If the apply is cut off, its mark holds for two minutes.
        if (state == "updating" and age_s(state_file) < 120) or result == UNKNOWN:
            return
        if result == HEALTHY:
            # Pacemaker gives up a move half-way when its reason is gone. That would cost visitors more than the move.
            if state == HEALTHY or self.is_address_leaving() or (state == "away" and age_s(state_file) < 10):
                return
            # A page with an excuse for its silence keeps visitors here, but asks for no others.
            if not self.check.has_silent_page() and set_attribute(self.options.attribute, 1):
                overwrite(state_file, f"{HEALTHY}\n")
        # On a node without visitors, it does no harm to report bad pages at once.
        elif state not in ("starting", "away") and not (self.has_visitors() and self.keeps_visitors(result, lasted_s)):
            self.withdraw(f"{result}; its visitors go to another node, if one is ready{self.describe_bad_page()}")

    def withdraw(self, reason: str) -> None:
        overwrite(self.options.state_file, "away\n")
        set_attribute(self.options.attribute, 0)
        log_notice(f"{self.options.unit}: {reason}")

    def withdraw_after_pause(self) -> None:
        """Pacemaker may lack the attributes of the node that serves: docs/decisions/address.md."""
        if not self.has_visitors() and first_line(self.options.state_file) == HEALTHY:
            self.withdraw("this machine was paused, and asks for no visitors for 10 seconds")

    def confirm(self) -> None:
        """Sets the attribute again if the CIB lacks it, or has an older value: see docs/decisions/address.md."""
        name = self.options.attribute
        in_cib = read_output("crm_attribute", "--quiet", "--query", "--lifetime", "reboot", "--name", name).rstrip("\n")
        value = {HEALTHY: 1, "away": 0}.get(first_line(self.options.state_file))
        if in_cib in ("0", "1") and value in (None, int(in_cib)):
            return
        # An attrd that was started again has forgotten the value. An unchanged one is written only by a refresh.
        if value is not None:
            set_attribute(name, value)
        call("attrd_updater", "--refresh")

    def has_visitors(self) -> bool:
        return bool(find_files(self.options.run, "relais-address-"))

    def is_address_leaving(self) -> bool:
        """Whether one is just moving away live. That takes longer if files go with it: see the address agent."""
        return any(age_s(mark) < 300 for mark in find_files(self.options.run, "relais-sends-"))

    def describe_bad_page(self) -> str:
        """For the journal. A query may hold a secret."""
        for page in self.check.pages:
            if page.is_lacking or page.is_bad():
                return f" ({page.url.partition('?')[0]}: {f'HTTP {page.status}' if page.status else 'no answer'})"
        return ""

    # ---- When a move would not help ----
    def keeps_visitors(self, result: str, lasted_s: float) -> bool:
        if result != UNAVAILABLE:
            return result == ERRORS and fails_everywhere(self.options, self.check.pages)
        return (
            (lasted_s < 15 and self.was_restart_of_php())
            or self.answers_new_connections()
            or fails_everywhere(self.options, self.check.pages)
            or (self.is_blocked() and was_blocked_before())
        )

    def was_restart_of_php(self) -> bool:
        """Whether php-fpm restarts, or did at the last bad answer. It is back sooner than a move would be over."""
        jobs = read_output("systemctl", "list-jobs", "--no-legend", "php*-fpm.service", "site-php-*", limit_s=1)
        if re.search(r"\b(?:re)?start\b", jobs):
            return True
        since_bad_s = now() - max(page.bad_at for page in self.check.pages)
        pid_files = [path for path in find_files(PHP_PID_FOLDER, "php") if path.endswith("-fpm.pid")]
        return any(age_s(path) < 2 + since_bad_s for path in pid_files)

    def answers_new_connections(self) -> bool:
        """A connection stays with one process of Apache. WebSockets may take all its threads, while others serve."""
        bad = [page for page in self.check.pages if page.is_bad() or page.was_just_bad()]
        return (
            self.check.is_listening_apache()
            and bool(bad)
            and not any(page.was_just_bad() and page.bad_result != SILENT for page in bad)
            and not any(has_error(self.options, "127.0.0.1", page) for page in bad)
        )

    def is_blocked(self) -> bool:
        """Whether all bad pages wait for PHP's workers, which scripts hold."""
        sites = read_recent_words(self.options.blocked_file)
        return bool(sites) and all(page.site in sites for page in self.check.pages if page.is_bad())


def was_blocked_before() -> bool:
    """One move shows whether the node was the reason. Notes this time for all nodes, and counts half an hour."""
    before = read_output("attrd_updater", "--name", "relais-blocked", "--query", "--all")
    call("attrd_updater", "--private", "--name", "relais-blocked", "--update", str(int(time.time())))
    return any(abs(int(time.time()) - int(each)) < 1800 for each in re.findall(r'value="([0-9]+)"', before))
