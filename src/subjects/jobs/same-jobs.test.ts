import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { writeFiles } from '../../../test/content-here.ts';
import { readConfig } from '../../config/read-config.ts';
import { type Diagnostic, isFault } from '../../diagnostic/diagnostic.ts';
import { valuesOf } from '../../facts/fact.ts';
import { hostFacts } from '../../facts/fact-list.ts';
import { guardJobs, guardProgram } from '../../facts/setup/job-conditions.ts';
import type { Host } from '../../hosts/host.ts';
import { ownName } from '../own-names.ts';
import { sameJobs } from './same-jobs.ts';

const fileWith = (fields: string, more = ''): string => `cluster: c
nodes: { n1: 192.0.2.11, n2: 192.0.2.12 }
fencing: none
services:
  web:
    address: 192.0.2.20/24
    apache: { sites: { a.test: { root: ./site, ${fields} } } }
    ${more}
`;

const check = (fields: string, ...jobs: readonly string[]) => checkFile(fileWith(fields), jobs);

const checkFile = async (text: string, jobs: readonly string[]) => {
  const { config } = readConfig(text, 'relais.yaml');
  const nodes = config!.nodes.map((node, at) => {
    const run: Host['run'] = async () => ({ exitCode: 0, stdout: `${jobs[at]}\n`, stderr: '', elapsedMs: 1 });
    const host: Partial<Host> = { name: node.name, run };
    return { node, host: host as Host, facts: valuesOf(hostFacts, []), agents: new Map(), clockAheadMs: 0 };
  });
  return sameJobs.run({ config: config!, nodes, options: {}, unreachable: [] });
};

const job = '/etc/cron.d/tickets\t*/5 * * * *\twww-data\tphp /srv/tickets/cron.php "100\\%"';

const proposedBy = (found: Diagnostic | undefined): string => `\n    ${/^jobs:\n(.*)/m.exec(found?.remedy ?? '')?.[1]}`;

it.each([
  [
    'a daily script',
    '/etc/cron.daily/tidy\t@daily\troot\t/etc/cron.daily/tidy',
    'tidy',
    '@daily',
    '/usr/local/sbin/tidy',
  ],
  ['a cron job', job, 'tickets', '*/5 * * * *', 'php /srv/tickets/cron.php "100%"'],
  [
    'a job of a user',
    '/var/spool/cron/crontabs/anna\t@daily\tanna\t/srv/bin/tidy.sh',
    'tidy',
    '@daily',
    '/srv/bin/tidy.sh',
  ],
  [
    'a timer',
    '/etc/systemd/system/report.timer\tMon..Fri 07:30\troot\tsystemctl start report.service',
    ...(['report', 'Mon..Fri 07:30', 'systemctl start report.service'] as const),
  ],
])('names %s that both nodes have, and the line that makes it a job', async (_, line, name, when, run) => {
  const [found, ...others] = await check('php: yes', line, line);
  expect([found?.severity, found?.code, others]).toEqual(['note', 'check/same-job', []]);
  const { config, diagnostics } = readConfig(fileWith('php: yes', `jobs:${proposedBy(found)}`), 'relais.yaml');
  expect(diagnostics.filter(isFault)).toEqual([]);
  expect(config?.services[0]?.jobs).toMatchObject([
    { name, when, run, user: line.split('\t')[2]?.replace('www-data', 'site_a_test') },
  ]);
  // Between the edit and the apply it must not be proposed once more.
  const [again] = await checkFile(fileWith('php: yes', `jobs:${proposedBy(found)}`), [line, line]);
  expect(again?.remedy).toMatch(new RegExp(`^relais.yaml already has it as the job ${name}.\nAfter the apply, `));
});

it('does not take the same command at another time for the job that the file has', async () => {
  const [first] = await check('php: yes', job, job);
  const nightly = job.replace('*/5 * * * *', '0 3 * * *');
  const [found] = await checkFile(fileWith('php: yes', `jobs:${proposedBy(first)}`), [nightly, nightly]);
  expect(proposedBy(found)).toContain('tickets-2: { at: "0 3 * * *"');
});

