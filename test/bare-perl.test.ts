/** A bare Debian has only perl-base. A plan asks it what is there before any package is installed, so no query may need more. */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { readConfig } from '../src/config/read-config.ts';
import { queriesOf } from '../src/facts/fact.ts';
import { hostFacts } from '../src/facts/fact-list.ts';
import { arbiterState } from '../src/plan/arbiter-state.ts';
import { desiredState } from '../src/plan/desired.ts';
import { kindOf } from '../src/plan/elements/element-kind-list.ts';
import { withoutContent } from '../src/subjects/service-kind.ts';

const folder = path.join(import.meta.dirname, 'machines');

const run = (text: string, words: readonly string[] = []) =>
  spawnSync('perl', ['-e', `BEGIN { @INC = grep { m{/perl-base$} } @INC } ${text}`, ...words], { encoding: 'utf8' });

const queriesFor = (name: string): readonly (readonly string[])[] => {
  const { config } = readConfig(readFileSync(path.join(folder, name), 'utf8'), 'relais.yaml');
  if (config === undefined) throw new Error(`${name} has faults`);
  const machines = [...desiredState(config, withoutContent).nodes, ...arbiterState(config).nodes];
  return machines.flatMap(([, elements]) => [...elements.values()].map((each) => kindOf(each).query(each).argv));
};

it.skipIf(run('require Cwd').status !== 0)('every query of a plan and a check runs with perl-base alone', () => {
  const queries = readdirSync(folder)
    .filter((name) => name.endsWith('.yaml'))
    .flatMap(queriesFor)
    .concat(queriesOf(hostFacts).map(({ argv }) => argv))
    .filter(([program]) => program === 'perl');
  const distinct = new Map(queries.map((argv) => [argv[2] ?? '', argv.slice(3)]));
  expect(distinct.size).toBeGreaterThan(5);
  expect(run('require Digest::SHA').stderr).toContain("Can't locate");
  const lacking = [...distinct].map(([text, words]) => run(text, words).stderr.match(/Can't locate \S+/)?.[0]);
  expect(lacking.filter((each) => each !== undefined)).toEqual([]);
});
