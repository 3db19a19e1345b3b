/** The account by which the containers of a stack log in to the database of the nodes. */

import { filesOf } from './mounts.ts';
import type { Reading, ServiceRead } from './reading.ts';
import type { Account } from './stack.ts';
import { BadText } from './variables.ts';

const rootInUrl = /((?:mysql|mariadb)[\w+]*:\/\/)root(?=[:@])/;

const namesRoot = (name: string, value: string): boolean =>
  /(DB|DATABASE|MYSQL|MARIADB)\w*USER(NAME)?$/i.test(name) && !/ROOT|ADMIN/i.test(name) && value === 'root';

/** Redmine's image logs in to MySQL as root, unless it is given a user. */
const withDefaults = (environment: ServiceRead['environment']): ServiceRead['environment'] =>
  environment.REDMINE_DB_MYSQL && !environment.REDMINE_DB_USERNAME && !environment.REDMINE_DB_USERNAME_FILE
    ? { ...environment, REDMINE_DB_USERNAME: 'root' }
    : environment;

/** Returns the variable or the option by which a program logs in as MariaDB's root. */
export const rootLoginOf = ({ environment, fields }: ServiceRead): string | undefined =>
  Object.entries(withDefaults(environment)).find(
    ([name, value]) => namesRoot(name, value) || rootInUrl.test(value),
  )?.[0] ??
  /--(db|database|mysql|mariadb)[\w-]*-user(name)?[= ]root\b/.exec(
    JSON.stringify([fields.entrypoint, fields.command]),
  )?.[0];

/** Puts the account into the variables that name root, if it takes the place of root. */
export const withAccount = (program: ServiceRead, account: Account | undefined): ServiceRead => {
  if (account?.inDocker === undefined) return program;
  const variables = Object.entries(withDefaults(program.environment)).map(([name, value]) => [
    name,
    namesRoot(name, value) ? account.user : value.replace(rootInUrl, (_, scheme: string) => scheme + account.user),
  ]);
  return { ...program, environment: Object.fromEntries(variables) };
};

/** With `trust`, the image accepts any password. So the one that all programs send can be that of the account. */
const passwordOf = (programs: readonly ServiceRead[]): string | undefined => {
  const [password, ...others] = new Set(
    programs
      .flatMap(({ environment }) => Object.entries(environment))
      .flatMap(([name, value]) => (/^(DB|DATABASE|POSTGRES|PG)_?PASS(WORD)?$/.test(name) ? [value] : [])),
  );
  return password && others.length === 0 ? password : undefined;
};

/** Returns the first of these variables of the database's service that has a value. They come without their prefix. */
type Setting = (...words: readonly string[]) => string | undefined;

/** @throws BadText */
const ofPostgresql = (setting: Setting, programs: readonly ServiceRead[]): Account => {
  const user = setting('USER', 'USERNAME') ?? 'postgres';
  const isTrusting = setting('HOST_AUTH_METHOD') === 'trust';
  // Only postgres is a user of the node, too, as whom a connection can come without a password.
  const trusted = passwordOf(programs) ?? (user === 'postgres' ? '' : undefined);
  const password = setting('PASSWORD') ?? (isTrusting ? trusted : undefined);
  if (password !== undefined)
    return { engine: 'postgresql', user, password, database: setting('DB', 'DATABASE') ?? user };
  const remedy = 'Give it POSTGRES_PASSWORD, and the programs the same.';
  if (!isTrusting) throw new BadText('names no account with a password', remedy);
  throw new BadText(
    `lets ${user} log in without a password, and PostgreSQL of the nodes does not`,
    `${remedy} If they read it from DB_PASS or DB_PASSWORD, that is enough.`,
  );
};

/** Root of the nodes has all databases. Programs that name root get an account for their own, with root's password. @throws BadText */
const ofMariadb = (setting: Setting, programs: readonly ServiceRead[], prefix: string): Account => {
  const [named, database] = [setting('USER', 'USERNAME'), setting('DB', 'DATABASE')];
  const isForRoot = named === undefined && programs.some((each) => rootLoginOf(each) !== undefined);
  const [user, password] = isForRoot ? [database, setting('ROOT_PASSWORD')] : [named, setting('PASSWORD')];
  if (user === undefined || password === undefined || database === undefined || /^(root|mysql)$/.test(user))
    throw new BadText(
      `names no account with a password`,
      `Give it ${prefix}_USER, ${prefix}_PASSWORD and ${prefix}_DATABASE, and the programs the same`,
    );
  return { engine: 'mariadb', user, password, database, ...(isForRoot && { inDocker: 'root' }) };
};

/** The account that the image would have made at its first start. @throws BadText */
export const accountOf = (
  { environment, fields }: ServiceRead,
  engine: Account['engine'],
  programs: readonly ServiceRead[],
  reading: Reading,
): Account => {
  const secrets = filesOf('secrets', fields, reading);
  const setting: Setting = (...words) =>
    (engine === 'postgresql' ? ['POSTGRES', 'POSTGRESQL'] : ['MARIADB', 'MYSQL'])
      .flatMap((prefix) => words.map((word) => `${prefix}_${word}`))
      .map((name) => environment[name] ?? secrets.get(environment[`${name}_FILE`] ?? '')?.trimEnd())
      .find(Boolean);
  const prefix = Object.keys(environment).some((name) => name.startsWith('MYSQL_')) ? 'MYSQL' : 'MARIADB';
  const account = engine === 'postgresql' ? ofPostgresql(setting, programs) : ofMariadb(setting, programs, prefix);
  const { user, database } = account;
  if (
    ![user, database].every((each) => /^\w[\w.-]{0,62}$/.test(each)) ||
    /^(relais|mysql$|sys$|template[01]$)/.test(database) ||
    /^relais/.test(user)
  )
    throw new BadText(
      `has the user “${user}” and the database “${database}”`,
      `Use other names, of letters, digits, - and _`,
    );
  return account;
};
