/** Every command that a file makes relais send to bare nodes: its questions, and its steps carried out on hosts that take all. */

import type { Command } from '../../src/command/command.ts';
import { writeFile } from '../../src/command/file.ts';
import { secret } from '../../src/command/secret.ts';
import type { ClusterConfig } from '../../src/config/cluster-config.ts';
import type { Answer } from '../../src/facts/answer.ts';
import { desiredState } from '../../src/plan/desired.ts';
import { kindOf } from '../../src/plan/elements/element-kind-list.ts';
import { makePlan } from '../../src/plan/make-plan.ts';
import type { Observed } from '../../src/plan/observed.ts';
import type { Action } from '../../src/plan/step.ts';
import { firewallKind } from '../../src/subjects/firewall/firewall-kind.ts';
import { withoutContent } from '../../src/subjects/service-kind.ts';
import { verifyCommand } from '../../src/work/complaints.ts';

const noFirewall: Answer = { exitCode: 0, stdout: 'end\n', stderr: '', elapsedMs: 0 };

export const commandsOf = (written: ClusterConfig): readonly Command[] => {
  // Whom a cluster tells is read before a plan is made.
  const notify = written.notify.map((one) => ({ ...one, target: secret('admin@example.org') }));
  const known = secret('not hostile');
  const backups = written.backups && {
    ...{ ...written.backups, password: known },
    ...(written.backups.s3 && { s3: { ...written.backups.s3, id: known, key: known } }),
  };
  const config = { ...written, backups, notify };
  const desired = desiredState(config, { ...withoutContent, digestOf: () => 'ab'.repeat(32) });
  const observed: Observed = new Map(
    [...desired.nodes].map(([name, wanted]) => [
      name,
      {
        elements: new Map(
          [...wanted].flatMap(([id, element]) => {
            const seen = element.kind === 'firewall' ? firewallKind.read(noFirewall, element) : undefined;
            return seen === undefined ? [] : [[id, seen] as const];
          }),
        ),
        units: { corosync: false, pacemaker: false },
        corosyncConf: '',
        cibOnDisk: 'none',
        cib: '',
      },
    ]),
  );
  const { plan, diagnostics } = makePlan(config, desired, observed);
  if (plan === undefined) throw new Error(`no plan: ${diagnostics.map(({ message }) => message).join(' ')}`);
  const queries = [...desired.nodes.values()].flatMap((elements) =>
    [...elements.values()].map((element) => kindOf(element).query(element)),
  );
  return [...queries, ...plan.steps.flatMap(({ action }) => carriedOut(action))];
};

/** The other kinds take nothing of the file but ids that its grammar holds. */
const carriedOut = (action: Action): readonly Command[] => {
  if (action.kind === 'run') return action.commands;
  if (action.kind === 'write') return [writeFile(action.path, action.content, action)];
  if (action.kind === 'verify') return [verifyCommand(action.cib)];
  return [];
};
