/** examples/compose-five on hosts, while visitors write: moves, power cuts, new versions, and a registry that is off. */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../../src/extras/lab/choose-engine.ts';
import { hostOfLab } from '../../../src/extras/lab/log-in.ts';
import { powerOff, powerOn } from '../../../src/extras/lab/power.ts';
import { labForTests } from '../../support/lab-for-tests.ts';
import { adminOf, patiently } from '../admin.ts';
import { isAll } from '../extent.ts';
import { askNotes, type NotesWritten, writeNotesWhile } from './notes-visitors.ts';

const impossible = await realHostsImpossible();
const examples = path.join(import.meta.dirname, '../../../examples');
const nodes = ['web1', 'web2'] as const;
const otherThan = (node: string): string => nodes.find((each) => each !== node) ?? '';

const cases = [
  { debian: '13', engine: 'postgresql', hasDocker: false },
  { debian: '12', engine: 'postgresql', hasDocker: true },
  { debian: '13', engine: 'mariadb', hasDocker: true },
] as const;

const install = 'apt-get -qq update && DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends';

describe.skipIf(impossible !== undefined).each(isAll ? cases : cases.slice(0, 1))(
  'containers on Debian $debian with $engine',
  ({ debian, engine, hasDocker }) => {
    const { lab } = labForTests({
      name: 'compose',
      debian,
      nodes: [...nodes, 'arbiter'],
      hosts: engine,
      volumes: true,
    });
    const folder = mkdtempSync(path.join(tmpdir(), 'relais-compose-'));
    const { on, relais, run, serving, status, remedyFor } = adminOf(lab, () => folder);
    const addressOf = (host: string): string => hostOfLab(lab(), host).address;
    const ip = (): string => addressOf('arbiter').replace(/\d+$/, '100');
    const say = (text: string): boolean =>
      process.stderr.write(`Debian ${debian}, ${engine}, load ${Math.round(loadavg()[0] ?? 0)}: ${text}\n`);
    const edit = (file: string, change: (text: string) => string): void =>
      writeFileSync(path.join(folder, file), change(readFileSync(path.join(folder, file), 'utf8')));
    const untilGreen = (): Promise<void> =>
      vi.waitFor(
        async () =>
          expect(
            (await status()).findings.filter(({ severity, code }) => severity !== 'note' && !/-kept$/.test(code)),
          ).toEqual([]),
        patiently(300_000),
      );

    beforeAll(async () => {
      cpSync(path.join(examples, 'compose-five'), folder, { recursive: true });
      const addresses: Readonly<Record<string, string>> = {
        133: addressOf(nodes[0]),
        134: addressOf(nodes[1]),
        139: ip(),
        140: addressOf('arbiter'),
      };
      edit('relais.yaml', (text) =>
        text
          .replaceAll(/192\.168\.78\.(\d+)/g, (_, last: string) => addresses[last] ?? '')
          .replace('database: postgresql', `database: ${engine}`),
      );
      if (engine === 'mariadb')
        edit('compose.yaml', (text) =>
          text
            .replace('postgresql://', 'mysql://')
            .replace('postgres:17', 'mariadb:11')
            .replace('POSTGRES_USER', 'MARIADB_DATABASE: notes, MARIADB_USER')
            .replace('POSTGRES_', 'MARIADB_'),
        );
      const [make, program] = ['make-image.sh', 'notes/notes.py'].map((file) =>
        readFileSync(path.join(examples, 'compose', file), 'utf8'),
      );
      const registry = `${install} docker-registry >/dev/null; sed -i '/^auth:/,/^    path:/d' /etc/docker/registry/config.yml; systemctl enable -q docker-registry; systemctl restart docker-registry`;
      const mirror = `mkdir -p /etc/containers/registries.conf.d
printf '[[registry]]\\nprefix = "docker.io"\\nlocation = "%s:5000"\\ninsecure = true\\n' "$1" >/etc/containers/registries.conf.d/lab.conf`;
      await Promise.all([
        on(nodes[0], 'printf %s "$2" | sh -c "$1"', make ?? '', program ?? ''),
        on('arbiter', registry),
        ...nodes.map((node) => on(node, mirror, addressOf('arbiter'))),
      ]);
      if (hasDocker)
        await Promise.all(
          nodes.map((node) =>
            on(
              node,
              `${install} docker.io iptables $(apt-cache show docker-cli >/dev/null 2>&1 && echo docker-cli) >/dev/null`,
            ),
          ),
        );
      if (hasDocker)
        await on(
          nodes[0],
          'podman save -q localhost/notes:1 | docker load -q && docker run -d --restart always -p 8099:8080 localhost/notes:1 front http://nowhere',
        );
      // The first account of a person often has the number as which an image writes.
      await on(nodes[0], 'id anna || useradd --uid 60900 anna');
      await relais('apply', '--yes', '--output', 'plain');
    }, 3_600_000);
    afterAll(() => rmSync(folder, { recursive: true }));

    const visits = async (): Promise<number> => Number(/(\d+) visits/.exec((await askNotes(ip(), '/me')).page)?.[1]);
    const version = async (): Promise<string | undefined> =>
      /<title>Notes (.*)<\/title>/.exec((await askNotes(ip(), '/')).page)?.[1];

    /** No stored note is lost, and the visitor stays logged in. */
    const losesNothing = async (title: string, work: () => Promise<unknown>): Promise<NotesWritten> => {
      await untilGreen();
      const before = await visits();
      const written = await writeNotesWhile(ip(), () => pause(2000).then(work));
      const { stored, failed, gapMs } = written;
      say(
        `${title}: no note for ${gapMs / 1000} s, ${stored.length} stored, ${failed.length} failed ${JSON.stringify([...new Set(failed)])}`,
      );
      const { page } = await askNotes(ip(), '/?all');
      expect(stored.filter((text) => !page.includes(`<li>${text}</li>`))).toEqual([]);
      expect(await visits()).toBe(before + 1);
      return written;
    };

    /** Pushes a version with one more line of settings to the registry. */
    const publish = (tag: string, change: string): Promise<string> =>
      on(
        nodes[0],
        `podman create -q --name base --network none localhost/notes:1 && podman commit -q --change "$2" base localhost/next &&
podman push -q --tls-verify=false localhost/next "$1" && podman rm base && podman rmi localhost/next`,
        `${addressOf('arbiter')}:5000/example/notes:${tag}`,
        change,
      );
    const choose = (tag: string): void => writeFileSync(path.join(folder, '.env'), `IMAGE=example/notes:${tag}\n`);

    it('serves from one node, and a second apply has nothing to do', async () => {
      expect((await askNotes(ip(), '/', 'two+words')).status).toBe(200);
      expect((await run('plan', '--detailed-exitcode')).exitCode).toBe(0);
      const node = await serving();
      expect(await on(node, 'podman ps --format {{.Names}} | sort')).toBe('web-app\nweb-front\nweb-worker');
      expect(await on(otherThan(node), 'podman ps -aq')).toBe('');
      const ask = engine === 'mariadb' ? 'mariadb -N notes -e' : 'cd /; runuser -u postgres -- psql -At notes -c';
      await vi.waitFor(
        async () => expect(await on(node, `${ask} 'SELECT words FROM notes'`)).toBe('2'),
        patiently(60_000),
      );
    });

    it('moves with all notes and their files', async () => {
      const to = otherThan(await serving());
      const { stored, failed } = await losesNothing('move', () => relais('move', 'web', to, '--yes'));
      expect(failed).toEqual([]);
      const files = await on(to, 'ls /srv/volumes/web/uploads');
      expect(stored.filter((text) => !files.includes(`${text}.txt`))).toEqual([]);
    });

    // Story B has it, too.
    it.runIf(isAll)('gives no visitor a broken version', async () => {
      await publish('broken', 'ENTRYPOINT ["/usr/bin/python3", "-c", "import missing"]');
      choose('broken');
      const { failed } = await losesNothing('broken version', async () => {
        const { exitCode, stderr } = await run('apply', '--yes', '--output', 'plain');
        expect(exitCode, stderr).toBe(1);
        expect(stderr).toContain("No module named 'missing'");
      });
      expect(failed).toEqual([]);
    });

    it('keeps the trial of a broken version away from the real tables and keys, and from other machines', async () => {
      const program = `import os, socket, sys, redis
if 'REDIS_URL' in os.environ:
    redis.Redis.from_url(os.environ['REDIS_URL']).flushall()
    names = {}
    exec(open('/notes.py').read().split('class Notes')[0], names)
    rows = names['sql']('SELECT count(*) > 0 FROM notes')
    names['sql']('UPDATE notes SET text = id')
    print('had rows', bool(rows[0][0]), 'connects', socket.socket().connect_ex(('${addressOf('arbiter')}', 5000)) == 0)
sys.exit(1)`;
      const start = `exec(bytes.fromhex('${Buffer.from(program).toString('hex')}'))`;
      const file = readFileSync(path.join(folder, 'compose.yaml'), 'utf8');
      edit('compose.yaml', (text) => text.replace(/^ {2}app:\n/m, `$&    entrypoint: [python3, -c, "${start}"]\n`));
      const { failed } = await losesNothing('broken version', async () => {
        const { stdout, stderr } = await run('apply', '--yes', '--output', 'plain');
        expect(stdout + stderr).toContain('had rows True connects False');
      });
      expect(failed).toEqual([]);
      edit('compose.yaml', () => file);
      await relais('apply', '--yes', '--output', 'plain');
    });

    it('takes a new version after a backup, and a node that was away gets it before it may take over', async () => {
      await publish('2', 'ENV VERSION=2');
      await publish('3', 'ENV VERSION=3');
      choose('2');
      const backups = async (): Promise<number> =>
        JSON.parse(await relais('backup', 'list', '--output', 'json')).backups.length;
      const before = await backups();
      const { failed } = await losesNothing('new version', () => relais('apply', '--yes', '--output', 'plain'));
      expect(failed).toEqual([]);
      expect([await version(), await backups()]).toEqual(['2', before + 1]);
      const away = otherThan(await serving());
      await powerOff(lab(), away);
      choose('3');
      await vi.waitFor(() => relais('apply', '--yes', '--allow-missing', '--output', 'plain'), patiently(300_000));
      await on('arbiter', 'systemctl disable -q --now docker-registry');
      await powerOn(lab(), away);
      await remedyFor(/has missed the apply.*It serves nothing/);
      await vi.waitFor(() => relais('apply', '--yes', '--output', 'plain'), patiently(300_000));
      expect(await on(otherThan(away), "podman images --format '{{.Repository}}' | grep -c ^localhost/relais-")).toBe(
        '2',
      );
    }, 1_800_000);

    it('takes over after a power cut, while the registry is off', async () => {
      const node = await serving();
      await losesNothing('power cut', () => powerOff(lab(), node));
      expect(await version()).toBe('3');
      await powerOn(lab(), node);
    });

    it('names a container that ends again and again, and an image that a node lacks', async () => {
      await untilGreen();
      const node = await serving();
      const write = 'podman exec -u 0 web-app dash -c "echo order >/usr/lib/order"';
      await vi.waitFor(async () => {
        await on(node, write);
        expect(JSON.stringify((await status()).findings)).toContain('app:/usr/lib');
      }, patiently(120_000));
      await on(node, 'podman exec -u 0 web-app dash -c ": >/usr/lib/order"');
      await on(node, 'for turn in 1 2; do until podman kill web-worker 2>/dev/null; do sleep 1; done; sleep 3; done');
      expect(await remedyFor('The container worker of web has ended')).toContain('relais logs web');
      await on(
        otherThan(node),
        "podman images --format '{{.Repository}}:{{.Tag}}' | grep ^localhost/relais- | xargs podman rmi",
      );
      await remedyFor(`${otherThan(node)} lacks the image`);
      await relais('apply', '--yes', '--output', 'plain');
      await untilGreen();
      if (hasDocker)
        expect(await on('arbiter', 'curl -s -o /dev/null -w %{http_code} "http://$1:8099/"', addressOf(nodes[0]))).toBe(
          '502',
        );
    });
  },
);
