/** Puts the data of a backup on the new machines, and writes the admin's folder. The ordinary apply then makes a cluster of them. */

import { writeSchemaBeside } from '../../actions/write-first-file.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { printJsonSchema } from '../../config/schema-at.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { HostError } from '../../hosts/host.ts';
import { readOutput } from '../../hosts/read-output.ts';
import { arbiterState } from '../../plan/arbiter-state.ts';
import { desiredState } from '../../plan/desired.ts';
import { type Element, sha256Of } from '../../plan/element.ts';
import { StepFailed } from '../../progress/run-step.ts';
import { offsiteFolder } from '../../subjects/offsite/node-files.ts';
import { inventoryOf } from '../../subjects/subject-list.ts';
import { rememberSecond } from '../twin/copy/copy-commands.ts';
import { stepsOn } from '../twin/steps.ts';
import { beginFolder, endFolder, isInside, writeContent, writeOwnFiles } from './admin-folder.ts';
import { refuseNewSnapshots } from './find-backup.ts';
import type { NewMachine } from './new-machines.ts';
import { setGroupAside } from './old-machines.ts';
import { boundAddresses, bringFurtherPackages, bringJobsAndFirewall, type LogIn, settingsOrder } from './old-setup.ts';
import type { Prepared } from './prepare-restore.ts';
import { blockOutgoing, isRehearsal, stopCron } from './rehearsal.ts';
import { endRestore, installPackages, order, packContent } from './restore-program.ts';
import { runStep, together, type Watched } from './steps.ts';
import { volumesLeftOut } from './volumes.ts';

/** Each machine notes what it has done, so another run continues from there. @returns what did not come back. @throws StepFailed */
export const bringBack = async (prepared: Prepared, watched: Watched, logIn: LogIn): Promise<readonly Diagnostic[]> => {
  const { machines, found, config, folder, arbiter } = prepared;
  const [first] = machines;
  await inFolder(folder, () => beginFolder(folder, prepared.mark, prepared.rewritten.text));
  if (prepared.rewritten.text.includes('$schema=./relais.schema.json'))
    await inFolder(folder, async () => void (await writeSchemaBeside(prepared.file, printJsonSchema())));
  await inFolder(folder, () => writeOwnFiles(folder, config, found.ownFiles, prepared.access));
  const filled = machines.map((machine) => fill(machine, prepared, watched, logIn));
  const ofMachines = await together([...filled, prepareArbiter(prepared, watched).then(() => [])]);
  const notes = [...ofMachines.flat(), ...volumesLeftOut(found.about)];
  await fetchSites(prepared, watched);
  if (isRehearsal(prepared.run)) return notes;
  await refuseNewSnapshots(first, found, watched);
  if (first.isNode) return notes;
  await runStep(first.host, 'remove the locks of the old nodes from the store', [order('unlock')], watched);
  if (arbiter !== undefined)
    await runStep(
      arbiter,
      'set the group of the old nodes aside',
      [setGroupAside(config.cluster, prepared.run)],
      watched,
    );
  return notes;
};

/** After the apply. @throws StepFailed */
export const finishRestore = async ({ machines, folder }: Prepared, watched: Watched): Promise<void> => {
  await together(machines.map(({ host }) => runStep(host, 'end the restore', [endRestore], watched)));
  await endFolder(folder);
};

// ---- A machine ----
const fill = async (
  machine: NewMachine,
  prepared: Prepared,
  watched: Watched,
  logIn: LogIn,
): Promise<readonly Diagnostic[]> => {
  const { host, name, begun } = machine;
  const { machines, found, config, rewritten } = prepared;
  const isFirst = name === servingFirst(prepared);
  const elements = [...(desiredState(config).nodes.get(name)?.values() ?? [])];
  const chosen = {
    files: found.files,
    database: found.database,
    secondDatabase: found.secondDatabase,
    run: prepared.run,
    machines: machines.map((each) => each.name),
  };
  const step = (title: string, ...commands: Parameters<typeof runStep>[2]) => runStep(host, title, commands, watched);
  await step('fetch the settings of the old machine', order('begin', chosen));
  const notes: Diagnostic[] = [];
  if (isRehearsal(prepared.run)) await step('switch cron off', stopCron);
  if (begun === undefined) {
    // The condition of cron jobs knows by its folder that they must not run here yet.
    await host.run(rememberSecond, watched);
    await step('install packages', installPackages(packagesIn(elements)));
    notes.push(...(await bringFurtherPackages(machine, prepared, watched)));
  }
  if (isRehearsal(prepared.run)) await step('block outgoing connections', ...blockOutgoing(config));
  const settings = {
    keep: keptPaths(config, elements),
    users: usersOf(prepared),
    addresses: rewritten.moved,
    bound: boundAddresses(name, prepared),
  };
  await step('restore accounts, keys and settings', settingsOrder(prepared), order('settings', settings));
  const database = isFirst && found.database !== null ? step('restore the database', order('database')) : undefined;
  // The database may be in such a folder, which then leaves it out.
  if (found.about.settings.folders.some(({ kind }) => kind === 'also')) await database;
  await together([step('restore the files', order('files', { isFirst })), Promise.resolve(database)]);
  for (const each of inventoryOf(config).data)
    if (each.kind !== 'rows' && each.afterRestore) await step(each.afterRestore.title, each.afterRestore.command);
  // After that, the apply has begun.
  if (!machine.isNode) notes.push(...(await bringJobsAndFirewall({ machine, isFirst, logIn }, prepared, watched)));
  return notes;
};

