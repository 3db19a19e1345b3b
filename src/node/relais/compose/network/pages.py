"""Asks a container for its page."""

import http.client
import ssl
import string
import time
from contextlib import suppress
from urllib.parse import SplitResult, quote

from relais.system.process import Failed


def read_status(page: SplitResult, ip: str, port: int, timeout_s: float = 5) -> int:
    connection = http.client.HTTPConnection(ip, port, timeout=timeout_s)
    if page.scheme == "https":
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        connection = http.client.HTTPSConnection(ip, port, timeout=timeout_s, context=context)
    try:
        target = quote(f"{page.path or '/'}?{page.query}".rstrip("?"), safe=string.punctuation)
        connection.request("GET", target, headers={"Host": page.netloc, "Connection": "close"})
        with connection.getresponse() as response:
            # Programs log an error for an answer that is not read. A stream of events has no end.
            with suppress(OSError, http.client.HTTPException):
                until = time.monotonic() + 1
                while time.monotonic() < until and response.read1(65536):
                    pass
            return response.status
    except (OSError, http.client.HTTPException) as error:
        raise Failed(str(error)) from error
    finally:
        connection.close()


def ask_page(page: SplitResult, ip: str, port: int, timeout_s: float = 5) -> int:
    """Returns its status, or 0 without an answer."""
    try:
        return read_status(page, ip, port, timeout_s)
    except Failed:
        return 0
