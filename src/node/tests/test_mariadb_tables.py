"""Reads what MariaDB's client prints, and the files of its tables."""

import os
import tempfile
import unittest

from relais.clients.mariadb import find_refusal, is_locked_out
from relais.clients.mariadb_tables import list_unsafe
from relais.mariadb_tools.tables.connection import literal, take_lines, unescape
from relais.mariadb_tools.tables.disk import list_merged


class Client(unittest.TestCase):
    def test_every_byte_passes_unchanged(self):
        value = bytes(range(256)) + b"\\n\\\\0\\\n\\\t"
        printed = value.replace(b"\\", b"\\\\").replace(b"\0", b"\\0").replace(b"\t", b"\\t").replace(b"\n", b"\\n")
        self.assertEqual(literal(os.fsdecode(unescape(printed))), f"X'{value.hex()}'")

    def test_a_line_may_come_in_pieces(self):
        rest = bytearray()
        lines = [take_lines(rest, piece) for piece in (b"a", b"b\r", b"\n\nc", b"", b"\n")]
        self.assertEqual(lines, [[], [], [b"ab\r", b""], [], [b"c"]])

    def test_only_a_refused_account_is_a_reason_for_the_next_one(self):
        errors = ["ERROR 1698 (28000): Access denied", "ERROR 2002 (HY000): Can't connect", "ERROR 1047 (08S01): x", ""]
        self.assertEqual([is_locked_out(find_refusal(each)) for each in errors], [True, False, False, False])


def definition(engine, of_partitions=0, comment=b""):
    return b"\xfe\x01\x0a" + bytes([engine]) + bytes(57) + bytes([of_partitions]) + comment


class Files(unittest.TestCase):
    def test_finds_tables_that_are_not_innodb_and_parts_of_merge_tables(self):
        files = {
            "mysql/db.frm": definition(42),
            "shop/a@002db.frm": definition(9),
            "shop/cache.frm": definition(9, comment=b"relais: local"),
            "shop/good.frm": definition(20, 12),
            "shop/parts.frm": definition(20, 42),
            "shop/view.frm": b"TYPE=VIEW\n" * 9,
            "shop/whole.frm": definition(10),
            "shop/whole.MRG": b"a@002db\n./blog/old\n",
        }
        with tempfile.TemporaryDirectory() as folder:
            for name, content in files.items():
                os.makedirs(os.path.dirname(f"{folder}/{name}"), exist_ok=True)
                with open(f"{folder}/{name}", "wb") as file:
                    file.write(content)
            found = [(each.file, each.engine) for each in list_unsafe(folder)]
            self.assertEqual(found, [("shop/a@002db", "MyISAM"), ("shop/parts", "Aria")])
            self.assertEqual(list_merged(folder), {"shop/a@002db", "blog/old"})
