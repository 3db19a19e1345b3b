/** Executes a plan wave by wave, on all nodes at the same time unless one must wait for another. Stops after a wave with a failed step. */

import { type Diagnostic, fault } from '../diagnostic/diagnostic.ts';
import { installLog } from '../facts/packages.ts';
import { HostError } from '../hosts/host.ts';
import type { Plan } from '../plan/plan.ts';
import { oneByOne, type Step, type Wave, waves } from '../plan/step.ts';
import { type Progress, type Report, stream } from '../progress/progress.ts';
import { runStep as runReported } from '../progress/run-step.ts';
import { answeringAddresses } from './steps/answering-addresses.ts';
import { runStep } from './steps/run-step.ts';
import type { StepContext } from './steps/step-context.ts';

export interface StepRecord {
  readonly id: string;
  readonly node: string;
  readonly wave: string;
  readonly title: string;
  /** `not reached`: not started, or a wait that was ended early. */
  readonly outcome: 'done' | 'failed' | 'not reached';
  readonly elapsedMs: number;
}

export interface ApplyResult {
  /** `rolled back`: the apply failed, and its changes were undone. */
  readonly outcome: 'done' | 'failed' | 'interrupted' | 'rolled back';
  readonly steps: readonly StepRecord[];
  readonly diagnostics: readonly Diagnostic[];
  readonly elapsedMs: number;
}

type Stage = Omit<StepContext, 'onLine' | 'onNotice'> & {
  /** Records the apply and can stop it. Without it, there is no backup and no record. */
  readonly watch?: Watch;
};

const byNode = (steps: readonly Step[]): readonly (readonly Step[])[] => [
  ...Map.groupBy(steps, (step) => step.node).values(),
];

const attempt = async (
  step: Step,
  stage: Omit<StepContext, 'onLine'>,
  report: Report,
): Promise<Diagnostic | undefined> => {
  const { id, node: host } = step;
  try {
    return await runStep(step, {
      ...stage,
      onLine: (text) => report({ kind: 'line', id, host, text }),
      onOutput: (node, text) => report({ kind: 'said', host: node, text }),
    });
  } catch (error) {
    if (error instanceof HostError) {
      return error.reason === 'cancelled' && isInstallation(step) ? installsOn(step) : stage.explain(error);
    }
    throw error;
  }
};

/** apt runs in its own unit, because an interrupted installation would leave packages half installed. */
const isInstallation = ({ wave, action }: Step): boolean => wave === 'packages' && action.kind === 'run';

const installsOn = ({ node }: Step): Diagnostic =>
  fault('apply/installs-on', {
    message: `Packages are still being installed on ${node}. relais does not interrupt this.`,
    remedy: `Nothing to do: the next relais apply waits for it. To watch it, on ${node}: tail -f ${installLog}`,
    host: node,
  });

/** Waits can be ended early; a migration continues on its node. Other steps always run to their end. */
const isWait = ({ action }: Step): boolean => ['settle', 'await-stopped', 'migrate'].includes(action.kind);

const take = async (
  step: Step,
  stage: Omit<StepContext, 'onLine'>,
  report: Report,
): Promise<{ readonly record: StepRecord; readonly diagnostic?: Diagnostic }> => {
  const { id, node, wave, title } = step;
  const began = performance.now();
  const isCutShort = (failure: Diagnostic | undefined): boolean =>
    isWait(step) && stage.signal.aborted && (failure?.code ?? 'host/cancelled') === 'host/cancelled';
  const ending = await runReported(
    report,
    { id, host: node, title },
    () => attempt(step, stage, report).then((failure) => (isCutShort(failure) ? 'cut short' : (failure ?? 'done'))),
    (result) => result,
  );
  const about = { id, node, wave, title, elapsedMs: performance.now() - began };
  if (typeof ending !== 'string') return { record: { ...about, outcome: 'failed' }, diagnostic: ending };
  return { record: { ...about, outcome: ending === 'done' ? 'done' : 'not reached' } };
};

const interrupted = (): Diagnostic =>
  fault('apply/interrupted', {
    message: 'The apply was interrupted.',
    remedy: 'Run relais apply again. It continues from the current state.',
  });

/** Diagnostics that are also shown after an interruption, because something continues or has changed. */
const toldAnyway: ReadonlySet<string> = new Set(['apply/installs-on', 'apply/version-back', 'apply/version-not-back']);

