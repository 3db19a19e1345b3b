/** From a server's crontabs to `jobs:`, and to the apply that turns their lines off, with the real programs in a folder. */

import { chmodSync, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { askHere } from '../../../test/ask-here.ts';
import { writeFiles } from '../../../test/content-here.ts';
import type { Command } from '../../command/command.ts';
import { command } from '../../command/command.ts';
import { readConfig } from '../../config/read-config.ts';
import { answerIn, signed, unsigned } from '../../facts/answer.ts';
import { valuesOf } from '../../facts/fact.ts';
import { guardJobs, guardProgram } from '../../facts/setup/job-conditions.ts';
import type { CronLinesElement } from '../../subjects/jobs/cron-lines-element.ts';
import { cronLinesKind } from '../../subjects/jobs/cron-lines-kind.ts';
import { findOnlyOnce } from './only-once.ts';
import { serverLooks } from './server.ts';
import { twinFile } from './twin-file.ts';

const [system, own] = ['/etc/cron.d/town', '/var/spool/cron/crontabs/root'];

const twin = (crontabs: Readonly<Record<string, string>>) => {
  const root = mkdtempSync(path.join(tmpdir(), 'relais-cron-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const run = ({ argv: [, , program = '', ...words] }: Command) => {
    const inRoot = program.replaceAll(/(?<=['"]|m\{\^)\/(?=etc|var)|\/(?=usr\/local\/bin\/only-beside)/g, `${root}/`);
    const moved = words.map((word, at) => (at === 0 ? root + word : word));
    const stdout = askHere(command('perl', '-e', inRoot, ...moved)).stdout.replaceAll(root, '');
    return { exitCode: 0 as const, stdout, stderr: '', elapsedMs: 1 };
  };
  const put = (change: (file: string, text: string) => string): void =>
    writeFiles(
      root,
      Object.fromEntries(Object.entries(crontabs).map(([file, text]) => [file.slice(1), change(file, text)])),
    );
  put((_, text) => text);
  const answers = Object.entries(serverLooks).map(([name, { ask }]) =>
    /jobs$/i.test(name) ? run(ask) : { exitCode: 0, stdout: '', stderr: '', elapsedMs: 1 },
  );
  const server = valuesOf(serverLooks, answers);
  const nodes = ['one', 'two'].map((name, at) => ({ name, address: `192.0.2.1${at + 1}` }));
  const { text } = twinFile(server, findOnlyOnce(server), { nodes, address: '192.0.2.10/24' });
  const { config, diagnostics } = readConfig(text, 'relais.yaml');
  if (config === undefined) throw new Error(JSON.stringify(diagnostics));
  put((file, each) => guardJobs(file, each, '192.0.2.10'));
  writeFiles(root, { 'usr/local/bin/only-beside': guardProgram });

  const jobs = config.services[0]?.jobs ?? [];
  const desired: CronLinesElement = { kind: 'cron-lines', node: 'one', origin: config.place, jobs, lines: [] };
  const ask = (query: Command) => answerIn(unsigned(run(signed(query))));
  const plan = () => cronLinesKind.change(desired, cronLinesKind.read(ask(cronLinesKind.query(desired)), desired));
  const apply = (): void => {
    for (const { argv } of (plan()?.steps ?? []).flatMap(({ action }) =>
      action.kind === 'run' ? action.commands : [],
    ))
      askHere(command(...argv.with(-3, root + argv.at(-3))));
  };
  return { root, text, jobs, plan, apply };
};

it('makes jobs of cron lines, and the apply turns off these lines and no others', () => {
  const { root, jobs, plan, apply } = twin({
    [system]: `TASKS=/srv/town\n*/5\t*  * * *\twww-data  php $TASKS/remind.php "a: #b"  \n@reboot root /srv/warm.sh\n`,
    [own]: '@daily /srv/tidy.sh 100\\%\n0 3 * * * date +%F\n',
  });
  chmodSync(root + own, 0o600);
  expect(jobs).toMatchObject([
    {
      name: 'town',
      when: '*/5 * * * *',
      user: 'www-data',
      run: 'export TASKS=/srv/town; php $TASKS/remind.php "a: #b"',
    },
    { name: 'tidy', when: '@daily', user: 'root', folder: '/root', run: '/srv/tidy.sh 100%' },
  ]);
  expect(plan()?.steps[0]?.backupTargets).toEqual([system, own].map((file) => ({ kind: 'path', path: file })));
  apply();
  expect(plan()).toBeUndefined();
  const guard = '/usr/local/bin/only-beside 192.0.2.10 || exit 0;';
  expect(readFileSync(root + system, 'utf8')).toMatch(
    /^TASKS.*\n# Now the job town in relais.yaml: \*\/5\t.*\n@reboot/,
  );
  expect(readFileSync(root + own, 'utf8')).toBe(
    `# Now the job tidy in relais.yaml: @daily ${guard} /srv/tidy.sh 100\\%\n0 3 * * * ${guard} date +%F\n`,
  );
  expect(statSync(root + own).mode & 0o777).toBe(0o600);
});

it('changes nothing on a machine without the condition', () => {
  const { root, plan } = twin({ [system]: '0 3 * * * root /srv/report.sh\n' });
  expect(plan()).toBeDefined();
  rmSync(`${root}/usr/local/bin/only-beside`);
  expect(plan()).toBeUndefined();
});

it.each([
  ['has a password', '0 3 * * * root mysqldump -psesame shop'],
  ['gets a password from its crontab', 'DB_PASSWORD=sesame\n0 3 * * * root /srv/dump.sh'],
  ['mails its output', 'MAILTO=root\n0 3 * * * root /srv/report.sh'],
  ['starts a program in the background', '0 3 * * * root pgrep bot || /srv/bot &'],
  ['has a time that a job can’t have', '0 3 1 * 1 root /srv/report.sh'],
  ['has a tab in its command', '0 3 * * * root cut -d"\t" -f1 /srv/list'],
  ['is too long for a job', `0 3 * * * root echo ${'x'.repeat(2000)}`],
])('leaves a line to cron that %s, and lists it', (_, crontab) => {
  const { text, jobs, plan } = twin({ [system]: `${crontab}\n` });
  expect([jobs, plan()]).toEqual([[], undefined]);
  expect(text).toContain('# - The cron job of root: 0 3 ');
  expect(text).not.toContain('sesame');
});
