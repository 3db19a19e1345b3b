/** `relais restore` for the backups of a single server: the new machine becomes a plain server again, and continues them. */

import { command } from '../../command/command.ts';
import { type Found, startedSchema } from '../../contracts/restore.ts';
import { type Diagnostic, fault, isFault, warning } from '../../diagnostic/diagnostic.ts';
import { ofMachine } from '../../facts/setup/of-machine.ts';
import { printableLine } from '../../hosts/printable.ts';
import { StepFailed } from '../../progress/run-step.ts';
import { siteFolder } from '../../subjects/offsite/node-files.ts';
import { dockerFolders, restoreDocker } from '../../subjects/offsite/single-server/docker.ts';
import { planBackups } from '../single-server/plan-backups.ts';
import { runStart } from '../single-server/start-backups.ts';
import { askServer } from '../twin/look-at-server.ts';
import { addressesOf, type NewMachine } from './new-machines.ts';
import { bringPackages, leftWithOldMachine } from './old-packages.ts';
import { blockOutgoing, isRehearsal, stopCron } from './rehearsal.ts';
import { type Access, endRestore, lastLineOf, ofRelais, order } from './restore-program.ts';
import { runStep, type Watched } from './steps.ts';

export interface PreparedServer {
  readonly access: Access;
  readonly machine: NewMachine;
  readonly found: Found;
  /** Names this restore, also when it is continued. */
  readonly run: string;
}

export const isSingleServer = ({ file, about }: Found): boolean =>
  file === null && about.settings.addresses.length === 0;

/** The new machine keeps its own firewall. */
const ofFirewall = /^(ufw|firewalld|.*-persistent)$/;

/** @returns what did not come back. @throws StepFailed */
export const bringServerBack = async (
  { access, machine, found, run }: PreparedServer,
  watched: Watched,
): Promise<readonly Diagnostic[]> => {
  const { host, name } = machine;
  const { files, database, secondDatabase, about } = found;
  const step = (title: string, ...commands: Parameters<typeof runStep>[2]) => runStep(host, title, commands, watched);
  await step(
    'fetch the settings of the old machine',
    order('begin', { files, database, secondDatabase, run, machines: [name] }),
  );
  const rehearses = isRehearsal(run);
  await step('switch cron off', stopCron);
  const wanted = await bringPackages(
    host,
    about.packages.filter((each) => !ofFirewall.test(each)),
    watched,
  );
  if (rehearses) await step('block outgoing connections', ...blockOutgoing());
  const [[old], [own]] = [about.ownAddresses, addressesOf(machine)];
  const addresses = old === undefined || own === undefined ? {} : { [old]: own.ip };
  await step(
    'restore accounts and settings',
    order('server', { ofMachine: ofMachine.source, addresses }),
    order('settings', { keep: rehearses ? [] : [siteFolder], users: [], addresses }),
  );
  // The database may be in a folder of the files, which then leave it out.
  if (database !== null) await step('restore the database', order('database'));
  await step('restore the files', order('files', { isFirst: true }));
  const hasDocker = about.settings.folders.some(({ path }) => path === dockerFolders[0]?.path);
  if (hasDocker) await step("restore Docker's images, databases and containers", restoreDocker('restore'));
  await step('restore cron jobs', order('jobs', { ofRelais, ofMachine: ofMachine.source, addresses, isFirst: true }));
  const started = await step('start the programs', order('start', { ofRelais, pausesJobs: true }));
  const { failed, leftOut, paused } = startedSchema.parse(lastLineOf(started));
  if (!rehearses && !paused.includes('cron.service'))
    await step('allow cron again', command('systemctl', 'unmask', 'cron.service'));
  if (hasDocker) await step('start the projects of Docker Compose', restoreDocker('start'));
  const server = await askServer(host, watched.signal);
  if (!rehearses) {
    await step('remove the locks of the old server from the store', order('unlock'));
    const also = about.settings.folders.flatMap(({ path, kind }) => (kind === 'also' ? [path] : []));
    const plan = planBackups(server, { ...access, keepDays: about.settings.keepDays, also });
    const failure = (await runStart(host, plan, watched)).find(isFault);
    if (failure !== undefined) throw new StepFailed(failure);
  }
  await step('end the restore', endRestore);
  const missing = wanted.filter((each) => !server.packages.installed.includes(each));
  return [
    ...(await leftWithOldMachine(host, server.packages.installed)),
    ...named(failed, fault, 'These units do not start', `See why, on ${name}: journalctl -u UNIT -n 20`),
    ...named(leftOut, warning, 'These units set up the network, and were not started', 'Adapt and enable them.'),
    ...named(
      paused,
      warning,
      'These are paused, because their jobs may repeat mails and payments from after the backup',
      `Mark those as done in your application. Then type on ${name}: systemctl unmask cron && systemctl enable --now ${paused.join(' ')}`,
    ),
    ...named(missing, warning, 'These packages could not be installed', 'Install them as on the old server.'),
  ];
};

const named = (names: readonly string[], make: typeof fault, what: string, remedy: string): readonly Diagnostic[] =>
  names.length === 0 ? [] : [make('restore/left', { message: `${what}: ${printableLine(names.join(', '))}.`, remedy })];
