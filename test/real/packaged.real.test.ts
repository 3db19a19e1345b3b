/**
 * examples/programs from bare machines, and two programs with the URLs of Nextcloud and Moodle. People log in once, and
 * work before and after a move, a power cut, and the change to nginx. Only RELAIS_TESTS=all has all
 * programs, and Debian 12 with HTTPS. RELAIS_SITES=wiki.test,zabbix.test chooses others.
 */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { defaultAccount } from '../../src/config/site-names.ts';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { runOn } from '../../src/extras/lab/log-in.ts';
import { powerOff, powerOn } from '../../src/extras/lab/power.ts';
import { passwordFile } from '../../src/subjects/packaged/packaged-program.ts';
import type { ClusterStatus } from '../../src/work/status/cluster-status.ts';
import { labForTests, networksForTests } from '../support/lab-for-tests.ts';
import { isAll } from './extent.ts';
import { type Browser, brokenLinks, openBrowser } from './packaged/browser.ts';
import { debianPrograms, mailAccount } from './packaged/debian-programs.ts';
import { ownPrograms } from './packaged/own-programs.ts';
import type { Visitor } from './packaged/visitor.ts';
import { runRelais } from './run-relais.ts';

const impossible = await realHostsImpossible();
const [network = ''] = impossible === undefined ? await networksForTests(1) : [];
const ip = `${network}.139`;

const all = [...debianPrograms, ...ownPrograms];
const named = process.env.RELAIS_SITES?.split(',');
const few = named ?? ['blog.test', 'notes.test', 'django.test', 'cloud.test', 'moodle.test'];

/** The example's programs for Laravel and Symfony need the versions of Debian 13. */
const cases = isAll
  ? ([
      { debian: '13', scheme: 'http', visitors: all },
      { debian: '12', scheme: 'https', visitors: all.filter(({ site }) => !/^(laravel|symfony|django)/.test(site)) },
    ] as const)
  : ([{ debian: '13', scheme: 'http', visitors: all.filter(({ site }) => few.includes(site)) }] as const);

