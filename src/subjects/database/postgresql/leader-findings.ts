/** Findings about the node that leads: entries are refused there, or soon will be, although Patroni sees nothing wrong. */
import { quote } from '../../../command/quote.ts';
import type { ServerReport } from '../../../contracts/postgresql.ts';
import { type Diagnostic, fault, type Place, warning } from '../../../diagnostic/diagnostic.ts';
import { visible } from '../../../diagnostic/text-width.ts';
import { patroniFile, patroniUnit } from './configuration.ts';

/** Longer than a promotion takes. */
const promotionMs = 30_000;

/** Entries are refused, or soon will be, although a node leads. */
export const leaderTrouble = (
  leader: string,
  { state, since = 0, readOnly, archive, refuses }: ServerReport,
  { place, now }: { readonly place: Place; readonly now: number },
): readonly Diagnostic[] => {
  return [
    ...(state === 'full' ? [isFull(leader, place)] : []),
    ...(state === 'promoting' && now - since * 1000 > promotionMs ? [isPromoting(leader, since, place)] : []),
    ...(refuses === undefined ? [] : [isSilent(leader, refuses, place)]),
    ...readOnly.map((what) => isReadOnly(what, leader, place)),
    ...(archive.waiting > 0 ? [isNotArchived(leader, archive.waiting, place)] : []),
    ...(archive.gap ? [hasGap(leader, place)] : []),
  ];
};

const isPromoting = (node: string, since: number, place: Place): Diagnostic =>
  fault('status/database-no-writes', {
    ...{ host: node, place },
    message: `PostgreSQL on ${node} was chosen to accept writes at ${timeOf(since * 1000)}, and still refuses them.`,
    remedy: `See why on ${node}: journalctl -u ${patroniUnit} -n 50`,
  });

const isSilent = (node: string, answer: string, place: Place): Diagnostic =>
  fault('status/database-refuses', {
    ...{ host: node, place, detail: answer },
    message: `PostgreSQL on ${node} refuses even its own administrator, so that nothing can be entered.`,
    remedy: `See what it says on ${node}: journalctl -u ${patroniUnit} -n 50`,
  });

/** Each command begins with a transaction that may write. */
const withoutReadOnly = (words: string): string =>
  `runuser -u postgres -- psql -c 'SET default_transaction_read_only = off' -c ${quote(words)}`;

const isReadOnly = (what: string, node: string, place: Place): Diagnostic => {
  const [kind = '', ...words] = what.split(' ');
  const name = words.join(' ');
  const setting = 'default_transaction_read_only';
  if (kind === 'database' || kind === 'user') {
    const quoted = `"${name.replaceAll('"', '""')}"`;
    return warning('status/database-refuses', {
      ...{ host: node, place },
      message: `PostgreSQL refuses entries ${kind === 'user' ? 'of the user' : 'in the database'} ${visible(name)}: ${setting} is on for it.`,
      remedy: `Type on ${node}: ${withoutReadOnly(`ALTER ${kind.toUpperCase()} ${quoted} RESET ${setting}`)}\nOpen connections keep it: restart the program that uses them.`,
    });
  }
  return fault('status/database-refuses', {
    ...{ host: node, place },
    message: `PostgreSQL refuses all entries: ${setting} is on.`,
    remedy:
      kind === 'patroni'
        ? `Type on ${node}: patronictl -c ${patroniFile} edit-config --force -p ${setting}=off`
        : `Type on ${node}: ${withoutReadOnly(`ALTER SYSTEM RESET ${setting}`)} -c 'SELECT pg_reload_conf()'`,
  });
};

const isNotArchived = (node: string, files: number, place: Place): Diagnostic =>
  warning('status/database-archive', {
    ...{ host: node, place },
    message: `archive_command fails on ${node}: ${files} ${files === 1 ? 'file' : 'files'} of PostgreSQL’s log can’t be archived, and stay on the disk.`,
    remedy: `See why on ${node}: journalctl -u ${patroniUnit} -n 50`,
  });

const hasGap = (node: string, place: Place): Diagnostic =>
  warning('status/database-archive', {
    ...{ host: node, place },
    message: `The archive of PostgreSQL’s log lacks a part: ${node} gave up files that could not be archived, because its disk was almost full.`,
    remedy: `Make a full backup with your archiving program. Then type on ${node}: rm /var/lib/relais/archive-gap`,
  });

const isFull = (node: string, place: Place): Diagnostic =>
  fault('status/database-disk-full', {
    ...{ host: node, place },
    message: `The disk of the database is full on ${node}: nothing can be written.`,
    remedy: `Free some room on ${node}; df -h shows the disk.`,
  });

/** As the admin's clock has it: `11:09`. */
export const timeOf = (at: string | number): string => new Date(at).toTimeString().slice(0, 5);
