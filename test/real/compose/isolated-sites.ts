/** Two stacks and a PHP site that try to reach each other, and clients of the further ports. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import http from 'node:http';
import { connect } from 'node:net';
import { setTimeout as pass } from 'node:timers/promises';

/** The ports 22, 9000 and 5000/udp answer with its version and the client's address. PUT stores a file, without fsync. */
const application = `import http.server, os, socketserver as s, threading
def answer(request): return f"{os.environ['VERSION']} {request.client_address[0]}".encode()
class Tcp(s.BaseRequestHandler):
    def handle(self): self.request.sendall(answer(self))
class Udp(s.BaseRequestHandler):
    def handle(self): self.request[1].sendto(answer(self), self.client_address)
class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self): self.wfile.write(b"HTTP/1.0 200 OK\\r\\n\\r\\nok")
    def do_PUT(self):
        with open(f"/files{self.path}", "wb") as file: file.write(self.rfile.read(int(self.headers["Content-Length"])))
        self.do_GET()
if os.path.isdir("/files") and not os.path.exists("/files/secret"): open("/files/secret", "w").write("secret")
for server in s.TCPServer(("", 22), Tcp), s.TCPServer(("", 9000), Tcp), s.UDPServer(("", 5000), Udp):
    threading.Thread(target=server.serve_forever).start()
s.ThreadingTCPServer(("", 8080), Page).serve_forever()
`;

const page = `<?php
if (isset($_GET['file'])) echo @file_get_contents($_GET['file']) ? 'open' : 'closed';
elseif (isset($_GET['port'])) echo @stream_socket_client("tcp://$_GET[port]", $code, $why, 5) ? 'open' : 'closed';
else echo 'ok';
`;

export const codeFiles = { 'app.py': application, 'blog/index.php': page };

export const appService = (version: number, user: number, ...volumes: readonly string[]): string => `services:
  app:
    image: localhost/empty:1
    user: "${user}:${user}"
    command: python3 /app.py
    environment: { VERSION: "${version}" }
    ports: ["80:8080", "222:22", "5001:5000/udp"]
    volumes: [${['"/usr:/usr:ro"', '"./app.py:/app.py:ro"', ...volumes].join(', ')}]
`;

export const dataServices = (name: string): string => `  cache: { image: "valkey/valkey:8" }
  db: { image: "postgres:17", environment: { POSTGRES_USER: ${name}, POSTGRES_PASSWORD: secret } }
volumes: { files: }
`;

export const askTcp = (host: string): Promise<string> =>
  connect({ host, port: 222, signal: AbortSignal.timeout(70_000) })
    .toArray()
    .then((parts) => parts.join(''), String);

/** All its packets have one source port, so the nodes track them as one connection. */
export const openUdp = () => {
  const socket = createSocket('udp4').unref();
  return async (host: string): Promise<string> => {
    socket.send('?', 5001, host);
    const [answer, sender] = await once(socket, 'message', { signal: AbortSignal.timeout(1000) });
    return sender.address === host ? String(answer) : `an answer from ${sender.address}`;
  };
};

/** Returns the answers in their order, without repetitions. */
export const answersDuring = async (ask: () => Promise<string>, work: () => Promise<unknown>) => {
  const answers: string[] = [];
  let isOver = false;
  const visit = async (): Promise<void> => {
    for (; !isOver; await pass(300)) answers.push(await ask());
    answers.push(await ask());
  };
  await Promise.all([visit(), work().finally(() => (isOver = true))]);
  return answers.filter((each, at) => each !== answers[at - 1]);
};

/** Larger than a packet of the tunnels. */
const contentOf = (name: string): string => `${name}\n`.repeat(1000);

const put = (host: string, name: string): Promise<boolean> =>
  new Promise((resolve) => {
    const options = { host, method: 'PUT', path: `/${name}`, headers: { host: 'git.test' }, agent: false };
    http
      .request(options, (answer) => resolve(answer.resume().statusCode === 200))
      .setTimeout(70_000, () => resolve(false))
      .on('error', () => resolve(false))
      .end(contentOf(name));
  });

/** Stores files through this address until it is disposed of. */
export const startWriter = (host: string, prefix: string) => {
  const [stored, failed]: [string[], string[]] = [[], []];
  let isOver = false;
  const write = async (): Promise<void> => {
    for (let count = 0; !isOver; count++, await pass(20)) {
      const name = `${prefix}-${count}`;
      ((await put(host, name)) ? stored : failed).push(name);
    }
  };
  void write();
  const stop = (): void => {
    isOver = true;
  };
  return { stored, failed, [Symbol.dispose]: stop };
};

/** sh: prints those of its arguments that are no whole file of `startWriter`. */
export const listLost = `cd /srv/volumes/git/files && python3 -c '
import os, sys
print(*(name for name in sys.argv[1:] if not os.path.exists(name) or open(name).read() != f"{name}\\n" * 1000))' "$@"`;

/** sh: as an admin's firewall that forwards nothing. */
export const reloadFirewall = `nft 'flush ruleset; table inet filter { chain forward { type filter hook forward priority 0; policy drop; }; }'`;
