/** A stack that needs 4 s to start, with two workers. Files in /srv/signs of its node steer it. */

/** The image is empty, and gets the host's /usr. */
export const prepareNode = `set -e; mkdir -p /tmp/image/usr /srv/signs; cd /tmp/image
for folder in bin lib lib64; do ln -sfn "usr/$folder" "$folder"; done
podman image exists localhost/empty:1 || tar -c . | podman import -q --change 'ENV PATH=/usr/bin' - localhost/empty:1`;

/** A trial has an overlay there, and always passes. */
const application = (version: number): string => `import http.server, os, socketserver, time
is_real = not any(" /signs overlay " in line and "overlay-containers" in line for line in open("/proc/mounts"))
def wait_while(sign):
    open(f"/signs/{sign}.reached", "w").close()
    while is_real and os.path.exists(f"/signs/{sign}"): time.sleep(0.1)
class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        if self.path == "/slow": wait_while("slow")
        self.wfile.write(open("/code/version", "rb").read())
    def log_message(*_): pass
print("version ${version} starts", "for visitors" if is_real else "as a trial", flush=True)
if is_real and os.path.exists("/signs/ends-${version}"): exit("Error: no settings")
wait_while("waits-${version}")
time.sleep(4)
socketserver.TCPServer.request_queue_size = 128
socketserver.ThreadingTCPServer(("", 8080), Page).serve_forever()
`;

const worker = `read -r version </code/version
trap 'sleep 1; echo "$1 $version stops"; exit' TERM
echo "$1 $version works"
sleep 9999 & wait
`;

const common = 'image: localhost/empty:1, volumes: ["/usr:/usr:ro", /srv/signs:/signs, ./code:/code, files:/files]';

export const stackFiles = (version: number) => ({
  'compose.yaml': `services:
  app: { ${common}, command: python3 /code/app.py, ports: ["80:8080"],
    depends_on: { needed: { condition: service_started }, migrate: { condition: service_completed_successfully } } }
  migrate: { ${common}, command: "true" }
  needed: { ${common}, command: sh /code/worker needed }
  mailer: { ${common}, command: sh /code/worker mailer }
volumes: { files: }
`,
  'code/app.py': application(version),
  'code/worker': worker,
  'code/version': String(version),
});

export const stackFields = 'file: ./compose.yaml, volumes: { /usr: no, /srv/signs: no, ./code: copy, files: sync }';
