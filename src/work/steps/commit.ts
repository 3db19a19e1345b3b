/**
 * Changes the live CIB in one patch, if its configuration is still the one of the plan.
 *
 * The patch contains the version that it was made for (crm_diff without --no-version), so the CIB manager refuses it if
 * the CIB has changed. If only the status has changed, a new patch is made. If the configuration has changed, nothing
 * is sent.
 */

import {
  type Command,
  type CommandResult,
  scratchFolder,
  script,
  withStdin,
  withTimeout,
} from '../../command/command.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { cibInForce } from '../../facts/cib.ts';
import { historyFolder } from '../../facts/last-apply.ts';
import { parseCib } from '../../formats/cib/cib-xml.ts';
import { type CibEdit, editConfiguration } from '../../formats/cib/edit/edit-cib.ts';
import type { Cib } from '../../formats/cib/model/cib.ts';
import type { Host } from '../../hosts/host.ts';
import { startDeadline } from '../../hosts/slowness.ts';
import { nextCib } from '../../plan/cib-steps.ts';
import { configurationDigest, nodesPut } from '../../plan/live-cib.ts';
import { maintenanceModeId, withoutMaintenanceMode } from '../../plan/maintenance-mode.ts';
import type { CommitAction, Step } from '../../plan/step.ts';
import { refusedByPacemaker, traceComplaints, verifyInShell, withoutStatus } from '../complaints.ts';
import { hostOf, type StepContext, stepFailed } from './step-context.ts';

/** Exit codes of the script: 1 nothing was sent, 3 the new CIB is invalid, 4 the live CIB has changed. With others, the result is unknown. */
const unsent = 1;
const invalid = 3;
const moved = 4;
const unsure = 5;

/** CRM_EX_OLD of crm_exit_t (Pacemaker, include/crm/common/results.h): refused, because the patch was for another version. */
const refusedAsOld = 103;

/** Deletes the backup of a commit that changed nothing. $2 is the folder. */
const forget = `if [ -s "$2/cib-between.xml.gz" ]; then mv "$2/cib-between.xml.gz" "$2/cib-after.xml.gz"
else rm -f "$2/cib-before.xml.gz" "$2/cib-after.xml.gz"; fi`;

/**
 * stdin: the old CIB, the line $1, the new CIB. $2 is the folder in which both are saved for a rollback, or ''. $3 is an awk program
 * that removes the status.
 * $4 is not empty if the answer to an earlier try was lost. That try may have succeeded, so its backup is not replaced.
 * If an apply makes several commits, the first old CIB and the last new CIB are kept. The new CIB before the last is kept too, in case
 * the power fails during the last commit.
 */
const patch = `umask 077
${scratchFolder('work', unsent)}
awk -v mark="$1" -v old="$work/old.xml" -v new="$work/new.xml" \\
  '!second && $0 == mark {second = 1; next} {print > (second ? new : old)}'
awk "$3" "$work/new.xml" >"$work/verified.xml"
${verifyInShell} || { cat "$work/output" >&2; exit ${invalid}; }
crm_diff --original "$work/old.xml" --new "$work/new.xml" > "$work/patch.xml"
[ -s "$work/patch.xml" ] || exit 0
keep() {
  # The status is none of the configuration, and most of the bytes; nor is relais's own maintenance mode.
  awk '/<nvpair .*id="${maintenanceModeId}"/ { next } /<status\\/>/ { next } /<status[ >]/ { on = 1 } !on { print } /<\\/status>/ { on = 0 }' "$1" >"$work/kept.xml" &&
    gzip -c "$work/kept.xml" >"$2.new" && sync "$2.new" && mv "$2.new" "$2" && sync "\${2%/*}"
}
if [ -n "$2" ]; then
  [ -e "$2/cib-before.xml.gz" ] || keep "$work/old.xml" "$2/cib-before.xml.gz" || exit ${unsent}
  [ -n "$4" ] || [ ! -e "$2/cib-after.xml.gz" ] || { cp "$2/cib-after.xml.gz" "$2/cib-between.new" && sync "$2/cib-between.new" && mv "$2/cib-between.new" "$2/cib-between.xml.gz"; } || exit ${unsent}
  keep "$work/new.xml" "$2/cib-after.xml.gz" || exit ${unsent}
fi
cibadmin --patch --sync-call --xml-file "$work/patch.xml"
# The answer to a change that was made may be lost: only this one says that it was not.
case $? in
  0) exit 0 ;;
  ${refusedAsOld}) [ -z "$2" ] || [ -n "$4" ] || { ${forget}; }; exit ${moved} ;;
  *) exit ${unsure} ;;
esac`;

