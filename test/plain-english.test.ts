/**
 * Holds rules of plain English that a program can check, in src/, docs/ and examples/: how sentences begin, words that have a plainer one, and what
 * the first comment of a file is about.
 */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';

const root = path.join(import.meta.dirname, '..');

/** Text that another test prints from src/, or that is in another language. */
const isExempt = (name: string): boolean => name === 'docs/reference.md' || name.startsWith('docs/fr/');

const files = ['src', 'docs', 'examples']
  .flatMap((folder) =>
    readdirSync(path.join(root, folder), { recursive: true, encoding: 'utf8' }).map((name) => `${folder}/${name}`),
  )
  .concat('README.md', 'CHANGELOG.md', 'CONTRIBUTING.md')
  .filter((name) => /\.(?:tsx?|sh|pl|py|md|ya?ml)$/.test(name) && !name.endsWith('.test.ts') && !isExempt(name))
  .toSorted()
  .map((name) => ({ name, text: readFileSync(path.join(root, name), 'utf8') }));
const sources = files.filter(({ name }) => name.startsWith('src/'));

/** The folder of src/ that a ceiling is for, or `manual`, or `examples`. */
const folderOf = (file: string): string => {
  const [top = '', folder = ''] = file.split('/');
  if (top === 'examples') return top;
  if (top !== 'src') return 'manual';
  if (/subjects\/database|(?:cli|actions)\/.*backup/.test(file)) return 'databases and backups';
  const isOfSubject = /arbiter|fencing|watchdog/.test(file) || /^(?:config|facts|plan|subjects)$/.test(folder);
  return isOfSubject ? 'config, facts, plan, subjects' : folder;
};

