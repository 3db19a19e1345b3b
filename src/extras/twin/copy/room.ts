/** Checks that a copy leaves room on each disk of its target. */
import { type Diagnostic, fault } from '../../../diagnostic/diagnostic.ts';
import { isAmong } from '../../../facts/setup/origin.ts';
import { firstOf } from '../../../facts/setup/setup.ts';
import { sizeText } from '../describe-server.ts';
import { movedFolders } from '../moved-folders.ts';
import type { RunningServer } from '../server.ts';

export interface Need {
  readonly path: string;
  readonly bytes: number;
  /** The disk that gets them. */
  readonly mount: string;
  readonly freeBytes: number;
}

/** The database may be on the same disk. A small copy only has to leave as much as it takes. */
const reserveBytes = 1e9;

export const whyNoRoom = (host: string, needs: readonly Need[], otherWay: string): Diagnostic | undefined => {
  for (const [mount, some] of Map.groupBy(needs, (each) => each.mount)) {
    const bytes = sumOf(some);
    const [freeBytes, needed] = [some[0]?.freeBytes ?? 0, bytes + Math.min(bytes, reserveBytes)];
    if (needed <= freeBytes) continue;
    const largest = [...Map.groupBy(some, ({ path }) => path)]
      .map(([path, parts]) => ({ path, bytes: sumOf(parts) }))
      .toSorted((a, b) => b.bytes - a.bytes)
      .map((each) => `${each.path} (${sizeText(each.bytes)})`);
    return fault('twin/no-room', {
      host,
      message: `${host} has ${sizeText(freeBytes)} free on ${firstOf([mount], 1)}, and the copy needs ${sizeText(needed)} with a reserve: ${firstOf(largest, 5)}.`,
      remedy: `Make room there, or ${otherWay}. Then run the same command again.`,
    });
  }
  return undefined;
};

export const sumOf = (all: readonly { readonly bytes: number }[]): number =>
  all.reduce((sum, { bytes }) => sum + bytes, 0);

/** With the folders that the apply fills, and without what an earlier copy has brought. */
export const needsOfTwin = (first: RunningServer, second: RunningServer): readonly Need[] => {
  const { copied, synced } = movedFolders(first);
  const tops = [...copied, ...synced].map(({ path }) => path);
  const disks = second.machine.disks.toSorted((a, b) => b.mount.length - a.mount.length);
  return first.folders.folders.flatMap(({ path, bytes }) => {
    const disk = disks.find(({ mount }) => mount === '/' || isAmong([mount], path));
    const there = second.folders.folders.find((each) => each.path === path)?.bytes ?? 0;
    return disk !== undefined && isAmong(tops, path) && bytes > there ? { ...disk, path, bytes: bytes - there } : [];
  });
};
