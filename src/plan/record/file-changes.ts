/**
 * Compares the file with the last applied one. If neither the file nor a node was changed, a difference comes from a new version of relais.
 */
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { readConfig } from '../../config/read-config.ts';
import { configuration } from '../../formats/cib/build.ts';
import { type CibChange, diffConfiguration } from '../../formats/cib/diff/diff-configuration.ts';
import { desiredState } from '../desired.ts';
import type { Difference } from '../difference.ts';
import type { Element } from '../element.ts';
import type { Change } from '../element-kind.ts';
import { kindOf } from '../elements/element-kind-list.ts';
import type { Observed } from '../observed.ts';
import type { State } from '../state.ts';
import type { Cause } from './cause.ts';
import { elementDigest } from './made.ts';

/** The desired states of both files in this version of relais, without files on the controller. */
interface BothFiles {
  readonly before: State;
  readonly now: State;
}

/** Caches the result for each observation, so that the earlier file is read only once. */
const known = new WeakMap<Observed, BothFiles | undefined>();

/** Returns undefined if no node has the last applied file, or if it cannot be read any more. */
const bothFiles = (config: ClusterConfig, observed: Observed): BothFiles | undefined => {
  if (!known.has(observed)) known.set(observed, readBoth(config, observed));
  return known.get(observed);
};

const readBoth = (config: ClusterConfig, observed: Observed): BothFiles | undefined => {
  const text = [...observed.values()].find(({ fileApplied = '' }) => fileApplied !== '')?.fileApplied;
  if (text === undefined) return undefined;
  const read = readConfig(text, config.file);
  const last = read.config ?? read.faulty;
  return last && { before: desiredState(last), now: desiredState(config) };
};

/** Sets the cause of differences that come from relais itself. @param asked the desired state with the content of files on the controller. */
export const withRelaisAsCause =
  (config: ClusterConfig, asked: State, observed: Observed): ((change: Change) => Difference) =>
  ({ difference, steps }) => {
    const { cause, node } = difference;
    if ((cause !== 'new-in-file' && cause !== 'both') || node === 'cluster') return difference;
    const both = bothFiles(config, observed);
    const ids = steps.map(({ id }) => id);
    const isNew = difference.change === 'add' && both !== undefined && needsSecret(both.before, node, ids);
    if (both === undefined || !(isNew || isSame(both, asked, node, ids))) return difference;
    return { ...difference, cause: causeInRelais(cause) };
  };

/** The file of the last apply is read without its secrets, so only their places can be compared. */
const needsSecret = ({ nodes }: State, node: string, steps: readonly string[]): boolean =>
  [...(nodes.get(node)?.values() ?? [])].some(
    (each) =>
      each.kind === 'file' &&
      typeof each.content === 'object' &&
      each.content.kind === 'digest' &&
      steps.includes(stepOf(each)),
  );

const causeInRelais = (cause: 'new-in-file' | 'both'): Cause =>
  cause === 'both' ? 'changed-by-hand' : 'new-in-relais';

/** Whether both files require the same for these steps. False if it depends on other files, because these may have changed. */
const isSame = ({ before, now }: BothFiles, asked: State, node: string, steps: readonly string[]): boolean => {
  const digest = ({ nodes }: State): string | undefined => {
    const element = [...(nodes.get(node)?.values() ?? [])].find((each) => steps.includes(stepOf(each)));
    const programs = element?.kind === 'node-package' ? element.programs : [];
    return element && [element, ...programs].map(elementDigest).join();
  };
  return digest(before) === digest(now) && digest(now) === digest(asked);
};

/** Returns the ID of the step that changes an element. */
const stepOf = (element: Element): string => {
  const { node, kind } = element;
  if (kind === 'block') return `${node}/block ${element.path}`;
  return kind === 'server-certificate'
    ? `${node}/certificate ${element.path}`
    : `${node}/${kindOf(element).id(element)}`;
};

type CauseInCib = (change: Pick<CibChange, 'section' | 'id'>, cause: 'new-in-file' | 'both') => Cause;

/** Returns the cause of a change of the CIB if it is the file or relais. The earlier file is read only when needed. */
export const causeInCib = (config: ClusterConfig, observed: Observed): CauseInCib => {
  let inFile: ReadonlySet<string> | undefined;
  return (change, cause) => {
    const both = bothFiles(config, observed);
    if (both === undefined) return cause;
    inFile ??= new Set(objectsChanged(both).map(keyOf));
    return inFile.has(keyOf(change)) ? cause : causeInRelais(cause);
  };
};

/** Compares the objects without reading passwords. */
const objectsChanged = ({ before, now }: BothFiles): readonly CibChange[] =>
  diffConfiguration(before.configuration, now.configuration ?? configuration()).filter(({ values }) =>
    values.some(({ secret }) => !secret),
  );

const keyOf = ({ section, id }: Pick<CibChange, 'section' | 'id'>): string => `${section} ${id}`;
