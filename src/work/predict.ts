/** Asks Pacemaker's scheduler on a node what it would do. Changes nothing. */
import { type Command, type CommandResult, scratchFolder, script, withStdin, withTimeout } from '../command/command.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { type Diagnostic, warning } from '../diagnostic/diagnostic.ts';
import { visible } from '../diagnostic/text-width.ts';
import { parseTransition, type TransitionOutcome } from '../formats/transition/parse-transition.ts';
import { inSequence, type Transition } from '../formats/transition/transition.ts';
import type { Host } from '../hosts/host.ts';
import { decidedAnew } from '../plan/impact/decided-anew.ts';
import type { Predicted } from '../plan/impact/impact-of.ts';
import type { PredictionQuery } from '../plan/impact/planned-state.ts';
import {
  type Complaint,
  complaintsOf,
  isSound,
  refusedByPacemaker,
  traceComplaints,
  verifyCommand,
  verifyInShell,
  withoutStatus,
} from './complaints.ts';

interface Prediction {
  readonly predicted: Predicted;
  /** A fault if crm_verify refuses the CIB, a warning if the scheduler cannot predict the result. */
  readonly diagnostics: readonly Diagnostic[];
}

/** The shell's exit code for a missing command. The apply checks again after the installation. */
const notInstalled = 127;

/** @throws HostError if the connection is lost */
export const predict = async (
  query: PredictionQuery,
  config: ClusterConfig,
  hosts: ReadonlyMap<string, Host>,
  signal?: AbortSignal,
): Promise<Prediction> => {
  const hostOf = (node: string): Host => {
    const host = hosts.get(node);
    if (host === undefined) throw new Error(`The host ${node} is not open.`);
    return host;
  };
  const run = (node: string, asked: Command): Promise<CommandResult> =>
    hostOf(node).run(asked, signal === undefined ? {} : { signal });
  const refused = async ({ node, cib }: Asked, answer: CommandResult): Promise<Diagnostic> =>
    refusedByPacemaker(node, await traceComplaints(answer, cib, config, hostOf(node), signal), {
      code: 'plan/refused-by-pacemaker',
      changed: 'Nothing was changed.',
      origin: config.place,
    });
  if (query.kind !== 'ask') {
    const predicted = { kind: query.kind };
    const verify = query.kind === 'nothing-runs' ? query.verify : undefined;
    if (verify === undefined) return { predicted, diagnostics: [] };
    const answer = await run(verify.node, verifyCommand(verify.cib));
    const passes = isSound(answer) || answer.exitCode === notInstalled;
    return { predicted, diagnostics: passes ? [] : [await refused(verify, answer)] };
  }
  const { node, cib, first } = query;
  const answer = await run(node, simulateCommand(cib, first));
  const { transition, diagnostics } = transitionIn(answer);
  if (transition !== undefined) {
    const anew = first === undefined ? decidedAnew(cib, transition) : undefined;
    const then = anew && transitionIn(await run(node, simulateCommand(anew.cib))).transition;
    const waiting = waitingIn(answer);
    return {
      predicted: {
        kind: 'asked',
        waiting,
        transition: anew === undefined || then === undefined ? transition : inSequence(anew.done, then),
      },
      diagnostics: [
        ...transition.unclean.flatMap((each) => unfenced(each, transition)),
        ...complaintsOf(answer.stderr, cib, config).flatMap(warned),
      ],
    };
  }
  return {
    predicted: { kind: 'failed' },
    diagnostics: [answer.exitCode === invalid ? await refused(query, answer) : notPredicted(node, answer, diagnostics)],
  };
};

interface Asked {
  readonly node: string;
  readonly cib: string;
}

/** Fencing is reported with the other predicted actions. */
const unfenced = (host: string, { actions }: Transition): readonly Diagnostic[] =>
  actions.some(({ kind, from }) => kind === 'fence' && from === host)
    ? []
    : [
        warning('plan/unclean-node', {
          host,
          message: `${host} is unclean and will not be fenced. Its services may still run there while Pacemaker starts them on another node.`,
          remedy: `Check the machine. If it is certainly off, type on any other node: stonith_admin --confirm ${host}`,
        }),
      ];

