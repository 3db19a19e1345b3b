"""An account is bound at an authority on the loopback interface."""

import base64
import hmac
import json
import os
import subprocess
import sys
import tempfile
import threading
import unittest
from http.server import BaseHTTPRequestHandler, HTTPServer

SECRET = b"\xfb\xff" * 16


def decode(text):
    return base64.urlsafe_b64decode(text + "==")


def to_der(signature):
    numbers = [int.from_bytes(half) for half in (signature[:32], signature[32:])]
    parts = [number.to_bytes(number.bit_length() // 8 + 1) for number in numbers]
    body = b"".join(bytes([2, len(part)]) + part for part in parts)
    return bytes([0x30, len(body)]) + body


class Authority(BaseHTTPRequestHandler):
    def reply(self, status, body=""):
        self.send_response(status)
        self.send_header("Replay-Nonce", f"nonce-{len(self.server.requests)}")
        self.end_headers()
        self.wfile.write(body.encode())

    def do_GET(self):
        self.reply(200, json.dumps({"newAccount": f"{self.server.url}/account", "newNonce": f"{self.server.url}/n"}))

    def do_HEAD(self):
        self.reply(200)

    def do_POST(self):
        self.server.requests.append(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
        self.reply(*self.server.replies.pop(0))

    def log_message(self, *_):
        pass


class Binding(unittest.TestCase):
    def setUp(self):
        self.folder = self.enterContext(tempfile.TemporaryDirectory())
        self.key = f"{self.folder}/key.pem"
        subprocess.run(["openssl", "ecparam", "-genkey", "-name", "prime256v1", "-out", self.key], check=True)
        with open(f"{self.folder}/binding", "wb") as file:
            file.write(b"kid-1 " + base64.urlsafe_b64encode(SECRET).rstrip(b"=") + b"\n")
        self.server = self.enterContext(HTTPServer(("127.0.0.1", 0), Authority))
        self.server.url, self.server.requests = f"http://127.0.0.1:{self.server.server_port}", []
        threading.Thread(target=self.server.serve_forever, args=(0.05,)).start()
        self.addCleanup(self.server.shutdown)

    def bind(self, *replies):
        self.server.replies = list(replies)
        words = ["tls.bind_account", self.key, f"{self.folder}/binding", self.server.url, "a@example.org"]
        where = {"cwd": os.path.dirname(os.path.dirname(__file__)), "env": {"PATH": os.environ["PATH"]}}
        return subprocess.run([sys.executable, "-Bm", "relais", *words], **where, capture_output=True, check=False)

    def test_signs_with_both_keys_and_asks_again_after_a_refused_nonce(self):
        self.assertEqual(self.bind((400, "badNonce"), (201, "{}")).returncode, 0)
        request = self.server.requests[1]
        head, payload = (json.loads(decode(request[part])) for part in ("protected", "payload"))
        self.assertEqual((head["nonce"], head["url"]), ("nonce-1", f"{self.server.url}/account"))
        self.assertEqual(payload["contact"], ["mailto:a@example.org"])
        bound = payload["externalAccountBinding"]
        self.assertEqual(json.loads(decode(bound["protected"]))["kid"], "kid-1")
        self.assertEqual(json.loads(decode(bound["payload"])), head["jwk"])
        signed = f"{bound['protected']}.{bound['payload']}".encode()
        self.assertEqual(decode(bound["signature"]), hmac.digest(SECRET, signed, "sha256"))
        public = subprocess.check_output(["openssl", "pkey", "-in", self.key, "-pubout", "-outform", "DER"])
        self.assertTrue(public.endswith(b"\4" + decode(head["jwk"]["x"]) + decode(head["jwk"]["y"])))
        with open(f"{self.folder}/signature", "wb") as file:
            file.write(to_der(decode(request["signature"])))
        verify = ["openssl", "dgst", "-sha256", "-prverify", self.key, "-signature", file.name]
        subprocess.check_output(verify, input=f"{request['protected']}.{request['payload']}".encode())

    def test_passes_on_why_the_authority_refuses(self):
        done = self.bind((403, "unauthorized"))
        self.assertEqual((done.returncode, done.stderr), (1, b"unauthorized\n403\n"))
