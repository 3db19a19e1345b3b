/**
 * Two nodes that lose each other, in each configuration that people have: an eye outside of them sees who has the address at every moment.
 * RELAIS_ROUNDS=5 tries each fault that often, on either holder in turn.
 */

import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { labBmcLogin } from '../../src/extras/lab/lab.ts';
import { labFolder } from '../../src/extras/lab/lab-folder.ts';
import type { DrillResult } from '../../src/work/drill-result.ts';
import { labForTests } from '../support/lab-for-tests.ts';
import { adminOf, patiently } from './admin.ts';
import { isAll } from './extent.ts';
import { releases } from './releases.ts';
import { type Project, twoNodes } from './two-nodes.ts';

const impossible = await realHostsImpossible();
const rounds = Number(process.env.RELAIS_ROUNDS ?? 1);
/** A round takes two or three minutes, and several times that on a busy machine. */
const limitMs = (1 + rounds) * 600_000;
const nodes = ['one', 'two'] as const;
const faults = ['isolate', 'pull-cable'] as const;

interface Configuration {
  readonly fencing: 'a BMC each' | 'watchdog' | 'none';
  readonly arbiter: 'named' | 'none';
  /** Further lines of the file. */
  readonly more?: string;
  /** What the eye has to see; `either` where nothing rules two holders out, and nothing makes them sure. */
  readonly holders: 'one at a time' | 'two at once' | 'either';
  /** The fault that is tried without RELAIS_TESTS=all, too. Without one, the configuration is only applied. */
  readonly always?: (typeof faults)[number];
}

const configurations: Readonly<Record<string, Configuration>> = {
  'BMC and arbiter': { fencing: 'a BMC each', arbiter: 'named', holders: 'one at a time', always: 'pull-cable' },
  'BMC alone': { fencing: 'a BMC each', arbiter: 'none', holders: 'one at a time', always: 'isolate' },
  'watchdog and arbiter': { fencing: 'watchdog', arbiter: 'named', holders: 'one at a time', always: 'isolate' },
  'arbiter alone': { fencing: 'none', arbiter: 'named', holders: 'either' },
  // The control: an eye that sees no second holder here is blind.
  'as the tutorials have it': {
    fencing: 'none',
    arbiter: 'none',
    more: 'properties: { no-quorum-policy: ignore }',
    holders: 'two at once',
    always: 'isolate',
  },
};

/** Who had the address from when on, in seconds since the fault: `one, 1.2 nobody, 3.4 two`. */
const turnsIn = ({ timeline, address }: DrillResult): string =>
  timeline
    .flatMap(({ atMs, what }) => {
      const [who = '', held] = what.split(/ ha(?:s|ve) /);
      return held === address ? [`${atMs < 0 ? '' : `${(atMs / 1000).toFixed(1)} `}${who}`] : [];
    })
    .join(', ');

