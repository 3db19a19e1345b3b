/**
 * Replaces TLS keys by which machines know each other. All machines first trust the new keys, then use them, then stop trusting the old ones. So any two
 * of them can connect at any moment, also after a reboot, and a change that is cut off leaves nothing to repair.
 */
import { type Command, script } from '../command/command.ts';
import { programText } from '../command/program-text.ts';
import type { Place } from '../diagnostic/diagnostic.ts';
import type { Change } from './element-kind.ts';
import type { Step } from './step.ts';

export interface KeysToReplace {
  /** For people: `the key of the database`. */
  readonly title: string;
  readonly origin: Place;
  readonly folder: string;
  /** The file in it with the certificates that are trusted. */
  readonly trusted: string;
  /** Runs on the first machine, and fills the folder that it is given. */
  readonly make: (folder: string) => Command;
  /** They change one after the other. */
  readonly machines: readonly KeyHolder[];
  /** Runs on each machine at the end of each phase, until all are connected again. */
  readonly awaitLinks?: Command;
  /** Completes the plan's "the cluster:". */
  readonly effect: string;
}

interface KeyHolder {
  readonly node: string;
  /** The new files that it gets. */
  readonly files: readonly string[];
  /** Make its programs read the keys again. */
  readonly reload: readonly Command[];
}

export const replaceKeysProgram = programText(import.meta.url, './replace-keys.sh');

const phases = [
  { phase: 'trust', wave: 'trust-keys', verb: 'trust the successor of' },
  { phase: 'use', wave: 'use-keys', verb: 'change to the successor of' },
  { phase: 'drop', wave: 'drop-keys', verb: 'stop trusting the predecessor of' },
] as const;

export const replaceKeys = (keys: KeysToReplace): Change => {
  const { title, origin, folder, trusted, machines, awaitLinks, effect } = keys;
  const phaseSteps = phases.flatMap(({ phase, wave, verb }): readonly Step[] => {
    const step = (node: string, id: string, text: string, commands: readonly Command[]): Step => ({
      id: `${node}/${folder} ${id}`,
      node,
      wave,
      title: text,
      action: { kind: 'run', commands },
      serviceImpact: { of: 'cluster', effect: 'unnoticed', says: effect, where: 'everywhere' },
      origin,
    });
    const change = script(replaceKeysProgram, phase, folder, trusted);
    // A restart sends the visitors to a node that is done. Going back and forth, that node comes last in the next phase.
    const inOrder = phase === 'use' ? machines.toReversed() : machines;
    return [
      ...inOrder.map(({ node, reload }) => step(node, phase, `${verb} ${title}`, [change, ...reload])),
      ...(awaitLinks === undefined
        ? []
        : machines.map(({ node }) => step(node, `${phase} links`, 'wait until the copies continue', [awaitLinks]))),
    ];
  });
  return {
    difference: { node: 'cluster', change: 'change', title: `${title}: a new one`, origin },
    steps: [...handOutSteps(keys), ...phaseSteps],
  };
};

const handOutSteps = ({ title, origin, folder, make, machines }: KeysToReplace): readonly Step[] => {
  const [first, ...others] = machines;
  if (first === undefined) return [];
  const { node } = first;
  const next = `${folder}/next`;
  // An earlier change may have been cut off, and PostgreSQL's keys are only made where they are missing.
  const clear = script('rm -rf -- "$1"', next);
  const about = { node, wave: 'shared', origin } as const;
  return [
    {
      ...about,
      id: `${node}/${next}`,
      title: `create the successor of ${title}`,
      action: { kind: 'run', commands: [clear, make(next)] },
    },
    ...others.map(
      ({ node: to, files }): Step => ({
        ...about,
        id: `${node}/${next} to ${to}`,
        title: `copy it to ${to}`,
        action: { kind: 'share', folder: next, files, to: [to] },
      }),
    ),
  ];
};
