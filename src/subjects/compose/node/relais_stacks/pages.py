"""Made by relais: asks a container for its page."""

import http.client
import ssl
from urllib.parse import SplitResult

from relais_stacks.programs import Failed


def read_status(page: SplitResult, ip: str, port: int) -> int:
    connection = http.client.HTTPConnection(ip, port, timeout=5)
    if page.scheme == "https":
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        connection = http.client.HTTPSConnection(ip, port, timeout=5, context=context)
    try:
        connection.request("GET", f"{page.path or '/'}?{page.query}".rstrip("?"), headers={"Host": page.netloc})
        return connection.getresponse().status
    except (OSError, http.client.HTTPException) as error:
        raise Failed(str(error)) from error
    finally:
        connection.close()


def ask_page(page: SplitResult, ip: str, port: int) -> int:
    """Returns its status, or 0 without an answer."""
    try:
        return read_status(page, ip, port)
    except Failed:
        return 0
