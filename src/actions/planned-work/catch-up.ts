/** A node that has returned is a member before it has its data. Whoever reboots the other node next needs this one to take over. */
import type { Diagnostic } from '../../diagnostic/diagnostic.ts';
import { startDeadline } from '../../hosts/slowness.ts';
import { runStep } from '../../progress/run-step.ts';
import { statusParts } from '../../subjects/subject-list.ts';
import type { ClusterStatus } from '../../work/status/cluster-status.ts';
import type { ActionContext } from '../action-context.ts';
import { lookAgain, type WorkContext } from './work-step.ts';

/** A full copy can take hours. The result of the work then says that the node can't take over yet. */
const longestMs = 10 * 60_000;
const pauseMs = 3000;

type Findings = Pick<ClusterStatus, 'findings'>;

const backlogOf = (node: string, { findings }: Findings): readonly Diagnostic[] =>
  findings.filter(({ code, host }) => host === node && statusParts.some(({ catchesUp }) => catchesUp?.includes(code)));

/** Does not wait for data that the node has lacked before the work. */
export const untilCaughtUp = async (
  node: string,
  on: WorkContext,
  { signal }: Pick<ActionContext, 'signal'>,
  look: (on: WorkContext) => Promise<Findings> = lookAgain,
): Promise<void> => {
  const known = backlogOf(node, on.before).map(({ code }) => code);
  const findBacklog = async (): Promise<Diagnostic | undefined> =>
    backlogOf(node, await look(on)).find(({ code }) => !known.includes(code));
  let backlog = await findBacklog();
  if (backlog === undefined) return;
  const [id, isOver] = [`${node}/catch up`, startDeadline(longestMs, [])];
  await runStep(on.report, { id, title: `wait while ${node} catches up` }, async () => {
    for (let printed = ''; backlog !== undefined && !isOver(); backlog = await findBacklog()) {
      if (backlog.message !== printed) on.report({ kind: 'line', id, text: backlog.message });
      printed = backlog.message;
      await new Promise((resolve) => setTimeout(resolve, pauseMs));
      signal.throwIfAborted();
    }
  });
};
