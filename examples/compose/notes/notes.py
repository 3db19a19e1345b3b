"""Notes in a database, each with a file. With REDIS_URL, visitors have sessions, and a worker counts the words."""
import html, importlib, os, secrets, sys, urllib.parse, urllib.request
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

URL = urllib.parse.urlsplit(os.environ.get("DATABASE_URL", ""))
ROLE = sys.argv[1] if sys.argv[1:] else "app"
HAS_REDIS = "REDIS_URL" in os.environ and ROLE != "front"
QUEUE = importlib.import_module("redis").Redis.from_url(os.environ["REDIS_URL"]) if HAS_REDIS else None


def sql(text, *values):
    driver = importlib.import_module("pymysql" if URL.scheme == "mysql" else "psycopg2")
    login = {"host": URL.hostname, "user": URL.username, "password": URL.password, "database": URL.path[1:]}
    with closing(driver.connect(**login)) as database, database.cursor() as cursor:
        cursor.execute(text, values)
        rows = cursor.fetchall() if cursor.description else []
        database.commit()
        return rows


class Notes(BaseHTTPRequestHandler):
    def do_GET(self):
        count = 100_000 if self.path == "/?all" else 10
        notes = "".join(f"<li>{html.escape(text)}</li>" for (text,) in sql(f"SELECT text FROM notes LIMIT {count}"))
        session = self.headers.get("Cookie", "").partition("session=")[2] or secrets.token_hex()
        visits = QUEUE.incr(f"visits {session}") if QUEUE and self.path == "/me" else 0
        form = '<form method="post"><input name="text"> <button>Add</button></form>'
        page = f"<title>Notes {os.environ.get('VERSION', '')}</title>{form}<p>{visits} visits<ul>{notes}</ul>"
        self.answer(200, page, f"session={session}")

    def do_POST(self):
        (text,) = urllib.parse.parse_qs(self.rfile.read(int(self.headers["Content-Length"])).decode())["text"]
        sql("INSERT INTO notes (text) VALUES (%s)", text)
        with open(f"/uploads/{urllib.parse.quote(text, safe='')[:100]}.txt", "w") as file:
            file.write(text)
        if QUEUE:
            QUEUE.rpush("new", text)
        self.answer(200, 'Stored. <a href="/">Back</a>')

    def answer(self, status, page, cookie=None):
        self.send_response(status)
        self.send_header("Content-Type", "text/html; charset=utf-8")
        if cookie:
            self.send_header("Set-Cookie", cookie)
        self.end_headers()
        self.wfile.write(page.encode())

    def log_message(self, *words):
        pass


class Front(Notes):
    """Stands for the nginx or Caddy of a real stack."""

    def do_GET(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0))) or None
        asked = urllib.request.Request(f"{sys.argv[2]}{self.path}", body, {"Cookie": self.headers.get("Cookie", "")})
        try:
            with urllib.request.urlopen(asked) as answer:
                self.answer(answer.status, answer.read().decode(), answer.headers["Set-Cookie"])
        except OSError as error:
            self.answer(502, html.escape(str(error)))

    do_POST = do_GET


while ROLE == "worker":
    text = QUEUE.blpop("new")[1].decode()
    sql("UPDATE notes SET words = %s WHERE text = %s", len(text.split()), text)
if ROLE == "app":
    sql("CREATE TABLE IF NOT EXISTS notes (text VARCHAR(200), words INT, id SERIAL PRIMARY KEY)")
ThreadingHTTPServer.request_queue_size = 128
ThreadingHTTPServer(("", 8080), Front if ROLE == "front" else Notes).serve_forever()
