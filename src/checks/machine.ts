/** Checks each machine: Debian release, clock, disk space, memory and the state of dpkg. */
import { type Diagnostic, fault, note, warning } from '../diagnostic/diagnostic.ts';
import { takesPackages, timeService } from '../facts/machine.ts';
import { installMarker, installUnit } from '../facts/packages.ts';
import { printableLine } from '../hosts/printable.ts';
import { lockWaitMinutes } from '../plan/elements/packages.ts';
import { askClockOffset, type ClockOffset, describeGap, gapMs, medianClock } from '../work/clock-offset.ts';
import type { Check, CheckedNode, CheckInput } from './check.ts';

/** Every node runs a supported Debian release. */
export const release: Check = {
  id: 'release',
  title: 'Debian releases are supported',
  run: ({ nodes }) =>
    nodes.flatMap(({ node, facts: { osRelease } }) => {
      const at = { host: node.name, place: node.place };
      const name = printableLine(osRelease.prettyName) || 'an unknown system';
      if (osRelease.supported === 'near') {
        const message = `${node.name} runs ${name}. relais should work there, but is tested only on Debian 12 and 13.`;
        return [note('check/release-untested', { message, remedy: 'Try it in a lab first: relais lab up', ...at })];
      }
      if (osRelease.supported === 'no') {
        const message = `${node.name} runs ${name}, which relais does not support.`;
        return [
          fault('check/release', { message, remedy: 'Use Debian 12 or 13 (or an Ubuntu LTS from 22.04).', ...at }),
        ];
      }
      return [];
    }),
};

/** Above this, logs of the nodes can no longer be compared. */
const warnMs = 1000;

/** Above this, apt rejects package lists, TLS rejects certificates, and Pacemaker's timeouts and rules fail. */
const faultMs = 60_000;

/** Compares each clock with the median of all nodes and this machine. */
export const clocks: Check = {
  id: 'clocks',
  title: 'clocks agree',
  run: async ({ nodes, options }) => {
    const offsets = await Promise.all(nodes.map((checked) => confirmOffset(checked, options)));
    const median = medianClock(offsets.flatMap((each) => each ?? []));
    return nodes.flatMap((checked, at) => [
      ...offset(checked, gapMs(offsets[at] ?? median, median)),
      ...service(checked),
    ]);
  },
};

/** The first estimate includes the delays of a slow host, so one that would matter is measured again. */
const confirmOffset = async (
  { host, clockAheadMs }: CheckedNode,
  options: CheckInput['options'],
): Promise<ClockOffset | undefined> => {
  if (clockAheadMs === undefined) return undefined;
  const measured = Math.abs(clockAheadMs) > warnMs / 2 ? await askClockOffset(host, options) : undefined;
  return measured ?? { leastMs: clockAheadMs, mostMs: clockAheadMs };
};

const offset = ({ node }: CheckedNode, offMs: number): readonly Diagnostic[] => {
  if (Math.abs(offMs) <= warnMs) {
    return [];
  }
  const say = Math.abs(offMs) > faultMs ? fault : warning;
  return [
    say('check/clock', {
      message: `The clock of ${node.name} is ${describeGap(offMs)} the others.`,
      remedy: `Install a time service. Type on ${node.name}: apt install chrony; chronyc makestep`,
      host: node.name,
      place: node.place,
    }),
  ];
};

const service = ({ node, facts }: CheckedNode): readonly Diagnostic[] =>
  facts.container || timeService(facts.units) !== undefined
    ? []
    : [
        note('check/no-time-service', {
          message: `No time service runs on ${node.name}, so its clock will become wrong.`,
          remedy: `You need not do anything: relais apply installs one. To choose your own, type on ${node.name}: apt install chrony`,
          host: node.name,
          place: node.place,
        }),
      ];

const mib = 1 << 20;

/** With less space, writing files or the CIB will fail soon. */
const leastBytes = 100 * mib;

/** Space for the packages, unpacked and as archives, with a reserve. Installed packages need less. */
const bareBytes = 700 * mib;

