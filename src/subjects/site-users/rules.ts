/** Rules that the account and the database of a site have to keep together with other fields. */
import type { Draft, Rule } from '../../config/draft.ts';
import { isYes } from '../../config/schema/fields.ts';
import { databaseField, hasOwnerByPath, onlyApplication } from '../../config/site-accounts.ts';
import { defaultAccount, sharedAccount } from '../../config/site-names.ts';
import { valueAt, type YamlPath } from '../../config/yaml-path.ts';
import type { YamlText } from '../../config/yaml-text.ts';
import { fault, warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { writtenDatabases } from '../database/database-config.ts';
import { programNamed } from '../packaged/program-list.ts';

const sitesIn = ({ services, isSound }: Draft, yaml: YamlText) =>
  services.flatMap((service) =>
    service.sites.map(({ name, path }) => {
      const at = (key: string): unknown => (isSound([...path, key]) ? valueAt(yaml.value, [...path, key]) : undefined);
      const [program, written] = [programNamed(at('program')), at('database')];
      const [database, chosen] = [valueAt(written, ['name']) ?? written, valueAt(written, ['engine'])];
      const servers = serversOf(service.path, yaml);
      const php = isYes(at('php') as Parameters<typeof isYes>[0]) || program !== undefined || undefined;
      const isUserUnwritten = valueAt(yaml.value, [...path, 'user']) === undefined;
      const account = isUserUnwritten ? php && defaultAccount(name) : at('user');
      const user = typeof account === 'string' && account !== sharedAccount ? account : undefined;
      const [proxy, stack, conf] = ['proxy', 'compose', 'conf'].map((key) => (at(key) === undefined ? undefined : key));
      return {
        ...{ service, name, path, program: program?.name, user, isUserUnwritten, php, proxy, stack, conf },
        ...{ database, chosen, servers, at },
        engine: program?.database ?? chosen ?? servers[0]?.engine,
        placeOf: (key: string) => yaml.valuePlace([...path, key]),
      };
    }),
  );

const serversOf = (service: YamlPath, yaml: YamlText) =>
  writtenDatabases(yaml.value, service).map(({ engine, at }) => ({
    engine,
    names: [valueAt(yaml.value, [...at, 'names'])].flat().filter((name) => typeof name === 'string'),
  }));

/** These fields would be ignored. */
const fieldsHaveAccount: Rule = (draft, yaml) => {
  const hasValkey = draft.services.some(({ path }) => isYes(valueAt(yaml.value, [...path, 'valkey'])));
  return sitesIn(draft, yaml).flatMap(({ name, user, php, conf, proxy, stack, at, placeOf }) => {
    const refuse = (key: string, why: string, remedy: string) =>
      fault('config/site-field-without-effect', {
        place: placeOf(key),
        message: `${key} has no effect: ${why}.`,
        remedy,
      });
    if (proxy !== undefined || (stack !== undefined && conf === undefined)) return [];
    if (user !== undefined && conf !== undefined && !php)
      return refuse('user', `relais runs no PHP for ${name}`, 'Write next to conf: php: yes. Or remove user.');
    const [key] = ['php-workers', 'valkey'].filter((each) => at(each) !== undefined);
    if (key !== undefined && (user === undefined || !php))
      return refuse(key, `${name} has no PHP with an account of its own`, `Remove ${key}.`);
    return at('valkey') === undefined || hasValkey
      ? []
      : refuse('valkey', 'no service has a Valkey', 'Write next to address: valkey: yes');
  });
};

const oneDefaultSite: Rule = (draft, yaml) =>
  sitesIn(draft, yaml)
    .filter(({ at }) => isYes(at('default') as Parameters<typeof isYes>[0]))
    .flatMap(({ placeOf }, at, [first]) =>
      at === 0
        ? []
        : fault('config/two-default-sites', {
            place: placeOf('default'),
            message: `${first?.name} answers for unknown names already.`,
            remedy: 'Remove one of the two lines.',
          }),
    );

const databaseHasServer: Rule = (draft, yaml) =>
  sitesIn(draft, yaml).flatMap(({ service, name, database, chosen, servers, placeOf }) => {
    const engine = typeof chosen === 'string' ? chosen : undefined;
    const isWritten = valueAt(yaml.value, [...service.path, 'database']) !== undefined;
    const isOther = engine !== undefined && servers.length > 0 && servers.every((each) => each.engine !== engine);
    if (database === undefined || (isWritten && !isOther)) return [];
    return fault('config/site-database-without-server', {
      place: placeOf('database'),
      message: `${name} has a database, but ${service.name} has no ${isOther ? engine : 'database server'}.`,
      remedy: isOther
        ? `Change its engine, or add the server to ${service.name}: database: [${visible(servers[0]?.engine ?? '')}, ${engine}]`
        : `Write next to the address of ${service.name}: database: ${engine ?? 'mariadb'}`,
    });
  });

/** The site would get an empty database in the first server, and its restore would take that one back. */
const databaseInFirstServer: Rule = (draft, yaml) =>
  sitesIn(draft, yaml).flatMap(({ name: site, database, chosen, servers, placeOf }) => {
    const at = servers.findIndex(({ names }) => names.some((name) => name === database));
    const [first = '', engine = ''] = [servers[0]?.engine, servers[at]?.engine];
    if (typeof database !== 'string' || chosen !== undefined || at < 1) return [];
    return fault('config/site-database-engine', {
      place: placeOf('database'),
      message: visible(`${database} is a database of ${engine}, but ${site} would get a new one in ${first}.`),
      remedy: visible(`Name its server: ${databaseField({ name: database, engine, at })}`),
    });
  });

const databaseOfOneUser: Rule = (draft, yaml) =>
  sitesIn(draft, yaml).flatMap(({ database, engine, user, isUserUnwritten, placeOf }, at, all) => {
    const other = all.find(
      (each, index) =>
        each.user !== user &&
        // See unclaimed.ts.
        !(each.isUserUnwritten && isUserUnwritten) &&
        each.engine === engine &&
        database === (each.program ?? (index < at && each.database)),
    );
    return typeof database !== 'string' || other === undefined
      ? []
      : fault('config/site-database-shared', {
          place: placeOf('database'),
          message: `${other.name} has the database ${database} already, and another user.`,
          remedy: 'Give both sites the same user, or each its own database.',
        });
  });

/** A folder of www-data would refuse the uploads of a site with a user. */
const foldersHaveSites: Rule = (draft, yaml) =>
  draft.services.flatMap((service) => {
    const sites = sitesIn(draft, yaml).filter((site) => site.service === service);
    const owned = sites.filter(({ user, php, isUserUnwritten }) => user !== undefined && php && !isUserUnwritten);
    // The folder may be theirs.
    const others = sites.filter((site) => !owned.includes(site) && (site.php ?? site.proxy ?? site.conf));
    const written = valueAt(yaml.value, [...service.path, 'sync']);
    const entries: readonly unknown[] = Array.isArray(written) ? written : [];
    const namesSite = entries.some((each) => valueAt(each, ['site']) !== undefined);
    // The admin's own configuration comes with programs that relais does not know.
    const isSettled = namesSite ? sites.some(({ conf }) => conf) : onlyApplication(sites) !== undefined;
    return entries.flatMap((each, index) => {
      const at = [...service.path, 'sync', index];
      const [folder, site] = [valueAt(each, ['folder']) ?? each, valueAt(each, ['site'])];
      if (typeof folder !== 'string' || !draft.isSound(at)) return [];
      const hasOwner = hasOwnerByPath(folder);
      if (site !== undefined && (hasOwner || !sites.some(({ name }) => name === site)))
        return fault('config/folder-site', {
          place: yaml.valuePlace([...at, 'site']),
          message: hasOwner
            ? `The path ${visible(folder)} says already whose folder it is.`
            : `${service.name} has no site ${visible(String(site))}.`,
          remedy: hasOwner ? 'Remove site.' : 'Write its name as under sites, or remove site.',
        });
      if (site !== undefined || hasOwner || isSettled || owned.length === 0) return [];
      const hasOthers = others.length > 0 || sites.some(({ stack }) => stack);
      return (hasOthers ? warning : fault)('config/folder-site', {
        place: yaml.valuePlace(at),
        message: `${visible(folder)} belongs to no site, so sites with their own account can't use it.`,
        remedy: `Name the site that writes there: ${[...others.slice(0, 2), ...owned.slice(0, 2)]
          .map(({ name }) => `{ folder: ${visible(folder)}, site: ${name} }`)
          .join(' or ')}`,
      });
    });
  });

/** A site would lose the login that it had as www-data. */
const namesHaveSites: Rule = (draft, yaml) =>
  draft.services.flatMap((service) => {
    const sites = sitesIn(draft, yaml).filter((site) => site.service === service);
    const without = sites.find(
      ({ user, isUserUnwritten, php, database, program }) => user && !isUserUnwritten && php && !(database ?? program),
    );
    const unclaimed = without?.servers
      .flatMap(({ engine, names }, at) => names.map((name) => ({ name, engine, at })))
      .find(({ name, engine }) => !sites.some((site) => site.database === name && site.engine === engine));
    if (without === undefined || unclaimed === undefined || onlyApplication(sites) !== undefined) return [];
    return warning('config/database-without-site', {
      place: without.placeOf('user'),
      message: `${without.user} gets no login to the database ${visible(unclaimed.name)}.`,
      remedy: `Add to the site that uses it: ${visible(databaseField(unclaimed))}`,
    });
  });

export const userRules: readonly Rule[] = [
  ...[fieldsHaveAccount, oneDefaultSite, foldersHaveSites],
  ...[databaseHasServer, databaseInFirstServer, databaseOfOneUser, namesHaveSites],
];
