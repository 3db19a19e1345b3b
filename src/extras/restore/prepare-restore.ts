import type { ActionEnvironment } from '../../actions/action-context.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { arbiterHost, addressesOf as servedAt } from '../../config/cluster-config.ts';
import { type Found, type Inspected, inspectedSchema } from '../../contracts/restore.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import type { Host } from '../../hosts/host.ts';
import { hostDiagnostic } from '../../hosts/host-diagnostic.ts';
import { openHosts } from '../../hosts/open-hosts.ts';
import { sameIp, sameNetwork } from '../../net/ip.ts';
import { StepFailed } from '../../progress/run-step.ts';
import { sizeText } from '../twin/describe-server.ts';
import { findBackup, giveTools, refuseNewSnapshots } from './find-backup.ts';
import { type Filed, type FileOptions, makeFile } from './make-file.ts';
import type { NewFile } from './new-file.ts';
import { addressesOf, lookAtMachines, type NewMachine, type Opened, whyNotNew } from './new-machines.ts';
import { answersHere, askArbiter, type Place, placesToAsk, stillAnswers, stillWorks } from './old-machines.ts';
import { rehearsalPrefix, whyOtherRun } from './rehearsal.ts';
import { type Access, lastLineOf, order, sizeOfDatabases } from './restore-program.ts';
import { isSingleServer, type PreparedServer } from './single-server.ts';
import { runStep, together, type Watched } from './steps.ts';
import { roomForVolumes } from './volumes.ts';

export interface RestoreOptions extends FileOptions {
  /** As the admin typed it. */
  readonly to?: string | undefined;
  /** Old addresses at which other machines answer now. */
  readonly gone: readonly string[];
}

export interface Prepared extends Filed {
  readonly access: Access;
  /** The first one chooses the snapshots. */
  readonly machines: readonly [NewMachine, ...NewMachine[]];
  readonly found: Found;
  readonly arbiter?: Host | undefined;
  /** Names this restore, also when it is continued: when it began. */
  readonly run: string;
}

type Context = ActionEnvironment & Watched & { readonly connections: AsyncDisposableStack };

/** @returns why nothing can be restored, if so. @throws StepFailed */
export const prepareRestore = async (
  opened: Opened,
  options: RestoreOptions,
  context: Context,
): Promise<Prepared | PreparedServer | readonly Diagnostic[]> => {
  const [first, ...others] = await lookAtMachines(opened, context);
  if (first === undefined) throw new Error('A restore needs a machine.');
  const machines = [first, ...others] as const;
  const notNew = [...whyNotNew(machines), ...whyOtherRun(machines, options.rehearse === true)];
  if (notNew.length > 0) return notNew;
  await together(machines.map((machine) => giveTools(machine, options.access, context)));
  const found = await findBackup(machines, options, context);
  const unfit = whyUnfit(machines, found);
  if (unfit.length > 0) return unfit;
  const now = new Date().toISOString().replaceAll(':', '-').slice(0, 19);
  const run = first.begun?.run ?? `${options.rehearse ? rehearsalPrefix : ''}${now}`;
  if (isSingleServer(found))
    return await prepareServer({ access: options.access, machine: first, found, run }, options, context);
  const filed = await makeFile(machines, found, options, context);
  if (!('config' in filed)) return filed;
  const { config, rewritten } = filed;
  const inTheWay = await whatIsInTheWay(machines, found, rewritten.oldNodes, options, context);
  const faults = inTheWay.length > 0 || first.begun !== undefined ? inTheWay : whyNotServed(config, machines);
  if (faults.length > 0) return faults;
  const arbiter = await openArbiter(config, machines, context);
  if (!options.rehearse) await refuseNewSnapshots(first, found, context);
  return { ...filed, access: options.access, machines, found, arbiter, run };
};

const prepareServer = async (prepared: PreparedServer, options: RestoreOptions, watched: Watched) => {
  const { machine, found } = prepared;
  const { settings, ownAddresses: addresses } = found.about;
  // Packages put files into the other folders.
  const folders = settings.folders.map((each) =>
    ['/srv', '/var/www'].includes(each.path) ? { ...each, kind: 'also' } : each,
  );
  const asked = { ...found, about: { ...found.about, settings: { ...settings, folders } } };
  const faults = await whatIsInTheWay(
    [machine],
    asked,
    [{ name: settings.node, addresses, sshPort: 22 }],
    options,
    watched,
  );
  if (faults.length > 0) return faults;
  // A run that was cut off at its end sends backups itself.
  if (machine.begun === undefined && !options.rehearse) await refuseNewSnapshots(machine, found, watched);
  return prepared;
};

/** Old machines that answer, or else data and full disks on the new ones. */
const whatIsInTheWay = async (
  machines: readonly NewMachine[],
  found: Found,
  oldNodes: NewFile['oldNodes'],
  { gone, rehearse }: RestoreOptions,
  watched: Watched,
): Promise<readonly Diagnostic[]> => {
  const places = rehearse ? [] : placesToAsk(oldNodes, found.about.settings.addresses, machines, gone);
  const [inspected, fromHere] = await Promise.all([
    together(machines.map((machine) => inspect(machine, found, places, watched))),
    Promise.all(places.map(async (place) => ((await answersHere(place)) ? [place[0]] : []))),
  ]);
  const answering = [...new Set([...fromHere.flat(), ...inspected.flatMap((each) => each.answering)])].toSorted();
  return answering.length > 0
    ? [stillAnswers(answering, oldNodes)]
    : inspected.flatMap((each) => whyNoRoom(each, found));
};

