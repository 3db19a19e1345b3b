/** Runs `relais init`: collects the answers from options and questions, and writes a first relais.yaml. */

import path from 'node:path';
import { disk } from '../actions/read-stacks.ts';
import { siteAsFound, withVirtualHosts } from '../actions/site-as-found.ts';
import { type TakenOver, takeOverSites } from '../actions/take-over-sites.ts';
import { riskWarnings } from '../actions/unaccepted-risks.ts';
import { writeFirstFile } from '../actions/write-first-file.ts';
import { seemApart } from '../config/door.ts';
import {
  faultsOfParts,
  type NewFile,
  type NewSite,
  printNewFile,
  printProgramUnit,
  programUnit,
} from '../config/new-file.ts';
import { readConfig } from '../config/read-config.ts';
import { type Diagnostic, fault } from '../diagnostic/diagnostic.ts';
import { type FirstLines, firstLines, type NewStack } from '../subjects/compose/first-lines.ts';
import { databaseLine } from '../subjects/database-engines.ts';
import type { Answers } from './ask-answers.ts';
import type { TakeOver } from './ask-served.ts';
import type { CliContext } from './cli-context.ts';
import { printDiagnostics } from './print-diagnostics.ts';

export interface InitFlags {
  readonly cluster?: string;
  readonly node?: readonly string[];
  readonly arbiter?: string;
  readonly fencing?: 'none' | 'watchdog';
  readonly address?: string;
  readonly site?: readonly string[];
  readonly unit?: string;
  readonly compose?: string | undefined;
  /** A node that already serves the sites. */
  readonly takeOver?: string;
  readonly prefer?: string;
  readonly failover?: string;
  readonly notify?: string;
  readonly force?: true;
  /** `-` is standard output. */
  readonly output: string;
}

export const runInit = async (flags: InitFlags, cliContext: CliContext): Promise<void> => {
  const known = answersOf(flags);
  if (flags.compose !== undefined) return await initStack(flags.compose, known, flags, cliContext);
  const faults = faultsOfOptions(known);
  if (faults.length > 0) return stop(2, faults, cliContext);
  let taken: TakenOver | undefined;
  const takeOver: TakeOver = async (node) => {
    const found = await takeOverSites(node, cliContext);
    if ('code' in found) return found;
    taken = found;
    const { beside: _, diagnostics: __, ...served } = found;
    return served;
  };
  const from = flags.takeOver === undefined ? undefined : known.nodes?.find(({ name }) => name === flags.takeOver);
  if (flags.takeOver !== undefined && (from === undefined || flags.output === '-'))
    return stop(2, [noSource(flags.takeOver)], cliContext);
  const served = from && (await takeOver(from));
  if (served !== undefined && 'code' in served) return stop(1, [served], cliContext);
  const answers = await completed({ ...known, ...served }, takeOver, cliContext);
  if (answers === undefined) return;
  const typed = withVirtualHosts(answers, path.dirname(path.resolve(cliContext.cwd, flags.output)));
  if ('code' in typed) return stop(1, [typed], cliContext);
  const whole = withSiteStacks(typed, flags, cliContext);
  if ('code' in whole) return stop(1, [whole], cliContext);
  const left = faultsOfParts(whole).map(withOption);
  if (left.length > 0) return stop(2, left, cliContext);
  await write(whole, taken, flags, cliContext);
};

const initStack = async (compose: string, known: Answers, flags: InitFlags, cliContext: CliContext): Promise<void> => {
  const lines = readFirstLines(compose, 'without a site', flags, cliContext);
  if ('code' in lines) return stop(1, [lines], cliContext);
  const composeLines = [...lines.ofService, ...lines.own];
  const faults = faultsOfOptions(known);
  if (faults.length > 0) return stop(2, faults, cliContext);
  const answers = await completed({ ...known, sites: [] }, (node) => takeOverSites(node, cliContext), cliContext);
  if (answers === undefined) return;
  const left = faultsOfParts({ ...answers, composeLines }).map(withOption);
  if (left.length > 0) return stop(2, left, cliContext);
  await write({ ...answers, composeLines }, undefined, flags, cliContext);
};

const readFirstLines = (
  compose: string,
  newStack: NewStack,
  { output }: InitFlags,
  { cwd }: CliContext,
): FirstLines | Diagnostic => {
  const file = path.resolve(cwd, compose);
  const shown = path.relative(path.dirname(path.resolve(cwd, output)), file);
  return firstLines(file, shown.startsWith('..') ? shown : `./${shown}`, disk, newStack);
};

const withSiteStacks = (answers: NewFile, flags: InitFlags, cliContext: CliContext): NewFile | Diagnostic => {
  const sites: NewSite[] = [];
  const engines = new Set<string>();
  for (const site of answers.sites) {
    const lines = 'compose' in site ? readFirstLines(site.compose, 'behind a site', flags, cliContext) : undefined;
    if (lines !== undefined && 'code' in lines) return lines;
    sites.push(lines === undefined ? site : { ...site, composeLines: lines.own, inOneLine: lines.inOneLine });
    if (lines?.engine !== undefined) engines.add(lines.engine);
  }
  const database = `${databaseLine([...engines])} # instead of those in the compose files: the same data on every node`;
  return { ...answers, sites, composeLines: engines.size === 0 ? [] : [database] };
};

const lacksArbiter = ({ code }: Diagnostic): boolean =>
  code === 'config/database-without-arbiter' || code === 'config/door-without-arbiter';

