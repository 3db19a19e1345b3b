import { expect, it } from 'vitest';
import { bareCluster } from '../../test/killed/model-cluster.ts';
import { modelHost } from '../../test/killed/model-host.ts';
import { readConfig } from '../config/read-config.ts';
import { lockFile } from '../facts/last-apply.ts';
import type { Host } from '../hosts/host.ts';
import { desiredState } from '../plan/desired.ts';
import { makePlan } from '../plan/make-plan.ts';
import { withoutContent } from '../subjects/service-kind.ts';
import { observe } from '../work/observe.ts';
import { reportTo } from './action-context.ts';
import { applyPlan } from './apply.ts';
import { editedSince } from './edited-since.ts';

const file = `cluster: c
nodes: { one: 192.0.2.1, two: 192.0.2.2 }
fencing: none
services: { web: { address: 192.0.2.100/24, apache: { sites: { a.test: { root: ./site } } } } }
`;

const site = '/etc/apache2/sites-available/relais-a.test.conf';

/** The lock of each node is free. @param released gets the name of each node whose lock was released */
const lockable = (host: Host, released: string[]): Host => ({
  ...host,
  run: (command, options) =>
    command.argv.includes(lockFile) && options?.onLine !== undefined
      ? new Promise((resolve) => {
          options.signal?.addEventListener('abort', () => {
            released.push(host.name);
            resolve({ exitCode: 143, stdout: '', stderr: '', elapsedMs: 0 });
          });
          options.onLine?.('held -');
        })
      : host.run(command, options),
});

const read = async () => {
  const { config } = readConfig(file, 'relais.yaml');
  if (config === undefined) throw new Error('The test has a broken file.');
  const desired = desiredState(config, withoutContent);
  const cluster = bareCluster(['one', 'two']);
  const released: string[] = [];
  const hosts = new Map(
    [...cluster.nodes].map(([name, node]) => [name, lockable(modelHost(cluster, node, { pass: () => {} }), released)]),
  );
  return { config, desired, hosts, observed: await observe(hosts, desired), released };
};

it('names what somebody edited while the plan was read, and nothing else', async () => {
  const seen = await read();
  const since = () => editedSince(seen, { env: {}, signal: new AbortController().signal });
  expect(await since()).toEqual([]);
  await seen.hosts.get('two')?.write(site, 'by hand\n', { mode: 0o644, owner: 'root:root' });
  expect(await since()).toEqual([`two: ${site}`]);
});

it('has an apply change nothing where that happened before it had the lock', async () => {
  const { released, desired, ...seen } = await read();
  const { plan } = makePlan(seen.config, desired, seen.observed, new Map(), 'none');
  if (plan === undefined) throw new Error('There is no plan.');
  await seen.hosts.get('two')?.write(site, 'by hand\n', { mode: 0o644, owner: 'root:root' });
  const shown = { atMs: performance.now() - 5000, desired };
  const context = { ...reportTo(), cwd: '/', env: {}, signal: new AbortController().signal };
  expect(await applyPlan({ ...seen, plan, shown, folders: new Map(), doing: 'apply' }, context)).toEqual({
    kind: 'outdated',
    edited: [`two: ${site}`],
  });
  expect(released.toSorted()).toEqual(['one', 'two']);
});