/** Returns a warning that is caused by the file. Warnings about nodes are left out, because Pacemaker does not know their status here. */
const warned = ({ text, place }: Complaint): readonly Diagnostic[] =>
  place === undefined || /unclean|for fencing|data integrity/.test(text)
    ? []
    : [
        warning('plan/pacemaker-warns', {
          place,
          message: `Pacemaker accepts this, but warns: ${text}`,
          remedy: 'Change or remove the setting that the warning names. An apply also works with it.',
        }),
      ];

/** Only a warning, because Pacemaker accepts the CIB. A failed prediction must not prevent a repair of the cluster. */
const notPredicted = (host: string, { exitCode, stderr }: CommandResult, why: readonly Diagnostic[]): Diagnostic => {
  const output = stderr
    .split('\n')
    .map((line) => visible(line).trim())
    .filter((line) => line !== '' && !line.startsWith('<'))
    .slice(-5)
    .join('\n');
  const reason = why[0]?.code === 'transition/refused' ? why[0].message : `crm_simulate ended with ${exitCode}.`;
  return warning('plan/not-predicted', {
    host,
    message: `Pacemaker accepts the configuration, but cannot predict what it will do in the cluster's current state: ${reason}`,
    remedy: `Every service may be interrupted. Check the state first, on ${host}: crm_mon -1rf. To clear old failures, type there: crm_resource --cleanup. To apply anyway, add --yes.`,
    ...(output === '' ? {} : { detail: output }),
  });
};

/** The script's exit code if crm_verify refuses the CIB. */
const invalid = 3;

const mark = '=== relais: then ===';

/**
 * Takes half a second for a CIB of 0.8 MB. crm_verify runs first, because crm_simulate accepts CIBs that the commit would refuse.
 *
 * stdin is one CIB, or two with the line $2 between them. With two, the second starts from the result of the first. The output
 * has the same line between the answers, and ends with the machine's load. $1 is an awk program that removes the status.
 */
const simulate = withTimeout(
  script(
    `umask 077
${scratchFolder('work')}
awk -v mark="$2" -v one="$work/one.xml" -v two="$work/two.xml" '!second && $0 == mark {second = 1; next} {print > (second ? two : one)}'
last=one
[ ! -e "$work/two.xml" ] || last=two
awk "$1" "$work/$last.xml" >"$work/verified.xml"
sound=yes
${verifyInShell} || sound=no
cat "$work/output" >&2
[ "$sound" = yes ] || exit ${invalid}
simulate() { crm_simulate --simulate --output-as=xml "$@"; }
load() { read -r waiting _ </proc/loadavg; echo "load $waiting $(nproc)"; }
[ "$last" = two ] || { simulate --xml-file "$work/one.xml" && load; exit; }
simulate --xml-file "$work/one.xml" --save-output "$work/done.xml" && echo "$2" || exit
awk '/<status[ >]/ { on = 1 } on { print } /<\\/status>/ { on = 0 }' "$work/done.xml" >"$work/status"
awk -v status="$work/status" '/<status[ >]/ { while ((getline line <status) > 0) print line; on = 1 } !on { print } /<\\/status>/ { on = 0 }' \\
  "$work/two.xml" >"$work/next.xml"
simulate --xml-file "$work/next.xml" && load`,
    withoutStatus,
    mark,
  ),
  30_000,
);

/** @param first the CIB that is active before the other one is committed */
const simulateCommand = (cib: string, first?: string): Command =>
  withStdin(simulate, first === undefined ? cib : `${first.trimEnd()}\n${mark}\n${cib}`);

/** Reads one answer, or two with the mark between them. */
const transitionIn = ({ stdout }: CommandResult): TransitionOutcome => {
  const [one = '', then] = stdout.replace(/\nload [\d. ]+\n$/, '\n').split(`${mark}\n`);
  const begun = parseTransition(one);
  if (then === undefined || begun.transition === undefined) return begun;
  const ended = parseTransition(then);
  return ended.transition === undefined
    ? ended
    : { transition: inSequence(begun.transition, ended.transition), diagnostics: [] };
};

/** Returns the node's load per processor, or undefined if it did not report it. */
const waitingIn = ({ stdout }: CommandResult): number | undefined => {
  const { waiting, processors } = /\nload (?<waiting>\d+\.\d+) (?<processors>[1-9]\d*)\n$/.exec(stdout)?.groups ?? {};
  return waiting === undefined ? undefined : Number(waiting) / Number(processors);
};
