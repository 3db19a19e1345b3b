/** Lists what a site needs before people rely on it. An open item is no finding: the cluster works without it. docs/start.md has the same list. */
import { fileWord } from '../command/quote.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import type { ClusterStatus } from '../work/status/cluster-status.ts';
import type { ActionEnvironment } from './action-context.ts';
import { drillsOf } from './drill-records.ts';
import { hasPasswordCopy } from './password-copy.ts';

export interface ChecklistItem {
  readonly item: 'arbiter' | 'fencing' | 'notices' | 'backups' | 'password' | 'drill';
  readonly done: boolean;
  /** Its benefit, as a clause. */
  readonly purpose: string;
  readonly remedy: string;
}

/** Drills and the copy of the password are noted on the admin's machine. */
interface Noted {
  readonly hasDrill: boolean;
  readonly hasPasswordCopy: boolean;
}

export const readChecklist = async (
  config: ClusterConfig,
  status: ClusterStatus,
  env: ActionEnvironment['env'],
): Promise<readonly ChecklistItem[]> =>
  checklistOf(config, status, {
    hasDrill: (await drillsOf(config, env)).some(({ verdict }) => verdict === 'passed'),
    hasPasswordCopy: await hasPasswordCopy(config, env),
  });

export const checklistOf = (config: ClusterConfig, status: ClusterStatus, noted: Noted): readonly ChecklistItem[] => {
  const file = fileWord(config.file);
  const add = (line: string): string => `Add ${line} to ${config.file}, then: relais apply${file}`;
  const isApplied = !status.findings.some(({ code }) => code === 'status/not-applied');
  return [
    {
      item: 'arbiter',
      done: status.arbiter !== undefined || config.nodes.length > 2,
      purpose: 'only one node serves when the nodes lose each other',
      remedy: add('arbiter: ADDRESS of any third Debian machine'),
    },
    {
      item: 'fencing',
      done: status.fencing?.grade === 'A' || status.fencing?.grade === 'B',
      purpose: 'a node that hangs is switched off or reset before another one takes over',
      remedy: add('a device under fencing:, or fencing: watchdog,'),
    },
    {
      item: 'notices',
      done: config.notify.length > 0 && isApplied,
      purpose: 'somebody hears of a failure before the second one comes',
      remedy: `${add('notify: [{ mail: ADDRESS }], or another kind,')} && relais notify${file} --test`,
    },
    {
      item: 'backups',
      done: config.backups !== undefined && isApplied,
      purpose: 'the site survives a deleted table, and a fire if the store is in another building',
      remedy: add('backups: arbiter, or another store,'),
    },
    {
      item: 'password',
      done: noted.hasPasswordCopy,
      purpose: 'the backups can be opened when this machine is lost, too',
      remedy: `Keep the password of the backups in another place, then enter it from there: relais backup check-password${file}`,
    },
    {
      item: 'drill',
      done: noted.hasDrill,
      purpose: 'you have seen a takeover work',
      remedy: `relais drill stop-cluster${file}`,
    },
  ];
};
