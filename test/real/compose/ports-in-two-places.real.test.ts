/** Clients reach the further ports of a stack at either node, and the stack sees their own address. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../../src/extras/lab/choose-engine.ts';
import { hostOfLab } from '../../../src/extras/lab/log-in.ts';
import { writeFiles } from '../../stories/scene.ts';
import { labForTests } from '../../support/lab-for-tests.ts';
import { adminOf } from '../admin.ts';
import { answersDuring, appService, askTcp, codeFiles, openUdp, reloadFirewall } from './isolated-sites.ts';
import { prepareNode } from './overlap-site.ts';

const impossible = await realHostsImpossible();
const nodes = ['web1', 'web2'];

describe.skipIf(impossible !== undefined)('further ports in two places', () => {
  const { lab } = labForTests({
    name: 'stack-ports',
    nodes: [...nodes, 'arbiter'],
    hosts: 'both-databases-and-stacks',
  });
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-ports-'));
  afterAll(() => rmSync(folder, { recursive: true }));
  const { on, relais, serving } = adminOf(lab, () => folder);
  const addressOf = (host: string): string => hostOfLab(lab(), host).address;
  const askUdp = openUdp();
  const answerOf = (version: number): string => `${version} ${addressOf('web1').replace(/\d+$/, '1')}`;
  const spare = async () => ((await serving()) === 'web1' ? 'web2' : 'web1');

  const apply = (version: number) => {
    writeFiles(folder, {
      ...codeFiles,
      'git.yaml': appService(version, 1000),
      'relais.yaml': `cluster: stack-ports
nodes: { web1: ${addressOf('web1')}, web2: ${addressOf('web2')} }
arbiter: ${addressOf('arbiter')}
fencing: none
failover: patient
services:
  web:
    address: nodes
    nginx:
      sites:
        git.test: { compose: { file: ./git.yaml, volumes: { /usr: no }, overlap: yes, ports: [222, 5001/udp] } }
`,
    });
    return relais('apply', '--yes', '--output', 'plain');
  };

  const expectPorts = async (version: number, at = nodes): Promise<void> => {
    for (const ip of at.map(addressOf))
      await vi.waitFor(
        async () => expect([await askUdp(ip), await askTcp(ip)], ip).toEqual([version, version].map(answerOf)),
        { timeout: 40_000, interval: 500 },
      );
  };

  it('answer at both nodes, also to their own programs', async () => {
    await Promise.all(nodes.map((each) => on(each, prepareNode)));
    await apply(1);
    await expectPorts(1);
    const inside = `podman exec git-app timeout 9 bash -c 'cat </dev/tcp/${addressOf('web1')}/222'`;
    expect(await on(await serving(), inside)).toMatch(/^1 /);
    for (const from of nodes)
      for (const to of nodes)
        expect(await on(from, `timeout 9 bash -c 'cat </dev/tcp/${addressOf(to)}/222'`)).toMatch(/^1 /);
  });

  it('follow a deploy with overlap, and its rollback', async () => {
    const ip = addressOf(await spare());
    expect(
      await answersDuring(
        () => askTcp(ip),
        () => apply(2),
      ),
    ).toEqual([1, 2].map(answerOf));
    await expectPorts(2);
    expect(
      await answersDuring(
        () => askTcp(ip),
        () => relais('rollback', '--yes'),
      ),
    ).toEqual([2, 1].map(answerOf));
    await expectPorts(1);
    await apply(1);
  });

  it('follow a move without a refused connection', async () => {
    const moving = relais('move', 'web', await spare(), '--yes');
    const answers = nodes.map((each) =>
      answersDuring(
        () => askTcp(addressOf(each)),
        () => moving,
      ),
    );
    expect(await Promise.all(answers)).toEqual([[answerOf(1)], [answerOf(1)]]);
    await expectPorts(1);
  });

  it('return after a reload of the firewalls', async () => {
    await Promise.all(nodes.map((each) => on(each, reloadFirewall)));
    await expectPorts(1);
  });

  it('stay at the kept node when relais leaves', async () => {
    const kept = await serving();
    await relais('leave', '--keep', kept, '--yes');
    await expectPorts(1, [kept]);
    await on(kept, 'systemctl restart compose-git');
    await expectPorts(1, [kept]);
  });
});
