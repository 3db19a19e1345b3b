import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { passOnLastRuns } from './jobs-agent.ts';

it('stamps each new timer with the last run, or with the time from which the job counts, and lets no run begin', () => {
  const root = mkdtempSync(path.join(tmpdir(), 'relais-last-runs-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const put = (file: string, text: string): void => {
    mkdirSync(path.dirname(root + file), { recursive: true });
    writeFileSync(root + file, text);
    utimesSync(root + file, 2000, 2000);
  };
  const jobs = ['ran', 'never', 'changed'];
  for (const job of jobs) put(`/etc/systemd/system/relais-job-web:${job}.timer`, '');
  put(
    '/var/lib/relais/jobs/web',
    '1 9 changed:1000:one:ok:1001:ok ran:3000:two:ok:3001:ok taken-over:3000:one:ok:3001:ok',
  );
  put('/run/relais-jobs/web.turn', '1');
  const [program = '', ...words] = passOnLastRuns(
    [...jobs, 'taken-over'].map((job) => `web:${job}`),
    root,
  ).argv;
  execFileSync(program, words);
  const stamps = `${root}/var/lib/systemd/timers`;
  expect(readdirSync(stamps).map((name) => [name, statSync(`${stamps}/${name}`).mtimeMs / 1000])).toEqual([
    ['stamp-site-job-web:changed.timer', 2000],
    ['stamp-site-job-web:never.timer', 2000],
    ['stamp-site-job-web:ran.timer', 3000],
  ]);
  expect(existsSync(`${root}/run/relais-jobs/web.turn`)).toBe(false);
});
