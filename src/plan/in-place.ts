/**
 * Changes resources in place if only their definition changes, but not the unit or address that they run.
 *
 * Pacemaker restarts a resource if its agent has changed, or a parameter that cannot be reloaded, and does so on all nodes at once. This must not happen
 * because of a new version of relais. So the change is made in maintenance mode, and the history of these resources is deleted. Pacemaker then probes
 * them with the new definition, and finds them running.
 */
import { script, withTimeout } from '../command/command.ts';
import { isAddressAgent } from '../config/address-id.ts';
import { type CibEdit, editConfiguration, sectionOf } from '../formats/cib/edit/edit-cib.ts';
import type { Configuration } from '../formats/cib/model/cib.ts';
import type { Primitive, Resource } from '../formats/cib/model/resources.ts';
import { commitStep } from './cib-steps.ts';
import type { Comparison } from './compare.ts';
import { primitivesOf } from './impact/parts.ts';
import type { LiveCib } from './live-cib.ts';
import { maintenanceModeIn, maintenanceOffStep, maintenanceOnStep } from './maintenance-mode.ts';
import type { Step } from './step.ts';

/** Parameters that all versions of relais's agents can reload. Pacemaker uses the metadata from the start of the resource. */
const reloadable: ReadonlySet<string> = new Set(['pages', 'expected', 'listens', 'timeout', 'more']);

const parametersOf = ({ instanceAttributes }: Primitive): ReadonlyMap<string, string> =>
  new Map(instanceAttributes.flatMap(({ pairs }) => pairs.map(({ name = '', value = '' }) => [name, value] as const)));

/** Returns the unit or address that a primitive runs, with any agent. Undefined if unknown. */
const whatRuns = (primitive: Primitive): string | undefined => {
  const { class: of, provider, type = '' } = primitive;
  const parameters = parametersOf(primitive);
  if (of === 'systemd') return `unit ${type.replace(/\.service$/, '')}`;
  if (of !== 'ocf') return undefined;
  if (provider === 'relais' && parameters.has('unit'))
    return `unit ${parameters.get('unit')?.replace(/\.service$/, '')}`;
  return isAddressAgent(type) || (provider === 'relais' && parameters.has('ip'))
    ? `address ${['ip', 'cidr_netmask', 'nic'].map((name) => parameters.get(name) ?? '').join('/')}`
    : undefined;
};

/** Returns the values that Pacemaker compares with those at the start of the resource. */
const startedWith = (primitive: Primitive): string =>
  JSON.stringify([
    ...[primitive.class, primitive.provider, primitive.type],
    ...[...parametersOf(primitive)].filter(([name]) => !reloadable.has(name)).toSorted(),
  ]);

/** Returns the IDs of primitives that would be restarted without need. @param owned IDs of relais's objects, by section of the CIB. */
export const describedAnew = (
  live: Configuration,
  next: Configuration,
  owned: ReadonlySet<string>,
): readonly string[] => {
  const after = primitivesOf(next.resources);
  const ours = live.resources.filter(({ id }) => id !== undefined && owned.has(id));
  return [...primitivesOf(ours)].flatMap(([id, before]) => {
    const now = after.get(id);
    const stays = now !== undefined && whatRuns(before) !== undefined && whatRuns(before) === whatRuns(now);
    return stays && startedWith(before) !== startedWith(now) ? [id] : [];
  });
};

/** Pacemaker deletes the history of each resource, and probes the nodes: crm_resource(8), --refresh. */
const askAgain = `for resource; do crm_resource --refresh --resource "$resource" || exit; done`;

/** The ID of the step that changes them. */
export const inPlaceId = 'cluster/in place';

interface InPlace {
  /** Empty if no resource is changed in place. */
  readonly steps: readonly Step[];
  /** The remaining edits, and the configuration after these steps. */
  readonly rest: readonly CibEdit[];
  readonly after: Configuration;
}

/** @param before the active configuration. @param owned IDs of relais's objects. */
export const inPlaceSteps = (
  { config, observed, there }: Pick<Comparison, 'config' | 'observed' | 'there'>,
  { node, state }: Pick<LiveCib, 'node' | 'state'>,
  { before, edits, owned }: { before: Configuration; edits: readonly CibEdit[]; owned: ReadonlySet<string> },
): InPlace => {
  const ids = state === 'running' ? describedAnew(before, editConfiguration(before, edits), owned) : [];
  if (ids.length === 0) return { steps: [], rest: edits, after: before };
  const isAbout = (edit: CibEdit): boolean =>
    edit.kind === 'put' &&
    sectionOf(edit.object) === 'resources' &&
    [...primitivesOf([edit.object as Resource]).keys()].some((id) => ids.includes(id));
  const first = edits.filter(isAbout);
  const seen = observed.get(node);
  const mode = maintenanceModeIn(seen?.cib ?? '') === 'true' ? 'keep' : 'take-away';
  const names = ids.join(', ');
  const about = { node, wave: 'maintenance-on', origin: config.place } as const;
  return {
    steps: [
      ...(mode === 'keep' || seen?.held ? [] : [maintenanceOnStep(config, node)]),
      commitStep(config, node, {
        ...{ id: inPlaceId, wave: about.wave, on: before, edits: first },
        title: `change the description of ${names} in Pacemaker while they keep running`,
      }),
      {
        ...about,
        id: 'cluster/ask again',
        title: `let Pacemaker check again where ${names} run`,
        action: { kind: 'run', commands: [withTimeout(script(askAgain, ...ids), 120_000)] },
        risk: 'cluster',
      },
      maintenanceOffStep(config, there, mode),
    ],
    rest: edits.filter((edit) => !isAbout(edit)),
    after: editConfiguration(before, first),
  };
};
