"""Parts of the program that looks after MariaDB. program.long.test.ts runs the whole of it."""

import io
import os
import tempfile
import unittest
from contextlib import redirect_stderr, redirect_stdout
from importlib import import_module
from itertools import count
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import Mock, patch

from relais.clients.mariadb import Reply
from relais.mariadb import causes, data_folder, server, waiting
from relais.mariadb.server import Status
from relais.mariadb.verbs import VERBS
from relais.mariadb.watch import events, flow_control
from relais.mariadb.watch.resume import find_newest


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def replace(self, module, **names):
        self.enterContext(patch.multiple(module, **names))


class Verbs(Case):
    def test_each_verb_has_its_function(self):
        for module, function, _ in VERBS.values():
            self.assertTrue(callable(getattr(import_module(f"relais.mariadb.{module}"), function)))


class Copy(Case):
    def await_copy(self, megabytes):
        """The copy is complete after an hour."""
        seconds = [0]
        self.replace(
            waiting,
            now=lambda: sum(seconds),
            time=SimpleNamespace(sleep=seconds.append),
            measure_data_mb=lambda: megabytes(sum(seconds)),
            await_upgrade=Mock(),
            output_of=Mock(return_value=""),
            **{name: str(self.folder / name) for name in ("CONFIGURATION", "IS_BEHIND", "REFUSED")},
        )
        with redirect_stdout(io.StringIO()):
            waiting.await_ready(Mock(look=lambda: Status("copying" if sum(seconds) < 3600 else "ready")), 180)

    def test_it_waits_for_a_copy_that_first_deletes_more_than_it_will_have(self):
        self.await_copy(lambda second: 9000 - 180 * second if second < 50 else second)

    def test_it_gives_up_a_copy_that_begins_again_and_again(self):
        with redirect_stderr(io.StringIO()) as errors, self.assertRaises(SystemExit) as end:
            self.await_copy(lambda second: second % 12)
        self.assertEqual(end.exception.code, 1)
        self.assertRegex(errors.getvalue(), r"^copies the data: \d+ MB, after 180 s")


class Events(Case):
    def statements_of(self, work):
        run_sql = Mock(return_value=Reply(True, "0\n"))
        self.replace(
            events,
            run_sql=run_sql,
            now=count(10, 10).__next__,
            folder_of_this_start=lambda: self.folder,
            read_settings=lambda: {"addresses": ["127.0.0.1"]},
            address_arriving=lambda ip: self.folder / ip,
        )
        work()
        return "\n".join(each.args[0] for each in run_sql.call_args_list)

    def test_it_runs_no_events_while_the_address_is_still_arriving(self):
        mark = self.folder / "127.0.0.1"
        mark.touch()
        self.assertIn("event_scheduler=OFF", self.statements_of(lambda: events.Events().keep(is_on=True)))
        self.assertNotIn("event_scheduler=ON", self.statements_of(lambda: events.Events().keep(is_on=False)))
        mark.unlink()
        self.assertIn("event_scheduler=ON", self.statements_of(lambda: events.Events().keep(is_on=False)))

    def test_it_offers_its_events_only_when_there_is_a_table_for_them(self):
        (self.folder / "relais").mkdir()
        (self.folder / "relais/arriving.frm").touch()
        self.assertEqual(self.statements_of(events.offer_events), "")
        (self.folder / "relais/events.frm").touch()
        self.assertIn("INSERT INTO relais.events", self.statements_of(events.offer_events))


class Data(Case):
    def test_it_knows_the_free_room_of_the_disk_without_df(self):
        self.replace(server, folder_of_this_start=lambda: self.folder)
        self.enterContext(patch.dict(os.environ, PATH="/none"))
        disk = os.statvfs(self.folder)
        # Other programs write meanwhile.
        self.assertAlmostEqual(server.read_free_mb() / (disk.f_bavail * disk.f_bsize / 2**20), 1, 1)

    def test_it_finds_databases_whatever_their_names_are_and_none_where_there_is_no_folder(self):
        for name in (b"mysql", b"www@002esh@00f6p", b"\xff"):
            (self.folder / os.fsdecode(name)).mkdir()
            (self.folder / os.fsdecode(name) / "orders.ibd").write_text("order")
        found = [(os.fsencode(name), size) for name, size, _ in data_folder.list_databases(str(self.folder))]
        self.assertEqual(found, [("www.shöp".encode(), 5), (b"\xff", 5)])
        self.assertEqual(data_folder.list_databases(f"{self.folder}/none"), [])

    def test_a_folder_that_can_not_be_read_is_not_empty(self):
        refusal = PermissionError(13, "Permission denied")
        with patch("os.listdir", side_effect=refusal), self.assertRaisesRegex(OSError, "be read: Permission denied"):
            data_folder.list_databases(str(self.folder))

    def test_the_newest_node_is_known_only_if_all_have_a_position_in_one_history(self):
        self.assertEqual(find_newest("a", {"one": "a:9:held", "two": "a:12"}), "two")
        self.assertEqual(find_newest("a", {"two": "a:9", "one": "a:9"}), "one")
        for other in ("", "b:12", "a:-1"):
            self.assertIsNone(find_newest("a", {"one": "a:9", "two": other}))


class FlowControl(Case):
    def test_it_slows_the_others_for_a_queue_that_does_not_shrink_until_that_is_short(self):
        run_sql, seconds = Mock(return_value=Reply(True, "")), [0]
        self.replace(
            flow_control,
            run_sql=run_sql,
            now=lambda: seconds[0],
            this_start=lambda: "start",
            read_options=lambda: "--wsrep_provider_options=gcs.fc_limit=1000000\n",
            read_settings=lambda: {"nodes": ["one", "two", "three", "four"]},
        )
        flow, late = flow_control.FlowControl(Mock()), []
        for at, (seconds[0], queue) in enumerate([(1, 900), (2, 900), (20, 950), (40, 1000), (41, 1100), (42, 50)]):
            late.append(flow.is_catching_up(Status("ready", members=3, position=400 * at, queue=queue)))
        self.assertEqual(late, [True] * 5 + [False])
        self.assertEqual([each.args[0].split()[-1] for each in run_sql.call_args_list[::2]], ["450", "400", "16"])


class Causes(Case):
    def test_it_names_the_holder_of_a_lock_and_a_table_without_a_key(self):
        connections = [
            ["connection", "7", "shop", "shop", "Sleep", "30", ""],
            ["connection", "8", "shop", "shop", "Query", "9", "Updating"],
            ["connection", "9", "blog", "shop", "Query", "6", "Updating"],
            ["connection", "2", "system user", "", "Sleep", "0", "Delete_rows_log_event::find_row(-1)"],
            ["zones", "0", "", "", "", "", ""],
        ]
        applied = [["shop", "log", "12"], ["wsrep_flow_control_active", "true", ""]]
        waits = [["8", "7", "`shop`.`orders`", "31"], ["9", "8", "`shop`.`orders`", "9"]]
        self.replace(causes, query_rows=Mock(side_effect=[connections, applied, [["0", "id"]], waits]))
        found = causes.find_causes()
        self.assertEqual(found["timeZones"], 0)
        self.assertEqual(found["mostConnections"], {"account": "shop", "count": 2, "idle": 1})
        self.assertEqual(
            found["applying"],
            {"database": "shop", "table": "log", "seconds": 12, "holdsUpOthers": True, "keyless": {"counter": "id"}},
        )
        [lock] = found["locks"]
        self.assertEqual([lock[key] for key in ("pid", "table", "ageS", "waitedS")], [7, "shop.orders", 31, 9])
