/** Reads how a single server is backed up, so that `relais backup` can work on it without a relais.yaml. */
import * as z from 'zod';
import type { ActionEnvironment } from '../../actions/action-context.ts';
import type { BackedUp } from '../../actions/backed-up.ts';
import { hostFault, loginTo, type Machine, openHosts } from '../../actions/open-hosts.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import type { Host } from '../../hosts/host.ts';
import { engines } from '../../subjects/database/engines.ts';
import { judgeOffsite } from '../../subjects/offsite/judge-offsite.ts';
import { offsiteFolder } from '../../subjects/offsite/node-files.ts';
import { offsiteSeen } from '../../subjects/offsite/offsite-fact.ts';

export const nodeAt = async (destination: string, context: ActionEnvironment): Promise<Machine> => ({
  name: destination.replace(/^.*@/, ''),
  ssh: await loginTo(destination, context),
});

const settingsSchema = z.object({
  addresses: z.array(z.string()),
  keepDays: z.number(),
  folders: z.array(z.object({ path: z.string(), kind: z.string() })),
  engine: z.string().optional(),
  backupsFolder: z.string().optional(),
});

export type Settings = z.output<typeof settingsSchema> & { readonly store: string };

/** Undefined where the machine sends nothing. @throws HostError */
export const readSettings = async (host: Host): Promise<Settings | undefined> => {
  const [settings, store] = await Promise.all(
    ['settings', 'store'].map((name) => host.read(`${offsiteFolder}/${name}.json`)),
  );
  if (settings === undefined || store === undefined) return undefined;
  const parse = (bytes: Uint8Array): unknown => JSON.parse(new TextDecoder().decode(bytes));
  return { ...settingsSchema.parse(parse(settings)), store: z.object({ name: z.string() }).parse(parse(store)).name };
};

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
  const engine = engines.find(({ name }) => name === settings.engine);
  const seen = { host: host.name, troubles: {}, ...offsiteSeen.read(await host.run(offsiteSeen.ask)) };
  const found = judgeOffsite(
    { store, hasDatabase: engine !== undefined, nodes: [seen], nowS: Date.now() / 1000 },
    undefined,
  );
  return {
    ...{ title: destination, nodes, store },
    database: engine === undefined || folder === undefined ? undefined : { engine, folder },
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
