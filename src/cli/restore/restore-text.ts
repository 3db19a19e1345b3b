/** The texts of `relais restore` before its question, and at its end. */

import path from 'node:path';
import { quote } from '../../command/quote.ts';
import { adviseRecords, delegationOf } from '../../config/dns-records.ts';
import { visitedAt } from '../../config/door.ts';
import type { Found } from '../../contracts/restore.ts';
import { countText } from '../../diagnostic/count-text.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { variablesFor } from '../../extras/restore/admin-folder.ts';
import type { Prepared } from '../../extras/restore/prepare-restore.ts';
import { firewallProgram, isRehearsal } from '../../extras/restore/rehearsal.ts';
import { restoreHome, sizeOfDatabases } from '../../extras/restore/restore-program.ts';
import type { PreparedServer } from '../../extras/restore/single-server.ts';
import { volumesLeftOut } from '../../extras/restore/volumes.ts';
import { sizeText } from '../../extras/twin/describe-server.ts';
import { sameIp } from '../../net/ip.ts';
import { enginesNamed } from '../../subjects/database-engines.ts';
import { elapsed } from '../phrases.ts';

export const whatComesBack = (prepared: Prepared): string => {
  const { config, found, machines, access, rewritten, file } = prepared;
  const { about } = found;
  return lines([
    ...momentRows(found, access, machines[0]),
    row('nodes', config.nodes.map(({ name, address }) => `${name} ${address}`).join(', ')),
    ...(config.arbiter === undefined ? [] : [row('arbiter', config.arbiter.address)]),
    ...config.services.map(({ name, address }) => row('address', `${visitedAt(address)} for ${name}`)),
    row('settings', `those of ${about.settings.node}: packages, accounts, /etc, cron jobs and the firewall`),
    row('writes', `${file}, with the sites next to it`),
    ...lastRows(found),
    ...rewritten.notes,
    ...(isRehearsal(prepared.run)
      ? aboutRehearsal
      : [`The old nodes (${about.settings.nodes.join(', ')}) do not answer. They must never start again as they are.`]),
  ]);
};

const aboutRehearsal = [
  'This is a rehearsal: it only reads the store. Cron jobs and timers come back, and do not run.',
  'The site’s own programs have their real settings, so their connections to the outside are blocked.',
  `To allow them, type on each machine: ${firewallProgram} off`,
];

const rehearsed = (cluster: string, machines: readonly { readonly name: string }[]): readonly string[] => [
  `The rehearsal of ${cluster} runs on ${machines.map(({ name }) => name).join(' and ')}, and sends no backups.`,
  'It has the real data and passwords. When you have looked at it, erase these machines.',
];

export const whatComesBackOnServer = ({ found, access, machine, run }: PreparedServer): string =>
  lines([
    ...momentRows(found, access, machine),
    row('server', `${machine.name} gets packages, accounts and settings. It keeps its network, firewall and ssh`),
    ...lastRows(found),
    ...(isRehearsal(run)
      ? aboutRehearsal
      : [
          'Cron jobs and timers run again, and may repeat mails or payments from after that moment.',
          'The old server does not answer. It must never start again as it is.',
        ]),
  ]);

export const whatIsLeftOnServer = ({ found, access, machine, run }: PreparedServer): string =>
  isRehearsal(run)
    ? lines(['', ...rehearsed(found.about.settings.cluster, [machine])])
    : lines([
        '',
        `${found.about.settings.cluster} is back on ${machine.name}. Its backups go to ${access.store.name}.`,
        'If it has another address, point its names in the DNS there. Accounts have no passwords and no ssh keys yet.',
        `The old settings, such as those of the firewall, are in ${restoreHome}/old/etc.`,
      ]);

const row = (name: string, text: string): string => `  ${name.padEnd(10)}${text}`;

