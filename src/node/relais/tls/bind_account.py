"""Registers an ACME account that belongs to an account of the authority's own: RFC 8555, 7.3.4.

uacme takes the key for it as an argument, where every user of the machine can read it. Here it stays in its file.

Parameters: the account's key (P-256, PEM), the file with `KEYID KEY`, the directory's URL, an address for mail or ''.
"""

import base64
import hmac
import json
import re
import sys
from collections.abc import Callable

from relais.system.output import log
from relais.system.process import Failed, attempt

Json = dict[str, object]


def main() -> None:
    try:
        sys.exit(0 if register(*sys.argv[1:]) else 1)
    except (OSError, ValueError) as error:
        sys.exit(str(error))


def register(pem: str, binding: str, directory: str, email: str) -> bool:
    with open(binding, encoding="utf-8") as file:
        key_id, secret, *_ = file.readline().split()
    key = base64.urlsafe_b64decode(f"{secret}==")
    urls = curl("--fail", directory)
    url = find_url(urls, "newAccount")
    point = read_output("openssl", "pkey", "-in", pem, "-pubout", "-outform", "DER")[-64:]
    jwk: Json = {"crv": "P-256", "kty": "EC", "x": encode(point[:32]), "y": encode(point[32:])}
    bound = make_jws({"alg": "HS256", "kid": key_id, "url": url}, jwk, lambda text: hmac.digest(key, text, "sha256"))
    contact = {"contact": [f"mailto:{email}"]} if email else {}
    payload: Json = {"termsOfServiceAgreed": True, **contact, "externalAccountBinding": bound}
    # An authority may refuse a nonce at any time: RFC 8555, 6.5.
    for _attempt in range(5):
        nonce = re.search(r"(?im)^replay-nonce:\s*(\S+)", curl("--head", find_url(urls, "newNonce")))
        if nonce is None:
            raise Failed("The authority gives no nonce.")
        head: Json = {"alg": "ES256", "jwk": jwk, "nonce": nonce[1], "url": url}
        request = to_json(make_jws(head, payload, lambda text: sign(pem, text)))
        kind = "Content-Type: application/jose+json"
        reply = curl("--header", kind, "--data-binary", request, "--write-out", "\n%{http_code}", url)
        if reply.endswith(("\n200", "\n201")):
            return True
        log(reply)
        if "badNonce" not in reply:
            break
    return False


def find_url(directory: str, name: str) -> str:
    try:
        return str(json.loads(directory)[name])
    except (ValueError, LookupError, TypeError):
        raise Failed(f"The authority's directory has no {name}.") from None


def make_jws(head: Json, payload: Json, signer: Callable[[bytes], bytes]) -> Json:
    protected, content = (encode(to_json(each).encode()) for each in (head, payload))
    return {"protected": protected, "payload": content, "signature": encode(signer(f"{protected}.{content}".encode()))}


def sign(pem: str, text: bytes) -> bytes:
    """Returns an ECDSA signature as JWS has it: r and s, 32 bytes each (RFC 7518, 3.4)."""
    der = read_output("openssl", "dgst", "-sha256", "-sign", pem, stdin=text)
    if len(der) < 8:
        raise Failed(f"openssl does not sign with {pem}.")
    r, s = der[4 : 4 + der[3]], der[6 + der[3] :]
    return b"".join(int.from_bytes(number).to_bytes(32) for number in (r, s))


def to_json(value: Json) -> str:
    return json.dumps(value, separators=(",", ":"))


def encode(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def curl(*words: str) -> str:
    """It trusts the same authorities as uacme, and certificates.sh knows its messages."""
    return read_output("curl", "-sS", "--max-time", "20", *words).decode(errors="replace")


def read_output(*words: str, stdin: bytes = b"") -> bytes:
    done = attempt(*words, stdin=stdin)
    if done.error:
        log(done.error)
    return done.stdout
