/** Tells what people have set up on a server from what the machine has for itself. */
import { type Diagnostic, note, warning } from '../../diagnostic/diagnostic.ts';
import { ofMachine } from '../../facts/setup/of-machine.ts';
import { askOrigin, isAmong, type Origin } from '../../facts/setup/origin.ts';
import { firstOf } from '../../facts/setup/setup.ts';
import type { Host } from '../../hosts/host.ts';
import { StepFailed } from '../../progress/run-step.ts';
import type { RunningServer } from './server.ts';
import { stepFailed } from './steps.ts';

/** Returns the files in /etc that people changed or added, and that a second machine needs, too. */
export const ownFiles = ({ configuration: { changed, added } }: RunningServer): readonly string[] =>
  [...changed, ...added.map(({ file }) => file)].filter((file) => !ofMachine.test(file)).toSorted();

/** @param shared service addresses. @returns the text for `readOrigin`. @throws StepFailed */
export const findOrigin = async (
  { host, server }: { readonly host: Host; readonly server: RunningServer },
  shared: readonly string[],
  signal: AbortSignal,
): Promise<string> => {
  const jobs = server.jobs.flatMap((job) => (job.package === undefined ? job.file : []));
  const files = [...new Set([...ownFiles(server), ...jobs])];
  const { exitCode, stdout, stderr } = await host.run(askOrigin({ files, shared }), { signal });
  if (exitCode !== 0) throw new StepFailed(stepFailed(host.name, 'find what belongs to the machine', stderr));
  return stdout;
};

/** The server as another machine should be. */
export const withoutOwn = (server: RunningServer, { machine, bound }: Origin): RunningServer => {
  const { packages, configuration, units, folders } = server;
  const isCopied = (name: string): boolean => !isAmong(machine, name) && !bound.includes(name);
  const copied = <T extends { readonly file: string }>(all: readonly T[]) => all.filter(({ file }) => isCopied(file));
  return {
    ...server,
    packages: { ...packages, installed: packages.installed.filter(isCopied), chosen: packages.chosen.filter(isCopied) },
    configuration: {
      ...configuration,
      changed: configuration.changed.filter(isCopied),
      added: copied(configuration.added),
      links: copied(configuration.links),
    },
    units: { ...units, added: copied(units.added) },
    folders: { ...folders, folders: folders.folders.filter(({ path }) => isCopied(path)) },
    ...{ jobs: copied(server.jobs), possibleJobs: copied(server.possibleJobs) },
  };
};

/** Those that the other machine does not have by itself. */
export const lackedOf = ({ machine }: Origin, other: RunningServer): readonly string[] => {
  const there = new Set([...other.packages.installed, ...ownFiles(other)]);
  return machine.filter((name) => !there.has(name));
};

/** Names what a copy has left out. */
export const leftWithMachine = (
  source: string,
  target: string,
  { machine, bound }: Pick<Origin, 'machine' | 'bound'>,
): readonly Diagnostic[] => [
  ...(machine.length === 0
    ? []
    : [
        note('level/of-machine', {
          host: target,
          message: `${target} does not get what belongs to the machine ${source}, or came with its image: ${firstOf(machine, 60)}.`,
          remedy: `If a site needs one of these, type when both are in the cluster: relais level --from ${source} --only NAME`,
        }),
      ]),
  ...(bound.length === 0
    ? []
    : [
        warning('level/own-address', {
          host: target,
          message: `${target} does not get these files, because they bind to the address of one machine: ${firstOf(bound, 30)}.`,
          remedy: `Write them on ${target} as on ${source}, with the address of ${target}.`,
        }),
      ]),
];
