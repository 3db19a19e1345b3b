/** Runs `relais twin SERVER SECOND`: writes a relais.yaml for both, and copies the server to the second machine. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { openHost } from '../../actions/open-hosts.ts';
import { riskWarnings } from '../../actions/unaccepted-risks.ts';
import { writeFirstFile } from '../../actions/write-first-file.ts';
import type { ClusterConfig, SshConfig } from '../../config/cluster-config.ts';
import { readConfig } from '../../config/read-config.ts';
import { type Diagnostic, isFault } from '../../diagnostic/diagnostic.ts';
import { copyServer } from '../../extras/twin/copy-server.ts';
import {
  checkExchange,
  type Exchange,
  exchangeAddress,
  knownHostsFile,
  ownLogin,
  tryOwnAddress,
} from '../../extras/twin/exchange-address.ts';
import { fetchStacks } from '../../extras/twin/fetch-stacks.ts';
import { whyNotCopied } from '../../extras/twin/left-server.ts';
import { sortStacks } from '../../extras/twin/moved-stacks.ts';
import { findOnlyOnce } from '../../extras/twin/only-once.ts';
import { type Machines, openMachines } from '../../extras/twin/open-machines.ts';
import { findOrigin, withoutOwn } from '../../extras/twin/own-files.ts';
import { isSettled, madeBy, type TwinFile, twinFile } from '../../extras/twin/twin-file.ts';
import { readOrigin } from '../../facts/setup/origin.ts';
import { untilFailure } from '../../progress/run-step.ts';
import { askYes } from '../ask-yes.ts';
import type { CliContext } from '../cli-context.ts';
import { actionContext } from '../prepare-plan.ts';
import { printDiagnostics } from '../print-diagnostics.ts';
import { askWhoIsAlerted } from './ask-notify.ts';
import { askOptions, type Options, type WishFlags } from './ask-wishes.ts';

export interface TwinFlags extends WishFlags {
  readonly yes?: true;
}

export const runTwin = async (
  destinations: readonly [string, string],
  flags: TwinFlags,
  cliContext: CliContext,
): Promise<void> => {
  const opened = await openMachines(destinations, cliContext);
  if (!('first' in opened)) return stop(opened, cliContext);
  await using machines = opened;
  const { first, second } = machines;
  const left = whyNotCopied(first.server);
  if (left.length > 0) return stop(left, cliContext);
  const origin = await untilFailure(() => findOrigin(first, [], cliContext.signal));
  if (typeof origin !== 'string') return stop(origin, cliContext);
  // Which address stays the machine's own is not known yet.
  const server = withoutOwn(first.server, { ...readOrigin(origin), bound: [] });
  const written = await writeFile({ ...machines, first: { ...first, server } }, flags, cliContext);
  if (written === undefined) return;
  const { address, exchange } = written;
  const [from, to] = [first.server.machine.name, second.server.machine.name];
  const question = [
    `${to} gets the packages, configuration, programs and pages of ${from}. Files that it has in the same places are set aside. ${from} keeps serving.`,
    ...(exchange === undefined
      ? []
      : [
          `Then ${address} becomes the service address, and ${exchange.addresses.own} that of ${from}. Visitors notice nothing. A login at ${address} will then reach the machine that serves.`,
        ]),
    'Continue?',
  ].join(' ');
  if (flags.yes !== true && !(cliContext.interactive && (await askYes(question, cliContext)))) {
    cliContext.err(`${to} was not changed. To copy without a question, add --yes.\n`);
    return cliContext.exit(cliContext.signal.aborted ? 130 : 1);
  }
  const context = actionContext(cliContext, 'auto');
  const logInAgain = () => openHost(second.host.name, second.ssh, cliContext, { connectTimeoutMs: 15_000 });
  const parts = [
    ...(exchange === undefined ? [] : [() => tryOwnAddress(exchange)]),
    () => copyServer({ first, second, address, logInAgain, signal: cliContext.signal }),
    ...(exchange === undefined ? [] : [() => exchangeAddress(exchange)]),
  ];
  for (const part of parts) {
    const notes = await context.follow(part());
    printDiagnostics(notes, cliContext);
    if (notes.some(isFault)) return cliContext.exit(1);
  }
  cliContext.err(nextSteps(machines, written, destinations));
};

const stop = (diagnostics: readonly Diagnostic[], cliContext: CliContext): void => {
  printDiagnostics(diagnostics, cliContext);
  cliContext.exit(1);
};

const fileName = 'relais.yaml';

interface Written {
  /** The service address, without its prefix. */
  readonly address: string;
  /** The address of the running server towards others. */
  readonly own: string;
  /** Whether visitors have to come to another address than before. */
  readonly visitors: 'stay' | 'move' | 'are delegated';
  /** Present if the running server still has to give its address away. */
  readonly exchange?: Exchange;
}