const mark = '=== relais: the new CIB ===';

const patchCommand = (before: string, after: string, keepIn: string, turn: 'first' | 'again'): Command =>
  withTimeout(
    withStdin(
      script(patch, mark, keepIn, withoutStatus, turn === 'again' ? turn : ''),
      `${before.trimEnd()}\n${mark}\n${after.trimEnd()}\n`,
    ),
    60_000,
  );

const changedMeanwhile = (step: Step): Diagnostic =>
  fault('apply/cib-changed', {
    message: "The cluster's configuration was changed after the plan was made. This apply did not overwrite it.",
    remedy: 'Run relais plan to see the differences, then relais apply again.',
    host: step.node,
  });

/** A cluster that has just started needs some seconds before it accepts changes. */
const limitMs = 45_000;
const pauseMs = 300;

const pause = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, pauseMs));

const notCommitted = (step: Step, answer: CommandResult): Diagnostic =>
  stepFailed(step, answer, 'Nothing was changed in the cluster. Run relais apply again.');

const nobodyKnows = (step: Step, answer: CommandResult): Diagnostic =>
  stepFailed(
    step,
    answer,
    'The change was sent, but the cluster did not confirm it. When the cluster answers again, run relais plan to see whether it was made.',
  );

const refused = async (step: Step, answer: CommandResult, cib: string, context: StepContext): Promise<Diagnostic> =>
  refusedByPacemaker(
    step.node,
    await traceComplaints(answer, cib, context.config, hostOf(step, context), context.signal),
    {
      code: 'apply/refused-by-pacemaker',
      changed: 'Nothing was sent to the cluster.',
      origin: step.origin,
    },
  );

/** Tells whether the CIB already contains the edits. */
const holds = ({ configuration }: Cib, edits: readonly CibEdit[]): boolean =>
  configurationDigest(editConfiguration(configuration, edits), 'all') === configurationDigest(configuration, 'all');

export const commit = async (
  step: Step,
  action: CommitAction,
  context: StepContext,
): Promise<Diagnostic | undefined> => {
  const host: Host = hostOf(step, context);
  const keepIn = context.history === undefined ? '' : `${historyFolder}/${context.history}`;
  const put = nodesPut(action.edits);
  const isOver = startDeadline(limitMs, context.hosts.values());
  /** Set if the answer to a patch was lost. The patch may have been applied. */
  let open: CommandResult | undefined;
  for (;;) {
    const isLate = isOver();
    const query = await host.run(cibInForce.ask, { signal: context.signal });
    const before = cibInForce.read(query);
    const { cib } = parseCib(before);
    // Plans do not see relais's own maintenance mode.
    const plain = withoutMaintenanceMode(before).cib;
    const seen = (plain === before ? cib : parseCib(plain).cib)?.configuration;
    if (cib === undefined || seen === undefined) {
      if (isLate) return open === undefined ? notCommitted(step, query) : nobodyKnows(step, open);
      context.onLine('waiting for Pacemaker to answer');
    } else if (configurationDigest(seen, put) !== action.basis) {
      if (open === undefined) return changedMeanwhile(step);
      if (holds(cib, action.edits)) return undefined;
      if (keepIn !== '') await host.run(script(forget, mark, keepIn), { signal: context.signal });
      return changedMeanwhile(step);
    } else if (open !== undefined && isLate) {
      return notCommitted(step, open);
    } else {
      const after = nextCib(cib, action.edits);
      const answer = await host.run(patchCommand(before, after, keepIn, open === undefined ? 'first' : 'again'), {
        signal: context.signal,
      });
      if (answer.exitCode === 0) return undefined;
      if (answer.exitCode === invalid) return await refused(step, answer, after, context);
      if (answer.exitCode === unsent || (answer.exitCode === moved && isLate)) return notCommitted(step, answer);
      if (answer.exitCode !== moved) open = answer;
      context.onLine(
        answer.exitCode === moved
          ? 'the cluster state has changed, trying again'
          : 'no answer to the change, checking whether it was made',
      );
    }
    await pause();
  }
};
