/** Data that earlier versions have stored come back whole on hosts. test/release/left/README.md describes the samples. */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { hostOfLab, runOn } from '../../src/extras/lab/log-in.ts';
import { makeStoreAccount, storeHome } from '../../src/subjects/offsite/arbiter-store.ts';
import { labForTests } from '../support/lab-for-tests.ts';
import { inCopy } from '../support/probes/mirrored.ts';
import { adminOf, patiently } from './admin.ts';
import { prepareNode } from './compose/overlap-site.ts';
import { openBrowser } from './packaged/browser.ts';
import { runRelais } from './run-relais.ts';

const impossible = await realHostsImpossible();

const left = path.join(import.meta.dirname, '../release/left');
const nodes = ['one', 'two'];
const oldNetwork = '10.213.0';
const sessionOfAda = 'b1a6eaedb5e18e518c7b5c79476f9524';
const orders = ['tea', 'crème brûlée', 'jam'];

const queries = {
  mariadb: 'mariadb --default-character-set=utf8mb4 -NB shop -e "$1"',
  postgresql: 'cd /; runuser -u postgres -- psql -XAt shop -c "$1"',
};
const asClerk = {
  mariadb: 'mariadb -NB -uclerk -psecret shop -e "$1"',
  postgresql: 'PGPASSWORD=secret psql -XAt -h 127.0.0.1 -U clerk shop -c "$1"',
};

/** A node knows the marker of a folder by its inode and time of birth, and would take an unpacked one for a restored disk. */
const asOnSameDisk = `set -e; chown -R valkey: /var/lib/valkey
for file in /var/lib/relais-files/*/markers.json; do
  sed -i -E "s/[0-9]+ [0-9]+/$(stat -c '%i %W' "$(cut -d '"' -f 2 "$file")/.stfolder")/" "$file"
done`;

/** A lab with an admin's folder, and the cases that hold however the shop of 100ab147 has come there. */
const shopIn = (name: string, engine: keyof typeof queries) => {
  const { lab } = labForTests({
    name,
    nodes: [...nodes, 'arbiter'],
    hosts: 'both-databases-and-volumes',
    volumes: true,
  });
  const top = mkdtempSync(path.join(tmpdir(), 'relais-stored-'));
  const folder = path.join(top, 'shop');
  const { on, relais, status } = adminOf(lab, () => folder);
  const addressOf = (host: string): string => hostOfLab(lab(), host).address;
  const free = (last: number): string => addressOf('one').replace(/\d+$/, String(last));
  beforeAll(() => Promise.all(nodes.map((node) => on(node, prepareNode))));
  afterAll(() => rmSync(top, { recursive: true }));

  const unpack = async (host: string, sample: string): Promise<void> => {
    const stdin = readFileSync(path.join(left, sample));
    const { exitCode, stderr } = await runOn(lab(), host, ['tar', '--zstd', '-xpC', '/'], { stdin });
    expect(exitCode, stderr).toBe(0);
  };
  const expectOnBoth = (script: string, wanted: readonly string[], ...words: readonly string[]) =>
    vi.waitFor(async () => {
      for (const node of nodes) expect((await on(node, script, ...words)).split('\n'), node).toEqual(wanted);
    }, patiently(90_000));
  const expectOrders = (wanted: readonly string[]) =>
    expectOnBoth(queries[engine], wanted, 'SELECT item FROM orders ORDER BY id');

  /** @param warnings what `relais status` reports besides the paused jobs */
  const hasAllElse = (...warnings: readonly string[]): void => {
    it('has the uploads, their SQLite database and the volume of the stack, with their owners', async () => {
      const list = 'for file; do echo $(stat -c %u "$file") $(cat "$file"); done';
      await expectOnBoth(list, ['33 picture'], '/var/www/uploads/2026/a.jpg');
      await expectOnBoth(inCopy(list, 'notes'), ['1500 first note'], 'files/note.txt');
      await expectOnBoth('grep -o "isInUse.: true" /var/lib/relais-volumes/notes/copy.json', ['isInUse": true']);
      await expectOnBoth('ls /var/www/uploads', ['2026', 'guests.db']);
      await expectOnBoth('sqlite3 -readonly /var/www/uploads/guests.db "SELECT name FROM guests"', ['Ada']);
      expect(await (await fetch(`http://${free(101)}:8080/note.txt`)).text()).toBe('first note\n');
    });

    it('has the keys of Valkey, and a visitor who is still logged in', async () => {
      await expectOnBoth('valkey-cli mget basket draft', ['tea', 'unsent']);
      const headers = { cookie: `PHPSESSID=${sessionOfAda}` };
      expect((await openBrowser(free(100), 'shop.test')('/', { headers })).text).toBe('ada');
    });

    it('is healthy, and has set nothing aside', async () => {
      await vi.waitFor(async () => {
        const found = (await status()).findings.filter(({ severity }) => severity !== 'note');
        expect(found.map(({ message }) => message)).toEqual([expect.stringContaining('are paused'), ...warnings]);
      }, patiently(240_000));
      await relais('plan', '--detailed-exitcode');
    });
  };

  const restoresNightlyBackup = (backup: string): void =>
    it('restores a nightly backup of 201a5436 on both nodes, with its accounts', async () => {
      await unpack('two', `201a5436/${engine}.tar.zst`);
      expect(await relais('backup', 'list')).toContain(backup);
      await relais('backup', 'restore', 'all', '--from', backup, '--yes');
      await expectOrders(orders);
      await expectOnBoth(asClerk[engine], ['3'], 'SELECT count(*) FROM orders');
    });

  return {
    top,
    folder,
    on,
    relais,
    addressOf,
    free,
    unpack,
    expectOnBoth,
    expectOrders,
    hasAllElse,
    restoresNightlyBackup,
  };
};

