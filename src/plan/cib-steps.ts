/** The steps that change the CIB: a seed on every node, or commits to the active CIB. */

import type { ClusterConfig } from '../config/cluster-config.ts';
import { cibFile } from '../facts/cib.ts';
import { cib, node, xmlId } from '../formats/cib/build.ts';
import { printCib, withoutSource } from '../formats/cib/cib-xml.ts';
import { type CibEdit, editCib, editConfiguration, idsIn } from '../formats/cib/edit/edit-cib.ts';
import type { AttributeSet } from '../formats/cib/model/attributes.ts';
import type { Cib, Configuration } from '../formats/cib/model/cib.ts';
import type { Resource } from '../formats/cib/model/resources.ts';
import type { XmlElement } from '../formats/xml/element.ts';
import { awaitDevicesStep } from '../subjects/fencing/device-steps.ts';
import type { Unadvised } from './agents/advise.ts';
import { devicesPut, fencingSwitch, watchdogEdits, watchdogOff } from './fencing-order.ts';
import { fenceDevicesOf } from './impact/fence-devices.ts';
import { primitivesOf } from './impact/parts.ts';
import { configurationDigest, nodesPut } from './live-cib.ts';
import { freshNodeIds } from './node-ids.ts';
import { seedCib, seedSchema } from './seed-cib.ts';
import type { Step } from './step.ts';

/** @param there names of the reachable nodes. */
export const seedSteps = (
  config: ClusterConfig,
  desired: Configuration,
  there: ReadonlySet<string>,
  unadvised: readonly Unadvised[],
): readonly Step[] => {
  const content = seedCib(desired);
  const advice = unadvised.length === 0 ? {} : { advise: unadvised };
  const trial = trialCib(config, desired);
  return config.nodes
    .filter(({ name }) => there.has(name))
    .flatMap(({ name: node }): readonly Step[] => [
      {
        id: `${node}/verify`,
        node,
        wave: 'stage',
        title: 'let Pacemaker check the CIB',
        action: { kind: 'verify', cib: trial, ...advice },
        origin: config.place,
      },
      {
        id: `${node}/seed`,
        node,
        wave: 'files',
        title: 'write the CIB before the first start',
        action: { kind: 'write', path: cibFile, content, mode: 0o600, owner: 'hacluster:haclient', ...advice },
        origin: config.place,
      },
    ]);
};

/** Longer than any usual stop of a resource. */
const stopTimeoutMs = 180_000;

/** Removed resources are stopped with a separate commit, and the apply waits for it. Fencing is switched off first and on last. The rest is one commit. */
export const commitSteps = (
  config: ClusterConfig,
  node: string,
  live: Configuration,
  edits: readonly CibEdit[],
): readonly Step[] => {
  const withoutWatchdogs = watchdogOff(live, edits);
  if (withoutWatchdogs !== undefined) {
    const { first, rest } = withoutWatchdogs;
    const off: Step = commitStep(config, node, {
      ...{ id: 'cluster/watchdogs off', wave: 'stop', on: live, edits: first },
      title: 'switch off watchdog fencing before sbd stops',
    });
    return [off, ...(rest.length === 0 ? [] : commitSteps(config, node, editConfiguration(live, first), rest))];
  }
  const fencing = fencingSwitch(live, edits);
  if (fencing === undefined) {
    const devices = devicesPut(edits);
    const commits = plainCommits(config, node, live, edits);
    return devices.length === 0 ? commits : [...commits, awaitDevicesStep(config, node, devices)];
  }
  const switched = (on: Configuration): Step =>
    commitStep(config, node, {
      ...{ id: 'cluster/fencing', wave: 'configure', on, edits: [fencing.edit] },
      title: `switch fencing ${fencing.to}`,
    });
  const rest = edits.filter((edit) => edit !== fencing.edit);
  if (fencing.to === 'off') {
    const after = editConfiguration(live, [fencing.edit]);
    return [switched(live), ...(rest.length === 0 ? [] : commitSteps(config, node, after, rest))];
  }
  const after = editConfiguration(live, rest);
  const devices = fenceDevicesOf(after).map(({ id }) => id);
  return [
    ...(rest.length === 0 ? [] : plainCommits(config, node, live, rest)),
    ...(devices.length === 0 ? [] : [awaitDevicesStep(config, node, devices)]),
    switched(after),
  ];
};

const plainCommits = (
  config: ClusterConfig,
  node: string,
  live: Configuration,
  edits: readonly CibEdit[],
): readonly Step[] => {
  const first = stopFirst(live, edits);
  const commit = (id: string, title: string, on: Configuration, made: readonly CibEdit[]): Step =>
    commitStep(config, node, { id, wave: 'configure', title, on, edits: made });
  if (first === undefined) return [commit('cluster/commit', 'change the CIB in one step', live, edits)];
  const names = first.resources.join(', ');
  return [
    ...(first.edits.length === 0 ? [] : [commit('cluster/stop removed', `stop ${names}`, live, first.edits)]),
    {
      node,
      wave: 'configure',
      origin: config.place,
      id: 'cluster/await stopped',
      title: `wait until ${names} ${first.resources.length === 1 ? 'has' : 'have'} stopped`,
      action: { kind: 'await-stopped', resources: first.primitives, timeoutMs: stopTimeoutMs },
    },
    commit(
      'cluster/commit',
      `change the CIB in one step: delete ${names}`,
      editConfiguration(live, first.edits),
      edits,
    ),
  ];
};

