/** Connects an apply with its lock, its record on the nodes, and the rollback timers. */
import { saveToDisk } from '../command/save-to-disk.ts';
import { arbiterHost } from '../config/cluster-config.ts';
import { type Diagnostic, fault, note } from '../diagnostic/diagnostic.ts';
import { type Host, HostError } from '../hosts/host.ts';
import { type Step, type Wave, waves } from '../plan/step.ts';
import type { Report } from '../progress/progress.ts';
import type { StepRecord, Watch } from './apply.ts';
import { compareAfterUndo, confirmOrRollBack, filesBack } from './confirm-or-undo.ts';
import type { HistoryTexts } from './history/begin-history.ts';
import { openJournal } from './history/journal.ts';
import type { Lock } from './lock/take-lock.ts';
import { finishMaintenanceMode } from './rollback-timer/finish-maintenance-mode.ts';
import { openRollbackTimer } from './rollback-timer/rollback-timer.ts';
import { restoreUnread, type Unconfirmed } from './rollback-timer/timer-commands.ts';
import { restoreVersion } from './steps/restart-servers.ts';

export interface TransactionOptions {
  readonly hosts: ReadonlyMap<string, Host>;
  readonly arbiter?: Host | undefined;
  readonly steps: readonly Step[];
  readonly texts: HistoryTexts;
  readonly lock: Lock;
  /** Explains a host's failure to the admin. */
  readonly explain: (error: HostError) => Diagnostic;
  /** Opens a new connection, or returns undefined for a host without its own connection. @throws HostError */
  readonly openAnew: (node: string) => Promise<Host> | undefined;
  /** How long the nodes wait for a sign of life, and the apply for a healthy cluster, before everything is undone. */
  readonly confirmTimeoutMs: number;
  /** Applies that were cut off and whose timers are still set. This apply continues from them. */
  readonly unconfirmed: readonly Unconfirmed[];
  /** Looks at the nodes after an undo. @returns what is not as before the apply, such as `one: /etc/hosts` */
  readonly notAsBefore?: () => Promise<readonly string[]>;
  /** Receives a text to print if the process is killed, or undefined if there is nothing to say. */
  readonly leaves?: (words: string | undefined) => void;
}

export const openTransaction = (options: TransactionOptions): Watch => {
  const { hosts, steps, texts, lock, explain } = options;
  const { id } = texts.about;
  const journal = openJournal(hosts, steps, texts);
  const rollbackTimer = openRollbackTimer({ ...options, id, carried: options.unconfirmed });
  const explained = async (runStep: () => Promise<readonly Diagnostic[]>): Promise<readonly Diagnostic[]> => {
    try {
      return await runStep();
    } catch (error) {
      if (error instanceof HostError) return [explain(error)];
      throw error;
    }
  };
  const allLost = (): readonly string[] => (lock.lost().length === hosts.size ? lock.lost() : []);
  const machines = new Map(options.arbiter === undefined ? hosts : [...hosts, [arbiterHost, options.arbiter]]);
  const lastWave = waves.findLast((wave) => steps.some((step) => step.wave === wave));
  /** Undoes the changes on a node where a server did not start. Undoes them on all nodes if no other node uses them yet. */
  const restoreNode = async (host: Host, records: readonly StepRecord[], report: Report): Promise<Diagnostic> => {
    const begun = new Set(records.flatMap((record) => (record.outcome === 'not reached' ? [] : [record.id])));
    const ofNode = steps.filter(({ node }) => node === host.name);
    const failed = await restoreVersion(
      host,
      id,
      ofNode.filter((step) => begun.has(step.id)),
      report,
    );
    const isFirst =
      !steps.some(({ wave }) => wave === 'key' || wave === 'reload') &&
      records.every(({ node, outcome }) => node === host.name || outcome === 'not reached');
    if (failed !== undefined) return failed;
    return isFirst ? await undoUnread(id, hosts, beforeProof) : versionBack(host.name);
  };
  return {
    halt: lock.whenLost,
    mostWaitMs: () => (rollbackTimer.isTimerSet() && rollbackTimer.wasWell() ? options.confirmTimeoutMs : undefined),
    begin: () => explained(journal.begin),
    waveBegins: (_wave, begun, report) =>
      explained(async () => {
        const lost = lock.lost();
        if (lost.length > 0) return [lockLost(lost, lock.whyLost())];
        const wrong = await rollbackTimer.before(begun, report);
        if (rollbackTimer.isTimerSet()) options.leaves?.(leftToTheNodes(options.confirmTimeoutMs));
        if (wrong !== undefined) return [notGuarded(wrong)];
        journal.stepsBegin(begun);
        return [];
      }),
    waveEnded: (wave, records, report) =>
      explained(async () => {
        journal.stepsEnded(records);
        const lost = lock.lost();
        if (lost.length > 0) return [lockLost(lost, lock.whyLost())];
        if (wave === 'migrate' && records.some(({ outcome }) => outcome === 'failed'))
          return [await undoUnread(id, hosts, beforeProof)];
        const unproven = records.filter((record) => record.outcome === 'failed' && isProof(record));
        if (unproven.length > 0) {
          if (wave === 'proof') return [await undoUnread(id, hosts, beforeProof)];
          const back = await undoUnread(id, hosts, [wave]);
          // Servers have already read the new files. With the timers set, the end of the apply undoes everything.
          await rollbackTimer.set(report);
          return [back];
        }
        const host = hosts.get(records.find(({ outcome }) => wave === 'restart' && outcome === 'failed')?.node ?? '');
        if (host !== undefined) return [await restoreNode(host, records, report)];
        const risky = records.some((record) => steps.some((step) => step.id === record.id && step.risk === 'admin'));
        const shut =
          risky && records.every(({ outcome }) => outcome === 'done') ? await rollbackTimer.wayIn() : undefined;
        if (shut !== undefined) return [lockedOut(shut)];
        if (wave === lastWave) return await saveOn(machines, steps);
        return savedAtOnce.has(wave) ? await saveOn(machines, records) : [];
      }),
    end: async (result, report) => {
      const ended = rollbackTimer.isTimerSet()
        ? await confirmOrRollBack(result, { rollbackTimer, lost: allLost(), id }, report)
        : await finishMaintenanceMode(result, hosts, report);
      rollbackTimer.close();
      // A failed apply may keep its changes, too. It has an error to report already.
      if (ended.outcome === 'failed' || ended.outcome === 'interrupted') await explained(() => saveOn(machines, steps));
      const compared = await compareAfterUndo(ended, options.notAsBefore);
      options.leaves?.(undefined);
      const why = ended.outcome === 'done' ? undefined : ended.diagnostics[0]?.message;
      await journal.end({
        ...{ outcome: ended.outcome, ended: new Date().toISOString(), why },
        ...(compared.left.length === 0 ? {} : { failed: compared.left.join('; ') }),
      });
      return compared.result;
    },
  };
};

