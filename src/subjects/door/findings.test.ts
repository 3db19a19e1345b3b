import { expect, it } from 'vitest';
import { servedBy } from '../../../test/status-of-recording.ts';
import { readConfig } from '../../config/read-config.ts';
import type { PageAnswer } from '../../work/status/cluster-status.ts';
import type { Judged } from '../../work/status/judged.ts';
import type { Observed } from '../../work/status/observed.ts';
import { doorFindings, partFindings } from './findings.ts';
import type { DoorState } from './status.ts';

const nodes = ['web1', 'web2'];
const silent: PageAnswer = { kind: 'failed', reason: 'no answer', askedFrom: 'this machine' };
const healthy: DoorState = { runs: true, error: '', nameAnswers: true };

interface Case {
  readonly address?: string;
  readonly doors?: readonly PageAnswer[];
  readonly states?: readonly Partial<DoorState>[];
  readonly lost?: string;
}

/** web1 serves. */
const findingsOf = ({ address = '{ name: at.example.org }', doors = [], states = [], lost }: Case) => {
  const { config } = readConfig(
    `{ cluster: c, nodes: { web1: 192.0.2.1, web2: 198.51.100.2 }, arbiter: 203.0.113.3, fencing: none, services: { web: { address: ${address} } } }`,
    'relais.yaml',
  );
  const answers = new Map(nodes.map((node, at) => [node, { kind: 'reached', door: { ...healthy, ...states[at] } }]));
  const service = {
    ...{ name: 'web', carriers: ['web1'], pages: [{ answer: servedBy('web1') }] },
    doors: nodes.map((node, at) => ({ node, address: node, answer: doors[at] ?? servedBy('web1') })),
  };
  const judged = {
    services: [service],
    nodes: nodes.map((name) => ({ name, state: name === lost ? 'offline' : 'online' })),
    unapplied: { services: new Set() },
  };
  return [partFindings, doorFindings]
    .flatMap((find) => find({ config, answers } as unknown as Observed, judged as unknown as Judged))
    .map(({ severity, code, host }) => `${severity} ${code} ${host ?? ''}`.trim());
};

it.each<[string, Case, readonly string[]]>([
  ['all works', {}, []],
  ['the spare answers itself', { doors: [servedBy('web1'), servedBy('web2')] }, ['error status/spare-serves web2']],
  ['one door is silent', { doors: [servedBy('web1'), silent] }, ['warning status/door-closed web2']],
  ['the door of a lost node is silent', { doors: [servedBy('web1'), silent], lost: 'web2' }, []],
  ['both doors are silent', { doors: [silent, silent] }, ['error status/doors-closed']],
  ['only a load balancer is let in', { doors: [silent, silent], address: 'nodes' }, []],
  ['this machine has no IPv6', { doors: [{ ...silent, reason: 'no route to this network' }] }, []],
  ['a door is stopped', { states: [{}, { runs: false }] }, ['error status/door-broken web2']],
  ['a part fails', { states: [{ error: 'nft: no' }] }, ['error status/door-broken web1']],
  ['the tunnel is down', { states: [{}, { nameAnswers: false }] }, ['warning status/no-name-server web2']],
  [
    'the name server is down',
    { states: [{ nameAnswers: false }, { nameAnswers: false }] },
    ['error status/no-name-server web1'],
  ],
])('reports it if %s', (_, given, found) => {
  expect(findingsOf(given)).toEqual(found);
});
