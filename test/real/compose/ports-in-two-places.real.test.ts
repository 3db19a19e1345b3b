/**
 * Clients reach the further ports of a stack at either node, and the stack sees their own address. Its volume is mirrored between the places,
 * which are 20 ms apart. One node is behind NAT.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../../src/extras/lab/choose-engine.ts';
import { hostOfLab } from '../../../src/extras/lab/log-in.ts';
import { powerOff, powerOn } from '../../../src/extras/lab/power.ts';
import { writeFiles } from '../../stories/scene.ts';
import { labForTests, networksForTests } from '../../support/lab-for-tests.ts';
import { adminOf, patiently } from '../admin.ts';
import {
  answersDuring,
  appService,
  askTcp,
  codeFiles,
  listLost,
  openUdp,
  reloadFirewall,
  startWriter,
} from './isolated-sites.ts';
import { prepareNode } from './overlap-site.ts';

const impossible = await realHostsImpossible();
const nodes = ['web1', 'web2'];
const [one, two, third, hidden] = impossible === undefined ? await networksForTests(4) : [];

describe.skipIf(impossible !== undefined)('a stack in two places', () => {
  const { lab } = labForTests({
    name: 'stack-ports',
    nodes: [
      { name: 'web1', addresses: [`${one}.11`] },
      { name: 'web2', addresses: [`${hidden}.12`], outside: `${two}.12` },
      { name: 'arbiter', addresses: [`${third}.13`] },
    ],
    hosts: 'mirrored-volume',
    volumes: true,
    isApart: true,
  });
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-ports-'));
  afterAll(() => rmSync(folder, { recursive: true }));
  const { on, relais, serving, status } = adminOf(lab, () => folder);
  const addressOf = (host: string): string => hostOfLab(lab(), host).address;
  const askUdp = openUdp();
  const answerOf = (version: number) => expect.stringMatching(`^${version} (${one}|${two}|${hidden})\\.1$`);
  const spare = async () => ((await serving()) === 'web1' ? 'web2' : 'web1');

  const apply = (version: number) => {
    writeFiles(folder, {
      ...codeFiles,
      'git.yaml': `${appService(version, 1000, 'files:/files')}volumes: { files: }\n`,
      'relais.yaml': `cluster: stack-ports
nodes: { web1: ${addressOf('web1')}, web2: { address: ${addressOf('web2')}, private: ${hidden}.12 } }
arbiter: ${addressOf('arbiter')}
fencing: none
failover: patient
services:
  web:
    address: nodes
    nginx:
      sites:
        git.test: { compose: { file: ./git.yaml, volumes: { /usr: no, files: sync }, overlap: yes, ports: [222, 5001/udp] } }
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

  const storeMore = async (...writers: readonly { readonly stored: readonly string[] }[]): Promise<void> => {
    const wanted = writers.map(({ stored }) => stored.length + 20);
    for (const [at, { stored }] of writers.entries())
      await vi.waitFor(() => expect(stored.length).toBeGreaterThan(wanted[at] ?? 0), 150_000);
  };

  const awaitGreen = () =>
    vi.waitFor(async () => {
      const { verdict, findings } = await status();
      expect(verdict, JSON.stringify(findings)).toBe('green');
    }, patiently(200_000));

  it('answers on its ports at both nodes, also to their own programs', async () => {
    await Promise.all(nodes.map((each) => on(each, prepareNode)));
    await apply(1);
    await expectPorts(1);
    const inside = `podman exec git-app timeout 9 bash -c 'cat </dev/tcp/${addressOf('web1')}/222'`;
    expect(await on(await serving(), inside)).toMatch(/^1 /);
    for (const from of nodes)
      for (const to of nodes)
        expect(await on(from, `timeout 9 bash -c 'cat </dev/tcp/${addressOf(to)}/222'`)).toMatch(/^1 /);
  });

  it('keeps its ports in a deploy with overlap, and its rollback', async () => {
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

  it('moves without a refused connection or a lost write', async () => {
    const next = await spare();
    using first = startWriter(addressOf('web1'), 'move-1');
    using second = startWriter(addressOf('web2'), 'move-2');
    await storeMore(first, second);
    const moving = relais('move', 'web', next, '--yes');
    const answers = nodes.map((each) =>
      answersDuring(
        () => askTcp(addressOf(each)),
        () => moving,
      ),
    );
    expect(await Promise.all(answers)).toEqual([[answerOf(1)], [answerOf(1)]]);
    await storeMore(first, second);
    expect([...first.failed, ...second.failed]).toEqual([]);
    expect(await on(next, listLost, ...first.stored, ...second.stored)).toBe('');
    await expectPorts(1);
  });

  it('gets its ports back after a reload of the firewalls', async () => {
    await Promise.all(nodes.map((each) => on(each, reloadFirewall)));
    await expectPorts(1);
  });

  it('loses no acknowledged write with the power of the active node', async () => {
    await awaitGreen();
    const [lost, left] = [await serving(), await spare()];
    {
      using direct = startWriter(addressOf(lost), 'cut-direct');
      using passedOn = startWriter(addressOf(left), 'cut-passed-on');
      await storeMore(direct, passedOn);
      await powerOff(lab(), lost);
      using later = startWriter(addressOf(left), 'cut-later');
      await storeMore(later);
      expect(await on(left, listLost, 'never-stored', ...direct.stored, ...passedOn.stored)).toBe('never-stored');
    }
    await powerOn(lab(), lost);
    await awaitGreen();
    await expectPorts(1);
  });

  it('keeps its ports and its files at the kept node when relais leaves', async () => {
    const kept = await serving();
    await relais('leave', '--keep', kept, '--yes');
    await expectPorts(1, [kept]);
    await on(kept, 'systemctl restart compose-git');
    expect(await on(kept, listLost, 'move-1-0', 'cut-direct-0')).toBe('');
    await expectPorts(1, [kept]);
  });
});
