import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { isFault } from '../../diagnostic/diagnostic.ts';
import { type ConvertOptions, convertFile } from './convert.ts';

const converted = (text: string, wishes: ConvertOptions) => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-convert-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(path.join(folder, 'given'), text);
  return convertFile('given', wishes, { cwd: folder, env: {}, signal: new AbortController().signal });
};

const agent = 'class="ocf" provider="pacemaker" type="Dummy"';
const cibOf = (resources: string, more = ''): string =>
  `<cib validate-with="none"><configuration><crm_config/><nodes/><resources>${resources}</resources><constraints/>${more}</configuration></cib>`;

describe('a CIB that is converted', () => {
  const odd = cibOf(
    `<primitive id="a" ${agent} odd="1"/>`,
    '\n<op_defaults><instance_attributes id="i"/></op_defaults>\n<mystery/>',
  ).replace('<cib ', '<cib custom="yes" ');
  const fates = async (to: ConvertOptions['to']) => {
    const { text, diagnostics } = await converted(odd, { from: 'cib', to });
    const unknown = diagnostics.filter(({ code }) => code.startsWith('cib/unknown-'));
    const fates = unknown.map(({ place, remedy }) => `${place?.line} ${/\. It is (.*)\.$/.exec(remedy)?.[1]}`);
    return { text, diagnostics, fates };
  };

  it('is told with what the crm language leaves out, once and with its line', async () => {
    const { text, diagnostics, fates: said } = await fates('crm');
    expect(said).toEqual(['1 left out', '1 kept without changes', '2 left out', '3 left out']);
    expect(diagnostics.map(({ code }) => code)).not.toContain('crmsh/left-out');
    expect(text).toContain('odd="1"');
    expect(text).not.toMatch(/custom|mystery|instance_attributes/);
  });

  it('keeps all of it as a CIB, and none of it as a corosync.conf', async () => {
    expect((await fates('cib')).fates).toEqual([
      '1 kept without changes',
      '1 kept without changes',
      '2 kept without changes',
      '3 kept without changes',
    ]);
    expect(new Set((await fates('corosync')).fates.map((each) => each.slice(2)))).toEqual(new Set(['left out']));
  });

  it('is refused where two of its objects have one id, or one has none', async () => {
    for (const resources of [`<primitive id="a" ${agent}/><primitive id="a" ${agent}/>`, `<primitive ${agent}/>`]) {
      const { text, diagnostics } = await converted(cibOf(resources), { from: 'cib', to: 'crm' });
      expect(text).toBeUndefined();
      expect(diagnostics.filter(isFault)).toHaveLength(1);
    }
  });

  it('is told with what it names and is not there, though no schema is at hand', async () => {
    const tags = '<tags><tag id="t"><obj_ref id="nobody"/></tag></tags>';
    const { text, diagnostics } = await converted(cibOf('<primitive id="p" template="gone"/>', tags), {
      from: 'cib',
      to: 'crm',
    });
    expect(text).toBeDefined();
    const dangling = diagnostics.filter(({ code }) => code === 'cib/dangling-reference');
    expect(dangling.map(({ message }) => /"(gone|nobody)"/.exec(message)?.[1]).toSorted()).toEqual(['gone', 'nobody']);
  });
});

it('commands with names of Pacemaker 1 become a CIB that today’s takes, with the nodeids that a corosync.conf gets', async () => {
  const old = 'node gw1 attributes role=edge\nproperty default-resource-stickiness=100 default-action-timeout=60s\n';
  const { text } = await converted(old, { from: 'crm', to: 'cib' });
  expect(text).toContain('<node id="1" uname="gw1">');
  expect(text).toMatch(
    /<rsc_defaults>\s*<meta_attributes id="rsc-options">\s*<nvpair [^>]*name="resource-stickiness" value="100"/,
  );
  expect(text).toMatch(/<op_defaults>\s*<meta_attributes id="op-options">\s*<nvpair [^>]*name="timeout" value="60s"/);
  expect(text).not.toContain('default-');
  expect((await converted(old, { from: 'crm', to: 'corosync' })).text).toMatch(/name: gw1\n\s*nodeid: 1\n/);
});
