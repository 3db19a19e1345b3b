/** Every example of a relais.yaml in the documents is one, read without a fault; every path that they name is there. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { assert, describe, expect, it } from 'vitest';
import { riskFaults } from '../src/actions/unaccepted-risks.ts';
import { readConfig } from '../src/config/read-config.ts';

const root = path.join(import.meta.dirname, '..');
const documents = [
  ...readdirSync(root),
  ...readdirSync(path.join(root, 'docs'), { recursive: true, encoding: 'utf8' }).map((name) => `docs/${name}`),
].filter((name) => name.endsWith('.md'));

/** The sections that an example may leave out. */
const usual = `cluster: cluster-ha
nodes: { NODES }
fencing: none
accept: [split-brain, asynchronous-files:web]
backups: none
services: { web: { address: 192.0.2.50/24 } }`.split('\n');

/** Adds them to an example that is not a whole file. */
const complete = (text: string): string => {
  if (/^cluster:/m.test(text)) return text;
  const written = new Set([...text.matchAll(/^[a-z_]+:/gm)].map(([key]) => key));
  // Pages for people who come from a tutorial have its names.
  const [one, two] = /lan-(master|slave)/.test(text) ? ['lan-master', 'lan-slave'] : ['web1', 'web2'];
  const added = usual.filter((line) => !written.has(line.split(' ')[0] ?? '')).join('\n');
  return `${added.replace('NODES', `${one}: 192.0.2.11, ${two}: 192.0.2.12`)}\n${text}`;
};

const examples = [
  ...readdirSync(path.join(root, 'examples')).map((name) => {
    const what = `examples/${name}/relais.yaml`;
    return { what, text: readFileSync(path.join(root, what), 'utf8') };
  }),
  ...documents.flatMap((name) =>
    [...readFileSync(path.join(root, name), 'utf8').matchAll(/```yaml\n(.*?)```/gs)].map(([, text = ''], index) => ({
      what: `${name}, example ${index + 1}`,
      text: complete(text),
    })),
  ),
];

describe('the examples in the documents', () => {
  it('are there', () => {
    expect(examples.length).toBeGreaterThan(10);
  });

  it.each(examples)('$what is a sound file', ({ what, text }) => {
    const { config, diagnostics } = readConfig(text, what);
    expect(diagnostics.filter(({ severity }) => severity === 'error')).toEqual([]);
    assert(config);
    expect(riskFaults(config)).toEqual([]);
  });
});

/** `src/plan/step.ts`, `test/plans/`: with what stands before it, so that a folder src/ of somebody else's is none of ours. */
const pathsIn = (text: string): readonly string[] =>
  [...text.matchAll(/(?<![\w/.-])(?:src|test|bench)\/[\w./-]*[\w/]/g)].map(([found]) => found);

describe('the paths that the documents name', () => {
  it('are found', () => {
    expect(pathsIn('See `src/plan/step.ts`, test/plans/. Not /usr/src/x or `src/…`')).toEqual([
      'src/plan/step.ts',
      'test/plans/',
    ]);
  });

  it.each(documents)('%s names none that is gone', (name) => {
    const paths = pathsIn(readFileSync(path.join(root, name), 'utf8'));
    expect(paths.filter((each) => !existsSync(path.join(root, each)))).toEqual([]);
  });
});

it.each(documents)('%s links to pages that are there', (name) => {
  const targets = [...readFileSync(path.join(root, name), 'utf8').matchAll(/\]\(([^)#:\s]+)(?:#[^)]*)?\)/g)];
  const gone = targets.filter(([, target = '']) => !existsSync(path.join(root, path.dirname(name), target)));
  expect(gone.map(([, target]) => target)).toEqual([]);
});

/** As GitHub makes them. A repeated heading gets a number, which no document uses. */
const anchorsOf = (text: string): readonly string[] =>
  [...text.replaceAll(/```.*?```/gs, '').matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N}\s_-]/gu, '')
      .trim()
      .replaceAll(' ', '-'),
  );

it.each(documents)('%s links to headings that are there', (name) => {
  const links = [...readFileSync(path.join(root, name), 'utf8').matchAll(/\]\(([^)#:\s]*\.md)?#([^)]+)\)/g)];
  const gone = links.filter(([, page, anchor = '']) => {
    const file = page === undefined ? path.join(root, name) : path.join(root, path.dirname(name), page);
    return !anchorsOf(readFileSync(file, 'utf8')).includes(anchor);
  });
  expect(gone.map(([link]) => link)).toEqual([]);
});

it('the source links to pages and headings that are there', () => {
  const links = readdirSync(path.join(root, 'src'), { recursive: true, encoding: 'utf8' })
    .filter((name) => /(?<!\.test)\.(?:ts|py|sh|bash|pl)$/.test(name))
    .flatMap((name) => [
      ...readFileSync(path.join(root, 'src', name), 'utf8').matchAll(/(?<![\w/])(docs\/[\w/-]+\.md)(?:#([\w-]+))?/g),
    ]);
  const gone = links.filter(([, page = '', anchor]) => {
    if (!documents.includes(page)) return true;
    return anchor !== undefined && !anchorsOf(readFileSync(path.join(root, page), 'utf8')).includes(anchor);
  });
  expect(links.length).toBeGreaterThan(100);
  expect(gone.map(([link]) => link)).toEqual([]);
});
