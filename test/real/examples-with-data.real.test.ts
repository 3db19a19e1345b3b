/** The examples with a database, as they stand but for their addresses: what visitors have entered is there after a move and after a power cut. */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { powerOff } from '../../src/extras/lab/power.ts';
import { labForTests, networksForTests } from '../support/lab-for-tests.ts';
import { adminOf } from './admin.ts';
import { examplesWithData } from './examples-with-data.ts';
import { isAll } from './extent.ts';
import { releases } from './releases.ts';
import type { Entry } from './wordpress-author.ts';

const impossible = await realHostsImpossible();
const [network = ''] = impossible === undefined ? await networksForTests(1) : [];
const nodes = [
  { name: 'web1', addresses: [`${network}.133`] },
  { name: 'web2', addresses: [`${network}.134`] },
  { name: 'arbiter', addresses: [`${network}.140`] },
];
const patience = { timeout: 120_000, interval: 1000 };
const tried = examplesWithData
  .filter(({ name }) => isAll || name === 'wordpress')
  .flatMap((example) => releases.map((debian) => [example.name, debian, example] as const));

describe.skipIf(impossible !== undefined).each(tried)('examples/%s on Debian %s', (name, debian, example) => {
  const { lab } = labForTests({ name, debian, nodes, hosts: example.hosts, volumes: true });
  const folder = mkdtempSync(path.join(tmpdir(), `relais-${name}-`));
  const { run, relais, readAll, serving, on } = adminOf(lab, () => folder);
  const place = { ip: `${network}.139`, site: example.site };
  const entries: Entry[] = [];
  const add = async (): Promise<void> => {
    entries.push(await example.write(place, `Entry-${entries.length + 1}`));
  };
  const missing = (): Promise<readonly string[]> => example.findMissing(place, entries);

  beforeAll(async () => {
    cpSync(path.join(import.meta.dirname, '..', '..', 'examples', name), folder, {
      recursive: true,
      filter: (file) => !file.endsWith('/wordpress/wordpress'),
    });
    const file = path.join(folder, 'relais.yaml');
    writeFileSync(file, readFileSync(file, 'utf8').replaceAll('192.168.78', network));
    example.prepare?.(folder);
    for (const node of nodes) await on(node.name, 'echo "$1 $2" >>/etc/hosts', place.ip, place.site);
    await relais('apply', '--yes', '--output', 'plain');

    await example.begin?.(place);
    while (entries.length < example.entries) await add();
  }, 1_200_000);
  afterAll(() => rmSync(folder, { recursive: true }));

  it('has all entries after a move', async () => {
    const before = await serving();
    const moved = await readAll('move', '--yes');
    if ((await serving()) === before) expect.fail(`${before} serves again.\n${moved}${(await run('why')).stdout}`);
    expect(await missing()).toEqual([]);
  });

  it('has all entries after a power cut, and accepts new ones', async () => {
    await powerOff(lab(), await serving());
    await vi.waitFor(async () => expect(await missing()).toEqual([]), patience);
    await vi.waitFor(add, patience);
    expect(await missing()).toEqual([]);
  });
});
