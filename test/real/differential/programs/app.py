"""An application for gunicorn's default workers, which are killed when one request takes 30 seconds."""

import hashlib
import time


def app(environ, start):
    path = environ["PATH_INFO"]
    if path == "/download":
        start("200 OK", [("Content-Length", str(40 << 20))])
        return (bytes([part]) * (1 << 20) for part in range(40))
    if path == "/maintenance":
        start("503 Service Unavailable", [("Retry-After", "3600")])
        return [b"back at noon\n"]
    if path == "/thumbnail":
        time.sleep(0.2)
    body = environ["wsgi.input"].read()
    start("200 OK", [("Content-Type", "text/plain")])
    return [f"{environ['REQUEST_METHOD']} {environ['RAW_URI']} {hashlib.md5(body).hexdigest()}\n".encode()]
