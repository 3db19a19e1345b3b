/** The first start of PostgreSQL's image: its locale, time zone, extensions and scripts. */
import path from 'node:path';
import type { Reading, ServiceRead } from './reading.ts';
import type { Account, DatabaseSetUp } from './stack.ts';
import { BadText, splitWords } from './variables.ts';

export const scriptsFolder = '/docker-entrypoint-initdb.d';

/** @returns undefined if a plain database is enough. @throws BadText */
export const setUpOf = (service: ServiceRead, account: Account, reading: Reading): DatabaseSetUp | undefined => {
  const { environment, reference } = service;
  const [options, scripts] = [readInitdb(environment).options, scriptsOf(service, reading)];
  const ofImage = extensionImages.flatMap(([image, names]) => (image.test(reference) ? names : []));
  const extensions = [...new Set([...ofImage, ...reading.wishes.extensions])];
  const timeZone = environment.PGTZ || environment.TZ || undefined;
  if (scripts.length > 0 && account.database === 'postgres')
    throw new BadText('has scripts for the database postgres, which is never new', 'Give it another POSTGRES_DB');
  if (scripts.length > 0 && account.password === '')
    throw new BadText('has scripts, which need a password', 'Give it POSTGRES_PASSWORD, and the programs the same');
  if (Object.keys(options).length + scripts.length + extensions.length === 0 && timeZone === undefined)
    return undefined;
  return { options, timeZone, extensions, scripts, environment: scripts.length === 0 ? {} : environment };
};

// ---- Extensions ----
/** Programs create them with IF NOT EXISTS. Only a superuser could, so they are there before. */
const extensionImages: readonly (readonly [RegExp, readonly string[]])[] = [
  [/\/pgvector[:@]/, ['vector']],
  [/\/postgis[:@]/, ['postgis']],
];

/** The other extensions of Debian come with the server. Debian 12 has no pgvector. */
const extensionPackages: readonly (readonly [RegExp, string])[] = [
  [/^vector$/, 'postgresql-17-pgvector'],
  [/^(postgis|address_standardizer)/, 'postgresql-17-postgis-3|postgresql-15-postgis-3'],
  [/^(postgis|address_standardizer)/, 'postgresql-17-postgis-3-scripts|postgresql-15-postgis-3-scripts'],
];

export const packagesFor = (setUp: DatabaseSetUp | undefined): readonly string[] => {
  const { extensions = [], options = {} } = setUp ?? {};
  const hasLocale = ['LOCALE', 'LC_COLLATE', 'LC_CTYPE'].some(
    (name) => !/^(C|POSIX|C\.utf-?8)$/i.test(options[name] ?? 'C'),
  );
  return [
    ...extensionPackages.flatMap(([name, wanted]) => (extensions.some((each) => name.test(each)) ? wanted : [])),
    // A server that runs finds these without a restart.
    ...(hasLocale ? ['locales-all'] : []),
  ];
};

// ---- The locale ----
const initdbOptions: Readonly<Record<string, string>> = {
  ...{ '-E': 'ENCODING', '--encoding': 'ENCODING', '--locale': 'LOCALE', '--lc-collate': 'LC_COLLATE' },
  ...{ '--lc-ctype': 'LC_CTYPE', '--locale-provider': 'LOCALE_PROVIDER', '--icu-locale': 'ICU_LOCALE' },
};

/** These concern the whole server, which has its own. */
const ofServer = /^(-k|--(no-)?data-checksums|--auth(-host|-local)?=.*|--no-sync)$/;

/** initdb(1). `others` can't be followed. @throws BadText */
export const readInitdb = (environment: ServiceRead['environment']) => {
  const words = [...splitWords(environment.POSTGRES_INITDB_ARGS ?? '')];
  const [options, others]: [Record<string, string>, string[]] = [
    environment.LANG ? { LOCALE: environment.LANG } : {},
    [],
  ];
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    const [, name = '', value] = /^(--[\w-]+|-E)(?:=?(.+))?$/s.exec(word) ?? [];
    const option = Object.hasOwn(initdbOptions, name) ? initdbOptions[name] : undefined;
    if (option !== undefined) options[option] = value ?? words.shift() ?? '';
    else if (word === '--no-locale') options.LOCALE = 'C';
    else if (!ofServer.test(word)) others.push(word);
  }
  // CREATE DATABASE refuses LOCALE next to one of these in PostgreSQL 15.
  const { LOCALE, ...rest } = options;
  const isParted = LOCALE !== undefined && ('LC_COLLATE' in rest || 'LC_CTYPE' in rest);
  return { options: isParted ? { LC_COLLATE: LOCALE, LC_CTYPE: LOCALE, ...rest } : options, others };
};

// ---- Scripts ----
/** A volume with the answer `no` is left out. @throws BadText */
export const scriptsOf = ({ volumes }: ServiceRead, { compose, disk, wishes }: Reading): DatabaseSetUp['scripts'] =>
  volumes
    .filter((each) => each.to.startsWith(scriptsFolder) && wishes.volumes[each.key] !== 'no')
    .flatMap(({ key, to }) => {
      const source = path.resolve(compose.folder, key);
      const inside = key.startsWith('.') ? (disk.filesIn(source) ?? ['']) : [];
      const files = inside.map((name) => ({
        file: path.join(source, name),
        name: path.posix.relative(scriptsFolder, path.posix.join(to, name)),
      }));
      if (!key.startsWith('.') || files.some(({ name }) => /\.sql\.(gz|xz|zst)$/.test(name)))
        throw new BadText(
          `runs ${key} at its first start, and relais runs only .sql and .sh files next to compose.yaml`,
          `Load it by hand, and add to volumes: ${key}: no`,
        );
      return files.filter(({ name }) => /^[^/]+\.(sql|sh)$/.test(name));
    })
    .map(({ file, name }) => {
      const text = disk.textOf(file);
      if (text === undefined)
        throw new BadText(
          `runs ${path.relative(compose.folder, file)} at its first start, which is not there`,
          'Put the file there, or remove its line from volumes.',
        );
      return { name, text };
    })
    .toSorted((one, other) => (one.name < other.name ? -1 : 1));