describe.skipIf(impossible !== undefined)('the off-site store of 100ab147, on the arbiter that has survived', () => {
  const { top, folder, on, addressOf, free, unpack, ...shop } = shopIn('stored-offsite', 'mariadb');

  it('is restored on new machines, which get the compose file from the admin', async () => {
    await on('arbiter', '"$@"', ...makeStoreAccount.argv);
    await unpack('arbiter', '100ab147/arbiter.tar.zst');
    await on('arbiter', 'chown -R relais-store: "$1/clusters"', storeHome);
    const words = [
      ...['restore', '--from', `arbiter://${addressOf('arbiter')}/shop`, ...nodes.map(addressOf), '--yes'],
      ...['--password-file', path.join(left, '100ab147/password'), '--arbiter', addressOf('arbiter')],
      ...['--address', `web=${free(100)}/24`, '--address', `notes=${free(101)}/24`],
      // Another lab may have the old addresses.
      ...[11, 12, 100, 101].flatMap((last) => ['--gone', `${oldNetwork}.${last}`]),
    ];
    const stopped = await runRelais(top, words);
    expect([stopped.exitCode, stopped.stderr]).toEqual([1, expect.stringMatching(/does not have \S+compose\.yaml/)]);
    cpSync(path.join(left, '100ab147/shop/compose.yaml'), path.join(folder, 'compose.yaml'));
    const { exitCode, stderr } = await runRelais(top, words);
    expect(exitCode, stderr).toBe(0);
    const page = (below: string): string => readFileSync(path.join(below, 'site/index.php'), 'utf8');
    expect(page(folder)).toBe(page(path.join(left, '100ab147/shop')));
  }, 1_800_000);

  it('has the rows of its nightly backup and of its log, and the login of the stack', async () => {
    await shop.expectOrders([...orders, 'after the nightly backup']);
    await shop.expectOnBoth('mariadb -NB -h 127.0.0.1 -unotes -psecret notes -e "SELECT body FROM notes"', [
      'first note',
    ]);
  });

  shop.hasAllElse();

  it('gets further backups, which pass their test', async () => {
    await shop.relais('backup', 'now');
    expect(await shop.relais('backup', 'test')).toMatch(/ 0 rows missing of [1-9]/);
  });

  shop.restoresNightlyBackup('2027-01-08-0946');
});

describe.skipIf(impossible !== undefined)('the folders that 100ab147 has left on the nodes', () => {
  const { folder, on, relais, addressOf, unpack, ...shop } = shopIn('stored-on-nodes', 'postgresql');
  const edit = (name: string, change: (text: string) => string): void =>
    writeFileSync(path.join(folder, name), change(readFileSync(path.join(folder, name), 'utf8')));

  it('get an apply', async () => {
    for (const node of nodes) {
      await unpack(node, `100ab147/${node}.tar.zst`);
      await on(node, asOnSameDisk);
    }
    cpSync(path.join(left, '100ab147/shop'), folder, { recursive: true });
    // The sample has no database, so this lab serves for the other engine.
    edit('compose.yaml', (text) =>
      text.replace('mariadb:11', 'postgres:17').replace('_DATABASE', '_DB').replaceAll('MARIADB_', 'POSTGRES_'),
    );
    edit('relais.yaml', (text) =>
      text
        .replaceAll(`${oldNetwork}.`, addressOf('one').replace(/\d+$/, ''))
        .replace('engine: mariadb', 'engine: postgresql')
        .replace('backups: arbiter', 'backups: none\npause-jobs: yes')
        .replace('php: yes', 'php: yes, user: www-data'),
    );
    await relais('apply', '--yes', '--output', 'plain');
  }, 1_800_000);

  // That is in the record of jobs.
  shop.hasAllElse('The job report of web failed on two: exit status 3.');

  it('give back a file that was deleted then, and are copied again', async () => {
    const restore = ['files', 'restore', '/var/www/uploads', '--since', '2027-01-08 09:00', '--yes'];
    // Only `one` has kept it, and a volume's files return on the active node.
    if (await on('two', 'ip -o address show to "$1"', shop.free(100))) {
      expect((await runRelais(folder, restore)).stderr).toContain('relais move web one');
      await relais('move', 'web', 'one', '--yes');
    }
    await relais(...restore);
    const ask = 'runuser -u www-data -- sqlite3 /var/www/uploads/guests.db "$1"';
    await on('one', ask, "INSERT INTO guests VALUES ('Bob')");
    await shop.expectOnBoth('stat -c %U /var/www/uploads/b.jpg; cat /var/www/uploads/b.jpg', [
      'www-data',
      'deleted picture',
    ]);
    await shop.expectOnBoth(ask, ['Ada', 'Bob'], 'SELECT name FROM guests');
  });

  shop.restoresNightlyBackup('2027-01-08-0948');
});
