import { describe, expect, it } from 'vitest';
import { recordedHost } from '../../../test/support/recorded-host.ts';
import type { CommandResult } from '../../command/command.ts';
import { pagesOf } from '../../config/pages.ts';
import { readConfig } from '../../config/read-config.ts';
import type { Host } from '../../hosts/host.ts';
import type { PageAnswer } from './cluster-status.ts';
import { type AskPage, askAsVisitor } from './observe-status.ts';
import type { NodeAnswers } from './observed.ts';

const file = (address: string): string => `cluster: c
nodes: { one: 192.0.2.1, two: 192.0.2.2 }
fencing: none
services:
  web: { address: ${address}, apache: { sites: { inform.test: { root: . } } } }
`;

const silence: PageAnswer = { kind: 'failed', reason: 'no answer within 1.5 s', askedFrom: 'this machine' };
const page = (node: string): PageAnswer => ({
  ...{ kind: 'answered', status: 200, node, bytes: 1, elapsedMs: 1, askedFrom: 'this machine' },
});

const carrying = (...addresses: string[]): NodeAnswers =>
  ({ kind: 'reached', interfaces: { addresses, macs: [] } }) as unknown as NodeAnswers;

const curls = (name: string): Host => ({
  ...recordedHost(name, []),
  run: async (): Promise<CommandResult> => ({
    exitCode: 0,
    stdout: '200 8 0.001 one inform.test',
    stderr: '',
    elapsedMs: 1,
  }),
});

/** @param heard what this machine hears, by the address that it asks. */
const ask = async (heard: Readonly<Record<string, PageAnswer>>, address = '192.0.2.9/24'): Promise<PageAnswer> => {
  const { config } = readConfig(file(address), 'relais.yaml');
  const [service] = config!.services;
  const askPage: AskPage = async ({ ip }) => heard[ip] ?? silence;
  const answers = Promise.resolve(
    new Map([
      ['one', carrying('192.0.2.1', service!.address.ip)],
      ['two', carrying('192.0.2.2')],
    ]),
  );
  const hosts = new Map(['one', 'two'].map((name) => [name, curls(name)]));
  return await askAsVisitor(pagesOf(service!)[0]!, { config: config!, service: service!, askPage, hosts, answers });
};

describe('a page', () => {
  it('is what this machine gets', async () => {
    expect(await ask({ '192.0.2.9': page('one') })).toMatchObject({ kind: 'answered', askedFrom: 'this machine' });
  });

  it.each<[string, PageAnswer]>([
    ['a page', page('two')],
    ['a refusal', { ...silence, reason: 'connection refused', heard: 'something' }],
  ])('is none where this machine gets %s from a neighbour of the address, whatever the nodes see', async (_, heard) => {
    expect(await ask({ '192.0.2.2': heard })).toBe(silence);
  });

  it('is asked for from a node that does not hold the address where this machine has no way there', async () => {
    expect(await ask({})).toMatchObject({ kind: 'answered', askedFrom: 'two' });
    // The nodes are reached, but stand in another network.
    expect(await ask({ '192.0.2.2': page('two') }, '198.51.100.9/24')).toMatchObject({ askedFrom: 'two' });
  });

  it('is none where something refuses it', async () => {
    const refused: PageAnswer = { ...silence, reason: 'connection refused', heard: 'something' };
    expect(await ask({ '192.0.2.9': refused })).toBe(refused);
  });
});
