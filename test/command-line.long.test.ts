import { spawn } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { runAtTerminal } from './real/at-a-terminal.ts';

const program = path.resolve(import.meta.dirname, '../bin/relais');
let cwd: string;

beforeEach(() => {
  cwd = mkdtempSync(path.join(tmpdir(), 'relais-command-line-'));
});
afterEach(() => rmSync(cwd, { recursive: true, force: true }));

interface Ended {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

const run = (...argv: [string, ...string[]]): Promise<Ended> =>
  new Promise((resolve) => {
    const [first, ...words] = argv;
    const env = { PATH: process.env.PATH, HOME: cwd, XDG_STATE_HOME: cwd, NODE_DISABLE_COMPILE_CACHE: '1' };
    const child = spawn(first, words, { cwd, env, stdio: ['ignore', 'pipe', 'pipe'] });
    let out = '';
    let err = '';
    child.stdout.on('data', (chunk) => {
      out += String(chunk);
    });
    child.stderr.on('data', (chunk) => {
      err += String(chunk);
    });
    child.on('close', (code) => resolve({ code, out, err }));
  });

/** Runs relais as a person would, in a folder of its own and with no terminal. */
const relais = (...words: string[]): Promise<Ended> => run(program, ...words);

const firstFile = [
  ...['init', '--node', 'lan-master=192.0.2.11', '--node', 'lan-slave=192.0.2.12'],
  ...['--address', '192.0.2.10/24', '--site', 'inform.test=./site', '--prefer', 'lan-master'],
];

// Long enough for the first call, which may have to build.
describe('the command line', { timeout: 60_000 }, () => {
  it('shows its version', async () => {
    expect(await relais('--version')).toMatchObject({
      code: 0,
      out: expect.stringMatching(/^relais \d+\.\d+\.\d+\n$/),
    });
  });

  it('is built as a script in ASCII, which loads faster. Write other characters of a regular expression as \\u', async () => {
    await relais('--version');
    const dist = path.resolve(program, '../../dist');
    const [name = ''] = /program-\w+\.js/.exec(readFileSync(path.join(dist, 'relais.js'), 'utf8')) ?? [];
    expect(readFileSync(path.join(dist, name), 'utf8').match(/\P{ASCII}+/gu)).toBeNull();
  });

  it('ends with 1 and a word where its output can’t be written', async () => {
    const { code, err } = await run('sh', '-c', '"$0" schema > /dev/full', program);
    expect(code).toBe(1);
    expect(err).toContain('ENOSPC');
  });

  it('ends quietly when nobody reads its output', async () => {
    const { code, err } = await run('bash', '-c', 'set -o pipefail; "$0" schema | true', program);
    expect([code, err]).toEqual([141, '']);
  });

  it('ends with 2 and a suggestion for a verb that there isn’t', async () => {
    const { code, out, err } = await relais('chekc');
    expect([code, out]).toEqual([2, '']);
    expect(err).toContain('Did you mean check?');
  });

  it('ends with 2 for an option that there isn’t', async () => {
    expect((await relais('check', '--wat')).code).toBe(2);
  });

  it('leaves a command for a host of the lab its own options', async () => {
    const { out, err } = await relais('lab', 'run', 'no-such-host', '--name', 'no-such-lab', 'node', '--version');
    expect([out, err]).toEqual(['', expect.stringContaining('no-such-lab')]);
  });

  it('ends with 2 where there is no file', async () => {
    const { code, err } = await relais('check');
    expect(code).toBe(2);
    expect(err).toContain('There is no file relais.yaml.');
  });

  it('writes a first file that passes check, with its schema and a first page', async () => {
    expect((await relais(...firstFile)).code).toBe(0);
    expect(readdirSync(cwd).sort()).toEqual(['relais.schema.json', 'relais.yaml', 'site']);
    const { code, out } = await relais('check', '--offline', '--output', 'json');
    expect(code).toBe(0);
    expect(JSON.parse(out)).toMatchObject({ format: 'relais.check/1', ok: true, hosts: 'not looked at' });
  });

  it('writes a program behind nginx that passes check, by https where the name is private', async () => {
    const site = ['--site', 'app.test=http://127.0.0.1:3000', '--unit', 'myapp'];
    expect((await relais(...firstFile.slice(0, 7), ...site)).code).toBe(0);
    expect((await relais('check', '--offline')).code).toBe(0);
    const text = readFileSync(path.join(cwd, 'relais.yaml'), 'utf8');
    for (const said of ['tls: own', 'proxy: http://127.0.0.1:3000', 'unit: myapp']) expect(text).toContain(said);
  });

  it('writes three stacks at one address in 15 lines that pass check, and knows no other one', async () => {
    const compose = (name: string): string => `services:
  app: { image: localhost/${name}:1, user: "1000", ports: ["80:3000"], volumes: [media:/media] }
  db: { image: postgres:17, environment: { POSTGRES_USER: ${name}, POSTGRES_PASSWORD: x } }
volumes: { media: }
`;
    for (const name of ['read', 'docs', 'chat']) writeFileSync(path.join(cwd, `${name}.yaml`), compose(name));
    const sites = ['--site', 'read.test=./read.yaml', '--site', 'docs.test=docs.yaml', '--arbiter', '192.0.2.13'];
    expect((await relais(...firstFile.slice(0, 7), ...sites, '--site', 'chat.test=chat.yaml')).code).toBe(0);
    expect((await relais('check', '--offline')).code).toBe(0);
    const text = readFileSync(path.join(cwd, 'relais.yaml'), 'utf8');
    expect(text).toContain('tls: own');
    expect(text).toContain('read.test: { compose: { file: ./read.yaml, volumes: { media: sync } } } #');
    expect(text.match(/^ *[^ #\n]/gm)?.length).toBeLessThanOrEqual(15);
    // Both end before they log in.
    expect(await relais('exec', 'wiki.test', '--', 'ls')).toMatchObject({
      code: 2,
      err: expect.stringContaining('read.test, docs.test'),
    });
    expect(await relais('exec', 'read.test', 'ls', '-l')).toMatchObject({
      code: 2,
      err: expect.stringContaining('the command after --'),
    });
  });

  it('asks at a terminal for the arbiter of two places, and for a compose file', async () => {
    writeFileSync(path.join(cwd, 'compose.yaml'), 'services: { app: { image: localhost/a:1, ports: ["80:3000"] } }\n');
    const machines = ['--node', 'web1=192.0.2.11', '--node', 'web2=198.51.100.12', '--address', 'at.example.test'];
    const others = ['--cluster', 'shop', '--fencing', 'none', '--prefer', 'web1', '--failover', 'patient'];
    const { exitCode, text } = await runAtTerminal(
      cwd,
      ['init', ...machines, ...others],
      [
        ['the arbiter', '203.0.113.13'],
        ['What will this address serve?', '\x1b[B'.repeat(3)],
        ['Domain name of the site', 'www.example.test'],
        ['Path of its compose file', './compose.yaml'],
        ['Who gets an alert', 'admin@example.test'],
      ],
    );
    expect(exitCode, text).toBe(0);
    const written = readFileSync(path.join(cwd, 'relais.yaml'), 'utf8');
    expect(written).toContain('www.example.test: { compose: { file: ./compose.yaml, overlap: yes } }');
    expect(written).toContain('\nnotify: [ { mail: admin@example.test } ]');
    expect(await relais('check', '--offline')).toMatchObject({
      code: 0,
      err: expect.stringMatching(/containers also wait for their start.\nAfter the loss of a place/),
    });
  });

  it('names the option for the arbiter of two places where nobody can be asked', async () => {
    const machines = ['--node', 'web1=192.0.2.11', '--node', 'web2=198.51.100.12', '--address', 'at.example.test'];
    expect(await relais('init', ...machines)).toMatchObject({ code: 2, err: expect.stringContaining('--arbiter') });
    expect(readdirSync(cwd)).toEqual([]);
  });

  it('gives an example for two places that works when typed', async () => {
    const { err } = await relais('init', '--address', 'at.example.test');
    const words = /^Example: relais (.*)$/m.exec(err)?.[1]?.split(' ') ?? [];
    expect(await relais(...words)).toMatchObject({ code: 0 });
    expect(readFileSync(path.join(cwd, 'relais.yaml'), 'utf8')).toContain('{ name: at.example.test }');
  });

  it('overwrites no file unless it is told to', async () => {
    await relais(...firstFile);
    const before = readFileSync(path.join(cwd, 'relais.yaml'), 'utf8');
    const again = [...firstFile, '--cluster', 'other'];
    expect((await relais(...again)).code).toBe(1);
    expect(readFileSync(path.join(cwd, 'relais.yaml'), 'utf8')).toBe(before);
    expect((await relais(...again, '--force')).code).toBe(0);
    expect(readFileSync(path.join(cwd, 'relais.yaml'), 'utf8')).toContain('cluster: other');
  });

  it('writes nothing when the answers are wrong, or some are missing with nobody to ask', async () => {
    expect(
      (await relais('init', '--node', 'a=10.0.0.1', '--node', 'b=10.0.0.1', '--address', '10.0.0.9/24')).code,
    ).toBe(2);
    expect((await relais('init', '--cluster', 'x')).code).toBe(2);
    expect(readdirSync(cwd)).toEqual([]);
  });

  it('says that a site’s folder is not there', async () => {
    await relais(...firstFile);
    rmSync(path.join(cwd, 'site'), { recursive: true });
    const { code, err } = await relais('check', '--offline');
    expect(code).toBe(1);
    expect(err).toMatch(/relais\.yaml:\d+:9: error\[site\/no-folder\]/);
  });
});
