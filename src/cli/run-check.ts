/** Runs `relais check`: checks a file and its nodes, and prints everything it found. */
import { checkCluster, type FaultBudget } from '../actions/check.ts';
import { type Diagnostic, isFault } from '../diagnostic/diagnostic.ts';
import { printMs } from '../plan/impact/fault-budget.ts';
import { gradeText } from '../plan/impact/fencing-grade.ts';
import type { Progress } from '../progress/progress.ts';
import type { CliContext } from './cli-context.ts';
import { ofFencing } from './load-config.ts';
import { actionContext } from './prepare-plan.ts';
import { printDiagnostics } from './print-diagnostics.ts';

export interface CheckFlags {
  readonly offline?: true;
  /** Folder with Pacemaker's schemas. */
  readonly schemas?: string;
  readonly output: 'text' | 'plain' | 'json';
}

export const runCheck = async (
  file: string,
  { offline, schemas, output }: CheckFlags,
  cliContext: CliContext,
): Promise<void> => {
  const wishes = { hosts: offline ? 'leave alone' : 'look at', schemas } as const;
  const mode = output === 'text' ? 'auto' : 'plain';
  const context = actionContext(cliContext, mode);
  const follow: typeof context.follow = (events) => context.follow(asOneStep(events));
  const checked = await checkCluster(file, wishes, { ...context, follow });
  if (cliContext.signal.aborted) return;
  const { lookedAt, validated, budgets, beyondBudgets = [], fencing, diagnostics } = checked;
  const ok = !diagnostics.some(isFault);
  if (output === 'json') {
    const hosts = lookedAt.length > 0 ? 'looked at' : 'not looked at';
    const report = { format: 'relais.check/1', file, ok, hosts, validated, budgets, fencing, diagnostics };
    cliContext.out(`${JSON.stringify(report, undefined, 2)}\n`);
  } else {
    printDiagnostics(diagnostics, cliContext);
    if (ok) {
      const warnings = diagnostics.filter(({ severity }) => severity === 'warning').length;
      const isTold = diagnostics.some(({ code }) => ofFencing.has(code));
      const lines = [
        ...(fencing === undefined || isTold ? [] : [`Fencing: ${gradeText(fencing)}.`]),
        ...budgetLines(budgets),
        ...(budgets.length === 0 ? [] : beyondBudgets),
        `${file}: no faults${warningWords(warnings)}${schemaWords(validated)}${readyWords(lookedAt)}.`,
      ];
      cliContext.err(lines.map((line) => `${line}\n`).join(''));
    }
  }
  cliContext.exit(ok ? 0 : diagnostics.some(isOfCommandLine) ? 2 : 1);
};

/** Shows all checks as one step, because only their findings matter afterwards. */
export async function* asOneStep<T>(events: AsyncGenerator<Progress, T, void>): AsyncGenerator<Progress, T, void> {
  const id = 'check';
  const running = new Map<string, string>();
  yield { kind: 'started', id, title: 'check the nodes' };
  for (;;) {
    const next = await events.next();
    if (next.done) return next.value;
    const event = next.value;
    if (event.kind === 'said') yield event;
    else if (event.kind === 'started') running.set(event.id, event.title);
    else if (event.kind !== 'line') running.delete(event.id);
    yield { kind: 'line', id, text: [...running.values()][0] ?? '' };
  }
}

const warningWords = (count: number): string => (count === 0 ? '' : `, ${count} warning${count === 1 ? '' : 's'}`);

const schemaWords = (validated: string | undefined): string =>
  validated === undefined ? '' : `, valid against Pacemaker's schema ${validated}`;

const readyWords = ({ length }: readonly string[]): string =>
  length === 0 ? '' : length === 1 ? ', and the node is ready' : `, and ${length} nodes are ready`;

const isOfCommandLine = ({ code }: Diagnostic): boolean => code === 'config/unreadable';

/** One line for each duration. */
export const budgetLines = (budgets: readonly FaultBudget[]): readonly string[] => {
  if (budgets.length === 0) return [];
  const byGap = Map.groupBy(budgets, ({ gapMs }) => printMs(gapMs));
  const width = Math.max(...[...byGap.keys()].map((gap) => gap.length));
  return [
    'Longest interruptions for visitors (relais drill measures them):',
    ...[...byGap].map(([gap, faults]) => `  ${gap.padEnd(width)}  ${faults.map(({ fault }) => fault).join(', ')}`),
  ];
};
