/** The programs of relais on a node import and call each other, so one step replaces them all. */
import { type Command, command, withStdin, withTimeout } from '../command/command.ts';
import { programText } from '../command/program-text.ts';
import type { Step } from './step.ts';

const programsFolder = '/usr/local/lib/relais';

const program = programText(import.meta.url, './switch-programs.py');

export interface ProgramFile {
  /** Below the folder. */
  readonly name: string;
  readonly mode: number;
  readonly text: string;
}

export const switchPrograms = (folder: string, files: readonly ProgramFile[]): Command => ({
  ...withTimeout(withStdin(command('python3', '-I', '-c', program, folder), JSON.stringify(files)), 300_000),
  name: 'switch-programs',
});

/** That step takes the place of the first one that it replaces. A node without modules may have no Python. */
export const withProgramsTogether = (steps: readonly Step[]): readonly Step[] => {
  const writes = steps.filter((step) => fileOf(step) !== undefined);
  const groups = [...Map.groupBy(writes, ({ node }) => node).values()].filter(
    (group) => group.length > 1 && group.some((step) => fileOf(step)?.name.endsWith('.py')),
  );
  const groupOf = new Map(groups.flatMap((group) => group.map((step) => [step, group] as const)));
  return steps.flatMap((step) => {
    const group = groupOf.get(step);
    if (group === undefined) return step;
    return group[0] === step ? together(step, group) : [];
  });
};

const fileOf = ({ wave, action, risk, serviceImpact }: Step): ProgramFile | undefined => {
  if (wave !== 'files' || action.kind !== 'write' || (risk ?? serviceImpact ?? action.keepAs) !== undefined)
    return undefined;
  const { path, content: text, mode, owner } = action;
  return path.startsWith(`${programsFolder}/`) && owner === 'root:root' && typeof text === 'string'
    ? { name: path.slice(programsFolder.length + 1), mode, text }
    : undefined;
};

const together = (first: Step, group: readonly Step[]): Step => {
  const files = group.flatMap((step) => fileOf(step) ?? []);
  return {
    ...first,
    id: `${first.node}/programs`,
    title: `write the programs in ${programsFolder}`,
    action: { kind: 'run', commands: [switchPrograms(programsFolder, files)] },
    backupTargets: files.map(({ name }) => ({ kind: 'path', path: `${programsFolder}/${name}` })),
  };
};
