import { createHash } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { aStatus } from '../../test/support/sample-cluster.ts';
import { secret } from '../command/secret.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { readConfig } from '../config/read-config.ts';
import { warning } from '../diagnostic/diagnostic.ts';
import type { Host } from '../hosts/host.ts';
import type { ClusterStatus } from '../work/status/cluster-status.ts';
import { checklistOf } from './checklist.ts';
import { checkPasswordCopy, hasPasswordCopy } from './password-copy.ts';

const configWith = (lines: string): ClusterConfig => {
  const head = 'cluster: shop\nnodes: { web1: 192.0.2.11, web2: 192.0.2.12 }\nfencing: none\n';
  const { config } = readConfig(`${head}services: { web: { address: 192.0.2.20/24 } }\n${lines}`, 'relais.yaml');
  if (config === undefined) throw new Error('The test has a broken file.');
  return config;
};
const complete = configWith('arbiter: 192.0.2.13\nbackups: arbiter\nnotify: [{ mail: admin@example.org }]\n');
const safe: ClusterStatus = {
  ...aStatus,
  arbiter: { host: '192.0.2.13', nodes: [] },
  fencing: { grade: 'B', means: '', nodes: [] },
};
const openIn = (config: ClusterConfig, status: ClusterStatus, isNoted: boolean): readonly string[] =>
  checklistOf(config, status, { hasDrill: isNoted, hasPasswordCopy: isNoted }).flatMap(({ item, done }) =>
    done ? [] : item,
  );

it('has all items open for the smallest file, and the manual has each of them', () => {
  const open = openIn(configWith(''), aStatus, false);
  expect(open).toEqual(['arbiter', 'fencing', 'notices', 'backups', 'password', 'drill']);
  const manual = readFileSync(new URL('../../docs/start.md', import.meta.url), 'utf8');
  for (const item of open) expect(manual).toContain(`\n| ${item} |`);
});

it('counts only what the cluster has, not what the file asks for', () => {
  expect(openIn(complete, safe, true)).toEqual([]);
  const findings = [warning('status/not-applied', { message: 'Not applied.', remedy: 'relais apply' })];
  expect(openIn(complete, { ...aStatus, findings }, true)).toEqual(['arbiter', 'fencing', 'notices', 'backups']);
});

it('notes a copy of the password only if the nodes have the same, and only for that store', async () => {
  const env = { XDG_STATE_HOME: mkdtempSync(path.join(tmpdir(), 'relais-state-')) };
  onTestFinished(() => rmSync(env.XDG_STATE_HOME, { recursive: true }));
  const stdout = `${createHash('sha256').update('abc-def\n').digest('hex')}  password\n`;
  const check = (copy: string, exitCode = 0) => {
    const host: Pick<Host, 'run'> = { run: async () => ({ exitCode, stdout, stderr: '', elapsedMs: 1 }) };
    return checkPasswordCopy(secret(copy), complete, new Map([['web1', host as Host]]), env);
  };
  expect([await check('abc-dfe'), await check('abc-def', 1)]).toEqual(['differs', 'unknown']);
  expect(await hasPasswordCopy(complete, env)).toBe(false);
  expect(await check(' abc-def\r\n')).toBe('same');
  expect(await hasPasswordCopy(complete, env)).toBe(true);
  expect(await hasPasswordCopy(configWith('arbiter: 192.0.2.13\nbackups: arbiter/new\n'), env)).toBe(false);
});
