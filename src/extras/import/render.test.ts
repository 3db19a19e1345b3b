import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { schemaOfOcfAlone } from '../../../test/schema-of-ocf-alone.ts';
import { isFault } from '../../diagnostic/diagnostic.ts';
import { type RenderOptions, renderFile } from './render.ts';

const file = (agent: string, more = ''): string => `cluster: c
nodes: { one: 192.0.2.1 }
fencing: none
resources:
  a:
    agent: ${agent}
${more}`;

const rendered = async (text: string, wishes: Omit<RenderOptions, 'schemas'>) => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-render-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(path.join(folder, 'relais.yaml'), text);
  writeFileSync(path.join(folder, 'pacemaker-3.9.rng'), schemaOfOcfAlone);
  const context = { cwd: folder, env: {}, signal: new AbortController().signal };
  const made = await renderFile('relais.yaml', { ...wishes, schemas: folder }, context);
  return { text: made.text, faults: made.diagnostics.filter(isFault) };
};

describe('a file that is rendered', () => {
  it.each(['cib', 'crm', 'yaml'] as const)(
    'is told what Pacemaker’s schema refuses, and not printed as %s',
    async (as) => {
      const { text, faults } = await rendered(file('systemd:x'), { as });
      expect(text).toBeUndefined();
      expect(faults).toMatchObject([{ code: 'cib/against-schema', place: { line: 5, column: 3 } }]);
      expect(await rendered(file('ocf:pacemaker:Dummy'), { as })).toEqual({
        text: expect.stringContaining('Dummy'),
        faults: [],
      });
    },
  );

  it('is not printed either where the version that was named has no such thing', async () => {
    const rules = '[{ score: 1, expressions: [ defined x ] }, { score: 2, expressions: [ defined y ] }]';
    const text = file('ocf:pacemaker:Dummy', `constraints: { location: { l: { rsc: a, rule: ${rules} } } }\n`);
    const before = await rendered(text, { as: 'cib', pacemaker: { major: 2, minor: 1, patch: 5 } });
    expect(before).toEqual({ text: expect.stringContaining('rsc_location'), faults: [] });
    const after = await rendered(text, { as: 'cib', pacemaker: { major: 3, minor: 0, patch: 2 } });
    expect(after).toMatchObject({ text: undefined, faults: [{ code: 'cib/gone-in-3.0' }] });
  });

  it('is printed where the form is none of Pacemaker’s', async () => {
    const { text } = await rendered(file('systemd:x'), { as: 'corosync' });
    expect(text).toContain('nodelist');
  });
});
