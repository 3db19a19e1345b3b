import { execFileSync } from 'node:child_process';
import path from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { hasPython } from '../../../test/support/python.ts';
import { conditionsFor, guardFile, guardJobs } from './job-conditions.ts';

const guard = '/usr/local/bin/only-beside 192.0.2.10 || exit 0;';
const guarded = (file: string, text: string): string => guardJobs(file, text, '192.0.2.10');

it('puts the condition before each command, and leaves settings and comments as they are', () => {
  const text = [
    '# m h dom mon dow user command',
    'MAILTO=anna@example.org',
    'PATH = /usr/bin:/bin',
    '',
    '*/5 * * * *  www-data  cd /var/www && php cron.php; date +\\%F',
    '@daily root /usr/local/bin/report',
    '17 *	* * *	root    cd / && run-parts --report /etc/cron.hourly',
    '0 */12 * * * root certbot -q renew',
    '@reboot root /usr/local/bin/start',
    '',
  ].join('\n');
  expect(guarded('/etc/cron.d/shop', text)).toBe(
    text.replace('cd /var', `${guard} cd /var`).replace('/usr/local/bin/report', `${guard} /usr/local/bin/report`),
  );
});

it('knows that a person’s own crontab names no user, and adds nothing twice', () => {
  const once = guarded('/var/spool/cron/crontabs/anna', '0 3 * * 1-5 php /home/anna/x.php\n');
  expect(once).toBe(`0 3 * * 1-5 ${guard} php /home/anna/x.php\n`);
  expect(guarded('/var/spool/cron/crontabs/anna', once)).toBe(once);
});

it('puts it into a shell program of cron.daily, and leaves other programs as they are', () => {
  expect(guarded('/etc/cron.daily/backup', '#!/bin/sh -e\ntar x\n')).toBe(
    '#!/bin/sh -e\n/usr/local/bin/only-beside 192.0.2.10 || exit 0\ntar x\n',
  );
  expect(guarded('/etc/cron.daily/backup', '#!/usr/bin/perl\n1;\n')).toBe('#!/usr/bin/perl\n1;\n');
});

describe.skipIf(!hasPython)('the node that serves', () => {
  const settings = { jobs: { program: guardFile, kinds: conditionsFor('192.0.2.10') } };
  const program = `import json, sys
from relais.setup.follow.jobs import with_conditions
print(json.dumps([with_conditions(*each) for each in json.load(sys.stdin)]))`;
  const onNode = (...cases: readonly (readonly [file: string, text: string, onSpare: string | null])[]): unknown => {
    const input = JSON.stringify(cases.map((each) => [...each, settings]));
    const cwd = path.join(import.meta.dirname, '../../node');
    return JSON.parse(execFileSync('python3', ['-Bc', program], { input, cwd, encoding: 'utf8' }));
  };

  it('changes a new file as twin does', async () => {
    const words = fc.constantFrom('*', '*/5', '0', '@daily', '@reboot', 'root', 'A=1', '#', 'certbot', '\t', '\n', 'é');
    const texts = await fc.sample(fc.array(words, { minLength: 20, maxLength: 60 }), { seed: 1, numRuns: 300 });
    const cases = texts.map(
      (text, at) => [at % 2 ? '/etc/crontab' : '/var/spool/cron/crontabs/root', text.join(' '), null] as const,
    );
    const wanted = cases.map(([file, text]) => guarded(file, text));
    expect([onNode(...cases), wanted.filter((text) => text.includes(guard)).length > 50]).toEqual([wanted, true]);
  });

  it('leaves a job of both nodes as it is, and puts back a condition that a deploy has dropped', () => {
    const [own, bills] = ['0 1 * * * root save-disk\n', '0 2 * * * root send-bills\n'];
    const [later, guardedBills] = [own.replace('1', '3'), guarded('/etc/crontab', bills)];
    expect(onNode(['/etc/crontab', later + bills, own + guardedBills])).toEqual([later + guardedBills]);
  });

  it('refuses a new program that can’t get the condition', () => {
    const [file, sh, perl] = ['/etc/cron.daily/a', '#!/usr/bin/env bash\nsend\n', '#!/usr/bin/perl\nsend\n'];
    const once = sh.replace('send', `${guard.slice(0, -1)}\nsend`);
    expect(
      onNode(
        [file, sh, null],
        [file, once, null],
        [file, sh, once],
        [file, sh, sh],
        [file, perl, null],
        [file, perl, perl],
      ),
    ).toEqual([once, once, once, sh, null, perl]);
  });
});
