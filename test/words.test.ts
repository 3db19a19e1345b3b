/** One word for one thing: identifiers and file names in src/ have none of the retired words. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';

const root = path.join(import.meta.dirname, '..');
/** Each with the word that replaced it: see CONTRIBUTING.md, Words. */
const retired = new Map(
  Object.entries({
    face: 'CLI context',
    scene: 'cluster snapshot, step context',
    ghost: 'Debian’s default cluster',
    leaver: 'removed node',
    deed: 'action',
    disturbance: 'service impact',
    debt: 'pending standby',
    outlook: 'impact',
    foresee: 'predict',
    inquiry: 'query',
    coordinator: 'DC',
    stray: 'unmanaged object, unknown node',
    knock: 'port probe',
  }),
);

/** `openLeaversOf`, `open-leavers.ts` → open, leavers, of. */
const wordsOf = (name: string): readonly string[] =>
  (name.match(/[A-Z]?[a-z]+|[A-Z]+(?![a-z])/g) ?? []).map((word) => word.toLowerCase());

const faultsIn = (name: string): readonly string[] =>
  wordsOf(name).flatMap((word) => {
    const instead = retired.get(word) ?? retired.get(word.replace(/s$/, ''));
    return instead === undefined ? [] : [`${name}: not ${word}, but ${instead}`];
  });

/** Comments and texts are passed over, with them what stands in a template: it was declared elsewhere. */
const token =
  /\/\*[\s\S]*?\*\/|\/\/.*|'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"|`(?:\\.|[^`\\])*`|(?<name>[A-Za-z_$][\w$]*)/g;

const identifiersOf = (source: string): ReadonlySet<string> =>
  new Set([...source.matchAll(token)].flatMap(({ groups }) => groups?.name ?? []));

/** Most files have none of them in any form, and need no closer look. */
const forms = [...retired.keys()].flatMap((word) => [
  `(?<![a-z])${word}`,
  `${word[0]?.toUpperCase()}${word.slice(1)}`,
  word.toUpperCase(),
]);
const anyRetired = new RegExp(forms.join('|'));

const files = readdirSync(path.join(root, 'src'), { recursive: true, encoding: 'utf8' }).toSorted();

/** A key of `status --output json` keeps its name. */
const promised = ['cluster-status.ts: coordinator', 'judge-status.ts: coordinator'];

const faultsOf = (source: string): readonly string[] =>
  anyRetired.test(source) ? [...identifiersOf(source)].flatMap(faultsIn) : [];

describe('the retired words', () => {
  it('are found in identifiers, whatever their case and number, and not in comments and texts', () => {
    const source =
      "/** A ghost. */ const openLeavers = (face: CliFace) => `a debt` + 'stray'; // knock\nconst surface = 1;";
    expect(faultsOf(source)).toEqual([
      'openLeavers: not leavers, but removed node',
      'face: not face, but CLI context',
      'CliFace: not face, but CLI context',
    ]);
  });

  it('are in no file name of src/', () => {
    expect(files.length).toBeGreaterThan(100);
    expect(files.flatMap((file) => faultsIn(path.basename(file)))).toEqual([]);
  });

  it('are in no identifier of src/', () => {
    const found = files
      .filter((file) => file.endsWith('.ts'))
      .flatMap((file) =>
        faultsOf(readFileSync(path.join(root, 'src', file), 'utf8')).map((fault) => `src/${file}: ${fault}`),
      );
    expect(found.filter((fault) => !promised.some((key) => fault.includes(key)))).toEqual([]);
  });
});
