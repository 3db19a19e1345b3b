/** Reads how a single server is backed up, so that `relais backup` can work on it without a relais.yaml. */

import type { ActionEnvironment } from '../../actions/action-context.ts';
import { type BackedUp, databasesWith } from '../../actions/backed-up.ts';
import { hostFault, loginTo, type Machine, openHosts } from '../../actions/open-hosts.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { enginesNamed } from '../../subjects/database-engines.ts';
import { judgeSender, readSettings } from '../../subjects/offsite/single-server/settings.ts';

export const nodeAt = async (destination: string, context: ActionEnvironment): Promise<Machine> => ({
  name: destination.replace(/^.*@/, ''),
  ssh: await loginTo(destination, context),
});

/** Its notes are what `relais status` reports for a cluster, since a single server has no such command. */
export const backedUpOn = async (destination: string, context: ActionEnvironment): Promise<BackedUp | Diagnostic> => {
  const nodes = [await nodeAt(destination, context)];
  await using open = await openHosts({ nodes }, context);
  const [[host], [failure]] = [open.hosts.values(), open.failures];
  if (failure !== undefined) return hostFault(failure, nodes);
  const settings = host && (await readSettings(host));
  if (host === undefined || settings === undefined) return notStarted(destination);
  if (settings.addresses.length > 0) return isNode(destination);
  const { store, backupsFolder: folder } = settings;
  const engines = enginesNamed([settings.engine, settings.secondEngine]);
  const found = await judgeSender(host, store, engines);
  return {
    ...{ title: destination, nodes, store },
    databases: databasesWith(engines, folder),
    notes: found.map((each) => ({
      ...each,
      remedy: each.remedy.replaceAll(/relais backup \w+/g, `$& --server ${destination}`),
    })),
  };
};

const notStarted = (destination: string): Diagnostic =>
  fault('backup/not-started', {
    message: `${destination} sends no backups.`,
    remedy: `To begin: relais backup start ${destination} --to sftp://USER@HOST/FOLDER`,
  });

export const isNode = (destination: string): Diagnostic =>
  fault('backup/is-node', {
    message: `${destination} is a node of a cluster.`,
    remedy:
      'Its backups are set up by backups: in relais.yaml. Type relais backup in the folder of that file, without a server.',
  });
