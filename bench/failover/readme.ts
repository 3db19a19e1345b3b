/** The failover tables of README.md, README.fr.md and docs/measured.md, printed from the figures in recorded.jsonl. */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { median } from '../beside/median.ts';
import { quietLoad } from '../beside/until-quiet.ts';
import { databaseFaults } from './database-faults.ts';
import type { Measured } from './measure.ts';
import { markdownTable, type Series } from './table.ts';

const recordFile = path.join(import.meta.dirname, 'recorded.jsonl');
const root = path.join(import.meta.dirname, '..', '..');

const columns = {
  mariadb: 'relais, MariaDB',
  postgresql: 'relais, PostgreSQL',
  'tutorial-mariadb': 'the tutorials',
  'keepalived-mariadb': 'keepalived',
  patroni: 'Patroni',
  'patroni-tuned': 'Patroni, tuned',
};

const frenchRows = {
  move: 'bascule volontaire',
  'power-off': 'coupure de courant',
  'pull-cable': 'câble débranché',
  'database-killed': 'la base de données plante',
  'link-cut': 'le lien entre les deux machines est coupé',
};

/** All figures of the manual come from one run of this. */
export const recorded = { setup: Object.keys(columns), fault: Object.keys(frenchRows), runs: 5 };

const rows = Object.fromEntries(
  databaseFaults.flatMap(({ name, title }) => (recorded.fault.includes(name) ? [[name, title]] : [])),
);

export const readRecord = (): readonly Series[] =>
  readFileSync(recordFile, 'utf8')
    .split('\n')
    .flatMap((line) => (line === '' ? [] : [JSON.parse(line) as Series]));

const runsOf = (series: readonly Series[], setup: string, fault: string): readonly Measured[] =>
  series.find((one) => one.setup === setup && one.fault === fault)?.runs ?? [];

/** Returns why these figures are not fit for the manual. */
export const flawsOf = (series: readonly Series[]): readonly string[] =>
  recorded.setup.flatMap((setup) =>
    recorded.fault.flatMap((fault) => {
      const runs = runsOf(series, setup, fault);
      if (runs.length !== recorded.runs) return [`${setup}, ${fault}: ${runs.length} of ${recorded.runs} runs`];
      const load = Math.max(...runs.map(({ load = Number.POSITIVE_INFINITY }) => load));
      return load < quietLoad ? [] : [`${setup}, ${fault}: a run began at a load of ${load}`];
    }),
  );

/** Replaces all figures, and prints the tables again. */
export const record = (series: readonly Series[]): void => {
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
  /** Is printed where visitors got nothing until the fault was undone. */
  readonly never: string;
  readonly printSeconds: (gapsMs: readonly number[]) => string;
}

const seconds = (ms: number): string => (ms / 1000).toFixed(ms < 9950 ? 1 : 0);

const tables: readonly Table[] = [
  {
    file: 'docs/measured.md',
    corner: 'event on the serving machine',
    columns,
    rows,
    never: 'until it is repaired',
    printSeconds: (gapsMs) => `${seconds(median(gapsMs))} / ${seconds(Math.max(...gapsMs))} s`,
  },
  {
    file: 'README.md',
    corner: 'write downtime',
    columns: { mariadb: 'MariaDB', postgresql: 'PostgreSQL' },
    rows,
    never: 'until it is repaired',
    printSeconds: (gapsMs) => `${seconds(median(gapsMs))} s`,
  },
  {
    file: 'README.fr.md',
    corner: "rien ne s'enregistre pendant",
    columns: { mariadb: 'MariaDB', postgresql: 'PostgreSQL' },
    rows: frenchRows,
    never: 'jusqu’à la réparation',
    printSeconds: (gapsMs) => `${seconds(median(gapsMs)).replace('.', ',')} s`,
  },
];

/** @returns the text of each file with the table of these figures. @throws Error where a file lacks its table */
export const printReadmes = (series: readonly Series[]): ReadonlyMap<string, string> =>
  new Map(
    tables.map((table) => {
      const text = readFileSync(path.join(root, table.file), 'utf8');
      const printed = new RegExp(`^\\| ${table.corner} \\|.*\\n(?:\\|.*\\n)+`, 'm');
      if (!printed.test(text)) throw new Error(`${table.file} has no table that begins with "${table.corner}".`);
      return [table.file, text.replace(printed, () => printTable(table, series))];
    }),
  );

const printTable = (table: Table, series: readonly Series[]): string => {
  const cell = (runs: readonly Measured[]): string => {
    const gapsMs = runs.flatMap((run) => run.fault.gapMs ?? []);
    const lost = runs.reduce((sum, { entries }) => sum + (entries?.lost ?? 0), 0);
    return [
      gapsMs.length < Math.max(runs.length, 1) ? table.never : table.printSeconds(gapsMs),
      ...(lost > 0 ? [`**${lost} lost**`] : []),
      ...(runs.some(({ isSplit }) => isSplit) ? ['**both serve**'] : []),
    ].join(', ');
  };
  return markdownTable([
    [table.corner, ...Object.values(table.columns)],
    ...Object.entries(table.rows).map(([fault, title]) => [
      title,
      ...Object.keys(table.columns).map((setup) => cell(runsOf(series, setup, fault))),
    ]),
  ]);
};
