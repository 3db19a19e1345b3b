/**
 * What visitors notice when the host that serves fails. For a page: relais, the tutorial that most begin with, and
 * keepalived. For a database: the same, and Patroni, also tuned. One after the other, on the same faults.
 * `npm run bench:failover -- --record`
 */
import { endWith, invalid, readOptions } from '../scripts/read-options.ts';
import { realHostsImpossible } from '../src/extras/lab/choose-engine.ts';
import { compare } from './failover/compare.ts';
import { databaseFaults } from './failover/database-faults.ts';
import { databaseSetups as ownSetups } from './failover/databases.ts';
import { faults } from './failover/faults.ts';
import { flawsOf, record, recorded } from './failover/readme.ts';
import { replicatedSetups } from './failover/replicated.ts';
import { setups } from './failover/setups.ts';

const databaseSetups = [...ownSetups, ...replicatedSetups];
const namesOf = (list: readonly { readonly name: string }[]): string[] => [...new Set(list.map(({ name }) => name))];
const setupNames = namesOf([...setups, ...databaseSetups]);
const faultNames = namesOf([...faults, ...databaseFaults]);
const outputs = ['text', 'json', 'markdown'] as const;
const releases = ['13', '12'] as const;

const usage = `npm run bench:failover -- [--runs 3] [--setup SETUP]… [--fault FAULT]… [--debian ${releases.join('|')}] [--output ${outputs.join('|')}] [--record]

  --record  measures the table of docs/measured.md, keeps its figures in bench/failover/recorded.jsonl, and prints them
            into the manual and both READMEs. It takes 55 minutes, and chooses runs, setups and faults itself

Setups for a page: ${namesOf(setups).join(', ')}
  Faults: ${namesOf(faults).join(', ')}
Setups for a database: ${namesOf(databaseSetups).join(', ')}
  Faults: ${namesOf(databaseFaults).join(', ')}
`;

const read = readOptions(
  usage,
  {
    runs: { type: 'string', default: '3' },
    /** These alone; again for more. */
    setup: { type: 'string', multiple: true, default: setupNames },
    fault: { type: 'string', multiple: true, default: faultNames },
    output: { type: 'string', default: 'text' },
    debian: { type: 'string', default: '13' },
    record: { type: 'boolean', default: false },
  },
  process.argv.slice(2),
);
if ('ending' in read) endWith(read.ending);
const options = read.values.record ? { ...read.values, ...recorded, runs: `${recorded.runs}` } : read.values;
const debian = releases.find((each) => each === options.debian);
const unknown = [
  ...options.setup.filter((name) => !setupNames.includes(name)).map((name) => `--setup ${name}`),
  ...options.fault.filter((name) => !faultNames.includes(name)).map((name) => `--fault ${name}`),
  ...(/^[1-9]\d*$/.test(options.runs) ? [] : [`--runs ${options.runs}`]),
  ...(debian === undefined ? [`--debian ${options.debian}`] : []),
];
const output = outputs.find((each) => each === options.output);
if (unknown.length > 0 || output === undefined || debian === undefined)
  endWith(invalid(usage, `Invalid: ${unknown[0] ?? `--output ${options.output}`}`));

const chosen = <Named extends { readonly name: string }>(list: readonly Named[], names: readonly string[]): Named[] =>
  list.filter(({ name }) => names.includes(name));
const pages = { setups: chosen(setups, options.setup), faults: chosen(faults, options.fault) };
const databases = { setups: chosen(databaseSetups, options.setup), faults: chosen(databaseFaults, options.fault) };
if ([pages, databases].every((each) => each.setups.length * each.faults.length === 0))
  endWith(invalid(usage, `${options.setup[0]} has no fault ${options.fault[0]}.`));

const impossible = await realHostsImpossible();
if (impossible === undefined) {
  const series = await compare({ ...pages, databases, runs: Number(options.runs), debian, output });
  const flaws = options.record ? flawsOf(series) : [];
  if (flaws.length > 0) {
    console.error(`Nothing was recorded:\n${flaws.join('\n')}`);
    process.exitCode = 1;
  } else if (options.record) {
    record(series);
  }
} else {
  console.log(`Left out: it wants real hosts, and ${impossible}.`);
}
