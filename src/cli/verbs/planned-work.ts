/** `relais move`, `standby`, `resume`, `reboot`, `maintenance`: planned work on a running cluster. */
import { Argument, type Command, Option } from 'commander';
import type { AskedWork } from '../../actions/planned-work/check-work.ts';
import { answerPrograms } from '../answer-programs.ts';
import type { CliContext } from '../cli-context.ts';
import { dryRunHelp, readSeconds } from '../options.ts';
import type { WorkOptions } from '../run-planned-work.ts';
import type { Verb } from '../verb.ts';

const fileArgument = ['[file]', 'the file; - is standard input', 'relais.yaml'] as const;

const withOptions = (command: Command): Command =>
  command
    .addOption(new Option('--output <format>', 'output format').choices(['text', 'json']).default('text'))
    .option('--wait <seconds>', 'how long to wait for another admin’s apply to end', readSeconds)
    .option('--dry-run', dryRunHelp)
    .option('-y, --yes', 'do not ask before a short interruption of a service');

const run = async (asked: AskedWork, file: string, options: WorkOptions, cliContext: CliContext): Promise<void> => {
  const { runPlannedWork } = await import('../run-planned-work.ts');
  await answerPrograms({ format: 'relais.work/1', output: options.output }, cliContext, (heard) =>
    runPlannedWork(asked, file, options, heard),
  );
};

/** Tells a file from a node: a file has a folder or an extension, or is standard input. */
const isFile = (word: string): boolean => word === '-' || word.includes('/') || /\.ya?ml$/.test(word);

export const move: Verb = (program, cliContext) => {
  withOptions(
    program
      .command('move')
      .summary('move a service to another node')
      .description(
        'Shows the effect on the services, moves the address with everything behind it, and reports how long visitors waited.',
      )
      .argument('[service]', 'name of the service; not needed if the file has only one')
      .argument('[node]', 'target node; default: another node that is ready')
      .argument(...fileArgument),
  ).action(async (first: string | undefined, second: string | undefined, last: string, options: WorkOptions) => {
    const words = [first, second].filter((word) => word !== undefined);
    const [service, node] = words.filter((word) => !isFile(word));
    await run({ kind: 'move', service, node }, words.find(isFile) ?? last, options, cliContext);
  });
};

const ofNode =
  (kind: 'standby' | 'resume' | 'reboot', summary: string, description: string): Verb =>
  (program, cliContext) => {
    withOptions(
      program
        .command(kind)
        .summary(summary)
        .description(description)
        .argument('<node>', 'name of the node')
        .argument(...fileArgument),
    ).action((node: string, file: string, options: WorkOptions) => run({ kind, node }, file, options, cliContext));
  };

export const standby = ofNode(
  'standby',
  'move all services away from a node before maintenance',
  'The node stays in the cluster and serves nothing until relais resume. Refused if no other node can take over.',
);

export const resume = ofNode(
  'resume',
  'let a node serve again after standby',
  'Ends standby and maintenance of the node. Services that prefer this node return when it is ready.',
);

export const reboot = ofNode(
  'reboot',
  'reboot a node while the others serve',
  'Moves all services away, reboots the node, and waits until it is healthy and back in the cluster. Refused if no other node can take over.',
);

export const maintenance: Verb = (program, cliContext) => {
  withOptions(
    program
      .command('maintenance')
      .summary('switch Pacemaker’s maintenance mode on or off')
      .description(
        'In maintenance mode Pacemaker starts, stops and moves nothing, even after a failure. Use it for work on the cluster itself.',
      )
      .addArgument(new Argument('<mode>', 'on or off').choices(['on', 'off']))
      .argument(...fileArgument),
  ).action((mode: 'on' | 'off', file: string, options: WorkOptions) =>
    run({ kind: 'maintenance', mode }, file, options, cliContext),
  );
};
