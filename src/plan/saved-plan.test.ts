import { describe, expect, it } from 'vitest';
import { cibFile } from '../facts/cib.ts';
import { configuration, primitive } from '../formats/cib/build.ts';
import type { Plan } from './plan.ts';
import { digestOfSecrets, parseSavedPlan, plainPlan, printSavedPlan, type SavedPlan, staleness } from './saved-plan.ts';
import { seedCib } from './seed-cib.ts';

const secret = 'a canary in the coal mine';
const fence = (password: string) =>
  primitive({ id: 'fence-one', agent: 'stonith:fence_ipmilan', params: { ip: '192.0.2.9', password } });

const planWith = (password: string): Plan => ({
  format: 'relais.plan/1',
  cluster: 'c',
  file: 'relais.yaml',
  differences: [
    { node: 'one', change: 'add', title: '/etc/x', origin: { file: 'relais.yaml', line: 3, column: 1, length: 2 } },
  ],
  unmanaged: [{ what: 'primitive', id: 'db' }],
  steps: [
    {
      id: 'cluster/commit',
      node: 'one',
      wave: 'configure',
      title: 'change the CIB',
      action: { kind: 'commit', basis: 'b', edits: [{ kind: 'put', object: fence(password) }] },
    },
    {
      id: 'one/seed',
      node: 'one',
      wave: 'files',
      title: 'seed',
      action: {
        kind: 'write',
        path: cibFile,
        content: seedCib(configuration({ resources: [fence(password)] })),
        mode: 0o600,
        owner: 'root:root',
      },
    },
  ],
  impact: { prediction: 'asked', effects: [], needs: [], actions: [] },
});

const salt = '00';
const saved = (plan: Plan, secrets = digestOfSecrets(plan, salt)): SavedPlan => ({
  plan: plainPlan(plan),
  basis: {
    relais: '0.1.0',
    madeAt: '2026-11-22T10:00:00.000Z',
    file: '/home/a/relais.yaml',
    fileDigest: 'f',
    folders: { '/home/a/site': 'd' },
    configuration: 'c',
    secrets,
    adopt: [],
    missing: 'refuse',
    salt,
  },
});
const usual = saved(planWith(secret));
/** With the same secrets, whose digest is slow on purpose. */
const alike = (plan: Plan): SavedPlan => saved(plan, usual.basis.secrets);

describe('a saved plan', () => {
  it('is read back as it was written', () => {
    expect(parseSavedPlan(printSavedPlan(usual))).toEqual(usual);
  });

  it('holds no secret, neither in an edit nor in a seed, and tells two secrets apart', () => {
    expect(printSavedPlan(usual)).not.toContain(secret);
    expect(JSON.stringify(plainPlan(planWith(secret)))).not.toContain(secret);
    expect(staleness(usual, saved(planWith('another')))).toEqual([
      'a password, a key or a secret file has changed since then',
    ]);
    expect(plainPlan(planWith('x'))).toEqual(plainPlan(planWith('y')));
  });

  it('is told from a relais.yaml by its format alone', () => {
    expect(parseSavedPlan('cluster: c\n')).toBeUndefined();
    expect(parseSavedPlan('{ cluster: c }')).toBeUndefined();
    expect(parseSavedPlan('{ "cluster": "c" }')).toBeUndefined();
    expect(parseSavedPlan('')).toBeUndefined();
  });

  it('is unusable when it was printed to be read, cut off, or of another version', () => {
    const text = printSavedPlan(usual);
    expect(parseSavedPlan(JSON.stringify(usual.plan))).toBe('unusable');
    expect(parseSavedPlan(text.slice(0, text.length / 2))).toBe('unusable');
    expect(parseSavedPlan(text.replace('relais.plan/1', 'relais.plan/2'))).toBe('unusable');
    expect(parseSavedPlan(text.replace('"adopt": []', '"adopt": [1]'))).toBe('unusable');
  });
});

describe('a saved plan held against what is now', () => {
  const says = (change: Partial<SavedPlan['basis']>): readonly string[] =>
    staleness(usual, { ...usual, basis: { ...usual.basis, ...change } });

  it('holds where nothing changed; a line that moved in the file, or a new drill, is no change', () => {
    const plan = planWith(secret);
    const [difference] = plan.differences;
    const moved = { ...plan, differences: [{ ...difference!, origin: { file: '/b', line: 9, column: 1, length: 2 } }] };
    expect(staleness(usual, saved(moved))).toEqual([]);
  });

  it('says what changed', () => {
    expect(says({ fileDigest: 'g' })).toEqual(['the file has changed since then']);
    expect(says({ folders: { '/home/a/site': 'e' } })).toEqual(['the content of /home/a/site has changed since then']);
    expect(says({ configuration: 'd' })).toEqual(["the cluster's configuration has changed since then"]);
  });

  it('names another version of relais only if the plan is not the same', () => {
    expect(says({ relais: '1.0.0' })).toEqual([]);
    expect(says({ relais: '1.0.0', fileDigest: 'g' })).toEqual([
      'it was made by relais 0.1.0, but this is 1.0.0',
      'the file has changed since then',
    ]);
  });

  it('says which differences came, went and changed', () => {
    const plan = planWith(secret);
    const [difference] = plan.differences;
    const other = (title: string, detail?: readonly string[]) => ({ ...difference!, title, ...(detail && { detail }) });
    expect(staleness(usual, alike({ ...plan, differences: [other('/etc/y')] }))).toEqual([
      'one: /etc/x now matches the file',
      'one: /etc/y now differs from the file',
    ]);
    expect(staleness(usual, alike({ ...plan, differences: [other('/etc/x', ['+z'])] }))).toEqual([
      'one: /etc/x now differs in another way: +z',
    ]);
    const many = ['+a', '+b', '+c', '+d', '+e'];
    expect(staleness(usual, alike({ ...plan, differences: [other('/etc/x', many)] }))).toEqual([
      'one: /etc/x now differs in another way: +a | +b | +c | and 2 more lines',
    ]);
  });

  it('is not stale where it has come true and nothing else changed: there is nothing left to run', () => {
    const done = saved({ ...planWith(secret), differences: [], steps: [] });
    const elsewhere = { ...done, basis: { ...done.basis, configuration: 'after it' } };
    expect(staleness(usual, elsewhere)).toEqual([]);
    const otherFile = { ...elsewhere, basis: { ...elsewhere.basis, fileDigest: 'g' } };
    expect(staleness(usual, otherFile)).toContain('the file has changed since then');
    const otherContent = { ...elsewhere, basis: { ...elsewhere.basis, folders: { '/home/a/site': 'e' } } };
    expect(staleness(usual, otherContent)).toContain('the content of /home/a/site has changed since then');
  });

  it('does not hold where the services stand otherwise', () => {
    const plan = planWith(secret);
    const effects = [{ of: 'service', name: 'web', effect: 'interrupted', says: ['the address moves'] }] as const;
    expect(staleness(usual, alike({ ...plan, impact: { ...plan.impact!, effects } }))).toEqual([
      'the state of the services has changed, so the plan would now have another effect on them',
    ]);
  });
});
