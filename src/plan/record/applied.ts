/**
 * The record of the last apply on a node. With it, the next apply can distinguish manual changes from changes of the file, and remove objects of
 * relais that are no longer needed. It contains digests and names, but no secrets.
 */

import type { Place } from '../../diagnostic/diagnostic.ts';
import { parseCib } from '../../formats/cib/cib-xml.ts';
import { type CibChange, diffConfiguration } from '../../formats/cib/diff/diff-configuration.ts';
import { editConfiguration } from '../../formats/cib/edit/edit-cib.ts';
import type { Configuration } from '../../formats/cib/model/cib.ts';
import type { Resource } from '../../formats/cib/model/resources.ts';
import type { TakesEffect } from '../../formats/corosync/known-keys.ts';
import { cibEdits } from '../cib-edits.ts';
import { type Element, withPrograms } from '../element.ts';
import { ownedIn } from '../ownership-tag.ts';
import { seedCib } from '../seed-cib.ts';
import { elementOf, type Made, readMade } from './made.ts';
import { redact } from './redact.ts';

export interface Applied {
  readonly format: 'relais.applied/1';
  readonly cluster: string;
  /** Id of an element → digest of its applied state. */
  readonly elements: Readonly<Record<string, string>>;
  /** Id of an element → what relais has made, also during a running apply. */
  readonly made: Readonly<Record<string, Made>>;
  /** Packages that the file needed. */
  readonly packages: readonly string[];
  /** The applied configuration as a CIB; '' before the end of the first apply. */
  readonly cib: string;
  /** An apply has recorded its changes, but has not finished. */
  readonly apply?: 'begun';
  /** Names of kinds of services whose configuration a running or interrupted apply has changed, and that may not have read it. */
  readonly unread?: readonly string[];
  /** The quorum device comes from the file. If the file no longer has it, it is removed. */
  readonly quorumDevice?: 'managed';
  /** Changes for Corosync from a running or interrupted apply, if Corosync does not report their active values. */
  readonly corosync?: UnreadCorosync;
}

export const nothingApplied = (cluster: string): Applied => ({
  format: 'relais.applied/1',
  cluster,
  elements: {},
  made: {},
  packages: [],
  cib: '',
});

/** Sorted, so that equal records have equal texts. */
export const printApplied = (applied: Applied): string =>
  `${JSON.stringify({ ...applied, elements: sorted(applied.elements), made: sorted(applied.made) }, undefined, 1)}\n`;

const sorted = <T>(record: Readonly<Record<string, T>>): Readonly<Record<string, T>> =>
  Object.fromEntries(Object.entries(record).toSorted(([a], [b]) => (a < b ? -1 : 1)));

/** Returns undefined if the text is not a record. */
export const parseApplied = (text: string): Applied | undefined => {
  const value = parse(text);
  if (value.format !== 'relais.applied/1') return undefined;
  const corosync = readUnreadCorosync(record(value.corosync));
  const unread = (Array.isArray(value.unread) ? value.unread : []).filter((name) => typeof name === 'string');
  return {
    format: 'relais.applied/1',
    cluster: typeof value.cluster === 'string' ? value.cluster : '',
    elements: Object.fromEntries(
      Object.entries(record(value.elements)).filter((entry): entry is [string, string] => typeof entry[1] === 'string'),
    ),
    made: Object.fromEntries(
      Object.entries(record(value.made)).flatMap(([id, each]) => {
        const made = readMade(each);
        return made === undefined ? [] : [[id, made] as const];
      }),
    ),
    packages: (Array.isArray(value.packages) ? value.packages : []).filter((name) => typeof name === 'string'),
    cib: typeof value.cib === 'string' ? value.cib : '',
    ...(value.apply === 'begun' ? { apply: value.apply } : {}),
    ...(unread.length === 0 ? {} : { unread }),
    ...(value.quorumDevice === 'managed' ? { quorumDevice: value.quorumDevice } : {}),
    ...(Object.keys(corosync).length === 0 ? {} : { corosync }),
  };
};

const parse = (text: string): Readonly<Record<string, unknown>> => {
  try {
    return record(JSON.parse(text));
  } catch {
    return {};
  }
};

const record = (value: unknown): Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null ? (value as Readonly<Record<string, unknown>>) : {};

/** Returns the last applied configuration, with digests instead of secrets. Undefined if unknown. */
export const appliedConfiguration = (applied: Applied | undefined): Configuration | undefined =>
  applied === undefined || applied.cib === '' ? undefined : parseCib(applied.cib).cib?.configuration;

export const rememberedCib = (wanted: Configuration): string => seedCib(redact(wanted));

/** The keys are full names, such as `totem.link_mode`. There are no values, because they may be secret. */
export type UnreadCorosync = Readonly<Record<string, TakesEffect>>;

const effects: readonly TakesEffect[] = ['reload', 'restart', 'restart-qdevice'];

/** Reads the changes that a node's Corosync has not read yet: by key, with what is needed for it. */
const readUnreadCorosync = (value: Readonly<Record<string, unknown>>): UnreadCorosync =>
  Object.fromEntries(
    Object.entries(value).flatMap(([name, effect]) => {
      const known = effects.find((each) => each === effect);
      return known === undefined ? [] : [[name, known] as const];
    }),
  );

/** Returns a configuration without the operations of some primitives, because operations from agents are not from the file. */
export const withoutOperations = (configuration: Configuration, ids: ReadonlySet<string>): Configuration =>
  ids.size === 0
    ? configuration
    : { ...configuration, resources: configuration.resources.map((resource) => stripped(resource, ids)) };

const stripped = <T extends Resource>(resource: T, ids: ReadonlySet<string>): T => {
  if (resource.kind === 'group' || resource.kind === 'clone') {
    return { ...resource, members: resource.members.map((member) => stripped(member, ids)) };
  }
  if (resource.kind !== 'primitive' || !ids.has(resource.id ?? '')) return resource;
  const { operations: _operations, ...rest } = resource;
  return rest as T;
};

/**
 * Returns manual changes of relais's objects. Other objects do not count.
 * @param applied the recorded configuration, with digests instead of secrets
 * @param advised IDs of primitives with operations from an agent, which may have changed with the agent.
 */
export const cibDrift = (
  applied: Configuration,
  live: Configuration,
  advised: ReadonlySet<string> = new Set(),
): readonly CibChange[] => {
  const owned = new Set([...ownedIn(live), ...ownedIn(applied)]);
  const now = redact(withoutOperations(live, advised));
  const before = withoutOperations(applied, advised);
  return diffConfiguration(now, editConfiguration(now, cibEdits(now, before, { owned, applied: before })));
};

/** @param place the line that causes the removal. Default: the line of another element on that node. Without both, returns nothing. */
export const goneElements = (
  node: string,
  applied: Applied | undefined,
  desired: ReadonlyMap<string, Element>,
  place: Place | undefined = [...desired.values()][0]?.origin,
): readonly Element[] => {
  if (applied === undefined || place === undefined) return [];
  const needed = withPrograms(desired);
  return Object.entries(applied.made).flatMap(([id, made]) => (needed.has(id) ? [] : [elementOf(made, node, place)]));
};