/** Puts each comment on one line, so that its sentences are whole. */
const joinLines = (source: string): string =>
  source
    .replaceAll(/\n[ \t]*\*(?!\/)[ \t]*/g, ' ')
    .replaceAll(/(?<=\/\/[^\n]*)\n[ \t]*\/\/[ \t]?/g, ' ')
    .replaceAll(/(?<=(?:^|\n)[ \t]*#[^\n]*)\n[ \t]*#[ \t]?/g, ' ');

/** Leaves out code, and marks each line of a page like a comment, since a sentence begins there. */
const pageText = (page: string): string =>
  page
    .replaceAll(/```.*?```/gs, '')
    .replaceAll(/`[^`\n]*`/g, 'CODE')
    .replaceAll(/\]\([^)]*\)/g, ']')
    .replaceAll(/^(?:#+ |- |\d+\. |\| )?(?:\*\*)?/gm, '// ');

/** Comments, and texts of several words. */
const proseIn = (source: string): string =>
  [
    ...source.matchAll(
      /\/\*.*?\*\/|(?<!:)\/\/ [^\n]*|(?<=^|[\n ])# [^\n]*|'(?:[^'\\\n]|\\.)* (?:[^'\\\n]|\\.)*'|`(?:[^`\\]|\\.)* (?:[^`\\]|\\.)*`/gs,
    ),
  ].join('\n');

const isPage = (name: string): boolean => name.endsWith('.md');

interface Ceilings {
  readonly [folder: string]: number;
}

const expectNoMore = (
  folder: string,
  inFolder: typeof files,
  ceilings: Ceilings,
  rule: { readonly findIn: (name: string, text: string) => readonly string[]; readonly advice: string },
): void => {
  const found = inFolder
    .map(({ name, text }) => ({ name, places: rule.findIn(name, text) }))
    .filter(({ places }) => places.length > 0);
  const count = found.reduce((sum, { places }) => sum + places.length, 0);
  const ceiling = ceilings[folder] ?? 0;
  const editedLast = found
    .toSorted((a, b) => statSync(path.join(root, b.name)).mtimeMs - statSync(path.join(root, a.name)).mtimeMs)
    .slice(0, 3)
    .map(({ name, places }) => `${name}:\n${places.map((each) => `  ${each}\n`).join('')}`);
  expect(
    count,
    `${folder}: ${count} places, ${ceiling} at most. ${rule.advice} Edited last:\n${editedLast.join('')}`,
  ).toBeLessThanOrEqual(ceiling);
};

/** These numbers may only fall: lower them when you have rewritten some. */
const oddSentencesAtMost: Ceilings = {
  'databases and backups': 10,
  // Files of a subject move between these folders, so they have one ceiling.
  'config, facts, plan, subjects': 21,
  extras: 2,
  manual: 2,
};

/** Finds sentences at the start of a comment or text, and after the end of another sentence. */
const sentence =
  /(?:['"`]|\/\*\*? +|\/\/ +|\n[ \t]*# |\\n|[.!?)] +)(?<text>(?:Of|By(?! default)|Who|Whoever|Whom|What) [^.?!`\n]*[.?!]?)/g;

const oddSentences = (source: string): readonly string[] =>
  [...source.matchAll(sentence)].map(({ groups }) => groups?.text ?? '').filter((text) => !text.endsWith('?'));

describe('sentences that begin with Of, By, Who, Whom or What', () => {
  it('are found in comments and texts, and questions are passed over', () => {
    const source = [
      '/** Caches it. Of each node: its',
      ' * name. */',
      "const message = 'What was lost stays lost.'; // By ssh.",
      "ask('What is its name?');",
      '# Who holds the address.',
    ].join('\n');
    expect(oddSentences(joinLines(source))).toEqual([
      'Of each node: its name.',
      'What was lost stays lost.',
      'By ssh.',
      'Who holds the address.',
    ]);
  });

  it('are found in headings, lists and tables of a page, and not in its code', () => {
    const page = '## What has no word\n- **What it needs**: `What it says.`\n```\nWhat is code.\n```\nWhat now?\n';
    expect(oddSentences(pageText(page))).toEqual(['What has no word', 'What it needs**: CODE']);
  });

  it.each([...Map.groupBy(files, ({ name }) => folderOf(name))])('do not grow in number: %s', (folder, inFolder) => {
    expectNoMore(folder, inFolder, oddSentencesAtMost, {
      findIn: (name, text) => oddSentences(isPage(name) ? pageText(text) : joinLines(text)),
      advice: 'Begin with the thing, then the verb.',
    });
  });
});

/** Words that are right in a dictionary, but that nobody would say here, each with what people say. */
const plainer: readonly (readonly [RegExp, string])[] = [
  [/\b(?:go|goes|going|went) on\b(?! the)/g, 'continue, keep running'],
  [/\b(?:leads?|leading|(?:is|are) led)\b/g, 'send to, point to'],
  [/\b(?:take|takes|taking|took|taken) (?:it|them|\w+ \w+) for\b/g, 'treat as'],
  [/\b(?:hold|holds|holding|held) (?:the|an|its|that|this) (?:\w+ )?address/g, 'have'],
  [/\b(?:come|comes|coming|came)(?: in)? by\b/g, 'connect to, use'],
  [/\b(?:stand|stands|standing|stood)\b(?! for)/g, 'be'],
  [/\b(?:raise(?! [A-Z]\w+\()|raises|raising|raised)\b/g, 'start'],
  [/\b(?:mend|mends|mending|mended)\b/g, 'fix'],
  [/\b(?:bring|brings|bringing|brought)\b(?!(?: [^ .]+){0,3} back)/g, 'copy, deploy, add'],
  [/\b(?:take|takes|taking|took|taken) (?:\w+ )?away\b/g, 'remove'],
  [/\bbeside\b/g, 'next to, with'],
  [/\bof (?:its|their|your|his|our|one's) own\b/g, 'separate, your'],
  [/\bmeanwhile\b/gi, 'during that time'],
  [/\banew\b/g, 'again'],
  [/\bno more\b(?! than)/g, 'no longer'],
];

/** These numbers may only fall: lower them when you have rewritten some. */
const oddWordsAtMost: Ceilings = {
  actions: 14,
  checks: 1,
  cli: 9,
  command: 6,
  'config, facts, plan, subjects': 129,
  'databases and backups': 85,
  extras: 64,
  formats: 2,
  hosts: 6,
  manual: 0,
  net: 1,
  work: 30,
};

const oddWords = (name: string, text: string): readonly string[] => {
  const prose = isPage(name) ? pageText(text) : proseIn(joinLines(text));
  return plainer.flatMap(([word, better]) =>
    [...prose.matchAll(word)].map(
      ({ 0: found, index }) =>
        `“…${prose.slice(Math.max(0, index - 30), index + found.length + 20).replaceAll('\n', ' ')}…”: ${better}`,
    ),
  );
};

describe('words that have a plainer one', () => {
  it('are found in pages, comments and texts, and not in code', () => {
    expect(oddWords('a.md', 'The site goes on. `beside`')).toEqual([
      '“…// The site goes on. CODE…”: continue, keep running',
    ]);
    expect(oddWords('a.ts', "const beside = 'mend'; // Starts anew.\nfail('Mend it: it is beside.');")).toHaveLength(2);
  });

  it.each([...Map.groupBy(files, ({ name }) => folderOf(name))])('do not grow in number: %s', (folder, inFolder) => {
    expectNoMore(folder, inFolder, oddWordsAtMost, { findIn: oddWords, advice: 'Write what people would say.' });
  });
});

it('the first comment of a file describes the file, and is not that of one of its functions again', () => {
  const repeated = sources.flatMap(({ name, text }) => {
    const [first = ''] = /^\/\*\*[\s\S]*?\*\//.exec(text) ?? [];
    return first !== '' && text.includes(first, first.length) ? [name] : [];
  });
  expect(repeated).toEqual([]);
});
