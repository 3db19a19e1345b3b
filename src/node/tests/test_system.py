"""Other programs and files."""

import os
import tempfile
import time
import unittest

from relais.system.files import read_json, read_text, write_file
from relais.system.process import Failed, TimedOut, attempt, run, succeeds


class Programs(unittest.TestCase):
    def test_a_failure_has_the_words_of_the_program(self):
        self.assertEqual(run("cat", stdin="é\n"), "é\n")
        self.assertEqual(attempt("sh", "-c", "exit 3").code, 3)
        with self.assertRaisesRegex(Failed, "^no room$"):
            run("sh", "-c", "echo no room >&2; exit 1")
        with self.assertRaisesRegex(Failed, "^no-such-program is not there$"):
            run("no-such-program")
        self.assertFalse(succeeds("no-such-program"))

    def test_a_late_program_is_killed_and_its_children_are_not_awaited(self):
        began = time.monotonic()
        with self.assertRaises(TimedOut):
            run("sh", "-c", "sleep 20; :", limit_s=0.1)
        self.assertLess(time.monotonic() - began, 15)


class Files(unittest.TestCase):
    def test_a_file_keeps_its_bytes_and_leaves_no_draft(self):
        with tempfile.TemporaryDirectory() as folder:
            write_file(f"{folder}/a", b"\xff\r\n", mode=0o640)
            write_file(f"{folder}/b", read_text(f"{folder}/a"))
            with open(f"{folder}/b", "rb") as file:
                self.assertEqual(file.read(), b"\xff\r\n")
            self.assertEqual(os.stat(f"{folder}/a").st_mode & 0o777, 0o640)
            self.assertEqual(sorted(os.listdir(folder)), ["a", "b"])

    def test_a_file_that_cannot_be_read_does_not_count_as_missing(self):
        self.assertEqual(read_json("/nonexistent/a", 7), 7)
        with self.assertRaises(OSError):
            read_text("/")