/** The example, with the two programs of this test, and without what nobody visits. */
const clusterFile = (example: string, { scheme, visitors }: (typeof cases)[number]): string => {
  const ifVisited = (name: string, lines: string): string => (visitors.some(({ site }) => site === name) ? lines : '');
  return example
    .replaceAll('192.168.78', network)
    .replace('sync: [', 'sync: [{ folder: /srv/moodledata, site: moodle.test }, ')
    .replace('    apache:', scheme === 'https' ? '    tls: own\n$&' : '$&')
    .replace(
      '        django.test:',
      `        cloud.test: { root: ./cloud, php: yes, writable: yes }
        moodle.test: { root: ./moodle, php: yes }
$&`,
    )
    .replaceAll(/, site: (\w+\.test)/g, (field, name) => ifVisited(name, field))
    .replaceAll(/^ +(\w+\.test): .*\n/gm, (line, name) => ifVisited(name, line))
    .replace(/^ +packages: \[php-laravel.*\n/m, (line) => ifVisited('laravel.test', line))
    .replace(/^ {2}django:\n[\s\S]*/m, (lines) => ifVisited('django.test', lines));
};

/** Roundcube needs a mail server, and the arbiter is one. Its certificate is its own. */
const mailServer = `set -e
apt-get -qq update
DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends dovecot-imapd >/dev/null
id ${mailAccount.user} || useradd --create-home --groups mail ${mailAccount.user}
echo ${mailAccount.user}:${mailAccount.password} | chpasswd`;
const mailSettings = `$config['imap_host'] = 'ssl://${network}.140';
$config['imap_conn_options'] = ['ssl' => ['verify_peer' => false, 'verify_peer_name' => false]];`;

describe.skipIf(impossible !== undefined).each(cases)('programs on Debian $debian by $scheme', (tried) => {
  const { debian, scheme, visitors } = tried;
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-packaged-'));
  const file = path.join(folder, 'relais.yaml');
  const nodes = [
    { name: 'web1', addresses: [`${network}.133`] },
    { name: 'web2', addresses: [`${network}.134`] },
    { name: 'arbiter', addresses: [`${network}.140`] },
  ];
  const { lab } = labForTests({ name: 'packaged', debian, nodes, hosts: 'mariadb', volumes: true });
  const people = visitors.map((visitor) => ({
    visitor,
    ask: openBrowser(ip, visitor.site, scheme),
    entries: [] as (() => Promise<unknown>)[],
  }));

  const relais = async (...words: readonly string[]): Promise<string> => {
    const { exitCode, stdout, stderr } = await runRelais(folder, words);
    expect(exitCode, `${words.join(' ')}: ${stdout}${stderr}`).toBe(0);
    return stdout;
  };
  const on = async (host: string, ...words: readonly string[]): Promise<string> => {
    const { exitCode, stdout, stderr } = await runOn(lab(), host, words, { timeoutMs: 600_000 });
    expect(exitCode, stdout + stderr).toBe(0);
    return stdout.trim();
  };
  const status = async (): Promise<ClusterStatus> =>
    JSON.parse((await runRelais(folder, ['status', '--output', 'json'])).stdout) as ClusterStatus;
  const serving = async (): Promise<string> => (await status()).services[0]?.carriers[0] ?? '';

  /** One program that fails must not hide the others. */
  const everybody = async (act: (person: (typeof people)[number]) => Promise<unknown>): Promise<void> => {
    const failures: string[] = [];
    for (const person of people) await act(person).catch((error) => failures.push(`${person.visitor.site}: ${error}`));
    expect.soft(failures.join('\n\n')).toBe('');
  };
  const enter = (name: string): Promise<void> =>
    everybody(async ({ visitor, ask, entries }) => entries.push(await visitor.enter(ask, `${name}${process.pid}`)));
  const findAll = (): Promise<void> =>
    everybody(async ({ visitor, ask, entries }) => {
      await visitor.start(ask);
      for (const isThere of entries) await isThere();
    });
  const inspect = async ({ site, start, closed, complaints }: Visitor, ask: Browser): Promise<void> => {
    const faults = [...(await brokenLinks(ask, site, await start(ask))), ...((await complaints?.(ask)) ?? [])];
    for (const each of closed) if ((await ask(each)).status < 400) faults.push(`${each} is served`);
    if (faults.length > 0) throw new Error(faults.join('; '));
  };
  const awaitHealth = (): Promise<void> =>
    vi.waitFor(
      async () => expect((await status()).findings.filter(({ severity }) => severity !== 'note')).toEqual([]),
      {
        timeout: 300_000,
        interval: 5000,
      },
    );

  beforeAll(async () => {
    cpSync(path.join(import.meta.dirname, '..', '..', 'examples', 'programs'), folder, { recursive: true });
    for (const name of ['cloud', 'moodle'])
      cpSync(path.join(import.meta.dirname, 'packaged', name), path.join(folder, name), { recursive: true });
    writeFileSync(file, clusterFile(readFileSync(file, 'utf8'), tried));
    await relais('apply', '--yes', '--output', 'plain');
    if (visitors.every(({ site }) => site !== 'mail.test')) return;
    await on('arbiter', 'sh', '-c', mailServer);
    const settings = '/srv/programs/roundcube/config/config.inc.php';
    await on(await serving(), 'sh', '-c', `printf '%s\\n' "$1" >>${settings}`, 'sh', mailSettings);
  }, 3_600_000);
  afterAll(() => rmSync(folder, { recursive: true }));

  it('lets people log in with the first password and work, and hides what is not for them', async () => {
    await everybody(async ({ visitor: { program, logIn }, ask }) =>
      logIn(ask, program === undefined ? '' : await on('web2', 'cat', passwordFile(program))),
    );
    await enter('first');
    await findAll();
    await everybody(({ visitor, ask }) => inspect(visitor, ask));
    const node = await serving();
    await everybody(async ({ visitor: { ownCheck, site } }) => {
      if (ownCheck === undefined) return;
      const said = await on(
        node,
        'runuser',
        '-u',
        ownCheck.user ?? defaultAccount(site),
        '--',
        'sh',
        '-c',
        `exec 2>&1; ${ownCheck.run}`,
      );
      if (!ownCheck.says.test(said)) throw new Error(said);
    });
    // Debian's packages add their program to every site.
    for (const each of ['/mediawiki/api.php', '/dokuwiki/doku.php', '/cacti/index.php', '/zabbix/index.php'])
      expect((await openBrowser(ip, 'moodle.test', scheme)(each)).status, each).toBe(404);
  }, 900_000);

  it('keeps them logged in at a move, with all that they entered', async () => {
    const before = await serving();
    await relais('move', '--yes');
    expect(await serving()).not.toBe(before);
    await findAll();
    await enter('moved');
    await everybody(({ visitor, ask }) => inspect(visitor, ask));
  }, 900_000);

  it('keeps them logged in at a power cut, with all that they entered', async () => {
    await awaitHealth();
    const lost = await serving();
    // As the cut does with those that DokuWiki has just written.
    await on(lost, 'sh', '-c', 'find /srv/programs -path "*/data/cache/*.xhtml" -exec truncate -s 0 {} + && sync');
    await powerOff(lab(), lost);
    await vi.waitFor(
      async () => expect((await openBrowser(ip, visitors[0]?.site ?? '', scheme)('/')).status).toBe(200),
      {
        timeout: 120_000,
        interval: 1000,
      },
    );
    await findAll();
    await enter('alone');
    await powerOn(lab(), lost);
    await awaitHealth();
    await relais('move', '--yes');
    expect(await serving()).toBe(lost);
    await findAll();
  }, 1_200_000);

  it('serves the same with nginx', async () => {
    writeFileSync(file, readFileSync(file, 'utf8').replace('apache:', 'nginx:'));
    await relais('apply', '--yes', '--output', 'plain', '--allow', 'stop:apache2');
    await findAll();
    await enter('nginx');
    await findAll();
    await everybody(({ visitor, ask }) => inspect(visitor, ask));
  }, 1_200_000);

  it.runIf(isAll || named !== undefined)(
    'serves the same after relais leave',
    async () => {
      await awaitHealth();
      await relais('leave', '--yes');
      await findAll();
      await enter('left');
      await findAll();
      await everybody(({ visitor, ask }) => inspect(visitor, ask));
    },
    1_200_000,
  );
});
