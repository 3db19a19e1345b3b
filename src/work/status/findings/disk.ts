/** Full disks. Pacemaker then keeps its configuration only in memory, and starts with an older one after a power cut. */
import { quote } from '../../../command/quote.ts';
import { type Diagnostic, fault, warning } from '../../../diagnostic/diagnostic.ts';
import { visible } from '../../../diagnostic/text-width.ts';
import type { Find } from '../judged.ts';
import type { DiskRoom } from '../queries/disk.ts';

/** A CIB and its copies take some 100 KB. */
const fullBelowMb = 2;

const scarceBelowMb = 200;
const scarceBelowShare = 0.05;

/** Smaller ones hold one program's own things, and are counted in whole megabytes. */
const smallestMb = 16;

/** Returns one finding for each node and file system, about the first folder on it. */
export const fullDisks: Find = ({ config, answers }) =>
  config.nodes.flatMap(({ name, place }): readonly Diagnostic[] => {
    const answer = answers.get(name);
    if (answer?.kind !== 'reached') return [];
    const byMount = Map.groupBy(answer.diskRooms, ({ mount }) => mount);
    return [...byMount.values()].flatMap(([room]) => {
      const about = { host: name, place };
      const [problem] = room === undefined ? [] : [...judgeSpace(room, name), ...judgeInodes(room, name)];
      if (problem === undefined) return [];
      const { code, severity, ...wording } = problem;
      return [(severity === 'red' ? fault : warning)(code, { ...about, ...wording })];
    });
  });

interface Problem {
  readonly code: string;
  readonly severity: 'red' | 'yellow';
  readonly message: string;
  readonly remedy: string;
}

const judgeSpace = ({ path, mount, freeMb, sizeMb }: DiskRoom, node: string): readonly Problem[] => {
  const remedy = `Delete files on ${node}. To find the largest folders: du -xm ${quote(mount)} | sort -n | tail`;
  if (freeMb >= Math.min(scarceBelowMb, scarceBelowShare * sizeMb) || sizeMb < smallestMb) return [];
  if (freeMb < fullBelowMb) {
    const message = `The disk of ${node} is full at ${visible(path)}: ${lost(path)}.`;
    return [{ code: 'status/disk-full', severity: severityAt(path), message, remedy }];
  }
  const message = `The disk of ${node} is almost full at ${visible(path)}: ${freeMb} MB are left.`;
  return [{ code: 'status/disk-scarce', severity: 'yellow', message, remedy }];
};

/** The disk has room, and no file can be made: millions of small files, such as PHP's sessions, have used up the inodes. */
const judgeInodes = ({ path, mount, inodes }: DiskRoom, node: string): readonly Problem[] => {
  if (inodes === undefined || inodes.free >= Math.min(10_000, inodes.all * scarceBelowShare)) return [];
  const remedy = `Delete files that nobody needs. To find the folders with the most, type on ${node}: du --inodes -Sx ${quote(mount)} | sort -n | tail. How many are left: df -i ${quote(mount)}`;
  const of = `on the disk of ${node} at ${visible(path)}`;
  return inodes.free === 0
    ? [
        {
          ...{ code: 'status/no-inodes', severity: severityAt(path), remedy },
          message: `No new file can be made ${of}, though it has room: all ${inodes.all} inodes are used. Logins and uploads fail there.`,
        },
      ]
    : [
        {
          ...{ code: 'status/inodes-scarce', severity: 'yellow', remedy },
          message: `Only ${inodes.free} more files can be made ${of}: its inodes are almost used up.`,
        },
      ];
};

/** Visitors notice these. Other disks, such as one for archives, may be full on purpose. */
const severityAt = (path: string): Problem['severity'] =>
  path === '/' || /^\/(var|srv|home|tmp|opt|usr)(\/|$)/.test(path) ? 'red' : 'yellow';

const lost = (path: string): string =>
  path === '/var/lib/pacemaker'
    ? 'the cluster can’t save its configuration, and would start with an older one after a power cut'
    : 'servers, databases and logs can’t write there';
