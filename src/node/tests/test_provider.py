"""What the recorded interfaces of the providers do not show."""

import unittest

from relais.provider.api import Response, print_option, read_response
from relais.provider.driver import is_in


class Curl(unittest.TestCase):
    def test_a_secret_stays_one_value_of_its_option(self):
        self.assertEqual(print_option(("user", 'a:b"\\\r\nc')), 'user = "a:b\\"\\\\c"\n')

    def test_the_last_head_counts(self):
        head = "HTTP/2 429 \r\nretry-after: 3\r\n\r\n"
        self.assertEqual(read_response(f"HTTP/1.1 100 Continue\r\n\r\n{head}{{}}", 0), Response(429, head, "{}"))

    def test_half_an_answer_is_none(self):
        output = "HTTP/2 200 \r\n\r\n{\ncurl: (28) Operation timed out\n"
        self.assertEqual(read_response(output, 28), Response(0, "", "Operation timed out"))
        self.assertEqual(read_response("", 0), Response(0, "", "no answer"))


class Networks(unittest.TestCase):
    def test_a_network_may_be_named_by_any_of_its_addresses(self):
        self.assertTrue(is_in("10.0.0.100", "10.0.0.2/24"))
        self.assertTrue(is_in("2001:db8::10", "2001:db8::/64"))

    def test_another_family_or_a_missing_address_has_nothing(self):
        self.assertFalse(is_in("2001:db8::10", "192.0.2.1/64", "0.0.0.0/0", "", "/64"))