/** The arbiter may come with a later answer. */
const faultsOfOptions = (known: Answers): readonly Diagnostic[] =>
  faultsOfParts(known).filter((found) => !lacksArbiter(found));

/** There is no file yet that the admin could correct. */
const withOption = (found: Diagnostic): Diagnostic => {
  if (lacksArbiter(found)) return { ...found, remedy: 'Name any third Debian machine: --arbiter ADDRESS' };
  if (found.code !== 'config/door-and-compose') return found;
  return { ...found, remedy: 'Give the file with the name of its site instead: --site app.example.org=./compose.yaml' };
};

const stop = (code: number, diagnostics: readonly Diagnostic[], cliContext: CliContext): void => {
  printDiagnostics(diagnostics, cliContext);
  cliContext.exit(code);
};

const noSource = (node: string): Diagnostic =>
  fault('init/no-source', {
    message: `The sites of ${node} can’t be taken over: it is not one of the nodes, or --output is -.`,
    remedy: 'Name the machine with --node, too, and write to a file: relais init --node NAME=ADDRESS --take-over NAME',
  });

const answersOf = ({
  cluster,
  node,
  arbiter,
  fencing,
  address,
  site,
  unit,
  prefer,
  failover,
  notify,
}: InitFlags): Answers => ({
  ...(cluster !== undefined && { cluster }),
  ...(node !== undefined && {
    nodes: node.map((pair) => named(pair)).map(([name, value]) => ({ name, address: value })),
  }),
  ...(arbiter !== undefined && { arbiter }),
  ...(fencing !== undefined && { fencing }),
  ...(address !== undefined && { address }),
  ...(site !== undefined && { sites: site.map((pair) => siteOf(...named(pair))) }),
  ...(site?.some((pair) => /=http|\.ya?ml$/.test(pair)) === true && { server: 'nginx' as const }),
  ...(unit !== undefined && { unit }),
  ...(prefer !== undefined && { prefer }),
  ...(failover !== undefined && { failover }),
  ...(notify !== undefined && { notify }),
});

const named = (pair: string): [string, string] => {
  const at = pair.indexOf('=');
  return at === -1 ? [pair, ''] : [pair.slice(0, at), pair.slice(at + 1)];
};

const siteOf = (name: string, what: string): NewSite => {
  if (/^https?:/.test(what)) return { name, proxy: what };
  return /\.ya?ml$/.test(what) ? { name, compose: what } : { name, root: what };
};

/** Nodes and an address are required. Without a terminal, everything else has a default. */
const completed = async (known: Answers, takeOver: TakeOver, cliContext: CliContext): Promise<NewFile | undefined> => {
  const { nodes, address, sites, cluster } = known;
  const open = nodes === undefined || address === undefined || sites === undefined || cluster === undefined;
  if (open && cliContext.interactive) {
    const { askAnswers } = await import('./ask-answers.ts');
    const answers = await askAnswers(known, takeOver);
    if (answers === undefined) cliContext.exit(130);
    return answers;
  }
  if (nodes !== undefined && address !== undefined) {
    return { cluster: 'cluster-ha', failover: 'balanced', sites: [], ...known, nodes, address };
  }
  cliContext.err(
    `error: ${nodes === undefined ? '--node' : '--address'} is missing, and there is no terminal to ask for it\n` +
      (nodes !== undefined && seemApart(nodes)
        ? 'The machines seem to be in different networks. Name something to delegate to them: --address at.example.org\n'
        : `Example: relais init ${exampleFor(address)}\n`),
  );
  cliContext.exit(2);
  return undefined;
};

/** A name stands for machines in different networks, which need an arbiter. */
const exampleFor = (address = ''): string =>
  /^[\w.-]*[a-z]$/i.test(address)
    ? `--node web1=192.0.2.11 --node web2=198.51.100.12 --arbiter 203.0.113.13 --address ${address}`
    : '--node web1=192.0.2.11 --node web2=192.0.2.12 --address 192.0.2.10/24';

const write = async (
  answers: NewFile,
  taken: TakenOver | undefined,
  flags: InitFlags,
  cliContext: CliContext,
): Promise<void> => {
  const folder = path.dirname(path.resolve(cliContext.cwd, flags.output));
  const text = printNewFile({ ...answers, sites: answers.sites.map((site) => siteAsFound(site, folder)) });
  if (flags.output === '-') return cliContext.out(text);
  const written = await writeFirstFile(path.resolve(cliContext.cwd, flags.output), {
    text,
    sites: answers.sites,
    beside: [
      ...(taken?.beside ?? []),
      ...((answers.program && [{ name: programUnit, content: printProgramUnit(answers.program.command) }]) ?? []),
    ],
    whenThere: flags.force ? 'replace' : 'refuse',
  });
  if ('code' in written) return stop(1, [written], cliContext);
  cliContext.err([`Wrote ${flags.output}.`, ...written, ''].join('\n'));
  if (taken !== undefined) printDiagnostics(taken.diagnostics, cliContext);
  const { config } = readConfig(text, flags.output, undefined, cliContext.cwd);
  const risks = config === undefined ? [] : riskWarnings(config);
  if (risks.length > 0) printDiagnostics(risks, cliContext);
  const named = flags.output === 'relais.yaml' ? '' : ` ${flags.output}`;
  cliContext.err(`Next: relais check${named}\n`);
};
