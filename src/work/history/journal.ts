/** Records an apply on its nodes: first a backup, then a line for each step, at the end the outcome. */

import { posix } from 'node:path';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { cibFile } from '../../facts/cib.ts';
import { authkeyPath, nextKeyPath } from '../../facts/corosync.ts';
import { type Host, HostError } from '../../hosts/host.ts';
import { type BackupTarget, type Step, type Wave, waves } from '../../plan/step.ts';
import { isAgentFile } from '../../subjects/agent-files.ts';
import type { StepRecord } from '../apply.ts';
import type { Outcome } from './about.ts';
import { appendSteps, beginHistory, endHistory, type HistoryTexts } from './begin-history.ts';

interface Journal {
  /** Creates the folder on each node, with a backup of everything that the steps will replace. @throws HostError if a connection is lost */
  readonly begin: () => Promise<readonly Diagnostic[]>;
  /** Written in the background: steps do not wait for it. */
  readonly stepsBegin: (steps: readonly Step[]) => void;
  readonly stepsEnded: (records: readonly StepRecord[]) => void;
  /** Resolves when all reachable nodes have the record. */
  readonly end: (outcome: Outcome) => Promise<void>;
}

export const openJournal = (hosts: ReadonlyMap<string, Host>, steps: readonly Step[], texts: HistoryTexts): Journal => {
  const { id } = texts.about;
  const written = new Map<string, Promise<unknown>>();
  /** Writes in order on each node. Lost connections are reported elsewhere. */
  const write = (host: Host, runStep: () => Promise<unknown>): void => {
    const before = written.get(host.name) ?? Promise.resolve();
    written.set(host.name, before.then(runStep).catch(unlessLost));
  };
  const append = (lines: readonly { readonly node: string; readonly line: object }[]): void => {
    for (const host of hosts.values()) {
      const own = lines.filter(({ node }) => node === host.name || !hosts.has(node));
      const text = own.map(({ line }) => `${JSON.stringify(line)}\n`).join('');
      if (text !== '') write(host, () => host.run(appendSteps(id, text)));
    }
  };
  return {
    begin: async () => {
      const answers = await Promise.all(
        [...hosts.values()].map(async (host) => ({
          host,
          answer: await host.run(beginHistory(texts, snapshotRequest(steps, host.name))),
        })),
      );
      return answers.flatMap(({ host, answer }) =>
        answer.exitCode === 0 ? [] : [noSnapshot(host.name, answer.stderr.trim())],
      );
    },
    stepsBegin: (begun) => {
      const at = new Date().toISOString();
      append(begun.map((step) => ({ node: step.node, line: { at, id: step.id, event: 'began' } })));
    },
    stepsEnded: (records) => {
      const at = new Date().toISOString();
      append(
        records.map(({ id: step, node, outcome, elapsedMs }) => ({
          node,
          line: { at, id: step, event: outcome, elapsedMs: Math.round(elapsedMs) },
        })),
      );
    },
    end: async (outcome) => {
      for (const host of hosts.values()) write(host, () => host.run(endHistory(id, JSON.stringify(outcome))));
      await Promise.all(written.values());
    },
  };
};

const unlessLost = (error: unknown): void => {
  if (!(error instanceof HostError)) throw error;
};

const noSnapshot = (node: string, output: string): Diagnostic =>
  fault('apply/no-snapshot', {
    message: `${node} could not back up the files that this apply replaces, so nothing was changed.`,
    remedy: `Check the free disk space of /var/lib/relais on ${node}, then run the same command again.`,
    host: node,
    ...(output === '' ? {} : { detail: output }),
  });

interface Kept {
  readonly wave: Wave;
  readonly backupTarget: BackupTarget;
}

/** Lines `KIND<TAB>WAVE<TAB>NAME` for begin-history.sh, sorted. */
export const snapshotRequest = (steps: readonly Step[], node: string): string => {
  const found = new Map<string, Kept>();
  const ofNode = steps.filter((step) => step.node === node);
  for (const step of ofNode.toSorted((a, b) => waves.indexOf(a.wave) - waves.indexOf(b.wave))) {
    for (const backupTarget of backupTargetsOf(step)) {
      const line = lineOf(backupTarget);
      if (!found.has(line)) found.set(line, { wave: step.wave, backupTarget });
    }
  }
  return [...found.values()]
    .map(({ wave, backupTarget }) => lineOf(backupTarget).replace('\t', `\t${wave}\t`))
    .toSorted()
    .map((line) => `${line}\n`)
    .join('');
};

const lineOf = (backupTarget: BackupTarget): string => {
  switch (backupTarget.kind) {
    case 'path':
      return `path\t${backupTarget.path}`;
    case 'folder':
      return backupTarget.keep === 'content' ? `folder\t${backupTarget.path}` : `new-folder\t${backupTarget.path}`;
    case 'unit':
      return `unit\t${backupTarget.unit}`;
    case 'firewall':
      return 'firewall\tall';
  }
};

/** Returns everything that a step replaces on its node. */
export const backupTargetsOf = ({ action, backupTargets = [] }: Step): readonly BackupTarget[] => [
  ...ofAction(action),
  ...backupTargets,
];

const ofAction = (action: Step['action']): readonly BackupTarget[] => {
  switch (action.kind) {
    case 'write':
      // A rollback keeps an agent that the node did not have. The CIB uses it until Pacemaker has undone the change.
      if (isAgentFile(action.path)) return [];
      // Pacemaker keeps signatures and older versions in the same folder.
      if (action.path === cibFile) return [{ kind: 'folder', path: posix.dirname(cibFile), keep: 'content' }];
      return [action.path, ...(action.keepAs === undefined ? [] : [action.keepAs])].map(path);
    case 'authkey':
      return [path(action.to === 'next' ? nextKeyPath : authkeyPath)];
    case 'tree':
      // Each version has its own folder. The link points to the one that is served.
      return [path(action.link), { kind: 'folder', path: posix.dirname(action.link), keep: 'absence' }];
    default:
      return [];
  }
};

const path = (name: string): BackupTarget => ({ kind: 'path', path: name });
