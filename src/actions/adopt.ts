/** `relais adopt`: a stack that Docker runs on one node goes to the cluster, with its data. It is no part of an apply, whose undo would lose new writes. */
import { command, script, withTimeout } from '../command/command.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { type Diagnostic, fault, warning } from '../diagnostic/diagnostic.ts';
import type { Host } from '../hosts/host.ts';
import { printableLine } from '../hosts/printable.ts';
import { runCommands, runStepOn } from '../hosts/run-commands.ts';
import { type Report, stream } from '../progress/progress.ts';
import { untilFailure } from '../progress/run-step.ts';
import { adoptProgram } from '../subjects/compose/compose-schema.ts';
import { lookAtDocker, readDockerSeen, removeMark } from '../subjects/compose/in-docker.ts';
import type { ActionContext } from './action-context.ts';
import { stackNamed } from './containers.ts';
import { lockReached } from './lock-nodes.ts';
import { hostFault, openHosts } from './open-hosts.ts';

export interface AdoptOptions {
  /** A site, or the name of a stack. */
  readonly named: string;
  /** Is asked after the rehearsal. */
  readonly agrees: (stack: string, rehearsal: Rehearsal) => Promise<boolean>;
}

export interface Rehearsal {
  readonly pauseS: number;
  /** A warning that the trial has failed, and is repeated in the pause. */
  readonly untried?: Diagnostic | undefined;
}

export type Adopted = 'adopted' | 'unchanged' | 'declined' | readonly Diagnostic[];

const longestMs = 12 * 3_600_000;

/** @throws HostError if a node is lost. It finishes the switch by itself. */
export const adoptStack = async (
  config: ClusterConfig,
  { named, agrees }: AdoptOptions,
  context: ActionContext,
): Promise<Adopted> => {
  const stack = stackNamed(config, named);
  if ('code' in stack) return [stack];
  const { name, server } = stack;
  const { replaces, service = '' } = server?.compose?.front ?? {};
  if (replaces === undefined) return [noProject(name, 'has no replaces: under compose')];
  await using open = await openHosts(config, context);
  if (open.failures.length > 0) return open.failures.map((error) => hostFault(error, config.nodes));
  const lock = await lockReached(open.hosts, config, { doing: 'adopt', waitMs: 0 }, context);
  if (!('release' in lock)) return [lock];
  await using _ = { [Symbol.asyncDispose]: lock.release };
  const nodes = await Promise.all(
    [...open.hosts.values()].map(async (host) => {
      const { stdout } = await host.run(withTimeout(script(lookAtDocker, name, replaces), 60_000));
      return { host, ...readDockerSeen(stdout) };
    }),
  );
  if (!nodes.every(({ isKnown }) => isKnown)) return [notApplied(name)];
  const follow = <T>(work: (report: Report) => Promise<T>) =>
    context.follow(stream((report) => untilFailure(() => work(report))));
  const step = (report: Report, host: Host, title: string, words: ReturnType<typeof command>, outcome: string) =>
    runStepOn(host, report, title, (onLine) =>
      runCommands(host, [withTimeout(words, longestMs)], { signal: context.signal, onLine }, ({ stderr }) =>
        notAdopted(name, host.name, stderr, outcome),
      ),
    );
  const isAdopted = nodes.some(({ mark }) => mark === 'adopted');
  const waiting = nodes.filter(({ mark }) => mark === 'docker');
  if (isAdopted && waiting.length === 0) return 'unchanged';
  const holder = isAdopted ? undefined : waiting.find(({ project }) => project !== 'absent')?.host;
  if (!isAdopted && holder === undefined)
    return [noProject(name, `does not wait for containers of ${replaces} on any node`)];
  const asBefore = 'Docker serves as before, with all its data.';
  if (holder !== undefined) {
    const rehearse = command(
      adoptProgram,
      'rehearse',
      name,
      service,
      ...(server?.compose?.stack?.hasServer ? ['own-server'] : []),
    );
    const output = await follow((report) =>
      step(report, holder, 'rehearse it, while Docker serves', rehearse, asBefore),
    );
    if (typeof output !== 'string') return output;
    if (!(await agrees(name, readRehearsal(name, holder.name, output)))) return 'declined';
  }
  return await follow(async (report) => {
    if (holder !== undefined) await step(report, holder, `move ${name} out of Docker`, switchOver(name), asBefore);
    const late = 'Its data are in the cluster now.';
    for (const { host } of waiting.filter((each) => each.host !== holder))
      await step(report, host, `let this node take ${name} over`, removeMark(name), late);
    const wait = command('/usr/local/lib/relais/stack', 'await', name);
    if (holder !== undefined)
      await step(report, holder, 'wait for its page', wait, `${late} To see why: relais logs ${name}.`);
    return 'adopted' as const;
  });
};

const readRehearsal = (name: string, host: string, output: string): Rehearsal => {
  const [, failure] = /^tries the containers[^\n]*\n(.*)^untried$/ms.exec(output) ?? [];
  return {
    pauseS: Number(/^pause (\d+)$/m.exec(output)?.[1]),
    untried:
      failure === undefined
        ? undefined
        : warning('containers/untried', {
            host,
            message: `The trial of ${name} has failed, perhaps only because its server was writing while its files were copied.`,
            detail: lastLines(failure),
            remedy: 'The trial is repeated while visitors wait. If it fails again, Docker serves as before.',
          }),
  };
};

/** As a unit, it continues without the login. However it ends, `back` runs afterwards. */
const switchOver = (name: string) =>
  command(
    ...(['systemd-run', '--quiet', '--collect', '--wait', '--pipe', `--unit=relais-adopt-${name}`] as const),
    ...[`--property=ExecStopPost=${adoptProgram} back ${name}`, adoptProgram, 'switch', name],
  );

const noProject = (name: string, why: string): Diagnostic =>
  fault('containers/nothing-to-adopt', {
    message: `The stack ${name} ${why}.`,
    remedy:
      'This command is for a stack that Docker ran before its first apply: docs/containers.md, “A stack that runs already”.',
  });

const notApplied = (name: string): Diagnostic =>
  fault('containers/not-applied', {
    message: `Not all nodes know the stack ${name}.`,
    remedy: 'Type first: relais apply. Docker keeps serving during that.',
  });

const notAdopted = (name: string, host: string, output: string, outcome: string): Diagnostic =>
  fault('containers/not-adopted', {
    host,
    message: `The adoption of ${name} has failed. ${outcome}`,
    detail: lastLines(output),
    remedy: `Correct the cause, and type again: relais adopt ${name}`,
  });

const lastLines = (output: string): string =>
  output
    .trim()
    .split('\n')
    .slice(-10)
    .map((line) => printableLine(line, 400))
    .join('\n');
