/** What the programs behind each address write besides files and rows. */
import { runPaths } from '../../command/run-paths.ts';
import type { ClusterConfig, ServiceConfig } from '../../config/cluster-config.ts';
import { ownedSites } from '../../config/site-accounts.ts';
import type { AnswersSettings } from '../../contracts/answers.ts';
import { phpPlace } from '../sessions/php-place.ts';
import { sessionsFolder } from '../sessions/session-names.ts';
import { portOf } from '../valkey/link.ts';
import { stackValkeysOf } from '../valkey/of-stacks.ts';

export const answersUnit = 'relais-answers.service';

export const settingsFile = '/etc/relais/answers.json';

/** After those of mirrored volumes. */
const firstQueue = 24_000;

type Held = AnswersSettings['services'][number];

export const heldServices = (config: ClusterConfig): Held[] =>
  (config.nodes.length < 2 ? [] : config.services).flatMap((service, index) => {
    const hasPhp = phpPlace({ nodes: config.nodes, services: [service] }) !== undefined;
    const valkeys = valkeysOf(config, service);
    if (!hasPhp && valkeys.length === 0) return [];
    const addresses = [service.address, ...service.moreAddresses].map(({ ip }) => ip);
    return { queue: firstQueue + index, addresses, ...(hasPhp && { sessions: sessionsFolder }), valkeys };
  });

/** The programs of all services reach the Valkey of the nodes, and all sites of an account reach its own. */
const valkeysOf = (config: ClusterConfig, service: ServiceConfig): Held['valkeys'] => {
  const ports = Object.fromEntries(config.nodes.map((each) => [each.name, portOf(config, each)]));
  const accounts = new Set(ownedSites({ services: [service] }).map(({ user }) => user));
  const ofNodes = { title: 'Valkey', host: '127.0.0.2', port: 6379, ports, passwords: `${runPaths.valkey}/passwords` };
  return [
    ...(config.services.some(({ valkey }) => valkey !== undefined) ? [ofNodes] : []),
    ...stackValkeysOf(config)
      .filter((each) => each.service.name === service.name || accounts.has(each.account ?? ''))
      .map(({ name, host, port }) => ({
        ...{ title: `the Valkey of ${name}`, host, port, ports },
        passwords: `${runPaths.stackValkeys}/${name}/passwords`,
      })),
  ];
};
