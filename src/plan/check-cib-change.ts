/** Checks a change of the CIB before the apply: references to deleted objects, changes by others, and secrets in files of the nodes (cibsecret(8)). */

import type { ClusterConfig } from '../config/cluster-config.ts';
import { type Diagnostic, fault, type Place, warning } from '../diagnostic/diagnostic.ts';
import { type CibEdit, type CibObject, editConfiguration, idsIn, topObjects } from '../formats/cib/edit/edit-cib.ts';
import type { AttributeSet, NvPair } from '../formats/cib/model/attributes.ts';
import type { Configuration } from '../formats/cib/model/cib.ts';
import { CIBSECRET } from '../formats/cib/secret-names.ts';
import { propertyOf } from '../pacemaker/settings.ts';
import { primitivesOf } from './impact/parts.ts';
import { endMaintenanceMode, resumeCommand } from './maintenance-mode.ts';
import { originsOf } from './origins.ts';
import type { UnmanagedObject } from './unmanaged-objects.ts';
import { isPendingStandby } from './unreachable/pending-standby.ts';

/** Finds objects of others with a reference to a deleted object. Pacemaker would reject such a CIB. */
export const danglingObjects = (
  config: ClusterConfig,
  live: Configuration,
  edits: readonly CibEdit[],
  unmanaged: readonly UnmanagedObject[],
): readonly Diagnostic[] => {
  const kept = new Set(topObjects(editConfiguration(live, edits)).flatMap(idsIn));
  const removed = new Set(
    topObjects(live)
      .flatMap(idsIn)
      .filter((id) => !kept.has(id)),
  );
  const others = topObjects(live).filter((object) =>
    unmanaged.some(({ what, id }) => what === object.kind && id === object.id),
  );
  return others.flatMap((object) => {
    const named = [...namedBy(object)].filter((id) => removed.has(id));
    if (named.length === 0) return [];
    return [
      fault('plan/names-what-goes', {
        message: `The ${object.kind} "${object.id}", which relais did not create, uses ${named.join(', ')}, but that is no longer in the file.`,
        remedy: `Change or delete it first, for example on a node: cibadmin --delete --xpath '//*[@id="${object.id}"]'. Then run the same command again.`,
        place: config.place,
      }),
    ];
  });
};

/** Fields with a reference to another object. */
const references = new Set(['rsc', 'withRsc', 'first', 'thenRsc', 'idRef', 'template']);

/** Kinds whose ID is a reference to another object. */
const mentions = new Set(['resource-ref', 'obj-ref']);

const namedBy = (object: CibObject): ReadonlySet<string> => {
  const found = new Set<string>();
  const look = (value: unknown): void => {
    if (typeof value !== 'object' || value === null) return;
    if (Array.isArray(value)) {
      for (const each of value) look(each);
      return;
    }
    const { kind, id } = value as { readonly kind?: string; readonly id?: string };
    if (mentions.has(kind ?? '') && id !== undefined) found.add(id);
    for (const [field, held] of Object.entries(value)) {
      if (field === 'source' || field === 'others' || field === 'extra') continue;
      if (references.has(field) && typeof held === 'string') found.add(held);
      else look(held);
    }
  };
  look(object);
  return found;
};

export const isTrue = (value: string | undefined): boolean => /^(true|on|yes|y|1)$/i.test(value ?? '');

export const valueIn = (sets: readonly AttributeSet[], name: string): string | undefined =>
  sets.flatMap(({ pairs }) => pairs).find((pair) => pair.name === name)?.value;

/** @param live without relais's own maintenance mode. */
export const heldByHand = (
  config: ClusterConfig,
  live: Configuration,
  desired: Configuration,
): readonly Diagnostic[] => {
  const isMaintained = isTrue(propertyOf(live, 'maintenance-mode'));
  const isWanted = propertyOf(desired, 'maintenance-mode') !== undefined;
  return [
    ...(isMaintained && !isWanted ? [inMaintenance(config)] : []),
    ...live.nodes.flatMap(({ uname = '', instanceAttributes }) => {
      const wanted = desired.nodes.find((node) => node.uname === uname)?.instanceAttributes ?? [];
      const sets = instanceAttributes.filter((set) => !isPendingStandby(set));
      return (['standby', 'maintenance'] as const).flatMap((name) =>
        isTrue(valueIn(sets, name)) && valueIn(wanted, name) === undefined ? [ofNode(config, uname, name)] : [],
      );
    }),
  ];
};

const inMaintenance = (config: ClusterConfig): Diagnostic =>
  warning('plan/maintenance-mode', {
    message:
      'The cluster is in maintenance mode, but not because of the file. Until this ends, Pacemaker does not start, stop or move services, whatever the plan says.',
    remedy: `To end it: ${endMaintenanceMode(config.file)}`,
    place: config.place,
  });

