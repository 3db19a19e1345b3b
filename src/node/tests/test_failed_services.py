"""Which failed services start again when their database answers."""

import json
import unittest
from unittest import mock

from relais.system import failed_services
from relais.system.process import Result


def list_failed(jobs_by_unit):
    """Each unit has failed. The journal has these jobs of it."""
    journal = [{"_PID": "1", "UNIT": unit, "JOB_TYPE": job} for unit, jobs in jobs_by_unit.items() for job in jobs]

    def systemctl(_, verb, *words, **__):
        if verb == "list-units":
            return "".join(f"{unit} loaded failed failed Text\n" for unit in jobs_by_unit)
        return "\n".join(f"Id={unit}\nType=simple\nUnitFileState=enabled\n" for unit in words[2:])

    def journalctl(_, *words, **__):
        # journalctl(1): matches of one field are alternatives, and all fields must match.
        fields = {word.partition("=")[0] for word in words if not word.startswith("-")}
        found = [each for each in journal if all(f"{field}={each[field]}" in words for field in fields)]
        return Result(0, "".join(map(json.dumps, found[-1:] if "--lines=1" in words else found)).encode(), b"")

    with mock.patch.multiple(failed_services, run=systemctl, attempt=journalctl):
        return failed_services.list_failed()


class FailedServices(unittest.TestCase):
    def test_one_that_an_admin_has_stopped_stays_stopped(self):
        jobs = {"crashed.service": ["start", "restart", "start"], "stopped.service": ["start", "stop"]}
        self.assertEqual(list_failed(jobs), ["crashed.service"])

    def test_a_stop_before_its_last_start_does_not_count(self):
        self.assertEqual(list_failed({"app.service": ["start", "stop", "start"]}), ["app.service"])

    def test_one_of_which_the_journal_has_nothing_starts_again(self):
        self.assertEqual(list_failed({"app.service": []}), ["app.service"])
