/**
 * Moves a running stack from Syncthing onto its volume, in two rounds. The first one sets up the empty volume, and may be undone like any apply. The second
 * one moves the files before it changes anything else, and then removes Syncthing. src/node/relais/volume/switch.py does the work.
 */
import { command, script, withTimeout } from '../../command/command.ts';
import type { ClusterConfig, ServiceConfig } from '../../config/cluster-config.ts';
import {
  boundFoldersOf,
  mirroredFoldersOf,
  withCopiedFolders,
  withPreparedVolumes,
} from '../../config/mirrored-folders.ts';
import { readyAttribute, serverId } from '../../config/servers.ts';
import { stackProgram, stackUnit, stackUser, volumeProgram, volumesFolder } from '../../config/stack-names.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import type { Element } from '../../plan/element.ts';
import type { Change } from '../../plan/element-kind.ts';
import type { Observed } from '../../plan/observed.ts';
import { restartProgram } from '../../plan/servers/restart-program.ts';
import type { Step } from '../../plan/step.ts';
import type { Compared } from '../compared.ts';
import { definitionFile } from '../compose/compose.ts';
import type { Subject } from '../subject.ts';
import { configurationFile } from '../uploads/copied-folder.ts';
import { handOverProgram } from '../uploads/hand-over.ts';
import { appliedFolders } from './bound-folders.ts';
import { nodesWithRootFiles, withFirstNodes } from './folders-of-root.ts';
import { settingsFile, volumesHome } from './names.ts';
import type { VolumeElement } from './volume-element.ts';
import { askDataIn } from './volume-kind.ts';

type Elements = Iterable<ReadonlyMap<string, Element>>;

const withSyncthing = (config: ClusterConfig, nodes: Elements): ReturnType<typeof mirroredFoldersOf> => {
  const seen = [...nodes].flatMap((elements) => [...elements.values()].filter((each) => each.kind === 'volume'));
  return mirroredFoldersOf(config).filter(({ name }) => {
    const places = seen.filter((each) => each.name === name && !each.isBound).map(({ dataIn }) => dataIn);
    return places.includes('syncthing') && !places.includes('volume');
  });
};

export const firstRound = (config: ClusterConfig, observed: Observed): ClusterConfig | undefined => {
  const nodes = [...observed.values()].map(({ elements }) => elements);
  const isOfRoot = (path: string): boolean => nodesWithRootFiles(path, observed).length > 0;
  const names = withSyncthing(config, nodes).map(({ name }) => name);
  const [folders, returning] = [foldersToMerge(config, nodes, isOfRoot), returningFolders(config, observed)];
  if (returning.length > 0) {
    const plain = ({ sync, ...service }: ServiceConfig): ServiceConfig => ({
      ...service,
      sync: sync?.filter((path) => !returning.includes(path)),
    });
    return { ...config, services: config.services.map(plain) };
  }
  const ids = [...names, ...folders.map(({ name, folder }) => `${name} ${folder}`)].map((each) => `volume ${each}`);
  const isConfirmed = config.nodes.every(({ name: node }) => {
    const { applied, lastApply } = observed.get(node) ?? {};
    const hasAll = ids.every((id) => applied?.elements[id] !== undefined);
    return hasAll && applied?.apply === undefined && (lastApply?.unconfirmed ?? []).length === 0;
  });
  if (ids.length === 0 || isConfirmed) return undefined;
  const paths = folders.map(({ folder }) => folder);
  return withCopiedFolders(withPreparedVolumes(withFirstNodes(config, observed), names), paths, paths.filter(isOfRoot));
};

/**
 * Syncthing copies them so far, or has to merge them first, because the nodes have different files. The other folders of their service wait for the second
 * round, too, unless its volume is in use: a running site would answer 503 while the first start of its address makes the file system.
 */
const foldersToMerge = (
  config: ClusterConfig,
  nodes: Elements,
  isOfRoot: (path: string) => boolean,
): readonly VolumeElement[] => {
  const seen = [...nodes].flatMap((elements) => [...elements.values()].filter((each) => each.kind === 'volume'));
  return config.services.flatMap((service) => {
    const all = boundFoldersOf(service).map((path) => seen.filter(({ folder }) => folder === path));
    const plain = all.filter((own) => own.every(({ dataIn }) => dataIn !== 'volume'));
    const different = plain.filter((own) =>
      own.some(({ dataIn, files, folder }) => dataIn === 'syncthing' || files !== own[0]?.files || isOfRoot(folder)),
    );
    return (different.length > 0 && plain.length === all.length ? plain : different).flatMap((own) => own.slice(0, 1));
  });
};