it('proposes lines that can all be in one file', async () => {
  const both = `${job}\n${job.replace('cron.php', 'mail.php')}`;
  const lines = (await check('php: yes', both, both)).map(proposedBy).join('');
  const { config } = readConfig(fileWith('php: yes', `jobs:${lines}`), 'relais.yaml');
  expect(config?.services[0]?.jobs?.map(({ name }) => name)).toEqual(['tickets', 'tickets-2']);
});

it('warns where the job works with the data of a site', async () => {
  const inSite = job.replace('/srv/tickets', '/srv/relais/a.test/live');
  expect((await check('php: yes, writable: yes', inSite, inSite)).map(({ severity }) => severity)).toEqual(['warning']);
});

it('finds nothing where the nodes have different jobs, or no data in common', async () => {
  expect(await check('php: yes', job, '')).toEqual([]);
  expect(await check('php: no', job, job)).toEqual([]);
});

describe('a crontab', () => {
  /** @returns the rows of cron-jobs.pl on a machine with this file in /etc/cron.d */
  const rowsOf = (crontab: string, guard = guardProgram): string => {
    const root = mkdtempSync(path.join(tmpdir(), 'relais-cron-'));
    onTestFinished(() => rmSync(root, { recursive: true }));
    writeFiles(root, { 'etc/cron.d/town': crontab, 'only-beside': guard });
    const program = readFileSync(path.join(import.meta.dirname, 'cron-jobs.pl'), 'utf8')
      .replaceAll(/(?<=['"])\/(?=etc|var)/g, `${root}/`)
      .replace('/usr/local/bin/only-beside', `${root}/only-beside`);
    return execFileSync('perl', ['-e', program, ownName.source], { encoding: 'utf8' }).replaceAll(root, '');
  };
  const jobOf = async (crontab: string) => {
    const rows = rowsOf(crontab);
    const [found] = await check('php: yes', rows, rows);
    return readConfig(fileWith('php: yes', `jobs:${proposedBy(found)}`), 'relais.yaml').config?.services[0]?.jobs?.[0];
  };

  it('gives its job the variables, the shell, the folder and the whole command', async () => {
    const long = 'x'.repeat(900);
    const made = await jobOf(`SHELL=/bin/bash
MAILTO=anna
TASKS = "/srv/it's here"
0 3 * * * root echo "$TASKS  $LATER" {1..2} ${long}
LATER=yes
`);
    expect(made?.folder).toBe('/root');
    expect(execFileSync('sh', ['-c', made?.run ?? ''], { encoding: 'utf8' })).toBe(`/srv/it's here   1 2 ${long}\n`);
  });

  const guarded = (user: string): string =>
    guardJobs('/etc/cron.d/town', `0 3 * * * ${user} php remind.php\n`, '192.0.2.20');

  it('is named where the condition of an earlier twin lets a user pass on both nodes', async () => {
    const earlier = '[ ! -e /var/lib/pacemaker/cib/cib.xml ] && [ ! -e /var/lib/relais/second-machine ]';
    const findings = (rows: string) => check('php: yes', rows, rows);
    expect(await findings(rowsOf(guarded('www-data')))).toEqual([]);
    expect(await findings(rowsOf(guarded('root'), earlier))).toEqual([]);
    const [found] = await findings(rowsOf(guarded('www-data'), earlier));
    expect([found?.severity, proposedBy(found)]).toEqual(['warning', expect.stringContaining('run: "php remind.php"')]);
  });

  it.each([
    ['', []],
    [
      ', user: root',
      [{ severity: 'warning', remedy: expect.stringContaining('delete the line from /etc/cron.d/town') }],
    ],
  ])('is named where a line has become a job, unless the apply turns it off: %j', async (user, found) => {
    const rows = rowsOf(guarded('www-data'));
    const text = fileWith('php: yes', `jobs: { remind: { at: "0 3 * * *", run: php remind.php${user} } }`);
    expect(await checkFile(text, [rows, rows])).toMatchObject(found);
  });
});
