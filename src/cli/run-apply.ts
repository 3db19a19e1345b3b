/** Runs `relais apply`: prepares a plan, shows it, executes it, and checks that no difference remains. */

import { trialsAfter } from '../actions/after-apply.ts';
import { type Applied, alwaysOutdated, applyPlan, differencesLeft } from '../actions/apply.ts';
import { clusterNow, faultsOf, lookAtServices, withNow } from '../actions/cluster-now.ts';
import { passwordReminder } from '../actions/password-copy.ts';
import type { ClusterSnapshot } from '../actions/plan.ts';
import { unknownNames } from '../actions/unknown-names.ts';
import { nameFile } from '../command/name-file.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { adviseRecords, delegationOf } from '../config/dns-records.ts';
import { serviceWithDoor, servingPort } from '../config/door.ts';
import type { Host } from '../hosts/host.ts';
import type { Consent } from '../plan/impact/impact.ts';
import { isEmpty, type Plan } from '../plan/plan.ts';
import { type PlainPlan, plainPlan } from '../plan/saved-plan.ts';
import { answeringSites } from '../plan/settle-step.ts';
import { authorityFolder } from '../subjects/tls/program.ts';
import type { ApplyResult } from '../work/apply.ts';
import { unconfirmed } from '../work/rollback-timer/timer-commands.ts';
import { mayApply } from './ask-consent.ts';
import type { CliContext } from './cli-context.ts';
import { confirming, type Verbosity } from './options.ts';
import { elapsed, tellUndone } from './phrases.ts';
import { prepareAsked } from './prepare-asked.ts';
import { actionContext } from './prepare-plan.ts';
import { printDiagnostics } from './print-diagnostics.ts';
import { type ProgressMode, whileLooking } from './progress/render-progress.ts';
import { sayLocked } from './say-locked.ts';
import { shownToApply } from './shown-plan.ts';

type Output = 'text' | 'plain' | 'ndjson' | 'json';

const roundTripsOf = (hosts: ReadonlyMap<string, Host>): Readonly<Record<string, number>> =>
  Object.fromEntries([...hosts].map(([name, host]) => [name, host.roundTrips]));

const writesZone = ({ steps }: Plan): boolean =>
  steps.some(({ action }) => action.kind === 'write' && action.path.endsWith('.zone'));

const whatAnswers = (config: ClusterConfig, plan: Plan): string => {
  // The name leads nowhere until its records are entered.
  if (delegationOf(config) !== undefined && writesZone(plan)) return '';
  const answers = answeringSites(config, plan.steps).map(({ site, ip }) => `${site} answers at ${ip}`);
  return answers.length === 0 ? '' : `; ${answers.join(', ')}`;
};

const whomToTrust = ({ steps }: Plan): string =>
  steps.some(({ action }) => action.kind === 'share' && action.make !== undefined && action.folder === authorityFolder)
    ? 'Browsers show a warning until they trust the cluster’s certificate authority: relais ca\n'
    : '';

const whomToLead = async (config: ClusterConfig, plan: Plan): Promise<string> => {
  const delegation = delegationOf(config);
  if (delegation !== undefined)
    return writesZone(plan)
      ? `${adviseRecords(delegation, { isApplied: true })}\nTo test them: ${nameFile('relais check', config.file)}\n`
      : '';
  if (serviceWithDoor(config) !== undefined)
    return plan.steps.some(({ action }) => action.kind === 'write' && action.path.endsWith('/relais-serving.service'))
      ? `Give your load balancer both nodes. Its check http://NODE:${servingPort}/serving gets 200 from the one that serves.\n`
      : '';
  return (await unknownNames(answeringSites(config, plan.steps), plan))
    .map(
      ({ site, ip }) =>
        `${site} has no DNS record yet. Point it to ${ip} in DNS, or in /etc/hosts on the visitor’s machine.\n`,
    )
    .join('');
};

const checkWithoutUnreachable = ({ missing = [] }: Plan): string =>
  missing.length === 0 ? '' : `; without ${missing.map(({ name }) => name).join(', ')}, which can't be reached`;

