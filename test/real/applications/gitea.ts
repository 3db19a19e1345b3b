/** Gitea from conda-forge, as a stack: git repositories, SQLite, a bleve index and LevelDB queues in one volume. */
import { pinsOf } from '../../../src/subjects/compose/images.ts';
import { type Application, password, probeOf } from './application.ts';
import { fromCondaForge, makeImage } from './downloads.ts';

const [stack, folder] = ['git', '$copy/data'];
const repository = 'data/gitea-repositories/ann/notes.git';
const url = `http://ann:${password}@git.test`;
const api = `curl -sS --fail-with-body -H "Authorization: token $(cat /root/gitea-token)" http://git.test/api/v1`;

/** The answers to its installer. Gitea adds its secrets to this file, so it is in the volume, as in the official image. */
const settings = `[server]
ROOT_URL = http://git.test/
[database]
DB_TYPE = sqlite3
[security]
INSTALL_LOCK = true
[cron.update_checker]
ENABLED = false
`;

const compose = `services:
  server:
    image: localhost/gitea:1
    user: "1000:1000"
    command: [sh, -c, "mkdir -p /data/custom/conf; [ -e /data/custom/conf/app.ini ] || cat /etc/app.ini >/data/custom/conf/app.ini; exec /opt/bin/gitea web"]
    environment: { GITEA_WORK_DIR: /data, USER: git }
    ports: ["3000:3000"]
    volumes: [data:/data, ./app.ini:/etc/app.ini:ro]
volumes: { data: }
`;

const pushes = probeOf({
  volume: stack,
  name: 'gitea-pushes',
  write: `[ -d .git ] || git clone -q ${url}/ann/notes.git .
if [ $act = delete ]; then rm $key; else echo $value >$key; fi
git add -A; git -c user.name=Ann -c user.email=ann@git.test commit -qm "$act $key"; git push -q`,
  list: `git --git-dir ${folder}/${repository} grep . main -- '[0-9]*' >all; cut -d : -f 2- all`,
});

const issues = probeOf({
  volume: stack,
  name: 'gitea-issues',
  isAppendOnly: true,
  write: `${api}/repos/ann/notes/issues -d title=$key -d body=$value`,
  list: `cp ${folder}/data/gitea.db* .; sqlite3 -separator : gitea.db 'SELECT name, content FROM issue WHERE id > 1'`,
});

export const gitea: Application = {
  name: 'Gitea',
  files: { 'gitea/compose.yaml': compose, 'gitea/app.ini': settings },
  clients: ['git', 'curl'],
  install: async (scene) =>
    makeImage(scene, 'gitea', await fromCondaForge(scene, 'gitea', '1.25.5'), ['git', 'bash', 'coreutils']),
  setUp: async ({ admin }) => {
    const output = await admin.relais(
      ...['exec', 'git', '--', '/opt/bin/gitea', 'admin', 'user', 'create', '--admin', '--access-token'],
      ...['--username', 'ann', '--password', password, '--email', 'ann@git.test'],
    );
    const script = `set -e; echo "$1" >/root/gitea-token
${api}/user/repos --json '{"name": "notes", "auto_init": true}'
${api}/repos/ann/notes/issues -d title=aardvark`;
    await admin.on('client', script, /\b[0-9a-f]{40}\b/.exec(output)?.[0] ?? '');
  },
  probes: [pushes, issues],
  folder,
  volume: stack,
  // The doctor exits with 0 after a failed check.
  check: `git --git-dir ${repository} fsck --full --no-dangling
git --git-dir ${repository} for-each-ref --format '%(refname)' | { ! grep -vx refs/heads/main; }
sqlite3 data/gitea.db 'PRAGMA integrity_check' | { ! grep -vx ok; }
chown -R 1000:1000 .; image=$(podman --log-level error images -q ${pinsOf('git')} | head -n 1)
podman --log-level error run --rm --network none -u 1000 -e USER=git -e GITEA_WORK_DIR=/data -v "$PWD:/data" "$image" \\
  /opt/bin/gitea doctor check --run check-db-version,check-db-consistency,hooks >../doctor
grep -q 'All done' ../doctor; ! grep -E '\\[[WEC]\\]|ERROR|FAIL' ../doctor`,
  fetch: `git clone -q ${url}/ann/notes.git
${api}/repos/ann/notes/issues?q=aardvark | grep -q aardvark || { echo 'the search misses the first issue'; exit 1; }`,
};