interface CommitWish extends Pick<Step, 'id' | 'wave' | 'title'> {
  /** The configuration before the commit. */
  readonly on: Configuration;
  readonly edits: readonly CibEdit[];
}

/** @param node the node that makes the commit. */
export const commitStep = (config: ClusterConfig, node: string, { id, wave, title, on, edits }: CommitWish): Step => ({
  id,
  node,
  wave,
  title,
  action: { kind: 'commit', basis: configurationDigest(on, nodesPut(edits)), edits: edits.map(plainEdit) },
  risk: 'cluster',
  origin: config.place,
});

/** Leaves out unchanged text, because the commit finds it in the CIB. */
const plainEdit = (edit: CibEdit): CibEdit => {
  if (edit.kind === 'put') return { ...edit, object: withoutSource(edit.object) };
  return edit.kind === 'put-set' ? { ...edit, set: withoutSource(edit.set) } : edit;
};

/**
 * Returns the seed with its nodes online, to test it with Pacemaker before it is written. Without an online node, Pacemaker would not check
 * operations.
 */
const trialCib = (config: ClusterConfig, desired: Configuration): string => {
  const given = new Map(desired.nodes.map((each) => [each.uname, each]));
  const nodes = [...freshNodeIds(config)].map(([uname, id]) => ({
    ...node({ id: String(id), uname }),
    ...given.get(uname),
  }));
  const others = desired.nodes.filter(({ uname = '' }) => !config.nodes.some(({ name }) => name === uname));
  const seed = cib(editConfiguration({ ...desired, nodes: [...nodes, ...others] }, watchdogEdits(desired)), seedSchema);
  return `${printCib({ ...seed, status: statusOf(nodes.map(({ id = '', uname = '' }) => ({ id, uname }))) })}\n`;
};

/** Returns a status with all nodes online, which every version can read. */
const statusOf = (nodes: readonly { readonly id: string; readonly uname: string }[]): XmlElement =>
  element(
    'status',
    {},
    nodes.map(({ id, uname }) =>
      element('node_state', { id, uname, in_ccm: 'true', crmd: 'online', join: 'member', expected: 'member' }, []),
    ),
  );

const element = (
  name: string,
  attributes: Readonly<Record<string, string>>,
  children: readonly XmlElement[],
): XmlElement => ({
  kind: 'element',
  name,
  attributes: Object.entries(attributes).map(([key, value]) => ({ name: key, value })),
  children,
});

interface StopFirst {
  /** Empty if all of them already have to stop. */
  readonly edits: readonly CibEdit[];
  /** IDs of the primitives to wait for. */
  readonly primitives: readonly string[];
  /** IDs of the removed primitives, groups and clones. */
  readonly resources: readonly string[];
}

/** Returns undefined if no removed object can run. */
const stopFirst = (live: Configuration, edits: readonly CibEdit[]): StopFirst | undefined => {
  const ids = new Set(
    edits.flatMap((edit) => (edit.kind === 'remove' && edit.section === 'resources' ? [edit.id] : [])),
  );
  // A primitive that moves into or out of a group continues to run.
  const held = new Set(edits.flatMap((edit) => (edit.kind === 'put' ? idsIn(edit.object) : [])));
  const going = live.resources.filter(
    (resource) =>
      resource.id !== undefined &&
      ids.has(resource.id) &&
      [...primitivesOf([resource]).keys()].some((each) => !held.has(each)),
  );
  const primitives = [...primitivesOf(going).keys()];
  if (primitives.length === 0) return undefined;
  return {
    edits: going.flatMap((resource): readonly CibEdit[] =>
      resource.kind === 'template' || isStopped(resource) ? [] : [{ kind: 'put', object: stopped(resource) }],
    ),
    primitives,
    resources: going.flatMap(({ id }) => id ?? []),
  };
};

type Running = Exclude<Resource, { kind: 'template' }>;

const role = 'target-role';

const isPlain = (set: AttributeSet): boolean => set.rules.length === 0 && set.idRef === undefined;

const isStopped = ({ metaAttributes }: Running): boolean =>
  metaAttributes.some(
    (set) => isPlain(set) && set.pairs.some((pair) => pair.name === role && pair.value === 'Stopped'),
  );

const stopped = <R extends Running>(resource: R): R => {
  const sets = resource.metaAttributes.map((set) => ({ ...set, pairs: set.pairs.filter(({ name }) => name !== role) }));
  const home = sets.findIndex(isPlain);
  const own = xmlId(resource.id ?? '', 'meta_attributes');
  const id = sets[home]?.id ?? own;
  const pair = { kind: 'nvpair', id: xmlId(id, role), name: role, value: 'Stopped' } as const;
  const metaAttributes =
    home === -1
      ? [...sets, { kind: 'attribute-set' as const, id: own, rules: [], pairs: [pair] }]
      : sets.map((set, index) => (index === home ? { ...set, pairs: [...set.pairs, pair] } : set));
  return { ...resource, metaAttributes };
};

/** Returns the text of the CIB after a commit. The scheduler is asked about exactly this text. */
export const nextCib = (cib: Cib, edits: readonly CibEdit[]): string => printCib(editCib(nextVersion(cib), edits));

/** The CIB manager accepts a patch only if it increases the version. */
const nextVersion = (cib: Cib): Cib => ({ ...cib, epoch: String(Number(cib.epoch ?? '0') + 1), numUpdates: '0' });