/** Disks have space for packages, logs, sites and the backups of an apply. */
export const disk: Check = {
  id: 'disk',
  title: 'disks have space',
  run: ({ nodes }) => nodes.flatMap((checked) => roomOf(checked)),
};

const roomOf = ({ node, facts }: CheckedNode): readonly Diagnostic[] =>
  facts.diskRoom.flatMap(({ mount, freeBytes }) => {
    const wantedBytes = takesPackages(mount) && !facts.packages.has('pacemaker') ? bareBytes : leastBytes * 2;
    if (freeBytes >= (mount === '/tmp' ? leastBytes : wantedBytes)) return [];
    const say = freeBytes < leastBytes ? fault : warning;
    return [
      say('check/disk-room', {
        message: `${node.name} has only ${Math.floor(freeBytes / mib)} MiB free on ${mount}; ${Math.ceil(wantedBytes / mib)} MiB are recommended.`,
        remedy: `To free space, type on ${node.name}: apt clean; journalctl --vacuum-size=100M; du -xh ${mount} | sort -h | tail`,
        host: node.name,
        place: node.place,
      }),
    ];
  });

/** corosync locks its memory, and pacemaker's daemons need 150 MiB together. The servers need more. */
const leastMemoryBytes = 400 * mib;

/** There is enough memory for the cluster's daemons and a server. */
export const memoryRoom: Check = {
  id: 'memory',
  title: 'memory is sufficient',
  run: ({ nodes }) =>
    nodes.flatMap(({ node, facts: { memory } }) =>
      memory === undefined || memory.totalBytes >= leastMemoryBytes
        ? []
        : [
            warning('check/memory', {
              message: `${node.name} has only ${Math.floor(memory.totalBytes / mib)} MiB of memory; a cluster with a web server needs at least ${leastMemoryBytes / mib} MiB.`,
              remedy: 'Add memory. A node that swaps answers slowly, and the others may then treat it as dead.',
              host: node.name,
              place: node.place,
            }),
          ],
    ),
};

/** dpkg is not running and has no broken packages, so that packages can be installed. */
export const packageState: Check = {
  id: 'package-state',
  title: 'packages can be installed',
  run: ({ nodes }) => nodes.flatMap((checked) => [...locked(checked), ...broken(checked)]),
};

const locked = ({ node, facts }: CheckedNode): readonly Diagnostic[] => {
  const [holder] = facts.dpkgLock;
  if (holder === undefined) {
    return [];
  }
  if (holder.unit === installUnit) {
    return [
      note('check/installing', {
        message: `An earlier relais apply is still installing packages on ${node.name}.`,
        remedy: 'You need not do anything: relais apply waits until it has finished.',
        host: node.name,
      }),
    ];
  }
  const by = printableLine(holder.command, 80);
  return [
    warning('check/dpkg-locked', {
      message: `${by === '' ? 'A process' : by} (process ${holder.pid}) holds dpkg's lock ${holder.path} on ${node.name}, so no package can be installed now.`,
      remedy: `relais apply waits up to ${lockWaitMinutes} minutes for it. To see what it does, type on ${node.name}: ps -fp ${holder.pid}`,
      host: node.name,
      place: node.place,
    }),
  ];
};

const broken = ({ node, facts }: CheckedNode): readonly Diagnostic[] => {
  if (facts.brokenPackages.length === 0 || facts.dpkgLock.length > 0) {
    // While dpkg runs, half-installed packages are normal.
    return [];
  }
  const named = facts.brokenPackages.slice(0, 5).map(({ name, status }) => printableLine(`${name} (${status})`));
  // After an interrupted installation by relais, apply repairs dpkg first.
  const say = facts.files.get(installMarker)?.kind === 'file' ? warning : fault;
  const more = facts.brokenPackages.length > 5 ? ` and ${facts.brokenPackages.length - 5} more` : '';
  return [
    say('check/broken-packages', {
      message: `Some packages on ${node.name} are only half installed: ${named.join(', ')}${more}.`,
      remedy: `To repair them, type on ${node.name}: dpkg --configure -a && apt-get -f install`,
      host: node.name,
      place: node.place,
    }),
  ];
};
