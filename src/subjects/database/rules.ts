/** Rules that a service's `database:` has to keep together with other fields. */
import type { Rule } from '../../config/draft.ts';
import { valueAt, type YamlPath } from '../../config/yaml-path.ts';
import { fault, warning } from '../../diagnostic/diagnostic.ts';
import { serviceKinds } from '../service-kinds.ts';
import { backupRules } from './backups/rules.ts';
import { writtenDatabases } from './database-config.ts';

/** With two votes the loss of either machine would stop all writes. */
const thirdVote: Rule = ({ nodes, arbiter, services, isSound }, yaml) => {
  const path = services
    .map((service) => [...service.path, 'database'])
    .find((each) => valueAt(yaml.value, each) !== undefined);
  // Others may run the arbiter: relais then can't bring the database's vote there.
  const isOthers = valueAt(yaml.value, ['arbiter', 'ssh']) === 'none';
  if (path === undefined || !isSound(['arbiter'])) return [];
  // Patroni's store is on the arbiter, however many nodes there are.
  const needsStore = services.some((service) => enginesAt(yaml, service.path).includes('postgresql'));
  if (nodes.length > 2 && !needsStore) return [];
  if (arbiter !== undefined && !isOthers) return [];
  return [
    fault('config/database-without-arbiter', {
      place: yaml.keyPlace(path),
      message: isOthers
        ? 'The database needs a third vote, and relais does not log in to the arbiter to set it up there.'
        : nodes.length > 2
          ? 'PostgreSQL needs an arbiter, which remembers the node with the newest data.'
          : 'The database needs a third vote: with two machines alone, the loss of one would stop all writes.',
      remedy: isOthers
        ? 'Let relais log in to the arbiter: remove ssh: none.'
        : 'Name a third machine, however small: arbiter: ADDRESS. It keeps no data.',
    }),
  ];
};

/**
 * PHP reaches each database server by a package of its own. Refused, not only reported: the apply would set up a server that the site can't use, and one
 * whose data the nodes share is not taken out again by an apply.
 */
const phpPackages: Readonly<Record<string, string>> = { mariadb: 'php-mysql', postgresql: 'php-pgsql' };

/** Programs of Debian for one of them alone. */
const madeForMariadb: readonly string[] = ['wordpress', 'phpmyadmin'];

const enginesAt = (yaml: Parameters<Rule>[1], service: YamlPath): readonly string[] =>
  writtenDatabases(yaml.value, service).map(({ engine }) => engine);

/** With both engines, nobody knows which one PHP uses. */
const onlyEngineAt = (yaml: Parameters<Rule>[1], service: YamlPath): string | undefined => {
  const [engine, other] = enginesAt(yaml, service);
  return other === undefined ? engine : undefined;
};

const eachOnce: Rule = ({ services }, yaml) =>
  services.flatMap(({ path }) => {
    const [first, second] = writtenDatabases(yaml.value, path);
    if (second === undefined || second.engine !== first?.engine) return [];
    return fault('config/database-twice', {
      place: yaml.valuePlace(second.at),
      message: `${second.engine} is in this list twice. The nodes have one server of each kind.`,
      remedy: `Write it once. For several databases in it: database: { engine: ${second.engine}, names: [shop, blog] }`,
    });
  });

const phpForEngine: Rule = ({ services }, yaml) =>
  services.flatMap(({ path }) => {
    const engine = onlyEngineAt(yaml, path);
    const needed = phpPackages[String(engine)];
    return serviceKinds.flatMap(({ name }) => {
      const at = [...path, name, 'packages'];
      const packages = valueAt(yaml.value, at);
      if (needed === undefined || !Array.isArray(packages)) return [];
      const program = engine === 'mariadb' ? undefined : madeForMariadb.find((each) => packages.includes(each));
      if (program !== undefined)
        return [
          fault('config/php-for-another-database', {
            place: yaml.valuePlace(at),
            message: `${program} needs MariaDB, and the service has ${String(engine)}.`,
            remedy: 'Write database: mariadb, or for both: database: [postgresql, mariadb]',
          }),
        ];
      if (packages.includes(needed)) return [];
      const other = Object.values(phpPackages).find((each) => packages.includes(each));
      return other === undefined
        ? []
        : [
            fault('config/php-for-another-database', {
              place: yaml.valuePlace(at),
              message: `PHP reaches ${String(engine)} by ${needed}, and the file names ${other}.`,
              remedy: `If the site's program is made for ${other === 'php-mysql' ? 'MySQL or MariaDB, write database: mariadb' : 'PostgreSQL, write database: postgresql'}. Otherwise name ${needed} under packages.`,
            }),
          ];
    });
  });

/** A file that names packages may name one that depends on the driver. */
const phpWithoutDriver: Rule = ({ services }, yaml) =>
  services.flatMap(({ path }) => {
    const engine = onlyEngineAt(yaml, path);
    const needed = phpPackages[String(engine)];
    return serviceKinds.flatMap(({ name }) => {
      const at = [...path, name];
      const sites = Object.keys(valueAt(yaml.value, [...at, 'sites']) ?? {});
      const has = (field: string): boolean =>
        sites.some(
          (site) => ![undefined, false, 'no'].some((no) => no === valueAt(yaml.value, [...at, 'sites', site, field])),
        );
      const hasPackages = valueAt(yaml.value, [...at, 'packages']) !== undefined || has('program');
      // The database may be for the containers alone.
      if (has('compose')) return [];
      if (needed === undefined || hasPackages || !has('php')) return [];
      return [
        warning('config/php-without-driver', {
          place: yaml.keyPlace(at),
          message: `PHP needs the package ${needed} to use ${String(engine)}, and the file does not name it.`,
          remedy: `Add this line next to sites: packages: [${needed}]`,
        }),
      ];
    });
  });

export const databaseRules: readonly Rule[] = [thirdVote, eachOnce, phpForEngine, phpWithoutDriver, ...backupRules];