/** They go from a volume to Syncthing, and are plain folders in between. */
const returningFolders = (config: ClusterConfig, observed: Observed): readonly string[] => {
  const bound = mirroredFoldersOf(config).flatMap((each) => each.bound ?? []);
  return appliedFolders([...observed.values()].map(({ applied }) => applied)).filter(
    (path) => config.services.some(({ sync }) => sync?.includes(path)) && bound.every((each) => each.path !== path),
  );
};

/** Only the node with the address has the files that count, and only while Syncthing holds none back. */
const moveFiles = `ip=$1 service=$2 name=$3 restart=$4
shift 4
ip -o address show to "$ip" | grep -q . || exit 0
why=$(${handOverProgram} prepare "$service") || { echo "$why" | tail -n 1 >&2; exit 1; }
${volumeProgram} fill "$name" || exit
# It has no containers before relais adopt.
[ ! -e "/var/lib/relais-stacks/$name.docker" ] || exec ${volumeProgram} switch "$name"
sh -c "$restart" sh interrupted again restart "$@" '' && ${stackProgram} await "$name"`;

export const movesOntoVolumes = ({ config, actual }: Compared): readonly Change[] =>
  withSyncthing(config, actual.values()).map(({ name, folder, service, place: origin }) => {
    const server = { unit: stackUnit(name) };
    const words = [service.address.ip, service.name, name, restartProgram];
    const move = script(moveFiles, ...words, server.unit, readyAttribute(server), serverId(server));
    const says = `${name} restarts, and its visitors wait until its last files are copied`;
    const steps = [...actual.keys()].flatMap((node): readonly Step[] => [
      {
        ...{ id: `${node}/fill volume ${name}`, node, wave: 'move-data', origin },
        title: `copy ${folder} onto its volume and restart ${name}, if it runs there`,
        action: { kind: 'run', commands: [withTimeout(move, 48 * 3_600_000)] },
        serviceImpact: { of: { service: service.name }, effect: 'interrupted', says, where: 'everywhere' },
      },
      {
        ...{ id: `${node}/volume ${name} counts`, node, wave: 'stage', origin },
        title: `check that ${name} uses its volume`,
        action: { kind: 'run', commands: [command(volumeProgram, 'filled', name)] },
      },
    ]);
    const title = `${folder}: its files move onto the mirrored volume, and no rollback takes them back`;
    return { difference: { node: 'cluster', change: 'change', title, origin }, steps };
  });

/** The stack would find an empty folder. */
export const refusesRollback: Subject['refusesRollback'] = async ({ add, remove }, hosts) => {
  const names = [...add, ...remove].flatMap(
    (path) => /\/(?:volumes\/|files\/compose-)([^/]+)\.(?:json|xml)$/.exec(path)?.[1] ?? [],
  );
  if (![...add, ...remove].some((path) => /^\/etc\/relais\/(volumes|files)\//.test(path))) return [];
  const listed = await Promise.all(hosts.map((host) => host.run(script(listServiceVolumes, volumesHome))));
  const ofServices = [...new Set(listed.flatMap(({ stdout }) => stdout.match(/\S+/g) ?? []))];
  const crossed = [...new Set(names)].filter(
    (name) =>
      add.has(configurationFile(stackUser(name))) ||
      (remove.has(settingsFile(name)) && !remove.has(definitionFile(name)) && !ofServices.includes(name)),
  );
  const restartsCopies = [...add].some((path) => /^\/etc\/relais\/files\/(?!compose-)[^/]+\.xml$/.test(path));
  const found = crossed.map(async (name) => {
    const answers = await Promise.all(hosts.map((host) => host.run(askDataIn(name, volumesFolder(name)))));
    if (answers.every(({ stdout }) => /^(syncthing|none)$/.test(stdout.trim()))) return [];
    return dataMoved(name);
  });
  return [...(await Promise.all(found)).flat(), ...(restartsCopies ? ofServices.map(dataMoved) : [])];
};

/** Those that have folders. Without Syncthing, they can be undone: the volume gives them back. */
const listServiceVolumes = 'for home in "$1"/*; do [ ! -s "$home/folders" ] || basename "$home"; done';

const dataMoved = (name: string): Diagnostic =>
  fault('rollback/data-moved', {
    message: `Nothing was changed: since then, the files of ${name} have moved onto a mirrored volume, and a rollback can't take them back.`,
    remedy: 'Undo fewer applies (see relais history), or write the earlier settings into the file, and apply that.',
  });