const ofNode = (config: ClusterConfig, node: string, name: 'standby' | 'maintenance'): Diagnostic =>
  warning(`plan/node-${name}`, {
    message:
      name === 'standby'
        ? `${node} is in standby, but not because of the file. No services will run there.`
        : `${node} is in maintenance, but not because of the file. Pacemaker does not start, stop or move services there.`,
    remedy: `${name === 'standby' ? 'If relais upgrade or reboot is at work there, wait for it. Otherwise, to' : 'To'} end this: ${resumeCommand(node, config.file)}`,
    host: node,
    place: config.nodes.find((each) => each.name === node)?.place ?? config.place,
  });

/**
 * Warns if the cluster will still ignore quorum, although the file does not say so: somebody has set it up like this, and an apply leaves what it
 * does not manage. An arbiter then has no effect.
 * @param after the configuration after the apply
 */
export const ignoredQuorum = (
  config: ClusterConfig,
  after: Configuration,
  desired: Configuration,
): readonly Diagnostic[] => {
  const name = 'no-quorum-policy';
  if (propertyOf(after, name) !== 'ignore' || propertyOf(desired, name) !== undefined) return [];
  return [
    warning('plan/quorum-ignored', {
      message:
        'The cluster ignores quorum, but not because of the file. If the nodes lose their connection, both sides start every resource, even with an arbiter.',
      remedy: 'Write no-quorum-policy: stop under properties.',
      place: config.place,
    }),
  ];
};

/** @param live undefined if no cluster has a CIB yet. */
export const keptSecrets = (
  config: ClusterConfig,
  live: Configuration | undefined,
  wanted: Configuration,
): readonly Diagnostic[] => {
  const { ofItem } = originsOf(config, wanted);
  const present = pairsOf(live);
  const asked = pairsOf(wanted);
  const primitives = primitivesOf(wanted.resources);
  const takenAway = [...present].flatMap(([key, { id, pair }]): readonly Diagnostic[] => {
    const primitive = primitives.get(id);
    if (pair.value !== CIBSECRET || asked.has(key) || primitive === undefined) return [];
    return [wouldBeTakenAway(id, pair.name ?? '', ofItem(primitive) ?? config.place)];
  });
  const changed = [...asked].flatMap(([key, { id, pair }]): readonly Diagnostic[] => {
    const before = present.get(key)?.pair.value;
    const place = ofItem(pair) ?? config.place;
    if (pair.value === before) return [];
    if (before === CIBSECRET) return [wouldBeLost(id, pair.name ?? '', place)];
    if (pair.value !== CIBSECRET) return [];
    return [before === undefined ? notYetThere(id, pair.name ?? '', place) : notStashed(id, pair.name ?? '', place)];
  });
  return [...takenAway, ...changed];
};

interface OwnedPair {
  /** The ID of the resource. */
  readonly id: string;
  readonly pair: NvPair;
}

const pairsOf = (configuration: Configuration | undefined): ReadonlyMap<string, OwnedPair> =>
  new Map(
    [...primitivesOf(configuration?.resources ?? [])].flatMap(([id, { instanceAttributes }]) =>
      instanceAttributes.flatMap(({ pairs }) => pairs.map((pair) => [`${id} ${pair.name}`, { id, pair }] as const)),
    ),
  );

const wouldBeLost = (id: string, name: string, place: Place): Diagnostic =>
  fault('plan/secret-would-be-lost', {
    message: `${name} of ${id} is a cibsecret, which is not stored in the CIB. With this file, it would be readable in the CIB.`,
    remedy: `To keep it secret, write ${name}: ${CIBSECRET}. To move it to the CIB, type on a node: cibsecret unstash ${id} ${name}`,
    hides: [name],
    place,
  });

/** If the whole resource is removed, nobody needs its secret. */
const wouldBeTakenAway = (id: string, name: string, place: Place): Diagnostic =>
  fault('plan/secret-would-be-lost', {
    message: `${name} of ${id} is a cibsecret in the cluster, but the file has no ${name} for it.`,
    remedy: `To keep it, add ${name}: ${CIBSECRET} to its params. To delete it, type on a node: cibsecret delete ${id} ${name}`,
    place,
  });

const notStashed = (id: string, name: string, place: Place): Diagnostic =>
  fault('plan/secret-not-kept', {
    message: `${name} of ${id} must become a cibsecret, but its value is only in the CIB.`,
    remedy: `To convert it, type on a node: cibsecret stash ${id} ${name}`,
    place,
  });

const notYetThere = (id: string, name: string, place: Place): Diagnostic =>
  warning('plan/secret-to-be-set', {
    message: `${id} cannot start yet, because its ${name} is a cibsecret that the nodes do not have.`,
    remedy: `After the apply, type on a node: cibsecret set ${id} ${name}`,
    place,
  });
