/** Prints the backups of the database, has one made, and asks before something comes back from one. */

import { type BackedUp, backedUpIn } from '../actions/backed-up.ts';
import { backUpNow, type FoundBackup, failed, listBackups, withoutCluster } from '../actions/backup.ts';
import { describeNumbers } from '../actions/backup-gaps.ts';
import { restoreBackup, type Trial } from '../actions/restore-backup.ts';
import type { Moment, Moments, Span } from '../contracts/offsite.ts';
import { countText } from '../diagnostic/count-text.ts';
import { visible } from '../diagnostic/text-width.ts';
import { sizeText } from '../subjects/database/backups/backups-status.ts';
import type { CliContext } from './cli-context.ts';
import { type ConfirmFlags, isConfirmed } from './confirm.ts';
import { loadConfig } from './load-config.ts';
import { printDiagnostics } from './print-diagnostics.ts';

export interface BackupFlags {
  readonly output: 'text' | 'json';
  /** A server without a cluster, instead of the nodes of a file. */
  readonly server?: string;
}

export interface RestoreFlags extends BackupFlags, ConfirmFlags {
  readonly from?: string;
  readonly to?: string;
  readonly beforeDrop?: true;
  readonly as?: string;
  readonly engine?: string;
}

const backupFormat = 'relais.backup/1';

/** @returns undefined after a message */
export const loadBackedUp = async (
  file: string,
  { server }: BackupFlags,
  cliContext: CliContext,
): Promise<BackedUp | undefined> => {
  if (server === undefined) {
    const config = await loadConfig(file, cliContext);
    return config && backedUpIn(config);
  }
  const { backedUpOn } = await import('../extras/single-server/open-server.ts');
  const found = await backedUpOn(server, cliContext);
  if (!('code' in found)) return found;
  printDiagnostics([found], cliContext);
  cliContext.exit(1);
  return undefined;
};

export const runBackupList = async (file: string, flags: BackupFlags, cliContext: CliContext): Promise<void> => {
  const config = await loadBackedUp(file, flags, cliContext);
  if (config === undefined) return;
  const found = await listBackups(config, cliContext);
  printDiagnostics(found.diagnostics, cliContext);
  // A single server has no status, so its monitoring asks here.
  if (failed(found) || (flags.server !== undefined && config.notes.length > 0)) cliContext.exit(1);
  if (flags.output === 'json')
    return cliContext.out(printJson({ backups: found.backups.map(asJson), offsite: found.moments }));
  const isExplained = failed(found) || found.diagnostics.some(({ code }) => code === withoutCluster);
  if (found.backups.length === 0 && !isExplained && found.moments === undefined)
    cliContext.err('There is no backup yet: relais backup now\n');
  cliContext.out(found.backups.map((backup) => `${lineOf(backup, config)}\n`).join(''));
  if (found.moments !== undefined) cliContext.out(momentsText(found.moments, config));
};

export const runBackupNow = async (file: string, flags: BackupFlags, cliContext: CliContext): Promise<void> => {
  const config = await loadBackedUp(file, flags, cliContext);
  if (config === undefined) return;
  const { made: backups, sentTo, ...rest } = await backUpNow(config, cliContext, (line) => cliContext.err(`${line}\n`));
  printDiagnostics(rest.diagnostics, cliContext);
  if (failed(rest)) cliContext.exit(1);
  if (backups.length === 0 && sentTo === undefined) return;
  if (flags.output === 'json') return cliContext.out(printJson({ backups: backups.map(asJson), sentTo }));
  cliContext.out(backups.map((backup) => `${lineOf(backup, config)}\n`).join(''));
  if (sentTo !== undefined) cliContext.err(`${sentTo} has everything.\n`);
};

export const runBackupRestore = async (
  what: string,
  file: string,
  flags: RestoreFlags,
  cliContext: CliContext,
): Promise<void> => {
  const config = await loadBackedUp(file, flags, cliContext);
  if (config === undefined) return;
  const { from, to, beforeDrop, as: into, engine } = flags;
  const when = beforeDrop ? 'before-drop' : to;
  const begin = (node: string, backup?: FoundBackup): void =>
    cliContext.err(
      `${backup ? `Trying the backup ${backup.name}` : 'Going back'} in a second database server on ${node} …\n`,
    );
  const decide = async (trial: Trial): Promise<boolean> => {
    cliContext.err(trialText(trial, into));
    const question = into === undefined ? 'Restore them?' : `Restore them into ${into}?`;
    return await isConfirmed(question, 'backup/not-confirmed', flags, cliContext);
  };
  const end = await restoreBackup({ what, from, when, into, engine }, config, cliContext, { begin, decide });
  printDiagnostics(end.diagnostics, cliContext);
  if (failed(end)) cliContext.exit(1);
  const { trial, kept } = end;
  if (trial === undefined) return;
  if (flags.output === 'json') {
    const restored =
      kept === undefined
        ? {}
        : {
            restored: {
              what,
              into,
              kept: [...kept.databases, ...kept.schemas],
              missing: kept.missing,
              numbers: kept.numbers,
            },
          };
    return cliContext.out(
      printJson({ backup: asJson(trial.backup), moment: momentJson(trial), tables: trial.tables, ...restored }),
    );
  }
  if (kept === undefined) return;
  if (kept.missing.length === 0)
    cliContext.err(
      `${what} is back${into === undefined ? '' : ` in the database ${into}`}${flags.server === undefined ? ', on every node' : ''}.\n`,
    );
  for (const database of kept.databases)
    cliContext.err(`The old tables are in the database ${database}. Delete it when nobody needs it any more.\n`);
  for (const schema of kept.schemas)
    cliContext.err(
      `The old table is in the schema ${schema} of the same database. Delete it when nobody needs it any more.\n`,
    );
  for (const key of kept.brokenKeys)
    cliContext.err(`Some rows refer to rows of another table that are not there now: see the foreign key ${key}.\n`);
  for (const each of kept.triggerFiles)
    cliContext.err(`The triggers, procedures and views of before are in ${each} on ${trial.backup.node}.\n`);
  for (const each of kept.numbers) cliContext.err(`${describeNumbers(each)}\n`);
};

