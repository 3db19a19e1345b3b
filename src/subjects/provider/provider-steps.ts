/**
 * Before the cluster is changed, the nodes test the login for the provider. One of them tests whether it finds all servers and addresses, and may change
 * them. The others have the same login, so they only have to reach the provider: it limits the number of requests.
 */
import { script, withTimeout } from '../../command/command.ts';
import type { Step } from '../../plan/step.ts';
import type { Planned } from '../compared.ts';
import { providerKind } from '../provider-kinds.ts';
import { providerProgram, routedAddresses, secretsFile } from './provider-elements.ts';

export const providerProofs = ({ config, steps }: Pick<Planned, 'config' | 'steps'>): readonly Step[] => {
  const { providers = [] } = config;
  const files = new Set(['/etc/relais/provider.json', ...providers.map(secretsFile)]);
  const written = steps.flatMap(({ action, node }) =>
    action.kind === 'write' && files.has(action.path) ? [node] : [],
  );
  const [first] = providers;
  if (first === undefined) return [];
  const titles = providers.map(({ kind }) => providerKind(kind).title).join(' and ');
  const what = routedAddresses(config).length > 0 ? 'move the addresses' : 'switch off the servers';
  return [...new Set(written)].map((node, index) => ({
    id: `${node}/provider`,
    node,
    wave: 'proof',
    title: index === 0 ? `test that it may ${what} at ${titles}` : `test that it reaches ${titles}`,
    action: {
      kind: 'run',
      commands: [
        withTimeout(script('LIMIT=45 exec "$1" "$2"', providerProgram, index === 0 ? 'prove' : 'servers'), 60_000),
      ],
    },
    origin: first.place,
  }));
};
