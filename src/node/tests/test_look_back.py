"""What a node keeps of each minute: enough to find a cause, in limited room, and no secret of a visitor."""

import json
import os
import random
import tempfile
import unittest
from unittest import mock

from relais.clients import slow_statements
from relais.clients.slow_statements import SlowStatements, without_values
from relais.freshness import load
from relais.system import look_back
from relais.visitors.logs import read_line
from relais.visitors.look_back import MOST_PATHS, LookBack
from relais.visitors.service import Service

DAY_S = 86_400
NOON = 20_000 * DAY_S + 43_200


class Case(unittest.TestCase):
    def setUp(self):
        self.top = self.enterContext(tempfile.TemporaryDirectory())
        self.folder = f"{self.top}/look-back"
        self.clock = self.enterContext(mock.patch("time.time", return_value=NOON))

    def read(self):
        with open(f"{self.folder}/2024-10-04") as file:
            return [json.loads(line) for line in file.read().split("\n")[1:]]


class Records(Case):
    def test_a_week_is_kept_also_after_a_day_with_a_wrong_clock(self):
        for day in (*range(-20, -3), 900, -3, -2, -1, 0):
            look_back.keep_record({"minute": NOON + day * DAY_S}, self.folder)
        days = sorted(os.listdir(self.folder))
        self.assertEqual((len(days), days[0], days[-1]), (8, "2024-09-27", "2024-10-04"))

    def test_a_day_has_limited_room(self):
        with mock.patch.object(look_back, "MOST_BYTES", 1000):
            for _ in range(100):
                look_back.keep_record({"minute": NOON}, self.folder)
        self.assertEqual(len(self.read()), 45)


class Statements(Case):
    def test_a_statement_keeps_its_tables_and_loses_its_values(self):
        columns = ", ".join(f'"a"."column_{each}"' for each in range(30))
        for engine, statement, kept in (
            ("mariadb", 'SELECT * FROM `t1`\n WHERE b = 0x1F OR a = "x"', "SELECT * FROM `t1` WHERE b = ? OR a = …"),
            ("mariadb", "/* user 7 */ DO SLEEP(2.5)", "DO SLEEP(?)"),
            ("postgresql", f'SELECT {columns} FROM "a" WHERE id = $1', 'SELECT … FROM "a" WHERE id = ?'),
        ):
            self.assertEqual(without_values(statement, engine), kept)

    def test_no_value_and_no_comment_is_kept_however_it_is_quoted_or_cut_off(self):
        chance = random.Random(7)
        both = ("'{}'", "E'{}'", "/* {} */", "/* /*/ {} */ */", "-- {}\n")
        for _ in range(2000):
            engine = chance.choice(("mariadb", "postgresql"))
            forms = (*both, *(('"{}"', "# {}\n") if engine == "mariadb" else ("$${}$$", "$x${}$x$")))
            noise = "".join(chance.choices(("\\'", "''", "`", "$1", " ", "a"), k=chance.randrange(4)))
            words = [chance.choice(forms).format(f"{noise}SECRET"), "4711", "4711.5e3"]
            words += chance.choices(("SELECT", "a1", "=", "(", ")", ",", "FROM", "-", "/"), k=chance.randrange(9))
            chance.shuffle(words)
            statement = " ".join(words)[: chance.randrange(5, 120)]
            self.assertNotRegex(without_values(statement, engine), "SEC|47", statement)

    def test_a_minute_has_its_longest_statements_and_one_without_an_answer_has_no_record(self):
        kept, slow = self.enterContext(mock.patch.object(slow_statements, "keep_record")), SlowStatements("mariadb")
        for seconds in range(1, 30):
            texts = (f"DO SLEEP({seconds})", f"SELECT a{seconds}")
            slow.note([], [{"database": "", "text": it, "seconds": seconds, "waitsForLock": False} for it in texts])
        for self.clock.return_value in (NOON + 60, NOON + 120):
            slow.end_minute()
        [((record,), _)] = kept.call_args_list
        self.assertEqual(
            [(each["text"], each["seconds"]) for each in record["statements"][:3]],
            [("DO SLEEP(?)", 29), ("SELECT a29", 29), ("SELECT a28", 28)],
        )
        self.assertEqual(len(record["statements"]), 5)


