/** A cluster that an earlier relais made, and that is in use, takes the new one: visitors ask all the while. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { runOn } from '../../src/extras/lab/log-in.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { labForTests } from '../support/lab-for-tests.ts';
import { patiently } from './admin.ts';
import { checkOutRelais, type EarlierRelais, isEarlierRelaisThere } from './earlier-relais.ts';
import { type Ended, runRelais } from './run-relais.ts';
import { type Project, twoNodes } from './two-nodes.ts';
import { type Visits, visitWhile } from './visitors.ts';

const impossible = (await realHostsImpossible()) ?? (isEarlierRelaisThere ? undefined : 'no history of relais is here');
if (impossible !== undefined) process.stderr.write(`left out: ${impossible}\n`);

/** `.plan.steps[].id`, for each key of a JSON value. */
const keysIn = (value: unknown, at = ''): readonly string[] => {
  if (Array.isArray(value)) return value.flatMap((each) => keysIn(each, `${at}[]`));
  if (typeof value !== 'object' || value === null) return [at];
  return [at, ...Object.entries(value).flatMap(([key, inner]) => keysIn(inner, `${at}.${key}`))];
};

const uploads = `install -d -o www-data /srv/uploads && echo kept >/srv/uploads/order && chown www-data /srv/uploads/order`;

describe.skipIf(impossible !== undefined)('a cluster of an earlier relais', () => {
  const { lab } = labForTests({ name: 'upgrade', nodes: ['one', 'two'], hosts: 'furnished' });
  let project: Project;
  let earlier: EarlierRelais;

  const today = (...words: readonly string[]): Promise<Ended> => runRelais(project.folder, words);
  const before = (...words: readonly string[]): Promise<Ended> => earlier.run(project.folder, words);
  const sound = async (ended: Promise<Ended>): Promise<string> => {
    const { exitCode, stdout, stderr } = await ended;
    expect(exitCode, stderr).toBe(0);
    return stdout;
  };
  const visitors = async (work: () => Promise<unknown>): Promise<Visits> => {
    const visits = await visitWhile(project.ip, async () => void (await work()));
    process.stderr.write(`longest wait ${Math.round(visits.longestGapMs)} ms, ${visits.unserved} unserved\n`);
    return visits;
  };

  beforeAll(async () => {
    earlier = checkOutRelais();
    project = twoNodes(lab());
    const file = path.join(project.folder, 'relais.yaml');
    mkdirSync(path.join(project.folder, 'shop'));
    writeFileSync(path.join(project.folder, 'shop', 'index.php'), '<?php echo "Open";\n');
    const shop =
      '        shop.test: { root: ./shop, php: yes, user: www-data }\n    sync: [/srv/uploads]\naccept: [split-brain]\nbackups: none\n';
    writeFileSync(file, `${readFileSync(file, 'utf8').trimEnd().replace(/ }$/, ', default: yes }')}\n${shop}`);
    await sound(before('apply', '--yes', '--output', 'plain'));
    await runOn(lab(), 'one', ['sh', '-c', uploads]);
  });
  afterAll(() => {
    earlier[Symbol.dispose]();
    rmSync(project.folder, { recursive: true });
  });

  it.each([['status'], ['plan'], ['history'], ['why'], ['check']])(
    'gives scripts every key that they had: %s',
    (verb) =>
      // A finding of the first seconds may be gone between the two.
      vi.waitFor(async () => {
        const [was, now] = [await before(verb, '--output', 'json'), await today(verb, '--output', 'json')];
        const known = new Set(keysIn(JSON.parse(now.stdout)));
        expect(keysIn(JSON.parse(was.stdout)).filter((key) => !known.has(key))).toEqual([]);
      }, patiently(90_000)),
  );

  it('gets a plan that names no change of the file, interrupts nobody, and wants no word of consent', async () => {
    const { differences, impact } = JSON.parse(await sound(today('plan', '--output', 'json'))) as Plan;
    expect(differences.filter(({ cause }) => cause === 'new-in-file' || cause === 'changed-by-hand')).toEqual([]);
    expect(impact?.needs ?? []).toEqual([]);
    expect((impact?.effects ?? []).filter(({ effect }) => effect !== 'unnoticed' && effect !== 'starts')).toEqual([]);
  });

  it('takes the new version without a lost request', async () => {
    // Without --yes: an interruption would be refused, with nobody there to be asked.
    expect((await visitors(() => sound(today('apply', '--output', 'plain')))).unserved).toBe(0);
    await sound(today('plan', '--detailed-exitcode'));
    expect(await sound(today('status'))).toContain('GREEN');
    for (const node of ['one', 'two'])
      expect((await runOn(lab(), node, ['cat', '/srv/uploads/order'])).stdout).toBe('kept\n');
  });

  it('is none the worse for an apply with the earlier one, and takes the new one again', async () => {
    const back = await visitors(() => sound(before('apply', '--yes', '--output', 'plain')));
    expect(back.unserved).toBe(0);
    expect((await visitors(() => sound(today('apply', '--output', 'plain')))).unserved).toBe(0);
    // Files that the earlier one set aside on a node are told, until somebody has looked at them.
    expect((await today('status')).stdout).toMatch(/GREEN|YELLOW/);
    expect((await runOn(lab(), 'one', ['cat', '/srv/uploads/order'])).stdout).toBe('kept\n');
  });

  it('goes back to what the earlier one had made, and lists both in its history', async () => {
    expect((await visitors(() => sound(today('rollback', '--yes', '--output', 'plain')))).unserved).toBe(0);
    const { applies } = JSON.parse(await sound(today('history', '--output', 'json'))) as {
      applies: readonly unknown[];
    };
    expect(applies.length).toBeGreaterThanOrEqual(4);
    // Its agents alone are today's: what a cluster runs is never taken from under it.
    const { differences } = JSON.parse(await sound(before('plan', '--output', 'json'))) as Plan;
    expect(differences.filter(({ title }) => !title.includes('/resource.d/relais/'))).toEqual([]);
  });
});