/** Keeps the file of an earlier run, which the admin may have edited. */
const writeFile = async (
  machines: Machines,
  flags: TwinFlags,
  cliContext: CliContext,
): Promise<Written | undefined> => {
  const { first } = machines;
  const file = path.resolve(cliContext.cwd, fileName);
  const before = existsSync(file) ? readFileSync(file, 'utf8') : '';
  if (before.includes(madeBy(first.server))) {
    const { config, diagnostics } = readConfig(before, fileName);
    if (config?.services[0] === undefined) {
      stop(diagnostics.filter(isFault), cliContext);
      return undefined;
    }
    cliContext.err(`Continues with ${fileName}, which is there already.\n`);
    return await writtenIn(config, machines, cliContext);
  }
  const wishes = await askOptions(machines, flags, cliContext);
  const notify = wishes && (await askWhoIsAlerted(flags, cliContext));
  if (wishes === undefined || notify === undefined) return undefined;
  const text = await newFile(machines, { ...wishes, notify }, cliContext);
  if (text === undefined) return undefined;
  const { config, diagnostics } = readConfig(text.text, fileName);
  if (config === undefined) {
    stop(diagnostics.filter(isFault), cliContext);
    return undefined;
  }
  const result = await writtenIn(config, machines, cliContext);
  if (result === undefined) return undefined;
  const written = await writeFirstFile(file, { ...text, sites: [], whenThere: 'refuse' });
  if ('code' in written) {
    stop([written], cliContext);
    return undefined;
  }
  cliContext.err([`Wrote ${fileName}.`, ...written, ''].join('\n'));
  printDiagnostics(
    [...findOnlyOnce(first.server).filter(({ code }) => !isSettled(code)), ...riskWarnings(config)],
    cliContext,
  );
  return result;
};

const newFile = async (
  { first, second }: Machines,
  { own, ...wishes }: Options,
  cliContext: CliContext,
): Promise<TwinFile | undefined> => {
  const nodes = [first, second].map(({ server, address, ssh, ...machine }) => ({
    name: server.machine.name,
    address,
    private: machine.private,
    ssh: loginOf(ssh),
  }));
  const [running, ...others] = nodes;
  const findings = findOnlyOnce(first.server);
  const stacks = await fetchStacks(first, cliContext.signal);
  if ('code' in stacks) return void stop([stacks], cliContext);
  if (own === undefined || running === undefined) return twinFile(first.server, findings, { nodes, stacks, ...wishes });
  const { login, knownHosts } = await ownLogin(first, own, cliContext);
  const ssh = {
    user: running.ssh?.user,
    port: running.ssh === undefined || login.port === 22 ? undefined : login.port,
    knownHostsFile: `./${knownHostsFile}`,
  };
  const made = twinFile(first.server, findings, {
    ...wishes,
    stacks,
    nodes: [{ ...running, address: own, ssh }, ...others],
    serviceAddress: 'its present one',
  });
  return { ...made, beside: [...made.beside, { name: knownHostsFile, content: knownHosts }] };
};

/** Finds out from the file whether the running server gives its address away, and whether it can. @returns undefined after a message */
const writtenIn = async (
  { nodes, services }: ClusterConfig,
  machines: Machines,
  cliContext: CliContext,
): Promise<Written | undefined> => {
  const { first } = machines;
  const address = services[0]?.address.ip ?? '';
  const own = nodes.find(({ name }) => name === first.server.machine.name)?.address ?? address;
  const isHeld = first.server.machine.addresses.some((each) => each.address.split('/')[0] === address);
  if (services[0]?.address.door !== undefined) return { address, own, visitors: 'are delegated' };
  if (!isHeld || own === address) return { address, own, visitors: 'move' };
  const addresses = { service: address, own, prefix: first.prefix };
  const { state, found } = await checkExchange(machines, addresses, cliContext.signal);
  if (state === 'beside' || state === 'exchanged')
    return { address, own, visitors: state === 'beside' ? 'move' : 'stay' };
  printDiagnostics(found, cliContext);
  if (found.some(isFault)) {
    cliContext.exit(1);
    return undefined;
  }
  const { login } = await ownLogin(first, own, cliContext);
  return { address, own, visitors: 'stay', exchange: { first, addresses, login, context: cliContext } };
};

/** Hosts of a lab have their own key, which relais finds. */
const loginOf = ({ host, user, identityFile }: SshConfig) => (identityFile === undefined ? { host, user } : undefined);

const nextSteps = (
  { first, second }: Machines,
  { address, own, visitors }: Written,
  destinations: readonly string[],
): string => {
  const [from, to] = [first.server.machine.name, second.server.machine.name];
  const names = first.server.web.sites.flatMap((site) => site.names);
  const named = names.length === 0 ? 'your sites' : [...new Set(names)].slice(0, 5).join(', ');
  // The address that visitors use may point to the other machine.
  const compared = visitors === 'stay' ? [destinations[0]?.replace(/[^@]+$/, own), destinations[1]] : destinations;
  const adoptions = sortStacks(first.server).moved.map(
    ({ name }) =>
      `\n     ${`relais adopt ${name}`.padEnd(29)} moves its data out of Docker; it says how long visitors will wait`,
  );
  const drill = 'relais drill stop-cluster     measures a failure';
  return `
${to} has a copy of ${from}. Next:
  1. relais plan, relais apply     the two become a cluster; visitors keep using ${visitors === 'stay' ? address : own}${adoptions.join('')}
  2. relais twin --compare ${compared.join(' ')}
${
  visitors === 'stay'
    ? `  3. ${drill}
To log in to ${from} itself, use ${own}. ${address} leads to the machine that serves.`
    : visitors === 'are delegated'
      ? `  3. Change the DNS or your load balancer: docs/two-places.md. Until then, only ${from} gets visitors.
  4. ${drill}`
      : `  3. Lead visitors to ${address}: set the TTL of ${named} to 300 seconds in the DNS. A day later, change the address there.
     Until then they come to ${own} as before: a failure, standby or drill of ${from} cuts them off.
  4. ${drill}`
}
`;
};