const momentRows = (
  found: Found,
  { store }: Prepared['access'],
  { begun }: Prepared['machines'][0],
): readonly string[] => {
  const { files, database, secondDatabase, about } = found;
  const databases = enginesNamed([about.settings.engine, about.settings.secondEngine]).map(({ title }, at) => {
    const each = [database, secondDatabase][at];
    return each
      ? `as of ${each.time}: ${title}, ${sizeText(each.bytes)}`
      : `${title} begins EMPTY: the store never got a backup of it`;
  });
  return [
    '',
    `${about.settings.cluster}, from ${store.name}${begun === undefined ? '' : ' (continues an earlier run)'}`,
    ...databases.map((text) => row('database', text)),
    row('files', `as of ${files.time}: ${countText(about.count)} files, ${sizeText(about.bytes)}`),
    ...Object.keys(about.emptied).map((folder) => row('', `${folder} was empty then: its last files come back`)),
    ...volumesLeftOut(about).map(({ message }) => row('', message)),
    row('missing', whatIsMissing(found)),
  ];
};

const lastRows = (found: Found): readonly string[] => [
  row('takes', `about ${minutesFor(found)} minutes, or longer over a slow line to the store`),
  '',
  ...found.passed.map(({ kind, time, why }) => `The newer backup of the ${kind} of ${time} can’t be used: ${why}`),
];

const lines = (texts: readonly string[]): string => texts.map((text) => `${visible(text)}\n`).join('');

const whatIsMissing = ({ database, secondDatabase, files, passed }: Found): string => {
  if (typeof database?.to === 'number') return 'all that was entered later; without --to, the newest state comes back';
  if (passed.length > 0) return 'all that was entered later';
  // Each is sent at least every 10 minutes.
  const apart = [database, secondDatabase].find((each) => each && Math.abs(each.at - files.at) > 900);
  if (apart)
    return `all that was entered later; the ${apart.at < files.at ? 'database was' : 'files were'} not sent for a long time`;
  return 'all that was entered later; changes were sent every 20 seconds';
};

/** Packages and the first apply, and the way of the data to both nodes: `npm run bench large-backup` measures it. */
const minutesFor = (found: Found): number => 4 + Math.round((sizeOfDatabases(found) + found.about.bytes) / 1.5e9);

export const whatIsLeft = (prepared: Prepared, elapsedMs: number): string => {
  const { config, found, file, access } = prepared;
  const { about } = found;
  const next = `Next: cd ${quote(path.dirname(file))} && relais status`;
  if (isRehearsal(prepared.run))
    return lines([
      '',
      ...rehearsed(config.cluster, prepared.machines),
      `It took ${elapsed(elapsedMs)}. To see a site in a browser, add its name to your /etc/hosts with the address of its service:`,
      ...config.services.map(({ name, address }) => row(name, address.door?.nodes[0]?.addresses[0] ?? address.ip)),
      next,
    ]);
  const delegation = delegationOf(config);
  const moved = config.services.filter(
    ({ address }) => !address.door && !about.settings.addresses.some((ip) => sameIp(ip, address.ip)),
  );
  const variables = Object.keys(variablesFor(config, access));
  return lines([
    '',
    `${config.cluster} is back, after ${elapsed(elapsedMs)}. Its backups go to ${config.backups?.store.name}.`,
    ...(found.database === null
      ? []
      : ['New entries get numbers after a gap, so that none gets the number of a lost one.']),
    ...moved.map(({ name, address }) => `${name} has another address. Point its names in the DNS to ${address.ip}.`),
    ...(delegation !== undefined && Object.keys(prepared.rewritten.moved).length > 0
      ? [
          ...adviseRecords(delegation, { isApplied: true }).split('\n'),
          'relais check names the old records, which you have to delete.',
        ]
      : []),
    ...(variables.length === 0 ? [] : [`${file} takes secrets from the environment: ${variables.join(', ')}.`]),
    `The old settings of network and ssh are on each node in ${restoreHome}/old/etc. Accounts have no passwords and no ssh keys yet.`,
    next,
  ]);
};
