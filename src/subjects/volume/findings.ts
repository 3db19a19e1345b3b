/** Finds what is wrong with the two copies of each mirrored volume. */

import { mirroredFoldersOf } from '../../config/mirrored-folders.ts';
import type { MirroredFolder } from '../../config/volume-config.ts';
import type { VolumeState } from '../../contracts/volume.ts';
import { type Diagnostic, fault, warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import type { Find } from '../../work/status/judged.ts';
import { behind } from '../current/findings.ts';
import { volumesHome, volumeUnit } from './names.ts';
import { isMirroring } from './volume-fact.ts';

export interface Copy {
  readonly host: string;
  readonly state: VolumeState | 'stopped';
}

export const copiesOfVolumes: Find = ({ config, answers }, { nodes }) =>
  mirroredFoldersOf(config).flatMap((folder) =>
    judgeCopies(
      folder,
      nodes.flatMap(({ name: host, state: membership }) => {
        const answer = answers.get(host);
        const state = answer?.kind === 'reached' ? answer.volumeStates?.get(folder.name) : undefined;
        return state === undefined || /^(offline|unclean)$/.test(membership) ? [] : [{ host, state }];
      }),
    ),
  );

/** @param copies those on the members of the cluster */
export const judgeCopies = (folder: MirroredFolder, copies: readonly Copy[]): readonly Diagnostic[] => {
  const states = copies.flatMap(({ host, state }) => (state === 'stopped' ? [] : [{ host, ...state }]));
  const source = states.find(({ isComplete, role }) => isComplete || role === 'Primary');
  const broken = copies.flatMap((copy) => findBroken(folder, copy));
  const working = states.filter(({ host }) => broken.every((each) => each.host !== host));
  if (source === undefined) return [...broken, ...findNoSource(folder, working, copies)];
  const spares = working.filter((each) => each !== source && !isMirroring(each));
  return [
    ...findHeld(folder, source),
    ...broken,
    ...spares.map((spare) => describeSpare(folder, spare, source)),
    ...findFull(folder, states),
  ];
};

type Seen = VolumeState & { readonly host: string };

const gib = (bytes: number): string => `${(bytes / 2 ** 30).toFixed(1)} GiB`;

const isForGrowth = ({ error }: VolumeState): boolean => error.includes('GiB of free disk space');

const findBroken = ({ name, folder, place }: MirroredFolder, { host, state }: Copy): readonly Diagnostic[] => {
  const broken = (message: string, remedy: string) =>
    [warning('status/volume-broken', { host, place, message, remedy })] as const;
  const log = `relais logs ${name}:volume`;
  if (state === 'stopped')
    return broken(`${volumeUnit(name)} does not run on ${host}.`, `Start it: relais apply. If it fails: ${log}`);
  if (/^(Diskless|Failed)$/.test(state.disk) && state.error === '')
    return broken(
      `${host} has given up its copy of ${folder} after a disk error. It is tried again each minute.`,
      `To see the error, type on ${host}: journalctl -k -n 50`,
    );
  if (state.error === '' || (isForGrowth(state) && state.disk !== '')) return [];
  return broken(`The volume ${folder} fails on ${host}: ${visible(state.error.slice(0, 300))}`, `To see more: ${log}`);
};

const findNoSource = (
  { folder, place }: MirroredFolder,
  states: readonly Seen[],
  copies: readonly Copy[],
): readonly Diagnostic[] => {
  // `relais recover` chooses the node of this finding.
  const best = states.find(({ disk }) => disk !== 'Inconsistent') ?? states[0];
  if (best === undefined) return [];
  const { host, record, arbiterError } = best;
  const waits = (message: string, remedy: string) => [
    warning('status/volume-incomplete', { host, place, message, remedy }),
  ];
  if (arbiterError !== '')
    return waits(`${host} can't use ${folder} until the arbiter has confirmed its copy.`, 'Start the arbiter.');
  if (!record.isInUse && copies.length === 2)
    return waits(`The nodes are making the volume ${folder}.`, `Wait a minute. ${tunnelRemedy}`);
  const absent = record.complete.find((name) => copies.every((each) => each.host !== name));
  const message =
    absent === undefined
      ? `No node is known to have the newest data of ${folder}.`
      : `${host} may lack the newest data of ${folder}, which are on ${absent}.`;
  const first = absent === undefined ? 'Start all machines, and wait a minute.' : `Start ${absent}.`;
  const remedy = `${first} If that is impossible, go on with the older copy of ${host}: relais recover`;
  return [fault(behind, { host, place, message: `${message} Its programs do not start.`, remedy })];
};

const tunnelRemedy = 'If it stays, open UDP port 21994 between the nodes.';

const findHeld = ({ folder, place }: MirroredFolder, { host, isHolding, arbiterError }: Seen): readonly Diagnostic[] =>
  isHolding
    ? [
        fault('status/volume-holds', {
          ...{ host, place },
          message: `The answers of the programs on ${folder} wait: ${host} has the only copy, and the arbiter has not recorded that.`,
          remedy: arbiterError === '' ? 'Start all machines that are off.' : 'Start the arbiter, or the other node.',
        }),
      ]
    : [];

const describeSpare = ({ folder, place }: MirroredFolder, spare: Seen, source: Seen): Diagnostic => {
  const { host } = spare;
  const [message, remedy] =
    spare.connection === 'Connected'
      ? [
          `${host} still gets ${Math.ceil(spare.outOfSync / 2 ** 20)} MiB of ${folder} from ${source.host}.`,
          'Wait until it has all.',
        ]
      : spare.arbiterError === ''
        ? [
            `${host} is not connected to ${source.host}, and lacks the newest data of ${folder}.`,
            `Wait a minute. ${tunnelRemedy}`,
          ]
        : [`${host} does not mirror ${folder} until the arbiter has confirmed its copy.`, 'Start the arbiter.'];
  return warning('status/volume-incomplete', {
    host,
    place,
    message: `${message} It can't take over until then.`,
    remedy,
  });
};

const findFull = ({ folder, place }: MirroredFolder, states: readonly Seen[]): readonly Diagnostic[] => {
  const free = states.find((each) => each.free !== null)?.free ?? undefined;
  const left = free === undefined ? '' : ` has ${gib(free)} left, and`;
  return states
    .filter((each) => isForGrowth(each) && each.disk !== '')
    .map(({ host, error }) =>
      (free !== undefined && free < 64 << 20 ? fault : warning)('status/volume-full', {
        ...{ host, place },
        message: `The volume ${folder}${left} can't grow on ${host}: ${visible(error.slice(0, 300))}.`,
        remedy: `Make room on the disk that has ${volumesHome} there. The volume then grows automatically.`,
      }),
    );
};

const causes = [behind, 'status/volume-holds', 'status/volume-full'];

export const isExplained = ({ code }: Diagnostic, all: readonly Diagnostic[]): boolean =>
  code === 'status/visitors-get-errors' &&
  all.some((other) => causes.includes(other.code) && other.severity === 'error');