const report = async (
  result: ApplyResult,
  config: ClusterConfig,
  plan: Plan,
  cliContext: CliContext,
): Promise<void> => {
  const { cluster } = plan;
  printDiagnostics(result.diagnostics, cliContext);
  const done = result.steps.filter((step) => step.outcome === 'done').length;
  if (result.outcome === 'done') {
    cliContext.err(`${cluster}: applied, ${done} steps in ${elapsed(result.elapsedMs)}${whatAnswers(config, plan)}.\n`);
    cliContext.err(await whomToLead(config, plan));
    cliContext.err(nameFile(whomToTrust(plan), plan.file));
    cliContext.err(passwordReminder(plan));
    return;
  }
  const undone = tellUndone(result, 'Their changes stay; relais apply continues from here.');
  cliContext.err(`${cluster}: ${nameFile(undone, plan.file)}\n`);
};

/** @returns whether all has worked */
const tryWhatIsNew = async (
  plan: Plan,
  snapshot: ClusterSnapshot,
  mode: ProgressMode,
  cliContext: CliContext,
): Promise<boolean> => {
  let hasWorked = true;
  for (const { title, run } of await trialsAfter(plan, snapshot, cliContext)) {
    const result = await whileLooking(title, run, cliContext, mode);
    if (typeof result === 'string') cliContext.err(`${result}\n`);
    else printDiagnostics([result], cliContext);
    hasWorked &&= typeof result === 'string';
  }
  return hasWorked;
};

/** How many plans are made when other applies change the nodes in between. */
const tries = 3;

export interface ApplyOptions extends Verbosity {
  /** Seconds to wait for another admin's apply to end. */
  readonly wait?: number;
  /** Seconds that the nodes wait for relais before they undo everything. */
  readonly confirmTimeout?: number;
  /** Consent to short interruptions of services. */
  readonly yes?: true;
  /** Consent to permanent losses: `stop:web`, `lose:quorum`, `lose:fencing`. */
  readonly allow?: readonly string[];
  /** Ids of unmanaged objects that relais may take over; `all` for every one. */
  readonly adopt?: readonly string[];
  /** Change the other nodes although one is down. */
  readonly allowMissing?: true;
}

const consentOf = ({ yes, allow = [] }: ApplyOptions): Consent => ({
  interruptions: yes === true ? 'yes' : 'ask',
  allowed: allow,
});

export const runApply = async (
  file: string,
  output: Output,
  mode: ProgressMode,
  cliContext: CliContext,
  options: ApplyOptions = {},
): Promise<void> => {
  let round: Round = 'first';
  const once = { ...cliContext, noted: new Set<string>() };
  for (let attempt = 1; ; attempt++) {
    const end = await applyOnce(file, output, mode, once, options, round);
    if (end === 'ended') return;
    if (end === 'goes on') {
      cliContext.err('The second round follows.\n');
      [round, attempt] = ['second', 0];
      continue;
    }
    if (attempt === tries) {
      printDiagnostics([alwaysOutdated(file, tries)], cliContext);
      cliContext.exit(1);
      return;
    }
    cliContext.err(
      end.edited.length === 0
        ? 'Another apply has changed the nodes in the meantime. Checking them again.\n'
        : `These files were edited in the meantime, so relais has not overwritten them:\n${end.edited.map((each) => `  ${each}\n`).join('')}Checking the nodes again.\n`,
    );
  }
};

/** See `firstRound` in src/subjects/subject.ts. */
type Round = 'first' | 'second';

type Outdated = Extract<Applied, { readonly kind: 'outdated' }>;

/** @returns undefined when another admin has locked the nodes: that is printed, and the exit code is set. */
const applyUnderLock = async (
  plan: Plan,
  snapshot: ClusterSnapshot,
  mode: ProgressMode,
  cliContext: CliContext,
  options: ApplyOptions,
  shownAtMs: number,
): Promise<ApplyResult | Outdated | undefined> => {
  const { desired } = snapshot;
  const shown = { atMs: shownAtMs, desired };
  const work = { ...snapshot, plan, shown, doing: 'apply' as const, waitMs: (options.wait ?? 0) * 1000 };
  const applied = await applyPlan({ ...work, ...confirming(options.confirmTimeout) }, actionContext(cliContext, mode));
  if (applied.kind === 'carried out') return applied.result;
  if (applied.kind === 'outdated') return applied;
  sayLocked(applied.by, cliContext);
  return undefined;
};

