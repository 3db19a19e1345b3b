/** A stack with a mirrored volume, in the commands that follow its installation. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { withStacks } from '../../actions/read-stacks.ts';
import { readConfig } from '../../config/read-config.ts';
import type { Host } from '../../hosts/host.ts';
import { unknownMigrationContainers } from '../../subjects/migrations/rules.ts';
import { sitesOf } from '../../subjects/migrations/site-parts.ts';
import { ownName } from '../../subjects/own-names.ts';
import { inventoryOf } from '../../subjects/subject-list.ts';
import { leaveSteps } from './leave-steps.ts';
import { checkSubjects } from './refusals.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'relais-volumes-'));
afterAll(() => rmSync(folder, { recursive: true }));
writeFileSync(
  path.join(folder, 'compose.yaml'),
  `services:
  app: { image: example/chat:1, ports: ["3000:3000"] }
  mongodb: { image: mongo:8, volumes: ["mongodb:/data/db"] }
volumes: { mongodb: {} }
`,
);

const read = (line = '') => {
  const text = `cluster: shop
nodes: { one: 192.0.2.11, two: 192.0.2.12 }
arbiter: 192.0.2.13
fencing: none
services:
  web:
    address: 192.0.2.20/24
    nginx:
      sites:
        chat.example.org:
          compose: { file: ./compose.yaml, volumes: { mongodb: sync } }
          ${line}
`;
  const { config } = readConfig(text, path.join(folder, 'relais.yaml'));
  if (config === undefined) throw new Error('The test has a broken file.');
  return withStacks(config, folder);
};
const config = read();

it('is in the backups, and in the restore of its site', () => {
  expect(inventoryOf(config).data).toContainEqual(
    expect.objectContaining({ path: '/srv/volumes/chat', kind: 'mirrored' }),
  );
  expect(sitesOf(config)[0]?.parts.folders).toEqual(['/srv/volumes/chat']);
});

it('is refused with migrate:, because it has a server of its own', () => {
  const codes = unknownMigrationContainers(read('migrate: ./migrate')).map(({ code }) => code);
  expect(codes).toEqual(['config/migrate-impossible']);
});

it('is guarded before the plain unit is written, and copied before the other node or the arbiter lose anything', () => {
  const phases = leaveSteps({
    ...{ config, keep: 'one', others: ['two'], machines: ['one', 'two'], made: new Map(), ports: new Map() },
    ...{ files: [], stage: 'cluster', packages: 'keep' },
  });
  const names = phases.flat().flatMap(({ on, commands }) => commands.map(({ name }) => `${on} ${name}`));
  expect(names.filter((name) => /volumes|hand-on|alone/.test(name))).toEqual([
    ...['one leave: volumes prepare', 'one leave: hand-on', 'one leave: volumes keep', 'one leave: alone'],
    'two leave: volumes abandon',
  ]);
  expect('relais-volume-app.service').toMatch(ownName);
});

it('stops a leave with the reason and the remedy of the kept node', async () => {
  const run = async () => ({ exitCode: 1, stdout: '', stderr: 'It has no room.\nMake room there.\n', elapsedMs: 1 });
  const host = { name: 'one', run } as unknown as Host;
  expect(await checkSubjects(config, host, new AbortController().signal)).toMatchObject([
    { message: 'one can’t continue alone. It has no room.', remedy: 'Make room there.' },
  ]);
});
