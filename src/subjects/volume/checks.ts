/** Refuses a node that can't have a mirrored volume, and a change of the file that would leave a stack's data behind. */
import type { Check } from '../../checks/check.ts';
import { script, withTimeout } from '../../command/command.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { mirroredFoldersOf } from '../../config/mirrored-folders.ts';
import { volumeNumber, volumesFolder } from '../../config/stack-names.ts';
import { type Diagnostic, fault, type Place } from '../../diagnostic/diagnostic.ts';
import { stacksOf } from '../compose/compose.ts';
import { volumesHome } from './names.ts';

/** A line for the node, then one for each stack. */
const look = `home=$1; shift
[ -d "$home" ] && disk=$home || disk=/var/lib
modprobe --dry-run --quiet drbd 2>/dev/null && echo drbd
echo "free $(df -B1 --output=avail "$disk" | tail -n 1)"
for name; do
  if [ -e "$home/$name/data.img" ]; then echo "volume $name"
  elif [ -e "/srv/volumes/$name/.stfolder" ]; then echo "copied $name"
  elif [ -n "$(ls -A "/srv/volumes/$name" 2>/dev/null)" ]; then echo "files $name"
  fi
done
echo end`;

export const volumesFit: Check = {
  id: 'volumes',
  title: 'the volumes of the stacks fit the nodes',
  isFor: (config) => stacksOf(config).length > 0,
  run: async ({ config, nodes, options }) => {
    const ask = withTimeout(script(look, volumesHome, ...stacksOf(config).map(({ name }) => name)), 30_000);
    const seen = nodes.map(async ({ node, host }) => ({
      host: node.name,
      text: (await host.run(ask, options)).stdout,
    }));
    return judgeNodes(config, await Promise.all(seen));
  },
};

interface Seen {
  readonly host: string;
  /** What `look` has printed. */
  readonly text: string;
}

/** As src/node/relais/volume/disks.py: the first size with its metadata, and what stays free. */
const [firstBytes, reserveBytes] = [2.125 * 2 ** 30, 2 ** 30];

export const judgeNodes = (config: ClusterConfig, seen: readonly Seen[]): readonly Diagnostic[] => {
  const folders = mirroredFoldersOf(config);
  const having = (line: string): readonly string[] =>
    seen.filter(({ text }) => text.split('\n').includes(line)).map(({ host }) => host);
  const ofNodes = seen.flatMap(({ host, text }): readonly Diagnostic[] => {
    const [first, added] = [folders[0], folders.filter(({ name }) => !having(`volume ${name}`).includes(host))];
    if (first === undefined) return [];
    const about = { host, place: first.place };
    if (!having('end').includes(host))
      return [
        fault('check/volume-unknown', {
          ...about,
          message: `${host} did not say what is in ${first.folder}.`,
          remedy: 'Run the same command again.',
        }),
      ];
    if (!having('drbd').includes(host)) return [noDrbd(host, first.name, first.place)];
    const [free, needed] = [Number(/^free +(\d+)$/m.exec(text)?.[1]), added.length * firstBytes + reserveBytes];
    if (added.length === 0 || free >= needed) return [];
    const message = `${host} has ${gib(free)} free for ${volumesHome}, and the mirrored volumes need ${gib(needed)} to begin.`;
    return [
      fault('check/volume-no-room', {
        ...about,
        message,
        remedy: `Make room, or mount another disk on ${volumesHome}.`,
      }),
    ];
  });
  const ofStacks = stacksOf(config).flatMap(({ name, place }) => {
    const [folder, withVolume, withFiles] = [volumesFolder(name), having(`volume ${name}`), having(`files ${name}`)];
    const refuse = (host: string | undefined, message: string, remedy: string): readonly Diagnostic[] =>
      host === undefined ? [] : [fault('check/volume-data-left', { host, place, message, remedy })];
    if (!folders.some((each) => each.name === name))
      return refuse(
        withVolume[0],
        `The data of ${name} are on a mirrored volume, and without its database server it would begin with empty folders.`,
        `Keep that server in compose.yaml. To begin without these data, remove the stack by an apply, then type on each node: mv ${volumesHome}/${name} ${volumesHome}/${name}.old`,
      );
    if (withVolume.length > 0) return [];
    return [
      ...refuse(
        having(`copied ${name}`)[0],
        `${folder} is replicated file by file. With a database server, ${name} needs a mirrored volume, and relais does not move a running stack there.`,
        `Remove the stack by an apply. Then type on each node: rm -r ${folder}/.stfolder\nThe next apply of this file fills the volume with these files.`,
      ),
      ...refuse(
        withFiles.length < config.nodes.length ? withFiles[0] : undefined,
        `Only ${withFiles[0]} has files in ${folder}. The new volume gets those of the node that starts ${name} first.`,
        `Copy that folder to the other node, with its owners: docs/volumes.md#begin-with-existing-data`,
      ),
    ];
  });
  return [...sameNumbers(config), ...ofNodes, ...ofStacks];
};

const gib = (bytes: number): string => `${(bytes / 2 ** 30).toFixed(1)} GiB`;

const noDrbd = (host: string, name: string, place: Place): Diagnostic =>
  fault('check/no-drbd', {
    ...{ host, place },
    message: `The kernel of ${host} has no DRBD, which the mirrored volume of ${name} needs.`,
    remedy:
      'Boot a kernel of Debian: apt-get install linux-image-amd64. A container can’t have one, so use a virtual machine. In a lab: relais lab up',
  });

const sameNumbers = (config: ClusterConfig): readonly Diagnostic[] =>
  [...Map.groupBy(mirroredFoldersOf(config), ({ name }) => volumeNumber(name))].flatMap(([port, [first, second]]) =>
    second === undefined
      ? []
      : fault('check/volume-same-port', {
          place: second.place,
          message: `The volumes of ${first?.name} and ${second.name} would both get port ${port}, which follows from the name.`,
          remedy: 'Give the stack that is new another name.',
        }),
  );
