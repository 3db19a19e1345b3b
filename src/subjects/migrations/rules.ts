/** Refuses `migrate:` where relais can't know a new version, or can't run the command with it. */
import type { ClusterConfig } from '../../config/cluster-config.ts';
import type { Rule } from '../../config/draft.ts';
import { valueAt } from '../../config/yaml-path.ts';
import { type Diagnostic, fault, isFault } from '../../diagnostic/diagnostic.ts';
import { containerOf, definitionOf, migrationsOf } from './migration.ts';

type Refusal = readonly [why: string, remedy: string];

const asService =
  'Remove migrate. Make it a service in compose.yaml, and name that in depends_on with condition: service_completed_successfully';

export const migrateHasVersions: Rule = ({ services, isSound }, yaml) =>
  [...services, ...services.flatMap(({ sites }) => sites)].flatMap((owner) => {
    const written = valueAt(yaml.value, owner.path);
    if (valueAt(written, ['migrate']) === undefined || !isSound(owner.path)) return [];
    const refusal = findRefusal(written, 'sites' in owner ? refuseService : refuseSite);
    if (refusal === undefined) return [];
    return fault('config/migrate-impossible', {
      place: yaml.keyPlace([...owner.path, 'migrate']),
      message: `migrate can’t run for ${owner.name}: ${refusal[0]}.`,
      remedy: refusal[1],
    });
  });

const findRefusal = (written: unknown, refuse: (written: unknown) => Refusal | undefined): Refusal | undefined => {
  if (valueAt(written, ['compose', 'keep', 0]) !== undefined)
    return ['it would not reach the containers under keep', asService];
  if (valueAt(written, ['compose']) !== undefined) return undefined;
  if (valueAt(written, ['migrate', 'container']) !== undefined) return ['it has no containers', 'Remove container.'];
  return refuse(written);
};

const refuseService = (written: unknown): Refusal | undefined => {
  if (valueAt(written, ['unit']) === undefined)
    return ['it has neither unit nor compose', 'Write migrate at its site, next to root or compose.'];
  if (String(valueAt(written, ['unit', 'file'])).endsWith('.container'))
    return ['its unit is a file of Quadlet', 'Remove migrate, or describe the container in a compose.yaml.'];
  return valueAt(written, ['unit', 'folder']) === undefined
    ? ['without a folder, relais sees no new version', 'Name its folder: unit: { name: myapp, folder: ./app }']
    : undefined;
};

const refuseSite = (written: unknown): Refusal | undefined =>
  typeof valueAt(written, ['root']) === 'string'
    ? undefined
    : [
        'it has neither compose nor one root for all nodes',
        'Remove migrate here. For an application behind the site, write it next to its unit.',
      ];

/** For a config whose stacks were read. */
export const unknownMigrationContainers = (config: ClusterConfig): readonly Diagnostic[] =>
  migrationsOf(config).flatMap((migration) => {
    const { name, stack, container, place } = migration;
    const [server] = stack?.ownServers?.keys() ?? [];
    if (server !== undefined)
      return fault('config/migrate-impossible', {
        place,
        message: `migrate can’t run for ${name}: it would not reach the server ${server}, whose data would have no backup from just before.`,
        remedy: asService,
      });
    if (stack === undefined || stack.diagnostics.some(isFault) || containerOf(migration) !== undefined) return [];
    const known = definitionOf(migration)?.containers.map((each) => each.name) ?? [];
    return fault('config/migrate-container', {
      place,
      message: `${container === undefined ? 'It is not clear which container runs migrate' : `There is no container ${container}`}. ${name} has ${known.join(', ')}.`,
      remedy: `Name one of them: migrate: { run: ${JSON.stringify(migration.run)}, container: ${known[0]} }`,
    });
  });
