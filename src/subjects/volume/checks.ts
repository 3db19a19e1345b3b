/** Refuses a node that can't have a mirrored volume, and a change of the file that would leave a stack's data behind. */
import { type Check, linkWith } from '../../checks/check.ts';
import { script, withTimeout } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import { howToAccept } from '../../config/accept.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { volumesOf, whyNoMirror, writtenFoldersOf } from '../../config/mirrored-folders.ts';
import { volumeNumber, volumesFolder } from '../../config/stack-names.ts';
import { firstBytes, reserveBytes } from '../../config/volume-size.ts';
import { type Diagnostic, fault, note, type Place } from '../../diagnostic/diagnostic.ts';
import { stacksOf } from '../compose/compose.ts';
import { judgeFolderOfRoot } from './folders-of-root.ts';
import { volumesHome } from './names.ts';

const look = programText(import.meta.url, './look.sh');

export const volumesFit: Check = {
  id: 'volumes',
  title: 'the mirrored volumes fit the nodes',
  isFor: (config) => stacksOf(config).length > 0 || config.services.some((each) => writtenFoldersOf(each).length > 0),
  run: async ({ config, nodes, options }) => {
    const stacks = stacksOf(config).map(({ name, stack }) => `${name}:${stack?.isMirrored ? 'mirrored' : ''}`);
    const services = volumesOf(config).flatMap(({ name, bound }) =>
      bound ? [`${name}:bound`, ...bound.map(({ path }) => path)].join(' ') : [],
    );
    const ask = withTimeout(script(look, volumesHome, ...stacks, ...services), 600_000);
    const seen = nodes.map(async ({ node, host, facts }) => ({
      host: node.name,
      serves: config.services.flatMap(({ name, address }) => (linkWith(facts.links, address.ip) ? name : [])),
      text: (await host.run(ask, options)).stdout,
    }));
    return judgeNodes(config, await Promise.all(seen));
  },
};

interface Seen {
  readonly host: string;
  /** The services whose addresses it has. */
  readonly serves?: readonly string[];
  /** What `look` has printed. */
  readonly text: string;
}

const numbersOf = (text: string, start: string): readonly number[] =>
  text
    .split('\n')
    .filter((line) => line.startsWith(`${start} `))
    .flatMap((line) => line.slice(start.length).trim().split(' ').map(Number));

const having = (seen: readonly Seen[], line: string): readonly string[] =>
  seen.filter(({ text }) => text.split('\n').includes(line)).map(({ host }) => host);

/** The node with the most files decides. */
const sizeOf = (seen: readonly Seen[], name: string): number =>
  Math.max(
    ...seen.map(({ text }) => numbersOf(text, `used ${name}`)).map(([bytes = 0, files]) => firstBytes(bytes, files)),
  );

export const judgeNodes = (config: ClusterConfig, seen: readonly Seen[]): readonly Diagnostic[] => [
  ...sameNumbers(config),
  ...seen.flatMap((node) => judgeNode(config, node, seen)),
  ...stacksOf(config).flatMap(({ name, place }) => judgeData(config, name, place, seen)),
  ...volumesOf(config).flatMap(({ name, bound, place }) =>
    bound?.some(({ isCopied }) => isCopied) ? noteOfFolders(config, name, place, seen) : [],
  ),
  ...seen.flatMap((node) => leavesWithData(config, node)),
  ...volumesOf(config).flatMap(({ bound = [], service }) =>
    bound.flatMap(({ path }) => {
      const holder = seen.find(({ serves }) => serves?.includes(service.name))?.host;
      const isBound = having(seen, `bound ${path}`).length > 0;
      return isBound ? [] : judgeFolderOfRoot(path, service, having(seen, `root ${path}`), holder);
    }),
  ),
];

/** The node that has a volume gives its folders back. If that one is removed, the other one would go on with a copy that is a minute old. */
const leavesWithData = (config: ClusterConfig, { host, text }: Seen): readonly Diagnostic[] =>
  [...text.matchAll(/^copies (\S+)\npeer \S+ (\S+)$/gm)].flatMap(([, name, peer]) =>
    config.nodes.some((node) => node.name === peer)
      ? []
      : fault('check/volume-data-left', {
          ...{ host, place: config.place },
          message: `The newest files of ${name} are on its mirrored volume, which ${host} has not mounted.`,
          remedy: `Before you remove ${peer} from the file, move the service: relais move ${name} ${host}`,
        }),
  );

