/** Finds files that somebody edited on the nodes while the admin read the plan or waited for the lock, before an apply overwrites them. */
import { type Element, sha256Of, withPrograms } from '../plan/element.ts';
import { observe } from '../work/observe.ts';
import type { ActionContext } from './action-context.ts';
import { knownAgents } from './known-agents.ts';
import type { ClusterSnapshot } from './plan.ts';

type Seen = Pick<ClusterSnapshot, 'config' | 'desired' | 'hosts' | 'observed'>;

/** @returns lines such as `n1: /etc/nginx/sites-available/relais-a.example.org.conf`, sorted. The CIB is protected by its version instead. */
export const editedSince = async (
  { config, desired, hosts, observed }: Seen,
  context: Pick<ActionContext, 'env' | 'signal'>,
): Promise<readonly string[]> => {
  const { library } = await knownAgents(config, context.env);
  const nodes = new Map([...hosts].filter(([name]) => observed.has(name)));
  const now = await observe(nodes, desired, context.signal, library);
  return [...now]
    .flatMap(([node, seen]) => {
      const [before, elements] = [withPrograms(observed.get(node)?.elements ?? new Map()), withPrograms(seen.elements)];
      return [...new Set([...before.keys(), ...elements.keys()])].flatMap((id) => {
        const [old, present] = [before.get(id), elements.get(id)];
        const path = pathOf(old) ?? pathOf(present);
        return path === undefined || stateOf(old) === stateOf(present) ? [] : [`${node}: ${path}`];
      });
    })
    .sort();
};

/** The path of an element that people edit. Other elements change automatically, or are checked when they are changed. */
const pathOf = (element: Element | undefined): string | undefined =>
  element?.kind === 'file' || element?.kind === 'link' || element?.kind === 'block' ? element.path : undefined;

const stateOf = (element: Element | undefined): string =>
  element?.kind === 'file'
    ? [sha256Of(element.content), element.mode, element.owner].join(' ')
    : element?.kind === 'link'
      ? element.target
      : element?.kind === 'block'
        ? element.lines.join('\n')
        : '';