/** It gets the database, and the address follows that. */
const servingFirst = ({ machines, config }: Prepared): string =>
  machines.find(({ begun }) => begun?.done.includes('database'))?.name ??
  config.services.find(({ databases }) => databases !== undefined)?.prefer ??
  machines[0].name;

const packagesIn = (elements: readonly Element[]): readonly string[] =>
  elements.flatMap((element) => (element.kind === 'packages' ? element.names : []));

/** Paths in /etc and /var/lib/relais that an apply can't make again. Keys between the nodes are made again, which locks the old nodes out. */
const keptPaths = (config: ClusterConfig, elements: readonly Element[]): readonly string[] => [
  ...elements.flatMap((element) => {
    if (element.kind === 'shared') return element.purpose === 'nodes' ? [] : element.folder;
    // An authority may refuse a new one: the DNS may still point elsewhere.
    if (element.kind === 'server-certificate') return element.issuer === 'auto' ? element.path : [];
    const isUnknown = element.kind === 'file' && sha256Of(element.content) === '';
    return isUnknown && !element.path.startsWith(`${offsiteFolder}/`) ? element.path : [];
  }),
  // Only the admin of that arbiter could sign another certificate.
  ...(config.arbiter !== undefined && config.arbiter.ssh === undefined ? ['/etc/corosync/qdevice/net/nssdb'] : []),
  ...ownUnits(config).flatMap((unit) => [`/etc/systemd/system/${unit}`, `/etc/systemd/system/${unit}.d`]),
];

/** Those that relais.yaml names, and does not copy. */
const ownUnits = (config: ClusterConfig): readonly string[] =>
  inventoryOf(config).units.flatMap(({ name, isOfAdmin }) => (isOfAdmin ? [name] : []));

const usersOf = ({ config, found }: Prepared): readonly string[] => {
  const { units, inputs } = inventoryOf(config);
  return [
    ...units.flatMap(({ user }) => user ?? []),
    ...inputs
      .filter(({ position }) => position.endsWith('/unit'))
      .flatMap(({ position }) => found.ownFiles[position]?.match(/(?<=^User=)\S+/gm) ?? []),
  ];
};

/** A new one installs while the data come back, and not after that. */
const prepareArbiter = async ({ arbiter, config, machines }: Prepared, watched: Watched): Promise<void> => {
  if (arbiter === undefined || machines[0].begun !== undefined) return;
  const names = packagesIn([...arbiterState(config).nodes.values()].flatMap((elements) => [...elements.values()]));
  await runStep(arbiter, 'install packages', [installPackages(names)], watched);
};

// ---- The admin's folder ----
const fetchSites = async ({ config, folder, machines: [first] }: Prepared, { report, signal }: Watched) => {
  const trees = [...(desiredState(config).nodes.get(first.name)?.values() ?? [])].flatMap((element) =>
    element.kind === 'tree' && (element.root === folder || isInside(folder, element.root)) ? [element] : [],
  );
  // Once an apply has begun, the admin may have deleted files, or added a site.
  if (trees.length === 0 || first.isNode) return;
  await stepsOn(first.host, report, signal).step(`write the sites into ${folder}`, async () => {
    for (const { root, link } of trees)
      await inFolder(root, () => writeContent(root, readOutput(first.host.name, first.ssh, packContent(link), signal)));
  });
};

const inFolder = async (folder: string, write: () => Promise<void>): Promise<void> => {
  try {
    await write();
  } catch (error) {
    if (!(error instanceof Error) || (error instanceof HostError && error.reason === 'cancelled')) throw error;
    throw new StepFailed(
      fault('restore/folder', {
        message: `${folder} can’t be written: ${error instanceof HostError ? error.detail : error.message}`,
        remedy: 'Correct the cause, and run the same command again: it continues.',
      }),
    );
  }
};
