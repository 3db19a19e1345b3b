/** Two stacks and a folder behind one Apache with HTTPS. Story B has a stack behind nginx, through its whole life. */

import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pass } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../../src/extras/lab/choose-engine.ts';
import { hostOfLab } from '../../../src/extras/lab/log-in.ts';
import { writeFiles } from '../../stories/scene.ts';
import { labForTests } from '../../support/lab-for-tests.ts';
import { makeImage } from '../../support/php-image.ts';
import { adminOf, patiently } from '../admin.ts';
import { isAll } from '../extent.ts';
import { openBrowser } from '../packaged/browser.ts';
import { counterFiles, searchFiles } from './two-more-stacks.ts';

const impossible = await realHostsImpossible();
const nodes = ['web1', 'web2'] as const;

const notes = `services:
  app:
    image: localhost/php:1
    command: php -d display_errors=0 -d extension=mysqlnd -d extension=pdo -d extension=pdo_mysql -d post_max_size=64M -q -S 0.0.0.0:8080 -t /pages
    user: "33"
    ports: ["8080:8080"]
    volumes: [files:/files, ./pages:/pages]
  db:
    image: mariadb:11
    environment: { MARIADB_USER: notes, MARIADB_PASSWORD: of-a-test, MARIADB_DATABASE: notes }
volumes: { files: }
`;

const notesPages = (version: string) => ({
  'notes/pages/index.php': `<?php if (is_file('/files/broken')) http_response_code(500); echo '${version}';`,
  'notes/pages/visitor.php': `<?php foreach (['X_FORWARDED_FOR', 'X_REAL_IP', 'X_FORWARDED_PROTO', 'FORWARDED'] as $name) echo $_SERVER["HTTP_$name"] ?? '-', ' ';`,
  'notes/pages/store.php': `<?php $db = new PDO('mysql:host=db;dbname=notes', 'notes', 'of-a-test');
if (isset($_GET['first'])) $db->exec('CREATE TABLE notes (id INT AUTO_INCREMENT PRIMARY KEY)');
$db->exec('INSERT INTO notes VALUES ()');
echo file_put_contents('/files/' . $db->lastInsertId(), file_get_contents('php://input'));`,
  'notes/pages/count.php': `<?php $db = new PDO('mysql:host=db;dbname=notes', 'notes', 'of-a-test');
echo $db->query('SELECT COUNT(*) FROM notes')->fetchColumn(), ' ', count(glob('/files/*'));`,
});

/** It publishes nothing, as a file for Traefik does. After an upgrade, it sends back what it gets. */
const chat = {
  'chat/compose.yaml':
    'services:\n  server: { image: localhost/php:1, command: php /chat.php, volumes: [./chat.php:/chat.php] }\n',
  'chat/chat.php': `<?php $server = stream_socket_server('tcp://0.0.0.0:9000');
while ($client = stream_socket_accept($server, -1)) {
  $isUpgrade = false;
  while (trim($line = (string) fgets($client)) != '') $isUpgrade = $isUpgrade || stripos($line, 'upgrade: websocket') === 0;
  if ($isUpgrade) fwrite($client, "HTTP/1.1 101 Switching Protocols\\r\\nUpgrade: websocket\\r\\nConnection: Upgrade\\r\\n\\r\\n");
  @fwrite($client, $isUpgrade ? 'echo ' . fgets($client) : "HTTP/1.1 200 OK\\r\\nContent-Length: 4\\r\\nConnection: close\\r\\n\\r\\nchat");
  fclose($client);
}`,
};

