/** The end of an apply with rollback timers: its changes are kept or undone, and an undo is checked. */

import { type Diagnostic, fault } from '../diagnostic/diagnostic.ts';
import { qdeviceUnit } from '../facts/cluster-units.ts';
import { leftHeld } from '../plan/maintenance-mode.ts';
import type { Report } from '../progress/progress.ts';
import { runStep } from '../progress/run-step.ts';
import type { ApplyResult, StepRecord } from './apply.ts';
import { backToForce } from './history/last-apply-notices.ts';
import type { RollbackTimer } from './rollback-timer/rollback-timer.ts';
import { continuesFromHere } from './steps/run-commands.ts';
import { notSettled } from './steps/settle.ts';

interface Ending {
  readonly rollbackTimer: RollbackTimer;
  readonly id: string;
  /** All nodes if the lock was lost on each of them, otherwise none. */
  readonly lost: readonly string[];
}

export const confirmOrRollBack = async (
  result: ApplyResult,
  { rollbackTimer, id, lost }: Ending,
  report: Report,
): Promise<ApplyResult> => {
  const why =
    lost.length > 0
      ? `the connection to ${lost.join(', ')} broke`
      : await compareWithBackup(result, rollbackTimer, report);
  if (why === undefined) {
    report({
      kind: 'said',
      text: 'New connections to all nodes work. The apply is confirmed, and its changes are kept.',
    });
    return result;
  }
  const { takenOver, unknown, failed, worse } = await runStep(
    report,
    { id: 'apply/roll-back', title: 'undo all changes' },
    () => rollbackTimer.rollBack(why, report),
    (undone) => (undone.takenOver.length > 0 ? wasTakenOver(undone.takenOver) : 'done'),
  );
  if (takenOver.length > 0) return { ...result, outcome: 'failed', diagnostics: [wasTakenOver(takenOver)] };
  return {
    ...result,
    outcome: 'rolled back',
    diagnostics: [
      rolledBack(why, id),
      ...result.diagnostics.filter(({ code }) => code !== filesBack).map(afterRollback),
      ...failed.map(({ node, output }) => notAllBack(node, output)),
      ...(unknown.length === 0 ? [] : [notHeardOf(unknown)]),
      ...(worse === undefined ? [] : [stillWorse(worse)]),
    ],
  };
};

/** @returns a reason to undo everything */
const compareWithBackup = async (
  result: ApplyResult,
  rollbackTimer: RollbackTimer,
  report: Report,
): Promise<string | undefined> => {
  const id = 'apply/look-back';
  const title = 'check that the cluster is as healthy as before, and that new connections work';
  return await runStep(
    report,
    { id, title },
    async () => (await whatIsWrong(result, rollbackTimer)) ?? (await rollbackTimer.confirm()),
  );
};

/** A successful apply has already checked the cluster. The changes of a failed one are kept if they do no harm. */
const whatIsWrong = async (result: ApplyResult, rollbackTimer: RollbackTimer): Promise<string | undefined> => {
  if (result.outcome === 'done') return undefined;
  if (leftHeld(result.steps))
    return `it ${result.outcome === 'interrupted' ? 'was interrupted' : 'failed'} while the cluster was in maintenance mode, in which no service fails over to another node`;
  if (deviceLeft(result.steps))
    return `it ${result.outcome === 'interrupted' ? 'was interrupted' : 'failed'} before the quorum device worked again on every node`;
  // Only files were restored. Units and the CIB have to follow, if earlier steps changed them.
  if (result.diagnostics.some(({ code }) => code === filesBack))
    return sentence(result.diagnostics[0]?.message ?? 'a step failed');
  const unsettled = result.steps.some(({ wave, outcome }) => wave === 'settle' && outcome === 'failed');
  if (unsettled && rollbackTimer.wasWell())
    return sentence(result.diagnostics[0]?.message ?? 'the cluster is not healthy');
  const shut = await rollbackTimer.wayIn();
  return shut ?? (await rollbackTimer.worse());
};

/** Tells whether the quorum device has no vote. Services run, but the cluster can lose fewer nodes: Corosync expects the vote as soon as it knows the device. */
const deviceLeft = (steps: readonly StepRecord[]): boolean => {
  const isRead = steps.some(({ wave, outcome }) => wave === 'reload' && outcome === 'done');
  const starts = steps.filter(({ id, node }) => isRead && id === `${node}/unit ${qdeviceUnit}`);
  const ofDevice = [...starts, ...steps.filter(({ wave }) => wave === 'device')];
  return (
    (starts.length > 0 || ofDevice.some(({ outcome }) => outcome !== 'not reached')) &&
    ofDevice.some(({ outcome }) => outcome !== 'done')
  );
};

const sentence = (message: string): string => message.replace(/\.$/, '');

interface Compared {
  readonly result: ApplyResult;
  readonly left: readonly string[];
}

export const compareAfterUndo = async (
  result: ApplyResult,
  notAsBefore: (() => Promise<readonly string[]>) | undefined,
): Promise<Compared> => {
  const areFilesBack = result.diagnostics.some(({ code }) => code === filesBack);
  if (notAsBefore === undefined || (result.outcome !== 'rolled back' && !areFilesBack)) return { result, left: [] };
  const left = await notAsBefore();
  return {
    result: left.length === 0 ? result : { ...result, diagnostics: [...result.diagnostics, leftBehind(left)] },
    left,
  };
};

export const filesBack = 'apply/files-back';

const leftBehind = (left: readonly string[]): Diagnostic =>
  fault('apply/not-as-before', {
    message: `relais compared the nodes with their state before this apply. This is different: ${left.join('; ')}.`,
    remedy: backToForce,
  });

const rolledBack = (why: string, id: string): Diagnostic =>
  fault('apply/rolled-back', {
    message: `All changes of this apply were undone. Reason: ${why}.`,
    remedy: `Correct the cause, then run relais apply again. To see what it did: relais history show ${id}`,
  });

/** After the rollback there is nothing to clean up, and the next apply begins from the start. */
const afterRollback = (diagnostic: Diagnostic): Diagnostic => ({
  ...diagnostic,
  remedy:
    diagnostic.code === notSettled
      ? 'Correct the cause in the file or on the nodes, then run relais apply again.'
      : diagnostic.remedy.replace(` ${continuesFromHere}`, ''),
});

const wasTakenOver = (nodes: readonly string[]): Diagnostic =>
  fault('apply/taken-over', {
    message: `Lost the connection to the nodes. Another apply has continued from this one on ${nodes.join(', ')}.`,
    remedy: 'To see what it did: relais history. To see what differs from this file: relais plan.',
  });

const notAllBack = (node: string, output: string): Diagnostic =>
  fault('apply/not-all-back', {
    message: `${node} could not undo all changes.`,
    remedy: 'Correct the cause, then run relais rollback, or undo the rest by hand.',
    host: node,
    detail: output,
  });

const notHeardOf = (nodes: readonly string[]): Diagnostic =>
  fault('apply/not-heard-of', {
    message: `${nodes.join(', ')} cannot be reached, so it is unknown whether the changes were undone there.`,
    remedy: `Log in on its console and type: journalctl -u 'relais-rollback-*'`,
  });

const stillWorse = (worse: string): Diagnostic =>
  fault('apply/still-worse', {
    message: `All changes were undone, but ${worse}.`,
    remedy: 'To find the reason: relais status.',
  });
