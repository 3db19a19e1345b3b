/** Verbs in any order on real hosts, with changes of the file in between: status names what leads out. test/verbs/ tries many more on a model. */

import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { chanceOf } from '../../../scripts/soak/random.ts';
import { realHostsImpossible } from '../../../src/extras/lab/choose-engine.ts';
import type { ClusterStatus } from '../../../src/work/status/cluster-status.ts';
import { labForTests } from '../../support/lab-for-tests.ts';
import { type Admin, leadOut } from '../../verbs/lead-out.ts';
import { isAll } from '../extent.ts';
import { runRelais } from '../run-relais.ts';
import { type Project, twoNodes } from '../two-nodes.ts';

const impossible = await realHostsImpossible();
const verbs = [
  ...['apply', 'apply', 'rollback', 'maintenance on', 'maintenance off', 'move web'],
  ...['standby one', 'standby two', 'resume one', 'resume two'],
];

const adminOn = ({ folder }: Project): Admin => ({
  edit: (text) => writeFileSync(path.join(folder, 'relais.yaml'), text),
  status: async () => {
    const { stdout } = await runRelais(folder, ['status', '--output', 'json']);
    return JSON.parse(stdout) as ClusterStatus;
  },
  type: async (words) => {
    const consent = words === 'recover' ? [] : words === 'apply' ? ['--yes', '--allow', 'stop:mail'] : ['--yes'];
    const { exitCode, stdout, stderr } = await runRelais(folder, [...words.split(' '), ...consent]);
    const said = `${stdout}${stderr}`;
    if (exitCode !== 0) return `refused: ${said.trim().slice(-300)}`;
    return /nothing to change|is already|is not in standby/.test(said) ? 'unchanged' : 'done';
  },
  differences: async () => {
    const plan = (): ReturnType<typeof runRelais> => runRelais(folder, ['plan', '--detailed-exitcode']);
    const first = await plan();
    // 1 is for a cluster that is unwell, and 2 for differences: a page may be late once on a busy machine.
    const { exitCode, stdout, stderr } = first.exitCode === 1 ? await plan() : first;
    if (exitCode !== 0 && exitCode !== 2) throw new Error(`relais plan ended with ${exitCode}: ${stdout}${stderr}`);
    return exitCode;
  },
});

describe.skipIf(impossible !== undefined)('there is a way out on real hosts', () => {
  const { lab } = labForTests({ name: 'verbs', nodes: ['one', 'two'], hosts: 'furnished' });
  let project: Project;
  beforeAll(async () => {
    project = twoNodes(lab());
    expect((await runRelais(project.folder, ['apply', '--yes'])).exitCode).toBe(0);
  });
  afterAll(() => rmSync(project.folder, { recursive: true, force: true }));

  it.each(isAll ? [1, 2] : [1])('whatever was typed before, seed %i', async (seed) => {
    const admin = adminOn(project);
    const chance = chanceOf(seed);
    const text = readFileSync(path.join(project.folder, 'relais.yaml'), 'utf8');
    const files = [text, `${text}  mail: { address: ${project.ip.replace(/\d+$/, '101')}/24 }\n`];
    const typed: string[] = [];
    for (let turn = 0; turn < 8; turn++) {
      if (chance.next() < 0.4) admin.edit(chance.pick(files));
      const words = chance.pick(verbs);
      typed.push(`${words}: ${await admin.type(words)}`);
    }
    expect(await leadOut(admin), typed.join('\n')).toBeUndefined();
  });
});
