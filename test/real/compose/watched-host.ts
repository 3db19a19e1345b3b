/** One host with the real program `stack` under systemd and podman, and without a cluster. */
import { entryPoint, modulesFor, packageFolder } from '../../../src/command/node-package.ts';

/** Runs a script of sh as root, which has to succeed. */
export type On = (script: string, ...words: readonly string[]) => Promise<string>;

/** A file /modes/NAME makes it misbehave. Its page is a number that changes with each start. */
const application = `import http.server, os, sys, time
started = str(time.time_ns()).encode()
def mode():
    path = "/modes/" + sys.argv[1]
    return open(path).read().strip() if os.path.exists(path) else ""
class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        if mode() == "deadlock":
            os.unlink("/modes/" + sys.argv[1])
            time.sleep(9999)
        while mode() in ("waits", "computes"):
            until = time.process_time() + (0.05 if mode() == "computes" else 0)
            while time.process_time() < until: pass
            time.sleep(0.5)
        self.send_response(int(mode() or 200))
        self.end_headers()
        self.wfile.write(started)
    def log_message(*_): pass
while mode() == "waits": time.sleep(0.5)
http.server.socketserver.TCPServer.request_queue_size = 128
http.server.socketserver.TCPServer(("", 8080), Page).serve_forever()
`;

/** A network namespace of the host stands for the Internet. It has no route to the containers. */
export const outside = 'http://10.250.0.2:8080/';

/** The image is empty, and gets the host's /usr. */
const prepare = `set -e
mkdir -p /tmp/image/usr /srv/modes; cd /tmp/image
for folder in bin lib lib64; do ln -sfn "usr/$folder" "$folder"; done
podman image exists localhost/empty:1 || tar -c . | podman import -q --change 'ENV PATH=/usr/bin' - localhost/empty:1
id hacluster || useradd --system hacluster
install -m 666 /dev/null /srv/alerts
systemctl is-active outside && exit
systemd-run --unit=outside --service-type=exec unshare --net python3 /usr/local/lib/application outside
pid=$(systemctl show --value --property=MainPID outside)
until grep -q ^python "/proc/$pid/comm"; do sleep 0.1; done
ip link add outside type veth peer name eth0 netns "$pid"
ip address add 10.250.0.1/30 dev outside; ip link set outside up
nsenter --net --target="$pid" sh -c 'ip address add 10.250.0.2/30 dev eth0; ip link set eth0 up'`;

const put = (on: On, file: string, text: string) =>
  on('mkdir -p "$(dirname "$1")" && printf %s "$2" >"$1" && chmod 755 "$1"', file, text);

export const prepareHost = async (on: On): Promise<void> => {
  const files = Object.entries({
    application,
    'relais/stack': entryPoint('compose.command'),
    'relais/notify': '#!/bin/sh\necho "$2" >>/srv/alerts\n',
  });
  for (const [name, text] of files) await put(on, `/usr/local/lib/${name}`, text);
  for (const [name, text] of Object.entries(modulesFor('__main__', 'compose.command')))
    await put(on, `${packageFolder()}/current/${name}`, text);
  await on(prepare);
};

/** @param more replaces parts of its definition */
export const startStack = async (on: On, name: string, port: number, more: object = {}): Promise<void> => {
  const app = {
    ...{ name: 'app', names: ['app'], pin: 'localhost/empty:1', reference: 'localhost/empty:1', environment: {} },
    ...{ command: ['python3', '/usr/local/lib/application', name], options: [], after: {}, restarts: 'always' },
    ports: [{ ip: '127.0.0.1', published: port, target: 8080, protocol: 'tcp' }],
    mounts: [
      { kind: 'node', from: '/usr', to: '/usr', isReadOnly: true },
      { kind: 'node', from: '/srv/modes', to: '/modes', isReadOnly: false },
    ],
  };
  const worker = { ...app, name: 'worker', names: ['worker'], command: ['sleep', '9999'], ports: [] };
  const definition = {
    ...{ format: 1, addresses: ['10.250.0.1'], site: `${name}.test`, page: `http://127.0.0.1:${port}/` },
    ...{ containers: name === 'shop' ? [app, worker] : [app], files: {}, servers: [], ...more },
  };
  await put(on, `/etc/relais/stacks/${name}.json`, JSON.stringify(definition));
  await on(
    'systemd-run --collect --unit="compose-$1" -p KillMode=mixed -p "ExecStopPost=$2 down $1" "$2" run "$1"',
    ...[name, '/usr/local/lib/relais/stack'],
  );
};