def request(path, seconds, status=200):
    return read_line(f"n\ta.test\t{status}\tGET\tunix:/run/php/php-fpm.sock\t{seconds}\t{seconds}\t-\t{path}".encode())


class Visitors(Case):
    def test_a_scanner_hides_neither_the_slow_path_nor_the_one_that_fails(self):
        minute = LookBack(self.folder)
        minute.add(NOON + 5, [(request("/orders//", 30), 2), (request("/pay/", 0.001, 500), 1)])
        for number in range(20):
            minute.add(NOON + 6, [(request(f"/{number}-{each}/", 0.01), 1) for each in range(500)])
            self.assertLessEqual(len(minute.paths), MOST_PATHS)
        minute.save(NOON, {})
        slowest, *others, failing = self.read()[0]["paths"]
        self.assertEqual([slowest[key] for key in ("path", "requests", "beganS")], ["/orders/*", 2, NOON - 25])
        self.assertEqual((failing["path"], failing["failed"], len(others)), ("/pay", 1, 3))

    def test_a_path_that_the_web_server_has_not_cut_is_not_kept(self):
        paths = [request(path, 1).path for path in ("/", "//", "/a/", "/reset/SECRET", "-")]
        self.assertEqual(paths, ["/", "/*", "/a", "", ""])

    def test_visitors_without_a_connection_count_as_refused_and_seconds_with_the_address_as_served(self):
        log = self.enterContext(open(f"{self.top}/error.log", "w", buffering=1))
        settings = {"logs": [], "errorLogs": [log.name], "frontPorts": [], "queues": []}
        service = Service({**settings, "addresses": ["127.0.0.1", "192.0.2.77"]}, self.top, self.top)
        for text in (
            "[alert] 7#7: 768 worker_connections are not enough",
            "[crit] 7#7: accept4() failed (24: Too many open files)",
            "[warn] 7#7: 768 worker_connections are not enough, reusing connections",
            '[error] 7#7: *3 open() "/ [alert] 7#7: 768 worker_connections are not enough',
        ):
            log.write(f"2024/10/04 12:00:00 {text}\n")
        lacks = []
        for second in range(62):
            self.clock.return_value = NOON + second
            service.turn(1000 + second)
            lacks.append(json.loads(service.written["state"]).get("lacksConnections"))
        self.assertEqual((lacks[0], lacks[59], lacks[61]), (True, True, None))
        with open(f"{self.top}/minutes") as file:
            self.assertEqual(file.read(), f"{NOON} 2 0 2 0 0 0 30\n")
        self.assertTrue(self.read()[0]["lacksConnections"])


class Load(Case):
    def test_each_minute_is_recorded_once_and_none_from_before_the_boot(self):
        self.enterContext(mock.patch.multiple(load, FOLDER=self.folder, EARLIER=f"{self.folder}/times"))
        for second, uptime_s, used in ((10, 5, 0), (61, 56, 0), (70, 65, 0), (121, 116, 30e6), (230, 225, 0)):
            self.clock.return_value = NOON + second
            with (
                mock.patch.object(load, "read_machine_time", return_value=("", uptime_s)),
                mock.patch.object(load, "read_processor_times", return_value={"a.service": used, "b.service": 5}),
            ):
                load.record_minute(["The disk is full."])
        first, second = self.read()
        self.assertEqual((first["minute"], first["troubles"], first["busiest"]), (NOON, ["The disk is full."], []))
        self.assertEqual(second["busiest"], [{"unit": "a.service", "percent": 50}])
        self.assertTrue(0 < second["availableMb"] <= second["totalMb"])
