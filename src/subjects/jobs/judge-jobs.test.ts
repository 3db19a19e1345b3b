import { expect, it } from 'vitest';
import { recordedConfig, recordingOf, servedBy } from '../../../test/status-of-recording.ts';
import { recordedHost } from '../../../test/support/recorded-host.ts';
import type { JobConfig } from '../../config/job-config.ts';
import { observeStatus } from '../../work/status/observe-status.ts';
import { jobRows } from './job-status.ts';

const now = Math.floor(Date.now() / 1000);

const statusWith = async (answers: Readonly<Record<string, string>>, repeat = false, exitCode = 0) => {
  const config = recordedConfig();
  const { place } = config;
  const about = { name: 'mail', when: '07:00', calendar: '07:00', run: './mail', user: 'www-data', folder: '/' };
  const jobs: readonly JobConfig[] = [{ ...about, repeat, place }];
  const hosts = Object.entries(recordingOf('healthy')).map(([name, entries]) => {
    const answer = { asked: 'jobs', exitCode, stdout: answers[name] ?? '', stderr: '' };
    return [name, recordedHost(name, [...entries, answer])] as const;
  });
  const status = await observeStatus(
    { ...config, services: config.services.map((service) => ({ ...service, jobs })) },
    new Map(hosts),
    { askPage: async () => servedBy('lan-master') },
  );
  return { ...status, found: status.findings.filter(({ code }) => code.startsWith('status/job')) };
};

/** TURN SEQ BEGUN NODE STATE ENDED BEFORE DUE */
const record = (seq: number, state: string, { before = 'ok', due = now + 60_000 } = {}): string =>
  `web mail 1 ${seq} ${now - 100} lan-slave ${state} ${state === 'running' ? 0 : now - 90} ${before} ${due}\n`;

it('shows the newest record that a node has', async () => {
  const { jobs = [], found } = await statusWith({ 'lan-master': record(4, 'running'), 'lan-slave': record(5, 'ok') });
  expect(jobRows(jobs, now * 1000)).toEqual([
    ['mail', '07:00', 'ok 90 s ago on lan-slave', 'next in 17 h', 'journalctl -u relais-job-web:mail'],
  ]);
  expect(found).toEqual([]);
});

it.each([
  ['status/job-failed', record(4, '3'), /failed on lan-slave: exit status 3\./],
  ['status/job-failed', record(4, 'running', { before: 'KILL' }), /ended by KILL/],
  ['status/job-cut-off', record(4, 'cut'), /its result is unknown/],
  ['status/job-late', record(4, 'ok', { due: now - 300 }), /should have run 5 minutes ago/],
])('finds %s', async (code, stdout, message) => {
  const { found } = await statusWith({ 'lan-slave': stdout });
  expect(found).toMatchObject([{ code, severity: 'warning', message: expect.stringMatching(message) }]);
  // It is run where the address is, and its output is where it ran.
  expect(found[0]?.remedy).toMatch(/on lan-master: systemctl start relais-job-web:mail(\n|$)/);
});

it('says nothing of a run that was cut off, and that runs again', async () => {
  expect((await statusWith({ 'lan-slave': record(4, 'cut') }, true)).found).toEqual([]);
});

it('reports a run that hangs, but not one that only takes long', async () => {
  const waiting = async (seconds: number) =>
    (await statusWith({ 'lan-slave': record(4, 'running', { due: now - seconds }) })).found.map(({ remedy }) => remedy);
  expect([await waiting(600), await waiting(4000)]).toEqual([
    [],
    [expect.stringContaining('lan-slave: systemctl stop')],
  ]);
});

it('does not take nodes that give no answer for nodes without jobs', async () => {
  expect((await statusWith({}, false, 124)).found).toMatchObject([{ code: 'status/jobs-unknown' }]);
});