const judgeNode = (config: ClusterConfig, node: Seen, seen: readonly Seen[]): readonly Diagnostic[] => {
  const [{ host, text }, [first]] = [node, volumesOf(config)];
  if (first === undefined) return [];
  const refuse = (code: string, message: string, remedy: string) => [
    fault(code, { host, place: first.place, message, remedy }),
  ];
  const has = (line: string): boolean => having([node], line).length > 0;
  const accepted = volumesOf(config).map(({ name }) => `asynchronous-files:${name}`);
  const otherwise = `To accept that a failover lacks the newest files, ${howToAccept(config.accept, accepted.join(', '))}`;
  if (!has('end'))
    return refuse(
      'check/volume-unknown',
      `${host} did not say what is in ${first.folder}.`,
      'Run the same command again.',
    );
  if (!has('drbd'))
    return refuse(
      'check/no-drbd',
      `The kernel of ${host} has no DRBD, which the mirrored volume of ${first.name} needs.`,
      `Boot a kernel of Debian: apt-get install linux-image-amd64. A container can’t have one, so use a virtual machine. In a lab: relais lab up\n${otherwise}`,
    );
  const added = volumesOf(config)
    .filter(({ name }) => !has(`volume ${name}`))
    .reduce((sum, { name }) => sum + sizeOf(seen, name) - (numbersOf(text, `image ${name}`)[0] ?? 0), 0);
  const [free = 0] = numbersOf(text, 'free');
  if (added === 0 || free >= added + reserveBytes) return [];
  return refuse(
    'check/volume-no-room',
    `${host} has ${gib(free)} free for ${volumesHome}, and the mirrored volumes need ${gib(added + reserveBytes)} to begin.`,
    `Make room, or mount another disk on ${volumesHome}.`,
  );
};

const judgeData = (config: ClusterConfig, name: string, place: Place, seen: readonly Seen[]): readonly Diagnostic[] => {
  const [folder, home] = [volumesFolder(name), `${volumesHome}/${name}`];
  const [[withVolume], [withCopies], withFiles] = ['volume', 'copied', 'files'].map((word) =>
    having(seen, `${word} ${name}`),
  ) as [readonly string[], readonly string[], readonly string[]];
  const refuse = (host: string | undefined, message: string, remedy: string): readonly Diagnostic[] =>
    host === undefined ? [] : [fault('check/volume-data-left', { host, place, message, remedy })];
  if (!volumesOf(config).some((each) => each.name === name))
    return refuse(
      withVolume,
      `The data of ${name} are on a mirrored volume. With this file, it would begin with empty folders.`,
      `${whyNoMirror(config)?.remedy ?? `Keep a volume with sync, and remove asynchronous-files:${name} from accept.`}
Or take the data off the volume, while ${name} is down. Remove the stack by an apply, and type on the node that had it:
  mount -o loop ${home}/data.img /mnt && cp -aT /mnt ${folder} && umount /mnt && rmdir ${folder}/lost+found
Then type on each node: mv ${home} ${home}.old`,
    );
  if (withVolume !== undefined) return [];
  if (withCopies !== undefined) return [moveNote(config, name, place, seen)];
  return refuse(
    withFiles.length < config.nodes.length ? withFiles[0] : undefined,
    `Only ${withFiles[0]} has files in ${folder}. The new volume gets those of the node that starts ${name} first.`,
    `Copy that folder to the other node, with its owners: docs/volumes.md#begin-with-existing-data`,
  );
};

/** rsync compares about so many files a second, on a slow machine. */
const filesPerS = 20_000;

const moveNote = (config: ClusterConfig, name: string, place: Place, seen: readonly Seen[]): Diagnostic => {
  const files = Math.max(...seen.map(({ text }) => numbersOf(text, `used ${name}`)[1] ?? 0));
  return note('check/volume-move', {
    place,
    message: `The files of ${name} move onto a mirrored volume, which takes ${gib(sizeOf(seen, name))} on each node. The apply has two rounds, and ${name} restarts in each. In the second one, its visitors wait about ${Math.ceil(1 + files / filesPerS)} s longer, and for the copy of files that change meanwhile.`,
    remedy: `The old folders stay until you delete them: docs/volumes.md#move-a-running-stack\nTo keep file replication and its losses, ${howToAccept(config.accept, `asynchronous-files:${name}`)}`,
  });
};

const noteOfFolders = (config: ClusterConfig, name: string, place: Place, seen: readonly Seen[]): Diagnostic => {
  const files = Math.max(...seen.map(({ text }) => numbersOf(text, `used ${name}`)[1] ?? 0));
  return note('check/volume-move', {
    place,
    message: `The files of ${name} move onto a mirrored volume, which takes ${gib(sizeOf(seen, name))} on each node. The apply has two rounds. In the second one, its visitors wait about ${Math.ceil(2 + files / filesPerS)} s, and programs with open files there restart.`,
    remedy: `See docs/volumes.md#move-running-sites\nTo keep file replication and its losses, ${howToAccept(config.accept, `asynchronous-files:${name}`)}`,
  });
};

const gib = (bytes: number): string => `${(bytes / 2 ** 30).toFixed(1)} GiB`;

const sameNumbers = (config: ClusterConfig): readonly Diagnostic[] =>
  [...Map.groupBy(volumesOf(config), ({ name }) => volumeNumber(name))].flatMap(([port, [first, second]]) =>
    second === undefined
      ? []
      : fault('check/volume-same-port', {
          place: second.place,
          message: `The volumes of ${first?.name} and ${second.name} would both get port ${port}, which follows from the name.`,
          remedy: 'Give the new one another name.',
        }),
  );
