/** Holds which folder of src/ may import which: downwards in the data's way, so that a reader of one needs none of those after it. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';

/** A room imports from rooms before it. So only the command line imports extras, and they each other. */
const rooms = [
  ...['net', 'diagnostic', 'progress', 'command', 'formats', 'pacemaker', 'contracts', 'config', 'facts', 'plan'],
  ...['hosts', 'work', 'checks', 'actions', 'extras', 'cli'],
];

/** Rooms before it that a room does without. */
const without: Readonly<Record<string, readonly string[]>> = {
  contracts: ['net', 'diagnostic', 'progress', 'command', 'formats', 'pacemaker'],
  facts: ['pacemaker', 'config'],
  hosts: ['formats', 'pacemaker', 'config', 'facts', 'plan'],
};

/** Each subject has its parts for several rooms, from config to checks. */
const subjects = 'subjects';

/** A subject imports only from those before it. What an earlier one needs of a later one belongs into config/. */
const subjectOrder = [
  ...['visitors', 'provider', 'address', 'hand-over', 'uploads', 'arbiter', 'database', 'packaged', 'updates', 'sizes'],
  ...['sessions', 'fencing', 'program-data', 'compose', 'valkey', 'node-key', 'sqlite', 'offsite', 'setup', 'ssh'],
  ...[
    'firewall',
    'answers',
    'current',
    'volume',
    'volume-versions',
    'set-aside',
    'priority',
    'metrics',
    'power-outage',
    'freshness',
    'site-users',
    'notify',
    'websites',
    'jobs',
  ],
  ...['workers', 'tls', 'migrations', 'door'],
];

/** An import of more than types from a file in a subject's folder. */
const intoSubject = /^import (?!type )[^;]* from '[./]+\/subjects\/[\w-]+\/[^']+';/gm;

/** It only falls. */
const mostImportsIntoSubjects = 136;

const src = path.join(import.meta.dirname, '../src');

const mayImport = (from: string, to: string): boolean => {
  if (from === to) return true;
  if (from === subjects) return rooms.indexOf(to) <= rooms.indexOf('checks');
  if (to === subjects) return rooms.indexOf(from) >= rooms.indexOf('config') && from !== 'hosts';
  return rooms.indexOf(to) < rooms.indexOf(from) && without[from]?.includes(to) !== true;
};

/** @param file from src/ on */
const importsOf = (file: string, text: string): readonly string[] =>
  [...text.matchAll(/\b(?:from|import)\s*\(?\s*'(\.[^']+)'/g)].map(([, to = '']) => path.join(path.dirname(file), to));

/** Returns the imports of a file that its room may not have. */
const forbiddenIn = (file: string, text: string): readonly string[] =>
  importsOf(file, text).filter((to) => !mayImport(file.split('/')[0] ?? '', to.split('/')[0] ?? ''));

describe('the rooms', () => {
  const folders = readdirSync(src, { withFileTypes: true }).filter((entry) => entry.isDirectory());

  it('are all in the table, and CONTRIBUTING.md has them in its order', () => {
    expect(folders.map(({ name }) => name).toSorted()).toEqual([...rooms, subjects, 'node'].toSorted());
    const document = readFileSync(path.join(src, '../CONTRIBUTING.md'), 'utf8');
    const named = [...document.matchAll(/^\| `([a-z]+)\/` \|/gm)].map(([, name]) => name);
    expect(named.filter((name) => name !== subjects && name !== 'node')).toEqual(rooms);
  });

  const files = readdirSync(src, { recursive: true, encoding: 'utf8' }).filter(
    (file) => file.includes('/') && /\.tsx?$/.test(file) && !file.endsWith('.test.ts'),
  );

  it('reach into the folder of a subject less and less: a command loops over subject-list.ts instead', () => {
    const imports = files
      .filter((file) => !file.startsWith(`${subjects}/`))
      .flatMap((file) => readFileSync(path.join(src, file), 'utf8').match(intoSubject) ?? []);
    expect(imports.length, 'if there are fewer, lower the ceiling').toBe(mostImportsIntoSubjects);
  });

  it('import only from rooms before them', () => {
    const found = files.flatMap((file) =>
      forbiddenIn(file, readFileSync(path.join(src, file), 'utf8')).map((to) => `src/${file} imports src/${to}`),
    );
    expect(found).toEqual([]);
  });

  it('have subjects that import only from those before them', () => {
    const folders = readdirSync(`${src}/${subjects}`, { withFileTypes: true }).filter((entry) => entry.isDirectory());
    expect(folders.map(({ name }) => name).toSorted()).toEqual(subjectOrder.toSorted());
    const placeOf = (file: string): number =>
      subjectOrder.indexOf(/^subjects\/([\w-]+)\//.exec(file.replace('database-engines.ts', 'database/'))?.[1] ?? '');
    const found = files
      .filter((file) => placeOf(file) >= 0)
      .flatMap((file) =>
        importsOf(file, readFileSync(path.join(src, file), 'utf8'))
          .filter((to) => placeOf(to) > placeOf(file))
          .map((to) => `src/${file} imports src/${to}`),
      );
    expect(found).toEqual([]);
  });

  it('have Python modules that import no other subject', () => {
    const [top, shared] = [`${src}/node/relais`, ['system', 'contracts', 'clients']];
    const modules = readdirSync(top, { recursive: true, encoding: 'utf8' }).filter((file) => /\/.*\.py$/.test(file));
    const found = modules.flatMap((file) => {
      const [own = ''] = file.split('/');
      const allowed = [own, ...shared.slice(0, shared.includes(own) ? shared.indexOf(own) : undefined)];
      return [...readFileSync(`${top}/${file}`, 'utf8').matchAll(/^ *(?:from|import) relais(?:\.| import )(\w+)/gm)]
        .filter(([, folder = '']) => !allowed.includes(folder))
        .map(([, folder]) => `${file} imports ${folder}`);
    });
    expect([modules.length > 100, found]).toEqual([true, []]);
  });

  it.each([
    ["import { a } from '../plan/a.ts';", 'config/x.ts'],
    ["import type { A } from '../../plan/deep/a.ts';", 'config/deep/x.ts'],
    ["import {\n  a,\n  b,\n} from '../plan/a.ts';", 'hosts/x.ts'],
    ["export { a } from '../extras/lab/a.ts';", 'actions/x.ts'],
    ["const a = await import('../plan/a.ts');", 'net/x.ts'],
    ["import { a } from '../../actions/a.ts';", 'subjects/tls/x.ts'],
    ["import { a } from '../subjects/tls/a.ts';", 'formats/x.ts'],
  ])('may not have %j in %s', (line, file) => {
    expect(forbiddenIn(file, line)).toHaveLength(1);
  });
});
