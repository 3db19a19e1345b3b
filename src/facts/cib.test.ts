import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import * as fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import { anyText } from '../../test/fuzz/arbitrary-values.ts';
import { putProgram } from '../../test/support/put-program.ts';
import type { CommandResult } from '../command/command.ts';
import { versionText } from '../formats/cib/version/pacemaker-version.ts';
import { cibFile, cibInForce, madePrimitives, pacemakerVersion, schemaFiles } from './cib.ts';

test('primitives are relais’s where what they stand in is', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-cib-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = path.join(folder, 'cib.xml');
  writeFileSync(
    file,
    `<cib><configuration><resources>
<clone id="nginx-clone"><meta_attributes id="m"/><primitive id="nginx" class="systemd" type="nginx"><operations/></primitive></clone>
<primitive id="theirs" class="ocf" provider="heartbeat" type="haproxy"/>
<group id="g"><primitive class="ocf" id="a" type="A"/><primitive id="b" type="B"></primitive></group>
</resources><tags><tag id="relais"><obj_ref id="nginx-clone"/><obj_ref id="g"/></tag></tags></configuration></cib>`,
  );
  const [perl = '', ...words] = madePrimitives.ask.argv;
  const stdout = execFileSync(perl, [...words.slice(0, -1), file], { encoding: 'utf8' });
  expect(madePrimitives.read({ stdout, stderr: '', exitCode: 0, elapsedMs: 0 })).toEqual([
    { id: 'nginx', type: 'nginx' },
    { id: 'a', type: 'A' },
    { id: 'b', type: 'B' },
  ]);
});

test('a cluster that is stopped has the CIB on its disk', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-cib-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = path.join(folder, 'cib.xml');
  for (const each of [file, `${file}.sig`]) writeFileSync(each, '<cib>\n</cib>\n');
  putProgram(path.join(folder, 'cibadmin'), '#!/bin/sh\nexit 102\n');
  putProgram(path.join(folder, 'systemctl'), '#!/bin/sh\nexit 3\n');
  const [perl = '', ...words] = cibInForce.ask.argv.map((word) => word.replace(cibFile, file));
  const stdout = execFileSync(perl, words, { encoding: 'utf8', env: { PATH: `${folder}:${process.env.PATH}` } });
  expect(cibInForce.read(saying(stdout))).toBe('<cib>\n</cib>\n');
});

const saying = (stdout: string): CommandResult => ({ exitCode: 0, stdout, stderr: '', elapsedMs: 1 });

const told = (stdout: string): string | undefined => {
  const fact = pacemakerVersion.read(saying(stdout));
  return fact && `${fact.state} ${versionText(fact.version)}`;
};

test('a package, a Pacemaker built by hand and a release tell the version', () => {
  expect(told('installed 2.1.5-1+deb12u1\n')).toBe('installed 2.1.5');
  expect(told('installed Pacemaker 3.0.2\n')).toBe('installed 3.0.2');
  expect(told('release debian 13\n')).toBe('expected 3.0.0');
  expect(told('release debian 12\n')).toBe('expected 2.1.5');
});

test('what nobody knows is unknown', () => {
  for (const text of [
    '',
    'release debian \n',
    'release fedora 42\n',
    'installed \n',
    'hello 3.0.0\n',
    'release toString',
  ])
    expect(told(text)).toBeUndefined();
});

test('schemas are read by their names, and nothing else is', () => {
  const files = schemaFiles.read(
    saying('noise\n=== relais: a-1.0.rng\n<a/>\n\n=== relais: ../../etc/x.rng\nbad\n=== relais: b.rng\n<b>\n</b>\n'),
  );
  expect([...files.keys()]).toEqual(['a-1.0.rng', 'b.rng']);
  expect(files.get('b.rng')?.trim()).toBe('<b>\n</b>');
});

test('no answer is too strange', async () => {
  await fc.assert(
    fc.property(anyText(80), (text) => {
      pacemakerVersion.read(saying(text));
      schemaFiles.read(saying(`=== relais: ${text}`));
    }),
    { numRuns: 30 },
  );
});
