/** Finds the cause of a difference: the file, a manual change on the node, both, or a new version of relais. */
import type { Element } from '../element.ts';
import type { Applied } from './applied.ts';
import { changedPrograms, elementDigest } from './made.ts';

export type Cause = 'changed-by-hand' | 'new-in-file' | 'new-in-relais' | 'both';

/** Returns undefined without a record of an earlier apply. */
export const causeOf = (
  id: string,
  desired: Element,
  observed: Element | undefined,
  applied: Applied | undefined,
): Cause | undefined => {
  if (applied === undefined || Object.keys(applied.elements).length === 0) return undefined;
  // Only the owner of the folder differs.
  if (desired.kind === 'tree' && observed?.kind === 'tree' && desired.digest === observed.digest) return 'new-in-file';
  if (desired.kind !== 'node-package' || observed?.kind !== 'node-package')
    return causeOfOne(id, desired, observed, applied);
  return commonCause(
    new Set([
      ...(desired.digest === observed.digest ? [] : [causeOfOne(id, desired, observed, applied)]),
      ...changedPrograms(desired, observed).map(([each, seen]) => causeOfOne(`file ${each.path}`, each, seen, applied)),
    ]),
  );
};

const causeOfOne = (
  id: string,
  desired: Element,
  observed: Element | undefined,
  applied: Applied,
): Cause | undefined => {
  const last = applied.elements[id];
  if (last === undefined) return 'new-in-file';
  // An unfinished apply may also have changed it.
  if (last === elementDigest(desired)) return applied.apply === 'begun' ? undefined : 'changed-by-hand';
  // Only the packages that are needed now are queried.
  if (desired.kind === 'packages') return 'new-in-file';
  return observed !== undefined && last === elementDigest(observed) ? 'new-in-file' : 'both';
};

/** Returns the end of a line: "  (changed by hand)"; '' if unknown. */
export const causeWords = (cause: Cause | undefined, change: 'add' | 'change' | 'remove'): string => {
  switch (cause) {
    case 'changed-by-hand':
      return change === 'add' ? '  (removed by hand)' : '  (changed by hand)';
    case 'new-in-file':
      return { add: '  (new in the file)', change: '  (changed in the file)', remove: '  (no longer in the file)' }[
        change
      ];
    case 'new-in-relais':
      return {
        add: '  (new in this version of relais)',
        change: '  (this version of relais does it differently)',
        remove: '  (this version of relais no longer needs it)',
      }[change];
    case 'both':
      return '  (changed by hand, and in the file)';
    case undefined:
      return '';
  }
};

/** Returns the common cause of several differences that are shown as one. */
export const commonCause = (causes: ReadonlySet<Cause | undefined>): Cause | undefined => {
  const [only] = causes;
  if (causes.size <= 1) return only;
  return causes.has('changed-by-hand') || causes.has('both') ? 'both' : 'new-in-file';
};
