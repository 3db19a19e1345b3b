/** Verdaccio from npm, as a stack: a tarball for each version, and one JSON file that lists them. Its client is npm. */
import { type Application, password, probeOf } from './application.ts';
import { copyToHost, fromNpm, makeImage } from './downloads.ts';

const [stack, folder] = ['npm', '$copy/data'];
const npm = '/opt/node_modules/.bin/npm';

/** Its default file, without the uplink and the audit, which call the internet. */
const settings = `storage: /data/storage
auth: { htpasswd: { file: /data/htpasswd } }
packages: { "**": { access: $all, publish: $authenticated, unpublish: $authenticated } }
log: { type: stdout, format: pretty, level: http }
`;

const compose = `services:
  server:
    image: localhost/verdaccio:1
    user: "1000:1000"
    command: [node, /opt/node_modules/.bin/verdaccio, --config, /etc/verdaccio.yaml, --listen, "0.0.0.0:4873"]
    ports: ["4873:4873"]
    volumes: [data:/data, ./config.yaml:/etc/verdaccio.yaml:ro]
volumes: { data: }
`;

/** `npm adduser` sends the same, but needs a terminal. */
const addUser = `set -e
token=$(curl -fsS -X PUT http://npm.test/-/user/org.couchdb.user:ann --json '{"name": "ann", "password": "${password}"}' |
  node -p 'JSON.parse(fs.readFileSync(0)).token')
printf '%s\\n' registry=http://npm.test/ "//npm.test/:_authToken=$token" update-notifier=false fetch-retries=0 \\
  loglevel=error >/root/.npmrc`;

const printVersions = (text: string): string =>
  `python3 -c 'import json; [print(${text}) for name, one in json.load(open("package.json"))["versions"].items()]'`;

const versions = probeOf({
  volume: stack,
  name: 'verdaccio',
  isAppendOnly: true,
  write: `printf '{"name": "notes", "version": "1.0.%s", "description": "%s"}' $key $value >package.json
${npm} publish --registry http://npm.test/`,
  list: `cd ${folder}/storage/notes; ${printVersions('name[4:] + ":" + one["description"]')}`,
});

export const verdaccio: Application = {
  name: 'Verdaccio',
  files: { 'verdaccio/compose.yaml': compose, 'verdaccio/config.yaml': settings },
  clients: ['nodejs', 'curl'],
  install: async (scene) => {
    await makeImage(scene, 'verdaccio', await fromNpm(scene, 'verdaccio', '6.1'), ['nodejs']);
    await copyToHost(scene, await fromNpm(scene, 'npm', '10'), 'client', '/opt');
  },
  setUp: ({ admin }) => admin.on('client', addUser),
  probes: [versions],
  folder,
  volume: stack,
  // It has no check of its own. This is the one that npm makes of each download.
  check: `cd storage/notes; ${printVersions('one["dist"]["shasum"] + "  notes-" + name + ".tgz"')} | sha1sum --quiet -c`,
  fetch: `${npm} pack --registry http://npm.test/ --cache cache notes`,
};