describe.skipIf(impossible !== undefined).each(isAll ? (['13', '12'] as const) : (['13'] as const))(
  'stacks behind Apache on Debian %s',
  (debian) => {
    const { lab } = labForTests({ name: 'stack-sites', debian, nodes: [...nodes, 'arbiter'], hosts: 'mariadb' });
    const folder = mkdtempSync(path.join(tmpdir(), 'relais-stack-sites-'));
    const { on, relais, run, serving, status, remedyFor } = adminOf(lab, () => folder);
    const addressOf = (host: string): string => hostOfLab(lab(), host).address;
    const ip = (): string => addressOf('arbiter').replace(/\d+$/, '100');
    const ask = (site: string, page = '/', wishes = {}) => openBrowser(ip(), site, 'https')(page, wishes);
    const apply = ['apply', '--yes', '--output', 'plain'];
    const withNotes = (site: string, more = ''): string =>
      `${site}: { compose: { file: ./notes/compose.yaml, volumes: { files: sync, ./pages: copy }${more} } }`;
    const writeFile = (notesSite: string, database = 'mariadb'): void =>
      writeFiles(folder, {
        'relais.yaml': `cluster: stack-sites
nodes: { web1: ${addressOf('web1')}, web2: ${addressOf('web2')} }
arbiter: ${addressOf('arbiter')}
fencing: none
accept: [asynchronous-files:notes, asynchronous-files:memo]
failover: balanced
services:
  web:
    address: [${ip()}/24, "fd00:52::100/64"]
    tls: own
    database: ${database}
    jobs:
      tick: { every: 1 minute, container: chat-server, folder: /tmp, run: echo "it's 100%" >job }
      slow: { at: "02-29 04:00", run: test ! -e /tmp/task || sh /tmp/task, user: root, repeat: yes }
    workers:
      queue:
        user: root
        run: trap 'trap "" TERM; sh /tmp/task; exit 0' TERM; while :; do sleep 1; done
    apache:
      sites:
        www.test: { root: ./www }
        chat.test: { compose: { file: ./chat/compose.yaml, port: server:9000 } }
        ${notesSite}
`,
      });
    const untilGreen = (): Promise<void> =>
      vi.waitFor(async () => expect(await status()).toMatchObject({ verdict: 'green' }), patiently(300_000));

    /** One visitor for each site, all the time. A visitor of notes.test stores a row and a file. @returns what failed */
    const visitedWhile = async (sites: readonly string[], work: () => Promise<unknown>): Promise<readonly string[]> => {
      const failures: string[] = [];
      let isOver = false;
      const visit = async (site: string): Promise<void> => {
        let longestMs = 0;
        while (!isOver) {
          const fromMs = performance.now();
          const asked = ['notes.test', 'search.test'].includes(site)
            ? ask(site, '/store.php', { body: 'note' })
            : ask(site);
          const { status, text } = await asked.catch((error: unknown) => ({ status: 0, text: String(error) }));
          if (status !== 200) failures.push(`${site}: ${status} ${text.slice(0, 100)}`);
          else if (site === 'notes.test') stored += 1;
          longestMs = Math.max(longestMs, performance.now() - fromMs);
          await pass(300);
        }
        process.stderr.write(`${site}: the longest wait was ${(longestMs / 1000).toFixed(1)} s\n`);
      };
      const visits = sites.map(visit);
      try {
        await work();
      } finally {
        isOver = true;
        await Promise.all(visits);
      }
      return failures;
    };
    let stored = 0;
    const all = ['www.test', 'chat.test', 'notes.test'];
    const startOf = async (container: string): Promise<string> =>
      on(await serving(), 'podman inspect -f {{.State.StartedAt}} "$1"', container);
    const startOfChat = (): Promise<string> => startOf('chat-server');
    const move = async (): Promise<void> => {
      const before = await serving();
      await relais('move', 'web', before === 'web1' ? 'web2' : 'web1', '--yes');
      expect(await on(before, 'podman ps -aq')).toBe('');
    };
    /** As an update of its package does. */
    const restartMariadb = async (): Promise<void> => {
      const before = await serving();
      await on(before, 'systemctl --no-block restart mariadb');
      await vi.waitFor(async () => expect(await serving()).not.toBe(before), patiently(180_000));
      await untilGreen();
    };
    /** A job and a worker need a page with a database, later than visitors can be held. */
    const withLongTasks = async (url: string, work: () => Promise<void>): Promise<void> => {
      const node = await serving();
      const task = `while [ -e /run/relais-jobs/web.turn ]; do sleep 0.2; done; sleep 20
curl -sk -m 5 -o /dev/null -w '%{http_code} ' --connect-to ::${ip()}: ${url} >>/tmp/tasks`;
      await on(node, 'rm -f /tmp/tasks; echo "$1" >/tmp/task', task);
      await on(node, 'systemctl start relais-job-web:slow');
      await work();
      expect(await on(node, 'rm /tmp/task; cat /tmp/tasks')).toBe('200 200');
    };

    beforeAll(async () => {
      writeFiles(folder, { 'www/index.html': 'www', 'notes/compose.yaml': notes, ...notesPages('1'), ...chat });
      writeFile(withNotes('notes.test'));
      await Promise.all(nodes.map((node, at) => on(node, `ip address add fd00:52::${at + 1}/64 dev eth0 nodad`)));
      await on('web1', makeImage);
      await relais(...apply);
    }, 1_800_000);
    afterAll(() => rmSync(folder, { recursive: true }));

    it('gives each site by HTTPS, takes a large upload, and has no other way in', async () => {
      expect(await Promise.all(all.map(async (site) => (await ask(site)).text))).toEqual(['www', 'chat', '1']);
      expect((await ask('notes.test', '/store.php?first', { body: Buffer.alloc(40e6) })).text).toBe('40000000');
      stored += 1;
      const inner = await on(await serving(), "podman ps --format '{{.Ports}}'");
      const ports = [...inner.matchAll(/:(\d+)->/g)].map(([, port]) => Number(port));
      expect(ports).toHaveLength(2);
      const isOpen = (host: string, port: number): Promise<boolean> =>
        new Promise((resolve) => {
          const socket = connect({ host, port, timeout: 3000 });
          const end = (result: boolean) => (): void => resolve(Boolean(socket.destroy()) && result);
          socket.once('connect', end(true)).once('error', end(false)).once('timeout', end(false));
        });
      for (const host of [ip(), addressOf(await serving())])
        expect(await Promise.all([443, 8080, 9000, ...ports].map((port) => isOpen(host, port)))).toEqual([
          true,
          false,
          false,
          false,
          false,
        ]);
    });

    it('tells the program the true address of a visitor who claims another, also with IPv6', async () => {
      const spare = (await serving()) === 'web1' ? 1 : 0;
      const claims = [
        'X-Forwarded-For: 192.0.2.99',
        'X-Real-IP: 192.0.2.99',
        'X-Forwarded-Proto: http',
        'Forwarded: for=192.0.2.99',
      ];
      const seenAt = (to: string): Promise<string> =>
        on(
          nodes[spare],
          'curl "$@"',
          '-sSk',
          ...claims.flatMap((each) => ['-H', each]),
          '--connect-to',
          `::${to}:`,
          'https://notes.test/visitor.php',
        );
      const [four, six] = [addressOf(nodes[spare]), `fd00:52::${spare + 1}`];
      expect([await seenAt(ip()), await seenAt('[fd00:52::100]')]).toEqual([
        `${four} ${four} https -`,
        `${six} ${six} https -`,
      ]);
    });

    it('passes a WebSocket on', async () => {
      const request =
        'GET / HTTP/1.1\\r\\nHost: chat.test\\r\\nUpgrade: websocket\\r\\nConnection: Upgrade\\r\\n\\r\\n';
      const talk = `(printf '${request}'; sleep 2; echo hello) | timeout 20 openssl s_client -quiet -servername chat.test -connect "$1:443" 2>/dev/null || :`;
      expect(await on('web1', talk, ip())).toMatch(/^HTTP\/1.1 101 .*echo hello$/s);
    });

    it('gets a new version of one stack, and the other one does not restart', async () => {
      const before = await startOfChat();
      writeFiles(folder, notesPages('2'));
      expect(await visitedWhile(all, () => relais(...apply))).toEqual([]);
      expect([(await ask('notes.test')).text, await startOfChat()]).toEqual(['2', before]);
    });

    it('runs commands in a container, and restarts a stack without a failed request', async () => {
      const odd = `a 'b' "c" $HOME ! \\`;
      expect(await relais('exec', 'notes.test', '--', 'php', '-r', 'echo $argv[1], getmyuid();', odd)).toBe(`${odd}33`);
      expect((await run('exec', '-u', '0', 'chat', 'server', '--', 'dash', '-c', 'exit 7')).exitCode).toBe(7);
      const [before, own] = [await startOfChat(), await startOf('notes-app')];
      expect(await visitedWhile(all, () => relais('restart', 'notes'))).toEqual([]);
      expect([(await startOfChat()) === before, (await startOf('notes-app')) === own]).toEqual([true, false]);
    });

    it('runs a job in its container', async () => {
      expect(
        await vi.waitFor(
          () => relais('exec', 'chat', '--', 'php', '-r', 'exit(readfile("/tmp/job") ? 0 : 1);'),
          patiently(90_000),
        ),
      ).toBe("it's 100%\n");
    });

    it('moves without a failed request, with every row and file', async () => {
      await untilGreen();
      expect(await visitedWhile(all, move)).toEqual([]);
      expect((await ask('notes.test', '/count.php')).text).toBe(`${stored} ${stored}`);
    });

    it('serves until its job and worker have ended, when MariaDB is restarted', async () => {
      await untilGreen();
      expect(await visitedWhile(all, () => withLongTasks('https://notes.test/count.php', restartMariadb))).toEqual([]);
    });

    it('does not wait for a job when the database refuses writes', async () => {
      const node = await serving();
      const task = `until attrd_updater --query --name database-ready | grep -q '"0"'; do sleep 0.5; done
sleep 25; echo finished >/tmp/tasks`;
      await on(node, 'rm -f /tmp/tasks; echo "$1" >/tmp/task; systemctl start relais-job-web:slow', task);
      await on(node, 'mariadb -e "SET GLOBAL read_only=1"');
      await vi.waitFor(
        async () => expect(await on(node, 'ip address show to "$1"', ip())).toBe(''),
        patiently(180_000),
      );
      expect(await on(node, 'mariadb -e "SET GLOBAL read_only=0"; rm /tmp/task; find /tmp/ -name tasks')).toBe('');
      await untilGreen();
    });

    it('names a broken stack, and leaves the other sites where they are', async () => {
      const [node, before] = [await serving(), await startOfChat()];
      const failures = await visitedWhile(['www.test', 'chat.test'], async () => {
        await on(node, 'install -o 33 /dev/null /srv/volumes/notes/files/broken');
        expect(await remedyFor('notes.test at')).toContain('relais logs notes');
        await on(node, 'for turn in 1 2 3; do podman kill notes-app || :; sleep 5; done');
        expect(await relais('logs', 'notes')).toContain('app has ended');
        expect(await relais('logs', 'notes.test:app')).toContain('Development Server');
        await on(node, 'rm /srv/volumes/notes/files/broken');
        await untilGreen();
      });
      expect([failures, await serving(), await startOfChat()]).toEqual([[], node, before]);
    });

    it('does not let a renamed site begin without its files', async () => {
      const allowed = ['--allow', 'stop:notes.test', '--allow', 'stop:compose-notes'];
      writeFile(withNotes('memo.test'));
      const { exitCode, stderr } = await run(...apply, ...allowed);
      expect([exitCode, stderr]).toEqual([1, expect.stringContaining('name: notes')]);
      writeFile(withNotes('memo.test', ', name: notes'));
      await relais(...apply, ...allowed);
      expect((await ask('memo.test', '/count.php')).text).toBe(`${stored} ${stored}`);
    });

    it('keeps the files of a removed stack, and moves a stack without any', async () => {
      writeFile('');
      await relais(...apply, '--allow', 'stop:memo.test', '--allow', 'stop:compose-notes');
      for (const node of nodes) expect(await on(node, 'ls /srv/volumes/notes/files | wc -l')).toBe(String(stored));
      await untilGreen();
      expect(await visitedWhile(['www.test', 'chat.test'], move)).toEqual([]);
    });

    // Debian 12 has no pgvector.
    describe.skipIf(debian === '12')('with PostgreSQL next to MariaDB', () => {
      const more = ['search.test', 'counter.test'];
      const sites = `search.test: { compose: ./search/compose.yaml }
        counter.test: { compose: { file: ./counter/compose.yaml, volumes: { ./pages: copy } } }
        ${withNotes('notes.test')}`;
      const visits = (): Promise<readonly string[]> =>
        Promise.all(more.map(async (site) => (await ask(site, '/visit.php')).text));
      const words = 'été,zèbre 5 Europe/Paris off';

      it('adds it while MariaDB has visitors, and refuses another order', { timeout: 1_800_000 }, async () => {
        writeFile(withNotes('notes.test'));
        await relais(...apply);
        writeFiles(folder, { ...searchFiles('1'), ...counterFiles });
        writeFile(sites, '[postgresql, mariadb]');
        expect(await run('plan')).toMatchObject({
          exitCode: 1,
          stderr: expect.stringContaining('[mariadb, postgresql]'),
        });
        writeFile(sites, '[mariadb, postgresql]');
        expect(await visitedWhile(all, () => relais(...apply))).toEqual([]);
        await untilGreen();
        await relais('plan', '--detailed-exitcode');
      });

      it('has given the database its extension, locale, time zone and scripts', async () => {
        expect((await ask('search.test', '/words.php')).text).toBe(words);
      });

      it('gives each stack a Valkey, with its password', async () => {
        await ask('search.test', '/visit.php');
        expect(await visits()).toEqual(['2', '1']);
        const talk = '$s = fsockopen("cache", 6379); fwrite($s, "GET visits\\r\\n"); echo fgets($s);';
        expect(await relais('exec', 'search', '--', 'php', '-r', talk)).toContain('NOAUTH');
      });

      it('builds one image for both nodes, and again after a change', async () => {
        writeFiles(folder, searchFiles('2'));
        expect(await visitedWhile([...all, ...more], () => relais(...apply))).toEqual([]);
        expect((await ask('search.test')).text).toBe('2\n');
        expect((await ask('search.test', '/left-out.html')).text).not.toBe('not in the image');
        const idOfPin = `podman image inspect -f {{.Id}} "$(grep -o 'localhost/relais-[^"]*' /etc/relais/stacks/search.json)"`;
        const images = await Promise.all(nodes.map((node) => on(node, idOfPin)));
        expect(images).toEqual([expect.stringMatching(/^[0-9a-f]{64}$/), images[0]]);
      });

      it('keeps the containers when a build fails, and shows why', async () => {
        writeFiles(folder, { 'search/Dockerfile': 'FROM localhost/php:1\nRUN echo no such library >&2; exit 3\n' });
        expect(await run(...apply)).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('no such library') });
        writeFiles(folder, searchFiles('2'));
        expect((await ask('search.test')).text).toBe('2\n');
      });

      it('moves both databases and each Valkey after the long tasks, without a failed request, there and back', async () => {
        for (const [cause, ...counts] of [
          [move, '3', '2'],
          [restartMariadb, '4', '3'],
        ] as const) {
          await untilGreen();
          const work = (): Promise<void> => withLongTasks('https://search.test/store.php', cause);
          expect(await visitedWhile([...all, ...more], work)).toEqual([]);
          expect([await visits(), (await ask('search.test', '/words.php')).text]).toEqual([counts, words]);
        }
        expect((await ask('notes.test', '/count.php')).text).toBe(`${stored} ${stored}`);
      });

      it.each(['mariadbd', 'postgres'])(
        'stores rows in both after %s has crashed on the serving node',
        async (server) => {
          await untilGreen();
          const fromMs = performance.now();
          await on(await serving(), 'kill -KILL $(pidof "$1")', server);
          const storedIn = async (site: string): Promise<number> =>
            (await ask(site, '/store.php', { body: 'note' })).status;
          await vi.waitFor(
            async () => expect([await storedIn('notes.test'), await storedIn('search.test')]).toEqual([200, 200]),
            patiently(120_000),
          );
          process.stderr.write(
            `${server}: both store rows after ${Math.round((performance.now() - fromMs) / 1000)} s\n`,
          );
          await untilGreen();
          expect([await storedIn('notes.test'), await storedIn('search.test')]).toEqual([200, 200]);
        },
      );

      it('makes a backup of both', async () => {
        await untilGreen();
        await relais('backup', 'now');
        expect(await relais('backup', 'list')).toMatch(/^(?=.* mariadb )(?=.* postgresql )/s);
      });
    });
  },
);