// ---- The machines ----
const whyUnfit = (machines: readonly NewMachine[], { about }: Found): readonly Diagnostic[] => {
  const { cluster, nodes } = about.settings;
  const system = ({ debian, architecture }: Pick<NewMachine, 'debian' | 'architecture'>): string =>
    visible(`${/^\d/.test(debian) ? 'Debian ' : ''}${debian} on ${architecture}`);
  // Files of a database server are not made for another processor.
  const fits = ({ debian, architecture }: NewMachine): boolean =>
    debian === about.debian && (architecture === about.architecture || about.settings.engine === undefined);
  return [
    ...machines
      .filter((machine) => !fits(machine))
      .map((machine) =>
        fault('restore/other-release', {
          host: machine.name,
          message: `The backup is of ${system(about)}, and ${machine.name} has ${system(machine)}.`,
          remedy: `Install ${machine.name} with ${system(about)}. relais upgrade moves the cluster to a newer release afterwards.`,
        }),
      ),
    ...(machines.length === nodes.length
      ? []
      : [
          fault('restore/other-count', {
            message: `${cluster} had ${nodes.length} ${nodes.length === 1 ? 'machine' : 'machines'}, and the command names ${machines.length}.`,
            remedy: 'Name a new machine for each old one. Nodes can be added and removed afterwards.',
          }),
        ]),
  ];
};

type Seen = Inspected & Pick<NewMachine, 'name' | 'begun'>;

const inspect = async (machine: NewMachine, found: Found, old: readonly Place[], watched: Watched): Promise<Seen> => {
  const { folders, engine, secondEngine } = found.about.settings;
  const places = ['/var/lib/mysql', '/var/lib/postgresql'];
  const asked = order('inspect', { folders, engine, secondEngine, old, places });
  const printed = await runStep(machine.host, 'look for data, and for the old machines', [asked], watched);
  return { ...inspectedSchema.parse(lastLineOf(printed)), name: machine.name, begun: machine.begun };
};

const whyNoRoom = ({ name, begun, filled, databases, free }: Seen, found: Found): Diagnostic[] => {
  const data = [...databases, ...filled];
  // With room for the packages, and for the first nightly backup.
  const needed = found.about.bytes + roomForVolumes(found.about) + 1.3 * sizeOfDatabases(found) + 2e9;
  if (data.length > 0)
    return [
      fault('restore/has-data', {
        host: name,
        message: `${name} has data where the backup belongs: ${visible(data.slice(0, 5).join(', '))}.`,
        remedy: 'Take a new machine, or move these data away. relais restore replaces none.',
      }),
    ];
  if (free >= needed || begun !== undefined) return [];
  const message = `The site needs ${sizeText(needed)}, and ${name} has ${sizeText(free)} free.`;
  return [fault('restore/no-room', { host: name, message, remedy: 'Give it a larger disk.' })];
};

const whyNotServed = ({ services }: ClusterConfig, machines: readonly NewMachine[]): readonly Diagnostic[] =>
  services.flatMap((service) =>
    servedAt(service).flatMap(({ ip, provider, nic }) => {
      const isNear = (each: NewMachine) => addressesOf(each).some((own) => sameNetwork(own.ip, ip, own.prefix));
      const isOwn = machines.flatMap(addressesOf).some((own) => sameIp(own.ip, ip));
      if (!isOwn && (provider !== undefined || nic !== undefined || machines.every(isNear))) return [];
      const where = isOwn ? 'is that of a new machine' : 'is not in a network of the new machines';
      return fault('restore/other-network', {
        message: `The address of ${service.name}, ${ip}, ${where}.`,
        remedy: `Name a free one in their network: --address ${services.length > 1 ? `${service.name}=` : ''}ADDRESS/PREFIX`,
      });
    }),
  );

// ---- The arbiter ----
const openArbiter = async (
  { arbiter, cluster }: ClusterConfig,
  machines: readonly NewMachine[],
  context: Context,
): Promise<Host | undefined> => {
  if (arbiter?.ssh === undefined) return undefined;
  const { hosts, unreachable, close } = await openHosts([{ name: arbiterHost, ssh: arbiter.ssh }], context);
  context.connections.defer(close);
  for (const error of unreachable) {
    const found = hostDiagnostic(error, { place: undefined, target: arbiter.ssh });
    const remedy = `${found.remedy ?? ''}\nIf the arbiter is lost, too, name a new third machine: --arbiter ADDRESS`;
    throw new StepFailed({ ...found, remedy: remedy.trim() });
  }
  const host = hosts.get(arbiterHost);
  const printed = host && (await runStep(host, 'look for the old nodes', [askArbiter(cluster)], context));
  const own = machines.filter(({ isNode }) => isNode).flatMap(addressesOf);
  const old = (printed?.match(/\S+/g) ?? []).filter((client) => !own.some(({ ip }) => sameIp(ip, client)));
  if (old.length > 0) throw new StepFailed(stillWorks(`${visible(old.join(' and '))} is connected to the arbiter`));
  return host;
};
