/** Rules about `fencing:`. */
import type { Rule } from '../../config/draft.ts';
import { shown } from '../../config/grammar/grammar.ts';
import { valueAt } from '../../config/yaml-path.ts';
import { type Diagnostic, fault, note, warning } from '../../diagnostic/diagnostic.ts';
import { nearest } from '../../diagnostic/nearest.ts';
import { fencingWords } from '../../pacemaker/settings.ts';
import { gradeOf, tieOf } from '../../plan/impact/fencing-grade.ts';
import { fenceDevicesIn } from './devices-in-file.ts';

/** The file must define fencing, with `fencing` or with properties and resources of Pacemaker. */
export const givenFencing: Rule = (_draft, yaml) => {
  const value = yaml.value as Readonly<Record<string, unknown>>;
  if (typeof value !== 'object' || value === null || 'fencing' in value || fencingWords(value)) return [];
  // A misspelt key is already reported.
  if (Object.keys(value).some((key) => nearest(key, ['fencing']) !== undefined)) return [];
  return [
    fault('config/missing', {
      place: yaml.keyPlace([]),
      message: 'The file has no “fencing”, which is required.',
      remedy: 'Add it, for example: fencing: none',
    }),
  ];
};

/** `fencing: none` is valid, but the risk is reported. */
export const withoutFencing: Rule = (draft, yaml) => {
  const { nodes, isSound } = draft;
  if (nodes.length < 2 || !isSound(['fencing']) || valueAt(yaml.value, ['fencing']) !== 'none') return [];
  const { grade, means, better = '' } = gradeOf({ fenced: 'not all', watchdog: 'off', tie: tieOf(draft, yaml) });
  const say = grade === 'D' ? warning : note;
  return [
    say('config/no-fencing', {
      place: yaml.keyPlace(['fencing']),
      message: `Without fencing, this cluster has grade ${grade}: ${means}.`,
      remedy: better,
    }),
  ];
};

/** sbd(8): without a quorum device, each of two nodes resets itself as soon as it loses the other one. */
export const watchdogHasArbiter: Rule = (draft, yaml) => {
  if (valueAt(yaml.value, ['fencing']) !== 'watchdog' || tieOf(draft, yaml) === 'broken') return [];
  return [
    fault('config/watchdog-without-arbiter', {
      place: yaml.valuePlace(['fencing']),
      message:
        'Two nodes with watchdogs need an arbiter. Without it, neither node knows which one is cut off, and both would reset themselves.',
      remedy: 'Add any third machine, for example arbiter: 192.0.2.53.',
    }),
  ];
};

/** Devices must be for nodes of this cluster, and the IDs of their resources must be unique. */
export const fenceDevices: Rule = ({ nodes, isSound }, yaml) => {
  const value = valueAt(yaml.value, ['fencing']);
  if (!isSound(['fencing']) || typeof value !== 'object' || value === null || nodes.length === 0) return [];
  const names = nodes.map(({ name }) => name);
  return fenceDevicesIn(value).flatMap(({ id, targets, path, value: given }): readonly Diagnostic[] => [
    ...[...targets.keys()]
      .filter((name) => !names.includes(name))
      .map((name) => {
        const meant = nearest(name, names);
        const at = given.nodes === undefined ? path.slice(0, 2) : [...path, 'nodes'];
        return fault('config/unknown-node', {
          place: yaml.keyPlace(at),
          message: `${shown(name)} is not a node of this cluster.${meant === undefined ? '' : ` Did you mean “${meant}”?`}`,
          remedy:
            meant !== undefined
              ? `Write ${meant}.`
              : given.nodes === undefined
                ? `Use one of ${names.join(', ')}. Or, for a device of several nodes, add nodes: [${names.join(', ')}].`
                : `Use one of ${names.join(', ')}.`,
        });
      }),
    ...(valueAt(yaml.value, ['resources', id]) === undefined
      ? []
      : [
          fault('services/id-twice', {
            place: yaml.keyPlace(['resources', id]),
            message: `A device under fencing already has the id ${id}.`,
            remedy: 'Change the name of this one, or remove it.',
          }),
        ]),
  ]);
};
