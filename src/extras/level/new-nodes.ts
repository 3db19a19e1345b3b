/** Before an apply adds a machine to a running cluster, that machine gets what the nodes have beyond relais.yaml. */

import type { ActionContext } from '../../actions/action-context.ts';
import { openHost } from '../../actions/open-hosts.ts';
import type { ClusterSnapshot, Planned } from '../../actions/plan.ts';
import { type Diagnostic, isFault } from '../../diagnostic/diagnostic.ts';
import { newNodes } from '../../plan/new-nodes.ts';
import { stream } from '../../progress/progress.ts';
import { untilFailure } from '../../progress/run-step.ts';
import { levelNewNode } from './level-node.ts';
import type { OpenNode } from './levelling.ts';

/** Faults about files, accounts and units that the other node may have. */
const curable =
  /^check\/(alert-script|configuration-refused|no-(account|log-folder|program|site-folder|socket|unit)|php-not-run|(required|worker)-unit|server-configuration)$/;

/** @param plan is called again after a machine was changed */
export const withNewNodes = async (
  first: Planned,
  plan: () => Promise<Planned>,
  context: ActionContext,
): Promise<Planned> => {
  const { snapshot } = first;
  const isBlocked = first.diagnostics.some((each) => isFault(each) && !curable.test(each.code));
  if (snapshot === undefined || isBlocked) return first;
  let notes: readonly Diagnostic[];
  try {
    notes = await fill(snapshot, context);
  } finally {
    await first[Symbol.asyncDispose]();
  }
  if (notes.some(isFault)) return { diagnostics: notes.map(withWayAround), [Symbol.asyncDispose]: async () => {} };
  const second = await plan();
  return { ...second, diagnostics: [...notes, ...second.diagnostics] };
};

const withWayAround = (found: Diagnostic): Diagnostic =>
  found.code === 'twin/step-failed'
    ? {
        ...found,
        remedy: `${found.remedy}\nTo add the machine without a package or a folder, list that under mayDiffer: in relais.yaml.`,
      }
    : found;

const fill = (
  { config, observed, hosts, status }: ClusterSnapshot,
  context: ActionContext,
): Promise<readonly Diagnostic[]> => {
  const { members, added } = newNodes(config, observed);
  const open = (names: readonly string[]): readonly OpenNode[] =>
    config.nodes.flatMap((node) => {
      const host = hosts.get(node.name);
      return host !== undefined && names.includes(node.name) ? [{ ...node, host }] : [];
    });
  const serving = members.filter((name) => {
    const answer = status?.asked.get(name);
    return answer?.kind === 'reached' && answer.interfaces?.addresses.includes(config.services[0]?.address.ip ?? '');
  });
  const [source] = open(serving.length > 0 ? serving : members);
  const { signal } = context;
  return context.follow(
    stream(async (report) => {
      const level = (target: OpenNode): Promise<readonly Diagnostic[]> => {
        const logInAgain = () => openHost(target.name, target.ssh, context, { signal, connectTimeoutMs: 15_000 });
        return untilFailure(async () =>
          source === undefined
            ? []
            : await levelNewNode({ config, source, target, only: [], isNew: true, logInAgain, report, signal }),
        );
      };
      return (await Promise.all(open(added).map(level))).flat();
    }),
  );
};
