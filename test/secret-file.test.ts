/** A file whose content is secret, on its way from the plan to the nodes and back: its text goes to where it is written, and nowhere else. */

import { spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { inspect } from 'node:util';
import { afterAll, expect, it } from 'vitest';
import type { Command } from '../src/command/command.ts';
import { secret } from '../src/command/secret.ts';
import { readConfig } from '../src/config/read-config.ts';
import { fault } from '../src/diagnostic/diagnostic.ts';
import { appliedFile } from '../src/facts/last-apply.ts';
import { type Host, HostError } from '../src/hosts/host.ts';
import { desiredState } from '../src/plan/desired.ts';
import type { FileElement } from '../src/plan/element.ts';
import { makePlan } from '../src/plan/make-plan.ts';
import type { Plan } from '../src/plan/plan.ts';
import { planText } from '../src/plan/plan-text.ts';
import { digestOfSecrets, plainPlan } from '../src/plan/saved-plan.ts';
import type { State } from '../src/plan/state.ts';
import { withoutContent } from '../src/subjects/service-kind.ts';
import { apply } from '../src/work/apply.ts';
import { observe } from '../src/work/observe.ts';
import { comparisonProgram } from '../src/work/rollback/compare-with-backup.ts';
import { entryLines } from '../src/work/rollback/kept-entry.ts';
import { bareCluster, contentOf } from './killed/model-cluster.ts';
import { modelHost } from './killed/model-host.ts';

const file = `cluster: c
nodes: { one: 192.0.2.1, two: 192.0.2.2 }
fencing: none
services:
  web: { address: 192.0.2.100/24, apache: { sites: { a.test: { root: ./site } } } }
`;
const { config } = readConfig(file, 'relais.yaml');
if (config === undefined) throw new Error('The test has a broken file.');

const keyFile = '/etc/apache2/relais/a.test.key';
const canaries = ['canary-of-yesterday', 'canary-of-today'] as const;
const scratch = mkdtempSync(path.join(tmpdir(), 'relais-secret-'));
afterAll(() => rmSync(scratch, { recursive: true }));

const holding = (content: FileElement['content']): State => {
  const { nodes, ...rest } = desiredState(config, { ...withoutContent, digestOf: () => 'ab'.repeat(32) });
  const about = { kind: 'file', path: keyFile, mode: 0o600, owner: 'root:root', of: 'apache' } as const;
  return {
    ...rest,
    nodes: new Map(
      [...nodes].map(([node, elements]) => [
        node,
        new Map([...elements, [`file ${keyFile}`, { ...about, node, content, origin: config.place }]]),
      ]),
    ),
  };
};

const cluster = bareCluster(['one', 'two']);
/** All that was said, sent, and answered, but for what was written to the file itself. */
const seen: string[] = [];
const written: string[] = [];

/** @param refused the file that can't be written. */
const watched = (host: Host, refused?: string): Host => {
  const noted = async (command: Command): ReturnType<Host['run']> => {
    const answer = await host.run(command);
    seen.push(inspect([command, answer], { depth: 9, maxStringLength: null }));
    return answer;
  };
  return {
    ...host,
    run: noted,
    ask: (commands) => Promise.all(commands.map(noted)),
    write: async (to, content, options) => {
      if (to === refused)
        throw new HostError(host.name, 'file-refused', `${to} could not be written: the disk is full`);
      await host.write(to, content, options);
      (to === keyFile ? written : seen).push(contentOf(cluster.nodes.get(host.name)!, to) ?? '');
    },
  };
};

const planFor = async (desired: State, hosts: ReadonlyMap<string, Host>): Promise<Plan> => {
  const { plan, diagnostics } = makePlan(config, desired, await observe(hosts, desired));
  if (plan === undefined) throw new Error(diagnostics.map(({ message }) => message).join('\n'));
  seen.push(
    planText(plan, (_tone, text) => text),
    JSON.stringify(plainPlan(plan)),
    JSON.stringify(plan),
    inspect(plan),
  );
  return plan;
};

const applied = async (desired: State, refused?: string): Promise<Plan> => {
  const hosts = new Map(
    [...cluster.nodes].map(([name, node]) => [name, watched(modelHost(cluster, node, { pass: () => {} }), refused)]),
  );
  const whole = await planFor(desired, hosts);
  const plan = { ...whole, steps: whole.steps.filter(({ action }) => action.kind !== 'settle') };
  const events = apply(plan, {
    ...{ config, hosts, signal: new AbortController().signal },
    archiveOf: async function* () {
      yield Buffer.from('site');
    },
    askPage: () => Promise.reject(new Error('nobody asks for a page here')),
    explain: ({ message }) => fault('host/lost', { message, remedy: '' }),
  });
  for (;;) {
    const { done, value } = await events.next();
    seen.push(JSON.stringify(value));
    if (done !== true) continue;
    expect(value.outcome, JSON.stringify(value.diagnostics)).toBe(refused === undefined ? 'done' : 'failed');
    return whole;
  }
};

it('is written, changed, refused by a full disk and shown in a plan, and its text is told by none of it', async () => {
  const [first, second] = canaries;
  await applied(holding(secret(first)));
  const plan = await applied(holding(secret(second)), keyFile);
  expect(plan.differences).toMatchObject(
    ['one', 'two'].map((node) => ({ node, title: keyFile, cause: 'new-in-file', detail: ['content *** → ***'] })),
  );
  await applied(holding(secret(second)));
  expect((await applied(holding(secret(second)))).differences).toEqual([]);
  expect(written).toEqual([first, first, second, second]);
  // Once it is no secret any more, the former one still is.
  expect((await applied(holding('public\n'))).differences[0]?.detail).toEqual(['content *** → ***']);
  const all = [...seen, ...[...cluster.nodes.values()].map((node) => contentOf(node, appliedFile) ?? '')].join('\n');
  expect(all).toContain(keyFile);
  for (const canary of canaries) expect(all).not.toContain(canary);
});

it('is told from another one by a saved plan, which holds none of them, nor how long they are', async () => {
  const planOf = async (text: string): Promise<Plan> => {
    const hosts = new Map(
      [...cluster.nodes].map(([name, node]) => [name, modelHost(cluster, node, { pass: () => {} })]),
    );
    return await planFor(holding(secret(text)), hosts);
  };
  const [one, other] = [await planOf('1234'), await planOf('four-three-two')];
  expect(plainPlan(one)).toEqual(plainPlan(other));
  expect(digestOfSecrets(one, 'salt')).not.toBe(digestOfSecrets(other, 'salt'));
});

it('is not shown by a rollback that would bring the former one back', () => {
  const name = path.join(scratch, 'key');
  const kept = path.join(scratch, 'then/snapshot/root', name);
  mkdirSync(path.dirname(kept), { recursive: true });
  const entry = { id: 'then', kind: 'path', wave: 'files', state: 'kept', name } as const;
  const shown = (now: number, then: number): string => {
    writeFileSync(name, `${canaries[1]}\n`);
    writeFileSync(kept, `${canaries[0]}\n`);
    chmodSync(name, now);
    chmodSync(kept, then);
    return spawnSync('sh', ['-c', comparisonProgram], { cwd: scratch, encoding: 'utf8', input: entryLines([entry]) })
      .stdout;
  };
  expect(shown(0o600, 0o600)).toBe('=\t0\tchange\n|content *** → ***\n');
  expect(shown(0o644, 0o640)).not.toContain('canary');
  expect(shown(0o640, 0o644)).not.toContain('canary');
  expect(shown(0o644, 0o644)).toContain(`|-${canaries[1]}\n|+${canaries[0]}\n`);
});
