/** Commands that set, postpone, remove and trigger a node's rollback timer. */
import { type Command, script, withStdin, withTimeout } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import { historyFolder } from '../../facts/last-apply.ts';
import type { Observed } from '../../plan/observed.ts';
import type { Step } from '../../plan/step.ts';
import { restoreProgram } from '../rollback/restore-program.ts';
import { rollbackProgram, timerOf } from './rollback-program.ts';

const setTimer = programText(import.meta.url, './set-rollback-timer.sh');

interface Arming {
  readonly id: string;
  /** How long a node waits for a sign of life from the apply. */
  readonly seconds: number;
  /** Ids of earlier unconfirmed applies, oldest first. They are undone together with this one. */
  readonly carried: readonly string[];
  /** The cluster's health before the apply, as JSON, for another apply that takes over. */
  readonly health: string;
  /** Those of all nodes. */
  readonly steps: readonly Step[];
}

export const setRollbackTimer = ({ id, seconds, carried, health, steps }: Arming): Command => {
  const program = new TextEncoder().encode(rollbackProgram(id, steps));
  const restore = new TextEncoder().encode(restoreProgram);
  return withStdin(
    script(setTimer, historyFolder, id, timerOf(id), String(seconds), String(program.length), health, ...carried),
    Buffer.concat([program, restore]),
  );
};

/** Reads the cluster's health before an apply that was cut off. */
export const askedHealth = (id: string): Command => script('cat "$1/$2/health.json"', historyFolder, id);

/** Restarts the timer. Fails if it has already run out. */
export const putOff = (id: string): Command =>
  script('[ -e "$1/armed" ] && systemctl restart "$2.timer"', `${historyFolder}/${id}`, timerOf(id));

/** Exits with 3 while the node rolls back, and with 4 after a rollback. Starts an interrupted rollback again. */
export const disarm = (id: string): Command =>
  script(
    `cd "$1" || exit 3
rm "$2/armed" 2>/dev/null || { [ ! -e "$2/fired" ] || {
  [ ! -e "$2/outcome.json" ] || exit 4
  if flock -n "$2/fired" true && ! systemctl --quiet is-active "$3.timer"; then
    systemd-run --quiet --collect --unit="$3-again" /bin/sh "$1/$2/rollback" timer
  fi
  exit 3
}; }
systemctl stop "$3.timer" 2>/dev/null
rm -f "/etc/systemd/system/$3.service" "/etc/systemd/system/$3.timer" "/etc/systemd/system/timers.target.wants/$3.timer"
# After a power cut, the file armed would be back, and the timer would undo a confirmed apply.
sync -- "$2" 2>/dev/null
:`,
    historyFolder,
    id,
    timerOf(id),
  );

/** An apply's state on a node: `put back` (undone), `waiting` for that, or `taken over` by another apply, which removed its timer. */
export type TimerState = 'put back' | 'waiting' | 'taken over';

const timerStates: readonly TimerState[] = ['put back', 'waiting', 'taken over'];

export const askTimerState = (id: string): Command =>
  script(
    `if [ -e "$1/armed" ]; then echo waiting
elif [ ! -e "$1/fired" ]; then echo taken over
elif [ -e "$1/outcome.json" ]; then echo put back
else echo waiting; fi`,
    `${historyFolder}/${id}`,
  );

/** Invalid text counts as `waiting`. */
export const readTimerState = (output: string): TimerState =>
  timerStates.find((each) => each === output.trim()) ?? 'waiting';

/** @param why a sentence */
export const rollBackNow = (id: string, why: string): Command =>
  withTimeout(script('exec sh "$1/$2/rollback" now "$3"', historyFolder, id, JSON.stringify(why)), 600_000);

/** Undoes an apply's changes of some waves from its backup, if no server has read them yet. */
export const restoreUnread = (id: string, waves: readonly string[]): Command =>
  withTimeout(
    script(
      `cd "$1" && id=$2 && shift 2 && waves=" $* " && set -- files firewall enable start &&
awk -F "$(printf '\\t')" -v OFS="$(printf '\\t')" -v id="$id" -v waves="$waves" 'index(waves, " " $2 " ") { print id, $0 }' \\
  "$id/snapshot/manifest" | {
${restoreProgram}}`,
      historyFolder,
      id,
      ...waves,
    ),
    120_000,
  );

/** An apply that was cut off while the rollback timers were set. */
export interface Unconfirmed {
  readonly id: string;
  /** Nodes whose timer is still set. The others have already undone the apply, or never had it. */
  readonly nodes: readonly string[];
}

/** Returns the oldest first. */
export const unconfirmed = (observed: Observed): readonly Unconfirmed[] => {
  const of = (node: string): readonly string[] => observed.get(node)?.lastApply?.unconfirmed ?? [];
  const nodes = [...observed.keys()];
  return [...new Set(nodes.flatMap(of))]
    .toSorted()
    .map((id) => ({ id, nodes: nodes.filter((node) => of(node).includes(id)) }));
};
