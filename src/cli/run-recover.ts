/** Runs `relais recover`: confirms to the cluster that a lost node is off, or clears failures. */
import { setTimeout as pass } from 'node:timers/promises';
import {
  areAllBehind,
  continueWithRemaining,
  findBehind,
  findLostNodes,
  hasGoneBack,
  type LostNode,
  type Recovery,
  tryAgain,
  waitingEngines,
} from '../actions/recover.ts';
import { readStatus } from '../actions/status.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { fault, isFault } from '../diagnostic/diagnostic.ts';
import { deviceFailed } from '../subjects/fencing/findings.ts';
import { blocked, failedForGood } from '../work/status/findings/resources.ts';
import { whereServed } from '../work/status/judge-status.ts';
import { askYes } from './ask-yes.ts';
import type { CliContext } from './cli-context.ts';
import { loadConfig } from './load-config.ts';
import { sayInterrupted } from './phrases.ts';
import { printDiagnostics } from './print-diagnostics.ts';

export interface RecoverFlags {
  /** Nodes that the admin has checked to be off. */
  readonly off: readonly string[];
}

export const runRecover = async (file: string, { off }: RecoverFlags, cliContext: CliContext): Promise<void> => {
  const config = await loadConfig(file, cliContext);
  if (config === undefined) return;
  const found = await findLostNodes(config, cliContext);
  if (found === undefined) return sayInterrupted(cliContext);
  const { lost, status, vote } = found;
  if (status.viewOf === undefined) {
    printDiagnostics(status.findings, cliContext);
    cliContext.err(`${config.cluster}: nothing was done, because no node reports the state of the cluster.\n`);
    return cliContext.exit(1);
  }
  if (vote === 'unprepared') {
    printDiagnostics([arbiterIsNew(config)], cliContext);
    return cliContext.exit(1);
  }
  if (lost.length === 0 && vote === undefined && !hasGoneBack(status) && !areAllBehind(status)) {
    // Without quorum, Pacemaker starts nothing.
    const tried = status.quorum?.quorate === 'no' ? [] : await tryAgain(status, config, cliContext);
    if (tried.length > 0) {
      cliContext.err(`The failures of ${tried.join(', ')} are cleared. Pacemaker tries again.\n`);
      return await sayWhenServed(config, cliContext);
    }
    const faults = status.findings.filter(isFault);
    printDiagnostics(faults, cliContext);
    cliContext.err(
      faults.length === 0
        ? `${config.cluster}: nothing to recover. ${status.headline}\n`
        : 'relais recover can’t fix these problems: no failure has to be cleared, and no node has to be confirmed as off. Follow the remedies above.\n',
    );
    return cliContext.exit(faults.length === 0 ? 0 : 1);
  }
  sayWhatIsLost(found, cliContext);
  for (const each of lost) if (!(await isOff(each, off, cliContext))) return;
  if (vote === 'lost') cliContext.err('The arbiter has lost its note about the database.\n');
  const diagnostics = await continueWithRemaining(found, config, cliContext, (node, engine) =>
    cliContext.err(`${node} has the newest data of ${engine}, and begins; the others follow it.\n`),
  );
  printDiagnostics(diagnostics, cliContext);
  if (diagnostics.length > 0) return cliContext.exit(1);
  if (lost.length === 0) return await sayWhenServed(config, cliContext);
  cliContext.err(
    `Confirmed to the cluster: ${lost.map(({ node }) => node).join(' and ')} off. It now starts the missing services.\n`,
  );
  await sayWhenServed(config, cliContext);
};

const arbiterIsNew = ({ arbiter }: ClusterConfig) =>
  fault('recover/arbiter-not-set-up', {
    place: arbiter?.place,
    message: 'No node accepts writes, and the arbiter, which knew the node with the newest data, is not set up.',
    remedy: 'Set it up: relais apply. Then run the same command again: relais recover',
  });

/** With --off, too: nobody gives up data without knowing it. */
const sayWhatIsLost = ({ lost, status, vote }: Recovery, cliContext: CliContext): void => {
  for (const { message } of findBehind(status))
    cliContext.err(`${message} What it lacks will be missing on the site, and jobs may run again.\n`);
  const waits = status.findings.flatMap(({ code, message }) => (code === 'status/database-no-writes' ? message : []));
  if (lost.length === 0 || waits.length === 0 || (vote === undefined && waitingEngines(status).length === 0)) return;
  const names = lost.map(({ node }) => node).join(' and ');
  cliContext.err(`${waits.join(' ')} Data that was entered only on ${names} will be missing on the site.\n`);
};

const why = {
  unclean: 'is lost and could not be switched off, so no other node has taken over its services',
  unseen: 'has not been seen since the cluster started, so no service has been started yet',
  'no quorum': 'is lost, and the majority with it, so no service runs',
  database: 'may have newer data than the other nodes, so the database accepts no changes',
  files: 'may have newer files and sessions than the other nodes, so sites with data answer HTTP 503',
} as const;

const isOff = async (
  { node, why: reason }: LostNode,
  off: readonly string[],
  cliContext: CliContext,
): Promise<boolean> => {
  if (off.includes(node)) return true;
  cliContext.err(`${node} ${why[reason]}.\n`);
  if (!cliContext.interactive) {
    const message = `There is no terminal to ask whether ${node} is off.`;
    const remedy = `Check the machine. If it has no power, type: relais recover --off ${node}`;
    printDiagnostics([fault('recover/not-confirmed', { message, remedy })], cliContext);
    cliContext.exit(2);
    return false;
  }
  const query = `If it still runs, both machines will have the address and may damage data. Is ${node} really off (did you see it, or unplug its power)?`;
  if (await askYes(query, cliContext)) return true;
  cliContext.err(`Nothing was done. Check ${node} first.\n`);
  cliContext.exit(cliContext.signal.aborted ? 130 : 1);
  return false;
};

/** Longer than a running fence agent may take. */
const limitMs = 120_000;

/** Findings that stay until an admin fixes their cause. */
const lasting: ReadonlySet<string> = new Set([blocked, failedForGood]);

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

const sayWhenServed = async (config: ClusterConfig, cliContext: CliContext): Promise<void> => {
  const began = performance.now();
  while (!cliContext.signal.aborted) {
    const status = await readStatus(config, { red: 'first' }, cliContext);
    const faults = status?.findings.filter(isFault) ?? [];
    const elapsedMs = performance.now() - began;
    if (status !== undefined && faults.length === 0) {
      cliContext.err(`${config.cluster}: recovered in ${seconds(elapsedMs)}. ${status.headline}\n`);
      return;
    }
    // A failed fence device does not affect visitors now, and may need a repair on site.
    if (status !== undefined && faults.every(({ code }) => code === deviceFailed)) {
      cliContext.err(`${config.cluster}: ${whereServed(status.services)} (${seconds(elapsedMs)}). Still to fix:\n`);
      printDiagnostics(faults, cliContext);
      return cliContext.exit(1);
    }
    if (elapsedMs > limitMs || faults.some(({ code }) => lasting.has(code))) {
      printDiagnostics(faults, cliContext);
      return cliContext.exit(1);
    }
    await pass(500, undefined, { signal: cliContext.signal }).catch(() => {});
  }
  sayInterrupted(cliContext);
};