const applyOnce = async (
  file: string,
  output: Output,
  mode: ProgressMode,
  cliContext: CliContext,
  options: ApplyOptions,
  round: Round,
): Promise<'ended' | 'goes on' | Outdated> => {
  const began = performance.now();
  await using prepared = await prepareAsked(file, options, mode, cliContext);
  const { snapshot } = prepared;
  if (prepared.plan === undefined || snapshot === undefined) return 'ended';
  const plan = isEmpty(prepared.plan) ? prepared.plan : withNow(prepared.plan, await clusterNow(snapshot, cliContext));
  const shown = plainPlan(plan);
  // An earlier apply that was interrupted after its last step is confirmed. Otherwise the nodes would undo it.
  const cutOff = isEmpty(plan) ? unconfirmed(snapshot.observed).map(({ id }) => id) : [];
  if (cutOff.length > 0) cliContext.err(`The apply ${cutOff.join(', ')} was interrupted before it was confirmed.\n`);
  else if (isEmpty(plan)) {
    const looked = await lookAtServices(snapshot, (options.wait ?? 0) * 1000, actionContext(cliContext, mode));
    if (looked.kind === 'outdated') return looked;
    if (looked.kind === 'locked') {
      sayLocked(looked.by, cliContext);
      return 'ended';
    }
    const { now } = looked;
    const { verdict, headline } = now ?? {};
    const faults = faultsOf(now);
    if (output === 'json')
      cliContext.out(
        `${JSON.stringify({ format: 'relais.apply/1', outcome: 'unchanged', verdict, headline, roundTrips: roundTripsOf(snapshot.hosts), plan: shown })}\n`,
      );
    else if (faults.length === 0)
      cliContext.err(
        `${plan.cluster}: nothing to change${checkWithoutUnreachable(plan)} (checked in ${elapsed(performance.now() - began)}).\n`,
      );
    printDiagnostics(faults, cliContext);
    if (faults.length > 0) {
      cliContext.err(shownToApply(withNow(plan, now), options, cliContext));
      cliContext.exit(1);
    } else if (!(await tryWhatIsNew(plan, snapshot, mode, cliContext))) cliContext.exit(1);
    return 'ended';
  }
  if (!output.endsWith('json') && !isEmpty(plan)) cliContext.err(shownToApply(plan, options, cliContext));
  const shownAtMs = performance.now();
  if (!isEmpty(plan) && !(await mayApply(plan, file, consentOf(options), cliContext))) {
    if (output === 'json')
      cliContext.out(`${JSON.stringify({ format: 'relais.apply/1', outcome: 'refused', plan: shown })}\n`);
    return 'ended';
  }
  const result = await applyUnderLock(plan, snapshot, mode, cliContext, options, shownAtMs);
  if (result === undefined) return 'ended';
  if ('kind' in result) return result;
  const { differences: left, diagnostics } =
    result.outcome === 'done' && !isEmpty(plan)
      ? await whileLooking(
          'check that nothing differs',
          () => differencesLeft(snapshot, actionContext(cliContext, mode)),
          cliContext,
          mode,
        )
      : { differences: [], diagnostics: [] };
  printDiagnostics(diagnostics, cliContext);
  // Programs get one result.
  const goesOn = prepared.isFirstRound && round === 'first' && result.outcome === 'done' && left.length === 0;
  if (!goesOn) printResult({ ...result, remaining: left, plan: shown }, output, cliContext);
  await report(result, snapshot.config, plan, cliContext);
  if (goesOn) return 'goes on';
  if (left.length > 0) {
    cliContext.err(
      `Every step succeeded, but these differences remain. The changes stay:\n${left.map((line) => `  ${line}\n`).join('')}`,
    );
  }
  const isDone =
    result.outcome === 'done' && left.length === 0 && (await tryWhatIsNew(plan, snapshot, mode, cliContext));
  cliContext.exit(result.outcome === 'interrupted' ? 130 : isDone ? 0 : 1);
  return 'ended';
};

interface Told extends ApplyResult {
  /** Differences that remain although every step succeeded. */
  readonly remaining: readonly string[];
  readonly plan: PlainPlan;
}

/** Prints the result: with `json` as the only object, with `ndjson` as the line before the last one, without the plan. */
export const printResult = (
  { plan, ...result }: Told,
  output: 'text' | 'plain' | 'ndjson' | 'json',
  cliContext: CliContext,
): void => {
  const format = 'relais.apply/1';
  if (output === 'json') cliContext.out(`${JSON.stringify({ format, ...result, plan }, null, 2)}\n`);
  if (output === 'ndjson') cliContext.out(`${JSON.stringify({ format, kind: 'result', ...result })}\n`);
};
