/** `migrate:` and `relais exec` for a folder, a unit and a stack, while visitors order. `relais files` for the stack's mirrored volume. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pass } from 'node:timers/promises';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../../src/extras/lab/choose-engine.ts';
import { hostOfLab } from '../../../src/extras/lab/log-in.ts';
import { writeFiles } from '../../stories/scene.ts';
import { labForTests } from '../../support/lab-for-tests.ts';
import { adminOf, patiently } from '../admin.ts';
import { prepareNode } from '../compose/overlap-site.ts';
import { openBrowser } from '../packaged/browser.ts';
import { runRelais } from '../run-relais.ts';
import { startRelais } from '../start-relais.ts';
import { folderFiles, servicesAt, stackFiles, unitFiles, type Version } from './sites.ts';

const impossible = await realHostsImpossible();
const nodes = ['web1', 'web2'] as const;
const sites = ['shop', 'app', 'stack'] as const;
const files = '/srv/volumes/stack/files';
const apply = ['apply', '--yes', '--output', 'plain'];

describe.skipIf(impossible !== undefined)('migrate', () => {
  const hosts = 'both-databases-and-volumes';
  const { lab } = labForTests({ name: 'migrations', nodes: [...nodes, 'arbiter'], hosts, volumes: true });
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-migrations-'));
  afterAll(() => rmSync(folder, { recursive: true }));
  const { on, relais, readAll, run, serving } = adminOf(lab, () => folder);
  const addressOf = (host: string): string => hostOfLab(lab(), host).address;
  const ip = (): string => addressOf('web1').replace(/\d+$/, '100');
  const everywhere = (script: string) => Promise.all(nodes.map((node) => on(node, script)));
  const order = (site: string): Promise<string> =>
    openBrowser(ip(), `${site}.test`)('/', { body: '' }).then(
      ({ status, text }) => (status === 200 ? text : `HTTP ${status}`),
      String,
    );
  const runsOfShop = () => relais('exec', 'shop.test', '--', 'cat', 'storage/runs');

  const write = (number: number, others: Partial<Record<(typeof sites)[number], Version>> = {}): void => {
    const { shop = { number }, app = { number }, stack = { number } } = others;
    for (const site of sites) rmSync(path.join(folder, site), { recursive: true, force: true });
    writeFiles(folder, {
      ...{ ...folderFiles(shop), ...unitFiles(app), ...stackFiles(stack) },
      'relais.yaml': `cluster: migrations
nodes: { web1: ${addressOf('web1')}, web2: ${addressOf('web2')} }
arbiter: ${addressOf('arbiter')}
fencing: none
failover: patient
backups: none
${servicesAt(ip())}`,
    });
  };

  /** Each site has to give just these answers. */
  const whileOrdering = async <T>(
    expected: readonly string[],
    work: () => Promise<T>,
    visited: readonly string[] = sites,
  ): Promise<T> => {
    let isOver = false;
    const visits = visited.map(async (site) => {
      const answers: string[] = [];
      for (; !isOver; await pass(1000)) answers.push(await order(site));
      return [...answers, await order(site)];
    });
    const result = await work().finally(() => (isOver = true));
    const answers = await Promise.all(visits);
    process.stderr.write(`orders: ${answers.map(({ length }) => length).join(', ')}\n`);
    expect(answers.map((each) => [...new Set(each)])).toEqual(visited.map(() => expected));
    return result;
  };

  const fail = async (...words: readonly string[]): Promise<string> => {
    const { exitCode, stdout, stderr } = await run(...words);
    expect(exitCode, stdout + stderr).toBe(1);
    return stdout + stderr;
  };

  const interrupt = async (number: number, signal: 'SIGINT' | 'SIGKILL'): Promise<void> => {
    write(2, { shop: { number } });
    await everywhere('touch /srv/signs/wait');
    const when = (_: string, stderr: string): boolean => stderr.includes(`shop ${number} as`);
    const { exitCode, stderr } = await runRelais(folder, apply, { signal, when });
    expect(exitCode, stderr).toBeGreaterThan(128);
  };

  /** The failed migration has deleted the orders of version 1. */
  const restoreSqlite = async (output: string): Promise<void> => {
    const [, node = '', restore = '', file] = /on (\w+): (\S+ restore \S+ \S+ (\S+))/.exec(output) ?? [];
    const hasFirst = `runuser -u shop -- sqlite3 -readonly -cmd '.timeout 5000' ${file} 'SELECT COUNT(c1) > 0 FROM orders'`;
    expect(await on(node, hasFirst), output).toBe('0');
    expect(await on(node, restore)).toContain('Its present content is in the backup');
    await vi.waitFor(async () => expect(await everywhere(hasFirst)).toEqual(['1', '1']), patiently(60_000));
    expect(await order('shop')).toBe('2');
  };

  const versionsInVolume = async (): Promise<string> =>
    on(await serving(), `sqlite3 ${files}/versions.db 'SELECT group_concat(number) FROM versions'`);

  const restoreSqliteInVolume = async (output: string): Promise<void> => {
    const [, node = '', restore = ''] = /on (\w+): (\S+ restore \S+ \S+ \S+)/.exec(output) ?? [];
    expect(await versionsInVolume(), output).toBe('');
    await on(node, restore);
    expect([await versionsInVolume(), await on(node, `find ${files} ! -uid 1000`)]).toEqual(['1,2', '']);
  };

  /** As an admin does who uses Pacemaker's own commands. Returns the new node. */
  const moveWithoutRelais = async (): Promise<string> => {
    const [from, to] = (await serving()) === 'web1' ? nodes : ([nodes[1], nodes[0]] as const);
    await on(from, `crm_resource --resource web-ip --move --node ${to}; crm_resource --wait`);
    await vi.waitFor(async () => expect(await serving()).toBe(to), patiently(120_000));
    await on(from, 'crm_resource --resource web-ip --clear');
    return to;
  };

  it('makes the tables in the first apply', async () => {
    await everywhere(prepareNode);
    write(1);
    await relais(...apply);
    expect(await Promise.all(sites.map(order))).toEqual(['1', '1', '1']);
  });

  it('runs commands as each kind of site', async () => {
    write(1);
    const print = ['--', 'sh', '-c', 'echo "$(id -u) $(pwd -P) $RELEASE $GREETING $0"; exit 7', '$HOME %n'];
    for (const [words, stdout] of [
      [['shop.test'], `${await on('web1', 'id -u shop')} /srv/relais/shop.test/live   $HOME %n\n`],
      [['app.test'], '33 /srv/relais/app/live 1 100% two words $HOME %n\n'],
      [['-u', 'root', 'app'], '0 /srv/relais/app/live 1 100% two words $HOME %n\n'],
      [['stack.test'], '1000 /code   $HOME %n\n'],
    ] as const)
      expect(await run('exec', ...words, ...print)).toMatchObject({ exitCode: 7, stdout });
  });

  it('adds a column before the version that needs it gets an order', async () => {
    write(2);
    const output = await whileOrdering(['1', '2'], () => readAll(...apply));
    expect(output.match(/Applying shop.m2... OK/g), output).toHaveLength(2);
    expect(output).toContain('shop 2 as shop');
    expect(output).toContain('release 2 as www-data, 100% two words');
    const [, node = '', kept] = /\[(\w+)\] Files that .* see (\S+)/.exec(output) ?? [];
    expect(await on(node, `cat ${kept}/database/report-2`)).toBe('2');
    expect(await relais('exec', 'stack', '--', 'cat', '/files/runs')).toBe('1000\n1000\n');
    expect(await runsOfShop()).toBe('12');
  });

  it('has moved the primary once, behind gates, for the new version of the unit', async () => {
    const journals = (await everywhere('journalctl --quiet --output=cat --identifier=relais-move')).join('\n');
    expect(journals.match(/admit visitors took/g)).toHaveLength(1);
    expect(journals).toMatch(/PostgreSQL says: no writes.*\n.*release PostgreSQL took/);
  });

  it.each(sites)('leaves the old version of %s serving if it fails', async (site) => {
    write(2, { [site]: { number: 3, fails: true } });
    const output = await whileOrdering(['2'], () => fail(...apply));
    expect(output).toMatch(/no_such_column[\s\S]*The old version keeps serving/);
    expect(output).not.toContain('not-as-before');
    if (site === 'shop') await restoreSqlite(output);
    if (site === 'stack') await restoreSqliteInVolume(output);
    if (site !== 'app') return;
    const hasColumn = `runuser -u postgres -- psql -Atc '\\d shop_order' orders | grep -c ^c3 || :`;
    const node = await serving();
    expect(await on(node, hasColumn)).toBe('1');
    await relais(...(/relais (backup restore .*)/.exec(output)?.[1] ?? '').split(' '), '--yes');
    expect([await on(node, hasColumn), await order(site)]).toEqual(['0', '2']);
  });

  describe('the mirrored volume', () => {
    const inFiles = async (script: string) => on(await serving(), `cd ${files} || exit; ${script}`);
    const contents = () => inFiles('grep -r . photos | sort');
    let since = '';

    it('has its files copied by both nodes, and no copy runs without a write', async () => {
      await inFiles(`mkdir -p photos/2027; for name in a b 2027/c; do echo old >photos/$name; done
        chown -R 1000:1001 photos; chmod 750 photos/2027`);
      const copy = 'cat /var/lib/relais-volumes/stack/versions/present/files/photos/2027/c';
      await vi.waitFor(() => everywhere(copy), patiently(150_000));
      const start = `unit=relais-volume-stack.versions.service; ! systemctl -q is-active $unit || exit
        systemctl start $unit; systemctl show -P Result $unit`;
      const skipped = ['exec-condition', 'exec-condition'];
      await vi.waitFor(async () => expect(await everywhere(start)).toEqual(skipped), patiently(120_000));
    });

    it('gets a single deleted file back', async () => {
      since = await inFiles(`sleep 1; date '+%F %T'; sleep 1; rm -r photos/a photos/2027; echo new >photos/b`);
      const listed = await relais('files', 'list', '/srv/volumes/stack', '--since', since);
      expect(listed.match(/deleted|replaced|files.*/g)?.join(' ')).toBe(
        'deleted files/photos/2027/c deleted files/photos/a replaced files/photos/b',
      );
      await relais('files', 'restore', `${files}/photos/a`, '--yes');
      expect(await contents()).toBe('photos/a:old\nphotos/b:new');
    });

    it('ends its migration when it moves, and the next apply asks', async () => {
      write(2, { stack: { number: 3 } });
      await inFiles('touch wait');
      const when = (_: string, stderr: string): boolean => stderr.includes('stack 3 begins');
      const { exitCode, stderr } = await runRelais(folder, apply, { signal: 'SIGINT', when });
      expect(exitCode, stderr).toBeGreaterThan(128);
      await moveWithoutRelais();
      await vi.waitFor(async () => expect(await order('stack')).toBe('2'), patiently(120_000));
      await inFiles('rm wait');
      expect(await everywhere('podman ps -q --filter label=relais.stack=stack.trial')).toEqual(['', '']);
      expect(await fail(...apply)).toContain('relais migration again stack');
      await relais('migration', 'done', 'stack');
      expect(await versionsInVolume()).toBe('1,2');
    });

    it('gets deleted and replaced files back on the other node, with their owners', async () => {
      const restore = ['files', 'restore', `${files}/photos`, '--since', since, '--yes'];
      await relais(...restore);
      expect(await contents()).toBe('photos/2027/c:old\nphotos/a:old\nphotos/b:new');
      await relais(...restore, '--replaced');
      expect(await contents()).toBe('photos/2027/c:old\nphotos/a:old\nphotos/b:old');
      expect(await inFiles('find photos ! -uid 1000 -o ! -gid 1001; stat -c %a photos/2027')).toBe('750');
    });
  });

  it('continues without a killed apply, and the next one waits for it', async () => {
    await interrupt(4, 'SIGKILL');
    expect(await fail('move', 'web', '--yes')).toContain('migration of shop.test still runs');
    const next = startRelais(folder, ['apply', '--yes', '--output', 'ndjson']);
    await next.says('It is not started again');
    expect(await order('shop')).toBe('2');
    await everywhere('rm /srv/signs/wait');
    expect(await next.ended).toMatchObject({ exitCode: 0 });
    expect([await order('shop'), await runsOfShop()]).toEqual(['4', '1234']);
  });

  it('runs neither in a rollback, nor after it, nor for a node without its record', async () => {
    write(2, { shop: { number: 4 } });
    await relais('rollback', '--yes');
    expect(await order('shop')).toBe('2');
    await on(await serving(), 'rm -r /var/lib/relais-migrations');
    expect(await readAll('apply', '--yes')).toContain('already migrated');
    expect([await order('shop'), await runsOfShop()]).toEqual(['4', '1234']);
    expect(new Set(await everywhere('ls /var/lib/relais-migrations')).size).toBe(1);
  });

  it('asks before it runs again if the service has moved after an interruption', async () => {
    await interrupt(5, 'SIGINT');
    const to = await moveWithoutRelais();
    await everywhere('rm /srv/signs/wait');
    expect(await fail(...apply)).toContain('relais migration again shop.test');
    expect([await order('shop'), await runsOfShop()]).toEqual(['4', '12345']);
    await relais('migration', 'again', 'shop.test');
    expect(await readAll(...apply)).toContain(`[${to}] shop 5 as shop`);
    expect([await order('shop'), await runsOfShop()]).toEqual(['5', '123455']);
  });

  describe('a new version of the unit', () => {
    const writeUnit = (files: Readonly<Record<string, string>>): void => {
      write(2, { shop: { number: 5 } });
      writeFiles(folder, files);
    };
    const releases = () => everywhere("grep -z ^RELEASE= /proc/$(systemctl show -P MainPID app)/environ | tr -d '\\0'");

    it('gets no order if it does not start', async () => {
      writeUnit({ 'app.service': unitFiles({ number: 2 })['app.service'].replace('core.wsgi', 'core.typo') });
      expect(await whileOrdering(['2'], () => fail(...apply), ['app'])).toContain('django.core.typo');
    });

    it('starts after the standby that somebody has stopped', async () => {
      await on((await serving()) === 'web1' ? 'web2' : 'web1', 'systemctl stop patroni');
      writeUnit({ 'app.env': 'RELEASE=6\n' });
      await whileOrdering(['2'], () => relais(...apply), ['app']);
      expect(await releases()).toEqual(['RELEASE=6', 'RELEASE=6']);
    });

    it('loses no order to Ctrl-C in the middle of its move, and the next apply completes it', async () => {
      writeUnit({ 'app.env': 'RELEASE=7\n' });
      const isLeaving = `until attrd_updater -n app-ready -Q | grep -q leaving; do sleep 0.2; done`;
      const from = await serving();
      const interruptMove = async (): Promise<void> => {
        const first = startRelais(folder, apply);
        await on(from, `timeout 120 sh -c '${isLeaving}'`);
        first.kill('SIGINT');
        expect(await first.ended).toMatchObject({ exitCode: 130 });
        await relais(...apply);
      };
      await whileOrdering(['2'], interruptMove, ['app']);
      expect(await releases()).toEqual(['RELEASE=7', 'RELEASE=7']);
      await vi.waitFor(() => relais('status'), patiently(60_000));
    });
  });
});