const execute = async (plan: Plan, stage: Stage, report: Report): Promise<ApplyResult> => {
  const began = performance.now();
  const records = new Map<string, StepRecord>();
  const diagnostics: Diagnostic[] = [];
  const notices: Diagnostic[] = [];
  const { watch } = stage;
  const halting = watch === undefined ? stage.signal : AbortSignal.any([stage.signal, watch.halt]);
  const acknowledge = (): void => report({ kind: 'said', text: inOrder });
  stage.signal.addEventListener('abort', acknowledge, { once: true });
  const answering = await answeringAddresses(plan.steps, stage.askPage);
  // A certificate that this plan will fetch needs no notice. The fetching step reports a failure.
  const isFetched = ({ code, host }: Diagnostic): boolean =>
    code === 'status/certificate-own' && plan.steps.some(({ wave, node }) => wave === 'fetch' && node === host);
  const onNotice = (notice: Diagnostic): void => {
    if (!isFetched(notice)) notices.push(notice);
  };
  const context = { ...stage, answering, onNotice };
  const inSequence = async (steps: readonly Step[]): Promise<void> => {
    for (const step of steps) {
      if (halting.aborted) {
        return;
      }
      const { record, diagnostic } = await take(
        step,
        isWait(step) ? { ...context, signal: halting, mostWaitMs: watch?.mostWaitMs() } : context,
        report,
      );
      records.set(step.id, record);
      if (diagnostic !== undefined) {
        // For steps that were cancelled, the reason is reported instead.
        if (watch?.halt.aborted !== true || diagnostic.code !== 'host/cancelled') diagnostics.push(diagnostic);
        return;
      }
    }
  };
  diagnostics.push(...((await watch?.begin(report)) ?? []));
  for (const wave of waves) {
    const steps = plan.steps.filter((step) => step.wave === wave);
    if (diagnostics.length > 0 || stage.signal.aborted || steps.length === 0) {
      continue;
    }
    diagnostics.push(...((await watch?.waveBegins(wave, steps, report)) ?? []));
    if (diagnostics.length === 0) {
      await (oneByOne.has(wave) ? inSequence(steps) : Promise.all(byNode(steps).map(inSequence)));
      const ended = steps.flatMap((step) => records.get(step.id) ?? []);
      diagnostics.push(...((await watch?.waveEnded(wave, ended, report)) ?? []));
    }
  }
  const missed = ({ id, node, wave, title }: Step): StepRecord => ({
    id,
    node,
    wave,
    title,
    outcome: 'not reached',
    elapsedMs: 0,
  });
  const result: ApplyResult = {
    outcome: stage.signal.aborted ? 'interrupted' : diagnostics.length > 0 ? 'failed' : 'done',
    steps: plan.steps.map((step) => records.get(step.id) ?? missed(step)),
    diagnostics: stage.signal.aborted
      ? [interrupted(), ...diagnostics.filter(({ code }) => toldAnyway.has(code))]
      : [...diagnostics, ...notices],
    elapsedMs: performance.now() - began,
  };
  stage.signal.removeEventListener('abort', acknowledge);
  return watch === undefined ? result : await watch.end(result, report);
};

const inOrder = 'Interrupted. No new steps are started. relais first ends the running ones and checks the cluster.';

/** @param stage the hosts and files of the plan. Its signal ends the running commands on the hosts, then the apply. */
export const apply = (plan: Plan, stage: Stage): AsyncGenerator<Progress, ApplyResult, void> =>
  stream((report) => execute(plan, stage, report));

/** Accompanies a plan's execution: backs up what is replaced, records the steps, and can stop the apply. */
export interface Watch {
  /** Aborted when the running steps must end. The next waveEnded returns the reason. */
  readonly halt: AbortSignal;
  /** The longest wait for the cluster before everything is rolled back. Undefined if there is no rollback. */
  readonly mostWaitMs: () => number | undefined;
  /** Called before the first wave. @returns reasons not to start. In that case nothing was changed. */
  readonly begin: (report: Report) => Promise<readonly Diagnostic[]>;
  readonly waveBegins: (wave: Wave, steps: readonly Step[], report: Report) => Promise<readonly Diagnostic[]>;
  /** @returns reasons to stop the apply. */
  readonly waveEnded: (wave: Wave, records: readonly StepRecord[], report: Report) => Promise<readonly Diagnostic[]>;
  /** Called after the last wave, also after a failure. @returns the result to report. */
  readonly end: (result: ApplyResult, report: Report) => Promise<ApplyResult>;
}
