/** The failover tables of README.md, README.fr.md and docs/measured.md, printed from the figures in recorded.jsonl. */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { median } from '../beside/median.ts';
import { databaseFaults } from './database-faults.ts';
import { markdownTable, type Series } from './table.ts';

const recordFile = path.join(import.meta.dirname, 'recorded.jsonl');
const root = path.join(import.meta.dirname, '..', '..');

export const readRecord = (): readonly Series[] =>
  readFileSync(recordFile, 'utf8')
    .split('\n')
    .flatMap((line) => (line === '' ? [] : [JSON.parse(line) as Series]));

/** Replaces the figures of these setups and faults, keeps the others, and prints the tables again. */
export const record = (measured: readonly Series[]): void => {
  const keyOf = ({ setup, fault }: Series): string => `${setup} ${fault}`;
  const newest = new Map(
    [...readRecord(), ...measured.filter(({ runs }) => runs.length > 0)].map((one) => [keyOf(one), one]),
  );
  const series = [...newest.values()].toSorted((a, b) => keyOf(a).localeCompare(keyOf(b)));
  writeFileSync(recordFile, series.map((one) => `${JSON.stringify(one)}\n`).join(''));
  for (const [file, text] of printReadmes(series)) writeFileSync(path.join(root, file), text);
};

interface Table {
  readonly file: string;
  /** The first cell, by which the table is found in its file. */
  readonly corner: string;
  /** Titles by the names of setups and faults. */
  readonly columns: Readonly<Record<string, string>>;
  readonly rows: Readonly<Record<string, string>>;
  /** Stands where visitors got nothing until the fault was undone. */
  readonly never: string;
  readonly printSeconds: (gapsMs: readonly number[]) => string;
}

const seconds = (ms: number): string => (ms / 1000).toFixed(ms < 995 ? 2 : ms < 9950 ? 1 : 0);

const medianAndWorst = (gapsMs: readonly number[]): string =>
  `${[median(gapsMs), ...(gapsMs.length > 1 ? [Math.max(...gapsMs)] : [])].map(seconds).join(' / ')} s`;

const titlesOf = (...names: readonly string[]): Readonly<Record<string, string>> =>
  Object.fromEntries(databaseFaults.flatMap(({ name, title }) => (names.includes(name) ? [[name, title]] : [])));

const lostMachine = ['power-off', 'freeze-node', 'pull-cable'];

const tables: readonly Table[] = [
  {
    file: 'docs/measured.md',
    corner: 'event on the serving machine',
    columns: {
      relais: 'relais without an arbiter (grade D)',
      'relais-fenced': 'relais with an arbiter and fencing',
      tutorial: 'Corosync and Pacemaker as most guides set them up',
      keepalived: 'keepalived with a check script',
    },
    rows: {
      'planned-stop': 'planned move',
      'power-off': 'power cut',
      'apache-frozen': 'Apache is frozen (SIGSTOP)',
      'error-page': 'the site answers with an error',
    },
    never: 'not detected',
    printSeconds: medianAndWorst,
  },
  {
    file: 'docs/measured.md',
    corner: 'event on the machine that accepts writes',
    columns: { mariadb: 'relais, MariaDB', postgresql: 'relais, PostgreSQL', patroni: 'Patroni by its defaults' },
    rows: titlesOf('move', ...lostMachine, 'database-killed', 'database-frozen', 'link-cut'),
    never: 'until it is back',
    printSeconds: medianAndWorst,
  },
  {
    file: 'docs/measured.md',
    corner: 'PostgreSQL: no new rows for',
    columns: {
      postgresql: 'no fencing',
      'postgresql-bmc': 'a BMC each',
      'postgresql-watchdog': '`fencing: watchdog`',
    },
    rows: titlesOf(...lostMachine, 'corosync-restarted', 'dies-alone'),
    never: 'until it is back',
    printSeconds: medianAndWorst,
  },
  {
    file: 'README.md',
    corner: 'no order can be saved for',
    columns: { mariadb: 'MariaDB', postgresql: 'PostgreSQL' },
    rows: titlesOf('move', ...lostMachine, 'database-killed'),
    never: 'until it is back',
    printSeconds: (gapsMs) => `${seconds(median(gapsMs))} s`,
  },
  {
    file: 'README.fr.md',
    corner: 'durée sans enregistrement',
    columns: { mariadb: 'MariaDB', postgresql: 'PostgreSQL' },
    rows: {
      move: 'bascule volontaire',
      'power-off': 'coupure de courant',
      'freeze-node': 'la machine se fige',
      'pull-cable': 'câble débranché',
      'database-killed': 'la base de données plante',
    },
    never: 'jusqu’à son retour',
    printSeconds: (gapsMs) => `${seconds(median(gapsMs)).replace('.', ',')} s`,
  },
];

/** @returns the text of each file with the tables of these figures. @throws Error where a file lacks its table */
export const printReadmes = (series: readonly Series[]): ReadonlyMap<string, string> => {
  const texts = new Map<string, string>();
  for (const table of tables) {
    const text = texts.get(table.file) ?? readFileSync(path.join(root, table.file), 'utf8');
    const printed = new RegExp(`^\\| ${table.corner} \\|.*\\n(?:\\|.*\\n)+`, 'm');
    if (!printed.test(text)) throw new Error(`${table.file} has no table that begins with "${table.corner}".`);
    texts.set(
      table.file,
      text.replace(printed, () => printTable(table, series)),
    );
  }
  return texts;
};

const printTable = (table: Table, series: readonly Series[]): string => {
  const cell = (setup: string, fault: string): string => {
    const { runs = [] } = series.find((one) => one.setup === setup && one.fault === fault) ?? {};
    if (runs.length === 0) return '–';
    const gapsMs = runs.flatMap((run) => run.fault.gapMs ?? []);
    const lost = Math.max(...runs.map(({ entries }) => entries?.lost ?? 0));
    return `${gapsMs.length < runs.length ? table.never : table.printSeconds(gapsMs)}${lost > 0 ? `, **${lost} lost**` : ''}`;
  };
  return markdownTable([
    [table.corner, ...Object.values(table.columns)],
    ...Object.entries(table.rows).map(([fault, title]) => [
      title,
      ...Object.keys(table.columns).map((setup) => cell(setup, fault)),
    ]),
  ]);
};