describe.skipIf(impossible !== undefined).each(releases)('two nodes that lose each other, on Debian %s', (debian) => {
  const { lab } = labForTests({
    name: `fencing-${debian}`,
    debian,
    nodes: [...nodes, 'arbiter'],
    hosts: 'furnished',
    watchdogs: true,
  });
  let project: Project;
  const { run, status } = adminOf(lab, () => project.folder);
  const table: string[] = [];

  const write = ({ fencing, arbiter, more = '' }: Omit<Configuration, 'holders'>): void => {
    const { networks, hosts } = lab();
    const [cluster, services] = readFileSync(path.join(project.folder, 'plain.yaml'), 'utf8').split('fencing: none\n');
    const bmcs = nodes.map((name, at) => {
      const login = `username: ${labBmcLogin.username}, password: ${labBmcLogin.password}, cipher: 3`;
      return `  ${name}: { ipmi: ${networks[0]?.gateway}, ipport: ${6231 + at}, ${login} }\n`;
    });
    const third = hosts.find(({ name }) => name === 'arbiter')?.address;
    const text = [
      cluster,
      arbiter === 'named' ? `arbiter: ${third}\n` : '',
      fencing === 'a BMC each' ? `fencing:\n${bmcs.join('')}` : `fencing: ${fencing}\n`,
      services,
      `\n${more}\n`,
    ];
    writeFileSync(path.join(project.folder, 'relais.yaml'), text.join(''));
  };
  const apply = async (): Promise<void> => {
    const { exitCode, stderr } = await run('apply', '--yes', '--output', 'plain', '--allow', 'lose:fencing');
    expect(exitCode, stderr).toBe(0);
  };
  const settled = (): Promise<void> =>
    vi.waitFor(
      async () => expect((await status()).findings.filter(({ severity }) => severity !== 'note')).toEqual([]),
      patiently(120_000),
    );
  /** How often a node's power was cut, by the records of its BMC and its watchdog. */
  const cuts = (): Readonly<Record<string, number>> => {
    const count = (name: string, of: string, order: RegExp): number => {
      const log = path.join(labFolder(lab().name), of, name, `${of === 'bmc' ? 'power' : of}.log`);
      return existsSync(log) ? (readFileSync(log, 'utf8').match(order)?.length ?? 0) : 0;
    };
    return Object.fromEntries(
      nodes.map((name) => [
        name,
        count(name, 'bmc', / set .*\bpower 0\b/g) + count(name, 'watchdog', /nobody feeds it: reset/g),
      ]),
    );
  };
  const drill = async (name: string, holder: string): Promise<DrillResult> => {
    await settled();
    if ((await status()).services[0]?.carriers[0] !== holder) {
      const moved = await run('move', 'web', holder, '--yes');
      expect(moved.exitCode, moved.stderr).toBe(0);
    }
    const before = cuts();
    const { stdout, stderr } = await run('drill', name, '--output', 'json');
    const result = JSON.parse(stdout === '' ? `"${stderr}"` : stdout) as DrillResult;
    expect(result, stdout + stderr).toMatchObject({ node: holder, restored: { outcome: 'as-before' } });
    const after = cuts();
    const shot = nodes.flatMap((node) => {
      const times = (after[node] ?? 0) - (before[node] ?? 0);
      return times === 0 ? [] : [`${node} switched off${times === 1 ? '' : ` ${times} times`}`];
    });
    table.push(
      [
        `${name} of ${holder}`.padEnd(22),
        `page away ${((result.takeover?.longestGapMs ?? 0) / 1000).toFixed(1)} s`,
        `then on ${result.takeover?.servedAfter}`,
        ...shot,
        result.oneHolder.note,
        `held by ${turnsIn(result)}`,
      ].join(', '),
    );
    return result;
  };

  beforeAll(async () => {
    const { hosts } = lab();
    project = twoNodes({ ...lab(), hosts: hosts.filter(({ name }) => name !== 'arbiter') });
    const yaml = readFileSync(path.join(project.folder, 'relais.yaml'), 'utf8');
    // The drills' records are kept under the cluster's name. Without a preference the address stays where a drill has brought it.
    const plain = yaml.replace(/^cluster: .*/, `cluster: ${lab().name}`).replace(/ +prefer: .*\n/, '');
    writeFileSync(path.join(project.folder, 'plain.yaml'), plain);
    const { exitCode, stderr } = await run('lab', 'bmc', '--name', lab().name);
    expect(exitCode, stderr).toBe(0);
  });
  afterAll(() => {
    rmSync(project.folder, { recursive: true, force: true });
    process.stderr.write(`Debian ${debian}\n${table.map((line) => `  ${line}\n`).join('')}`);
  });

  it.each(Object.entries(configurations))('%s', { timeout: limitMs }, async (name, configuration) => {
    write(configuration);
    await apply();
    table.push(name);
    const seen: string[] = [];
    for (let round = 0; round < rounds; round++) {
      for (const [at, fault] of faults.entries()) {
        if (!isAll && fault !== configuration.always) continue;
        const { oneHolder } = await drill(fault, nodes[(round + at) % 2] ?? 'one');
        seen.push(oneHolder.verdict);
      }
    }
    if (configuration.holders === 'one at a time') expect(seen).not.toContain('violated');
    if (configuration.holders === 'two at once') expect(seen).toContain('violated');
  });

  const ofLab = async (...words: readonly string[]): Promise<void> => {
    const { exitCode, stderr } = await run('lab', ...words, '--name', lab().name);
    expect(exitCode, stderr).toBe(0);
  };
  /** Waits for the worst finding to be this, then types what it says at its end, and what that asks for. */
  const leadsOut = async (message: RegExp): Promise<void> => {
    const worst = await vi.waitFor(
      async () => {
        const [first] = (await status()).findings;
        expect(first?.message).toMatch(message);
        return first;
      },
      { timeout: 150_000, interval: 2000 },
    );
    const typed = (text = ''): readonly string[] => /type: relais (.*)$/m.exec(text)?.[1]?.split(' ') ?? [];
    const asked = await run(...typed(worst?.remedy));
    expect(asked.exitCode, asked.stderr).toBe(2);
    const ended = await run(...typed(asked.stderr));
    expect(ended.exitCode, ended.stderr).toBe(0);
    expect((await status()).services[0]?.carriers).toEqual(['one']);
  };
  const mend = async (): Promise<void> => {
    await ofLab('bmc', 'two', 'ok');
    await ofLab('power', 'on', 'two');
    await vi.waitFor(async () => expect((await run('apply', '--yes')).exitCode).toBe(0), patiently(120_000));
    await settled();
  };

  it('a node dies with its BMC: status says how to have the other one take over, and that does', async () => {
    write({ fencing: 'a BMC each', arbiter: 'named' });
    await apply();
    await settled();
    await run('move', 'web', 'two', '--yes');
    await ofLab('bmc', 'two', 'hang');
    await ofLab('power', 'off', 'two');
    await leadsOut(/^two is lost and could not be switched off/);
    await mend();
  });

  it.runIf(isAll)(
    'both lose their power, and one is back: status says how to have it serve alone, and that does',
    async () => {
      write({ fencing: 'a BMC each', arbiter: 'none' });
      await apply();
      await settled();
      await ofLab('bmc', 'two', 'hang');
      await Promise.all(nodes.map((node) => ofLab('power', 'off', node)));
      await ofLab('power', 'on', 'one');
      await leadsOut(/one waits until it has seen two/);
      await mend();
    },
  );
});
