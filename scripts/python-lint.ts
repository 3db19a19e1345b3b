/**
 * Checks the Python files of the checkout in the current folder with ruff and `mypy --strict`: a part of `npm run lint`.
 * Alone: `node scripts/python-lint.ts [FOLDER…]`. Tests are checked by ruff only, and the files of python-exempt.txt not at all.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { type Diagnostic, PositionEncoding, Workspace } from '@astral-sh/ruff-wasm-nodejs';

const exemptList = 'scripts/python-exempt.txt';

/** The rules by their codes: https://docs.astral.sh/ruff/rules/ */
const rules = [
  ...['E', 'W', 'F', 'PLE', 'PLW', 'B', 'A', 'RUF'], // mistakes
  ...['I', 'N', 'UP', 'C4', 'SIM', 'RET', 'PIE', 'C90'], // one way to write a thing
  ...['ANN', 'PGH'], // annotations, and no exception without its code
  ...['BLE', 'DTZ', 'S110', 'S112'], // swallowed errors, times without a zone
  ...['S102', 'S301', 'S307', 'S506', 'S602', 'S604', 'S605'], // data that runs as code, as root
];
const ignoredRules = [
  'ANN401', // JSON is Any
  ...['RUF001', 'RUF002', 'RUF003'], // messages have … and ’
  'N818', // an exception may be named for what happened
];
const ignoredInTests = ['ANN', 'C90'];

const main = (chosen: readonly string[]): void => {
  const files = git('ls-files', '-z', '-co', '--exclude-standard', '*.py').split('\0').filter(existsSync);
  const exempt = namesIn(readFileSync(exemptList, 'utf8'));
  const isChosen = (file: string): boolean => chosen.length === 0 || chosen.some((each) => file.startsWith(each));
  const checked = [...new Set(files)].filter((file) => !exempt.includes(file) && isChosen(file)).toSorted();
  const programs = checked.filter((file) => !isTest(file) && !isGenerated(file));
  const faults = [
    ...checkExemptList(exempt, files),
    ...runRuff(programs, ignoredRules),
    ...runRuff(checked.filter(isTest), [...ignoredRules, ...ignoredInTests]),
    ...runMypy(checked.filter((file) => !isTest(file))),
  ];
  for (const fault of faults) console.log(fault);
  console.log(`${checked.length} Python files checked, ${exempt.length} exempt`);
  if (faults.length > 0) process.exitCode = 1;
};

const git = (...words: readonly string[]): string => execFileSync('git', words, { encoding: 'utf8' });

const namesIn = (list: string): readonly string[] => list.split('\n').filter((line) => /^[^#]/.test(line));

const isGenerated = (file: string): boolean => file.startsWith('src/node/relais/contracts/');

const isTest = (file: string): boolean => /^test\/|(?:^|\/)test_[^/]*$|[._]test\.py$/.test(file);

/** A file must have been in every committed version of the list, perhaps in another folder. A name without a file would exempt a later one. */
const checkExemptList = (exempt: readonly string[], files: readonly string[]): readonly string[] => {
  const versions = git('log', '--format=%H', '--diff-filter=AM', '--', exemptList)
    .split('\n')
    .filter((commit) => commit !== '')
    .map((commit) => namesIn(git('show', `${commit}:${exemptList}`)));
  return exempt.flatMap((name) => {
    if (!files.includes(name)) return [`${exemptList}: ${name} does not exist. Remove its line.`];
    const countIn = (names: readonly string[]): number =>
      names.filter((each) => path.basename(each) === path.basename(name)).length;
    if (versions.every((version) => version.includes(name) || countIn(version) >= countIn(exempt))) return [];
    return [`${exemptList}: ${name} was added, but this list only shrinks. Remove its line.`];
  });
};

/** Debian 12 has no ruff, so this is its makers' WebAssembly build. That reads no file: the settings are here. */
const runRuff = (files: readonly string[], ignore: readonly string[]): readonly string[] => {
  if (files.length === 0) return [];
  const settings = {
    'line-length': 120,
    'target-version': 'py311',
    lint: {
      select: rules,
      ignore,
      isort: { 'known-first-party': ['relais'] },
      mccabe: { 'max-complexity': 12 },
    },
  };
  using ruff = new Workspace(settings, PositionEncoding.Utf32);
  return files.flatMap((file) =>
    (ruff.check(readFileSync(file, 'utf8')) as readonly Diagnostic[])
      .toSorted((a, b) => a.start_location.row - b.start_location.row)
      .map((found) => describe(file, found)),
  );
};

const describe = (file: string, { start_location: at, code, message, fix }: Diagnostic): string => {
  // "Organize imports" does not say how.
  const remedy = code === 'I001' ? `Write:\n${fix?.edits[0]?.content?.trimEnd()}` : fix?.message;
  return `${file}:${at.row}:${at.column}: ruff ${code}: ${message}${remedy ? `. ${remedy}` : ''}`;
};

const runMypy = (files: readonly string[]): readonly string[] => {
  if (files.length === 0) return [];
  const { status, error, stdout, stderr } = spawnSync(
    'mypy',
    ['--config-file', path.join(import.meta.dirname, 'mypy.ini'), ...files],
    { encoding: 'utf8', env: { ...process.env, MYPYPATH: 'src/node' } },
  );
  if (error) return [`mypy did not run (${error.message}). Install it: apt-get install mypy`];
  return status === 0 ? [] : [`${stdout}${stderr}`.trimEnd() || `mypy ended with ${status}`];
};

main(process.argv.slice(2));
