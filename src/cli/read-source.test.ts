import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Readable } from 'node:stream';
import { describe, expect, it, onTestFinished } from 'vitest';
import { printedBy } from '../../test/printed-by.ts';
import { decodeText, readSource, wrongFormat } from '../actions/read-source.ts';
import type { CliContext } from './cli-context.ts';
import { runCheck } from './run-check.ts';
import { type ImportFlags, runConvert, runImport, runRender } from './run-conversion.ts';
import { runLabUp } from './run-lab-up.ts';

const cliContextOf = (): CliContext => ({ cwd: '/', signal: new AbortController().signal }) as CliContext;

it('gives standard input again to a verb that looks again, whatever it wraps its face in', async () => {
  const cliContext = cliContextOf();
  const input = Readable.from(['cluster: c\n']);
  expect(await readSource('-', cliContext, 'relais.yaml', input)).toBe('cluster: c\n');
  expect(await readSource('-', { ...cliContext }, 'relais.yaml', input)).toBe('cluster: c\n');
});

it('gives another run its own', async () => {
  await readSource('-', cliContextOf(), 'relais.yaml', Readable.from(['one']));
  expect(await readSource('-', cliContextOf(), 'relais.yaml', Readable.from(['two']))).toBe('two');
});

describe('a text that is not UTF-8', () => {
  const latin1 = Buffer.from('# caf\xE9\n', 'latin1');
  const folderWith = (name: string): string => {
    const folder = mkdtempSync(path.join(tmpdir(), 'relais-source-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    writeFileSync(path.join(folder, name), latin1);
    return folder;
  };

  it.each([
    ['import', 'given', (cliContext: CliContext) => runImport(['given'], { from: 'crm' }, cliContext)],
    ['convert', 'given', (cliContext: CliContext) => runConvert('given', { from: 'corosync', to: 'crm' }, cliContext)],
    ['render', 'relais.yaml', (cliContext: CliContext) => runRender('relais.yaml', { as: 'yaml' }, cliContext)],
    ['check', 'relais.yaml', (cliContext: CliContext) => runCheck('relais.yaml', { output: 'text' }, cliContext)],
    ['lab up', 'relais.yaml', (cliContext: CliContext) => runLabUp('relais.yaml', { output: 'text' }, cliContext)],
  ])('is one fault of %s, with its line', async (_, name, run) => {
    const { exitCode, stdout, stderr } = await printedBy(folderWith(name), run);
    expect([exitCode, stdout]).toEqual([1, '']);
    expect(stderr).toContain(`${name}:1:6: error[config/not-utf-8]`);
    expect(stderr).toContain('1 | # caf\uFFFD\n');
    expect(stderr.match(/error\[/g)).toHaveLength(1);
  });

  it('on standard input is one as well', async () => {
    expect(await readSource('-', cliContextOf(), 'other', Readable.from([latin1]))).toMatchObject({
      place: { file: '-', line: 1, column: 6 },
    });
  });
});

it.each([
  ['relais.yaml', 'relais init'],
  ['other', 'Name an existing file'],
] as const)('a file that is not there: what to do where %s is wanted', async (wanted, remedy) => {
  expect(await readSource('/nope/none', cliContextOf(), wanted)).toMatchObject({
    remedy: expect.stringContaining(remedy),
  });
});

const latin1 = (text: string): Buffer => Buffer.from(text, 'latin1');

describe('bytes that are not UTF-8', () => {
  it.each([
    ['the first of them', latin1('a\n  b caf\xE9 \xE9\n'), 2, 8],
    ['one behind wide characters', Buffer.concat([Buffer.from('設定 👍 '), latin1('\xFC')]), 1, 7],
    ['a character that is cut off', Buffer.from('ab é').subarray(0, 4), 1, 4],
    ['half of a surrogate pair', Buffer.from([0x61, 0xed, 0xa0, 0x80]), 1, 2],
  ])('are a fault at their place: %s', (_, bytes, line, column) => {
    expect(decodeText(bytes, 'l.crm')).toMatchObject({
      code: 'config/not-utf-8',
      severity: 'error',
      place: { file: 'l.crm', line, column },
      remedy: expect.stringMatching(/: iconv -f latin1 -t utf8 l\.crm$/m),
    });
  });

  it.each([
    ['a file whose name needs quotes', latin1('\xE9'), 'l a.crm', "iconv -f latin1 -t utf8 'l a.crm'"],
    ['standard input', latin1('\xE9'), '-', 'iconv -f latin1 -t utf8'],
    ['UTF-16', Buffer.from('\uFEFFa', 'utf16le'), 'u', 'iconv -f utf16 -t utf8 u'],
  ])('have a remedy that can be typed: %s', (_, bytes, file, typed) => {
    const told = decodeText(bytes, file);
    expect(typeof told === 'string' ? [] : told.remedy.split(/: |\n/)).toContain(typed);
  });
});

it('a byte order mark stays, and shifts nothing', () => {
  expect(decodeText(Buffer.from('\uFEFFcluster: é\n'), 'f')).toBe('\uFEFFcluster: é\n');
});

const cib = '<?xml version="1.0"?>\n<cib><configuration/></cib>\n';

const crm = '# by hand\nprimitive web-ip IPaddr2 params ip=192.0.2.10\n';

const corosync = 'totem {\n  version: 2\n}\n';

const keepalived = 'vrrp_instance one {\n  priority 100\n}\n';

const folderWith = (text: string): string => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-format-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(path.join(folder, 'given'), text);
  return folder;
};

const imported = (text: string, from: Exclude<ImportFlags['from'], 'live'>) =>
  printedBy(folderWith(text), (cliContext) => runImport(['given'], { from }, cliContext));

describe('a file of another format than was said', () => {
  it.each(['crm', 'corosync', 'keepalived'] as const)('is one fault where a CIB comes as %s', async (from) => {
    const { exitCode, stdout, stderr } = await imported(`\n  ${cib}`, from);
    expect([exitCode, stdout]).toEqual([1, '']);
    expect(stderr.match(/ error\[/g)).toHaveLength(1);
    expect(stderr).toContain('This looks like a CIB');
    expect(stderr).toContain('given:2:3');
    expect(stderr).toContain('--from cib');
  });

  it.each([
    ['--from crm', crm],
    ['--from corosync', corosync],
    ['--from keepalived', keepalived],
    ['cibadmin --query', 'Could not connect to the CIB: Transport endpoint is not connected\n'],
  ])('is one fault where a CIB was said: %s', async (remedy, text) => {
    const { exitCode, stderr } = await imported(text, 'cib');
    expect(exitCode).toBe(1);
    expect(stderr.match(/ error\[/g)).toHaveLength(1);
    expect(stderr).toContain(remedy);
  });

  it('is one fault of a convert as well', async () => {
    const { exitCode, stderr } = await printedBy(folderWith(cib), (cliContext) =>
      runConvert('given', { from: 'crm', to: 'cib' }, cliContext),
    );
    expect(exitCode).toBe(1);
    expect(stderr.match(/ error\[/g)).toHaveLength(1);
    expect(stderr).toContain('--from cib');
  });

  it.each([
    ['crm', corosync, 1, '--from corosync'],
    ['crm', keepalived, 1, '--from keepalived'],
    ['corosync', crm, 2, '--from crm'],
    ['corosync', keepalived, 1, '--from keepalived'],
    ['keepalived', `! totem\n\n${corosync}`, 3, '--from corosync'],
    ['keepalived', crm, 2, '--from crm'],
    ['corosync', cib.replace('<?xml version="1.0"?>', ''), 2, '--from cib'],
  ] as const)('is one fault where %s was said: %j', async (from, text, line, remedy) => {
    const { exitCode, stdout, stderr } = await imported(text, from);
    expect([exitCode, stdout]).toEqual([1, '']);
    expect(stderr).toContain(`given:${line}:1: error[import/wrong-format]: This looks like `);
    expect(stderr).toContain(`→ Use the option ${remedy}\n\n1 error\n`);
  });

  it('of which convert has no reader is one for import', async () => {
    const { stderr } = await printedBy(folderWith(keepalived), (cliContext) =>
      runConvert('given', { from: 'crm', to: 'cib' }, cliContext),
    );
    expect(stderr).toContain('relais import --from keepalived given > relais.yaml\n\n1 error\n');
  });

  it.each([
    ['cib', cib],
    ['crm', crm],
    ['corosync', corosync],
    ['keepalived', keepalived],
  ])('is one fault in the place of a relais.yaml: %s', async (format, text) => {
    for (const run of [
      (cliContext: CliContext) => runCheck('given', { output: 'text' }, cliContext),
      (cliContext: CliContext) => runRender('given', { as: 'cib' }, cliContext),
    ]) {
      const { exitCode, stderr } = await printedBy(folderWith(text), run);
      expect(exitCode).toBe(1);
      expect(stderr).toContain('not like a relais.yaml.');
      expect(stderr).toContain(`relais import --from ${format} given > relais.yaml\n\n1 error\n`);
    }
  });

  it('and is not emptied by the command that is advised', () => {
    expect(wrongFormat({ text: cib, file: 'relais.yaml', from: 'relais.yaml', verb: 'other' })?.remedy).toMatch(
      / relais\.yaml > new\.yaml$/,
    );
  });

  it.each([
    ['crm', `${crm}primitiv x\ntotem {\n`],
    ['corosync', `${corosync}primitive web apache\n`],
    ['keepalived', `${keepalived.replace('one', '')}totem {\n`],
    ['relais.yaml', 'cluster: c\nnodes: |\n  totem {\n  primitive a b\n'],
    ['cib', '<cib>\ntotem {\n'],
  ] as const)('is not guessed where something is as %s has it, whatever else is in it', (from, text) => {
    expect(wrongFormat({ text, file: 'given', from, verb: 'other' })).toBeUndefined();
  });

  it('is not guessed of a text that reads without faults', async () => {
    const odd = 'global_defs: 1\nvrrp_x: 2\n';
    const { exitCode, stderr } = await imported(odd, 'corosync');
    expect([exitCode, stderr.includes('looks like')]).toEqual([0, false]);
  });

  it('is none where it is what was said', async () => {
    expect((await imported(crm, 'crm')).stderr).not.toContain('looks like');
    expect((await imported(corosync, 'corosync')).stderr).not.toContain('looks like');
  });
});