/** Later waves rely on what other programs write in these. No visitor waits between them and the next wave. */
const savedAtOnce: ReadonlySet<Wave> = new Set(['stage', 'certificates', 'files']);

/** Waits for the disks of the machines that have one of the steps. @throws HostError */
const saveOn = async (
  machines: ReadonlyMap<string, Host>,
  steps: readonly Pick<Step, 'node'>[],
): Promise<readonly Diagnostic[]> => {
  const changed = [...machines].filter(([name]) => steps.some(({ node }) => node === name));
  const answers = await Promise.all(changed.map(async ([name, host]) => ({ name, ...(await host.run(saveToDisk)) })));
  return answers.flatMap(({ name, exitCode, stderr }) => (exitCode === 0 ? [] : [notOnDisk(name, stderr.trim())]));
};

const notOnDisk = (node: string, output: string): Diagnostic =>
  fault('apply/not-on-disk', {
    message: `${node} could not write the changes to its disk. A power cut may lose them.`,
    remedy: `Look for errors of the disk on ${node}: journalctl -k -p err. Then run relais apply again.`,
    host: node,
    detail: output,
  });

const leftToTheNodes = (confirmTimeoutMs: number): string =>
  `The nodes will undo this apply by themselves in ${Math.round(confirmTimeoutMs / 1000)} s. To keep its changes and continue, run relais apply before that.`;

/** Tells whether a step tests a server's configuration. A refused configuration must not stay on the disk. */
const isProof = ({ id, wave }: StepRecord): boolean => wave === 'proof' || id.endsWith(' test without');

const beforeProof = waves.slice(0, waves.indexOf('proof'));

const versionBack = (node: string): Diagnostic =>
  note('apply/version-back', {
    message: `${node} has the old version again, and it answers.`,
    remedy:
      'Correct the cause, then run relais apply again. To go back to the old version on all nodes: relais rollback.',
    host: node,
  });

const undoUnread = async (
  id: string,
  hosts: ReadonlyMap<string, Host>,
  waves: readonly string[],
): Promise<Diagnostic> => {
  const answers = await Promise.all([...hosts.values()].map((host) => host.run(restoreUnread(id, waves))));
  const failed = [...hosts.keys()].filter((_, at) => answers[at]?.exitCode !== 0);
  if (failed.length > 0) {
    return fault('apply/files-not-back', {
      message: `Some files on ${failed.join(', ')} could not be restored.`,
      remedy: `Copy them back from /var/lib/relais/history/${id}/snapshot/root there.`,
      detail: answers.map((answer) => answer.stderr.trim()).join('\n'),
    });
  }
  return note(filesBack, {
    message:
      waves === beforeProof
        ? 'All files that this apply had written were restored.'
        : 'The files that the last step had removed were restored.',
    remedy: 'Correct the error above, then run relais apply again.',
  });
};

const lockLost = (nodes: readonly string[], why: readonly string[]): Diagnostic =>
  fault('apply/lock-lost', {
    message: `Lost the connection to ${nodes.join(', ')}, so the apply stopped.`,
    remedy: 'Run relais apply again. It continues from the current state.',
    detail: why.join('\n'),
  });

const notGuarded = (wrong: string): Diagnostic =>
  fault('apply/not-guarded', {
    message: `${wrong}. The apply stopped before any step that could cut off you or the cluster.`,
    remedy: 'Run relais apply again in a minute. If this message comes again, check systemd there: systemctl status',
  });

const lockedOut = (shut: string): Diagnostic =>
  fault('apply/locked-out', {
    message: `After these steps, ${shut}.`,
    remedy: 'Check the firewall rules that the plan shows, and the rules that were there before.',
  });
