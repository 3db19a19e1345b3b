import { expect, it } from 'vitest';
import { aStatus, configFor } from '../../../test/support/sample-cluster.ts';
import type { Judged } from '../../work/status/judged.ts';
import type { Observed } from '../../work/status/observed.ts';
import { sessionsNotCopied } from './findings.ts';
import { copiedSessions } from './sessions-fact.ts';

const services = configFor.services.map((service) => ({
  ...service,
  server: service.server && { ...service.server, sites: service.server.sites.map((site) => ({ ...site, php: true })) },
}));
const config = { ...configFor, services };
const [one = '', two = ''] = config.nodes.map(({ name }) => name);
const now = Math.floor(Date.now() / 1000);

/** @param state what the program wrote on the first node about the second one. */
const messagesFor = (state: object, offline?: string): readonly string[] => {
  const stdout = JSON.stringify({ [two]: { waiting: 0, ...state } });
  const sessions = copiedSessions.read({ exitCode: 0, stdout, stderr: '', elapsedMs: 0 });
  const observed = { config, answers: new Map([[one, { kind: 'reached', sessions }]]) } as unknown as Observed;
  const nodes = aStatus.nodes.map((node) => (node.name === offline ? { ...node, state: 'offline' } : node));
  return sessionsNotCopied(observed, { ...aStatus, nodes } as unknown as Judged).map(({ message }) => message);
};

it('finds sessions that do not reach a node of the cluster, with the reason', () => {
  expect(messagesFor({ since: now - 600, why: 'Connection refused' })).toEqual([
    expect.stringMatching(/are not logged in on .+ \(Connection refused\)/),
  ]);
});

it('finds nothing while they arrive, while a node has just started, or while it is off', () => {
  expect(messagesFor({ since: now - 600, why: '' })).toEqual([]);
  expect(messagesFor({ since: now - 3, why: 'Connection refused' })).toEqual([]);
  expect(messagesFor({ since: now - 600, why: 'no answer' }, two)).toEqual([]);
});