const momentsText = (moments: Moments, { databases }: BackedUp): string => {
  const { store, database, stored, secondDatabase, secondStored, files } = moments;
  const [first, second] = databases.length > 1 ? databases.map(({ engine }) => `${engine.title}: `) : [];
  const lines = [
    `In ${store}:`,
    ...(database === null ? [] : databaseLines(database, stored ?? [], first)),
    ...(secondDatabase === undefined ? [] : databaseLines(secondDatabase, secondStored ?? [], second)),
    `  files     ${files === null ? 'none yet' : `${files.count} ${files.count === 1 ? 'state' : 'states'} from ${files.fromText} to ${files.toText}`}`,
  ];
  return lines.map((line) => `${visible(line)}\n`).join('');
};

const databaseLines = (spans: readonly Span[], stored: readonly Span[], title = ''): readonly string[] => {
  const [first, last, newest] = [spans[0], spans.at(-1), stored.at(-1)];
  return [
    `  database  ${title}${first && last ? `every moment from ${first.fromText} to ${last.toText}` : 'no moment yet'}`,
    ...spans.slice(1).map((after, at) => `            except from ${spans[at]?.toText} to ${after.fromText}`),
    `            ${newest ? `the store has it until ${newest.toText}` : 'none of it is in the store yet'}`,
  ];
};

const trialText = ({ backup, newer, moment, tables }: Trial, into: string | undefined): string => {
  const names = tables.map(({ database, table }) => visible(`${database}.${table}`));
  const width = Math.max(0, ...names.map((name) => name.length));
  const rows = tables.map(({ rows: then, rowsNow }, index) => {
    const now = rowsNow === null ? 'not there now' : `${countText(rowsNow)} now`;
    return `  ${(names[index] ?? '').padEnd(width)}  ${countText(then ?? 0).padStart(12)} rows, ${now}\n`;
  });
  const lost =
    into === undefined && tables.some(({ rowsNow }) => rowsNow !== null)
      ? 'Rows written since then are not in the backup. The tables that are there now are kept.\n'
      : '';
  const older =
    newer === undefined
      ? ''
      : `There is a newer one, of ${timeOf(newer)}, on ${visible(newer.node)}, which does not answer. Start that node if you need it.\n`;
  const head = moment === undefined ? `The backup is sound. It is of ${timeOf(backup)}` : momentHead(moment);
  const place = into === undefined ? '' : `It goes into the new database ${visible(into)}. Nothing is replaced.\n`;
  return `${head}:\n${rows.join('')}${lost}${place}${older}`;
};

const momentHead = ({ time, statement, statements = 1 }: Moment): string => {
  if (statement === undefined) return `This is the state of ${time}`;
  const more = statements === 1 ? '' : `, and ${statements - 1} more of the kind after it`;
  return `At ${time} somebody ran ${visible(statement)}${more}.\nThis is the state just before`;
};

const momentJson = ({ moment }: Trial): object | undefined =>
  moment && {
    at: new Date(moment.at * 1000).toISOString(),
    statement: moment.statement,
    statements: moment.statements,
  };

const timeOf = ({ at }: Pick<FoundBackup, 'at'>): string =>
  new Date(at * 1000).toISOString().slice(0, 16).replace('T', ' ').concat(' UTC');

const lineOf = (backup: FoundBackup, { databases }: BackedUp): string => {
  const { name, node, engine = '', bytes = 0, dataBytes = 0, isGood } = backup;
  const size = isGood ? `${sizeText(bytes)} of ${sizeText(dataBytes)}` : 'damaged';
  return `${visible(name).padEnd(18)}  ${timeOf(backup)}  ${node}  ${databases.length > 1 ? `${visible(engine).padEnd(10)}  ` : ''}${size}`;
};

const asJson = ({ at, ...rest }: FoundBackup): object => ({ ...rest, at: new Date(at * 1000).toISOString() });

export const printJson = (value: object): string => `${JSON.stringify({ format: backupFormat, ...value }, null, 2)}\n`;
