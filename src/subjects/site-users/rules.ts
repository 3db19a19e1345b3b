/** Rules that `user:` and `database:` of a site have to keep together with other fields. */
import type { Draft, Rule } from '../../config/draft.ts';
import { isYes } from '../../config/schema/fields.ts';
import { valueAt, type YamlPath } from '../../config/yaml-path.ts';
import type { YamlText } from '../../config/yaml-text.ts';
import { fault, note, warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { writtenDatabases } from '../database/database-config.ts';
import { programNamed } from '../packaged/program-list.ts';
import { databaseField } from './names.ts';

const sitesIn = ({ services, isSound }: Draft, yaml: YamlText) =>
  services.flatMap((service) =>
    service.sites.map(({ name, path }) => {
      const at = (key: string): unknown => (isSound([...path, key]) ? valueAt(yaml.value, [...path, key]) : undefined);
      const [program, written] = [programNamed(at('program')), at('database')];
      const [database, chosen] = [valueAt(written, ['name']) ?? written, valueAt(written, ['engine'])];
      const servers = serversOf(service.path, yaml);
      return {
        ...{ service, name, path, program, user: at('user'), database, chosen, servers },
        engine: program?.database ?? chosen ?? servers[0]?.engine,
        runsPhp: isYes(at('php') as Parameters<typeof isYes>[0]) || (program ?? at('conf')) !== undefined,
        isProxy: at('proxy') !== undefined,
        isStack: at('compose') !== undefined,
        isShared: valueAt(yaml.value, [...path, 'user']) === undefined,
        mayHaveUser: at('root') !== undefined || program?.mayHaveUser === true,
        placeOf: (key: string) => yaml.valuePlace([...path, key]),
      };
    }),
  );

const serversOf = (service: YamlPath, yaml: YamlText) =>
  writtenDatabases(yaml.value, service).map(({ engine, at }) => ({
    engine,
    names: [valueAt(yaml.value, [...at, 'names'])].flat().filter((name) => typeof name === 'string'),
  }));

const programAllowsUser: Rule = (draft, yaml) =>
  sitesIn(draft, yaml).flatMap(({ program, user, placeOf }) =>
    program === undefined || user === undefined || program.mayHaveUser
      ? []
      : fault('config/site-user-unsupported', {
          place: placeOf('user'),
          message: `relais runs Debian's ${program.title} only as www-data.`,
          remedy: `Remove user. Or put its files in a folder: root: ./${program.name}, php: yes, writable: yes.`,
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
  sitesIn(draft, yaml).flatMap(({ database, engine, user, placeOf }, at, all) => {
    const other = all.find(
      (each, index) =>
        each.user !== user &&
        each.engine === engine &&
        database === (each.program?.name ?? (index < at && each.database)),
    );
    return typeof database !== 'string' || other === undefined
      ? []
      : fault('config/site-database-shared', {
          place: placeOf('database'),
          message: `${other.name} has the database ${database} already, and another user.`,
          remedy: 'Give both sites the same user, or each its own database.',
        });
  });

const sharedUsers: Rule = (draft, yaml) =>
  sitesIn(draft, yaml).flatMap(({ name, user, placeOf }, at, all) => {
    const other = all.slice(0, at).find((each) => user !== undefined && each.user === user);
    return other === undefined
      ? []
      : note('config/site-user-shared', {
          place: placeOf('user'),
          message: `${name} has the same user as ${other.name}, so each can read the other’s files and database.`,
          remedy: 'To isolate them, give each its own user.',
        });
  });

const othersHaveUsers: Rule = (draft, yaml) => {
  const sites = sitesIn(draft, yaml);
  const owned = sites.find(({ user }) => user !== undefined);
  if (owned === undefined) return [];
  return sites
    .filter(({ isShared, runsPhp }) => isShared && runsPhp)
    .map(({ name, path, mayHaveUser }) =>
      warning('config/site-without-user', {
        place: yaml.keyPlace(path),
        message: `PHP of ${name} runs as the web server's account, so it can still reach the files and the PHP of ${owned.name}.`,
        remedy: mayHaveUser
          ? 'Give it a user, too: user: NAME'
          : 'Keep it here only if you trust it. Otherwise serve it with root: and a user, or with compose:.',
      }),
    );
};

/** A folder of www-data would refuse the uploads of a site with a user. */
const foldersHaveSites: Rule = (draft, yaml) =>
  draft.services.flatMap((service) => {
    const sites = sitesIn(draft, yaml).filter((site) => site.service === service);
    const owned = sites.filter(({ user, runsPhp }) => user !== undefined && runsPhp);
    // The folder may be theirs already, and a site with a user would take it from them.
    const others = sites.filter(({ isShared, runsPhp, isProxy }) => isProxy || (isShared && runsPhp));
    const hasOthers = others.length > 0 || sites.some(({ isStack }) => isStack);
    const written = valueAt(yaml.value, [...service.path, 'sync']);
    return (Array.isArray(written) ? written : []).flatMap((each: unknown, index) => {
      const at = [...service.path, 'sync', index];
      const [folder, site] = [valueAt(each, ['folder']) ?? each, valueAt(each, ['site'])];
      if (typeof folder !== 'string' || !draft.isSound(at)) return [];
      const hasOwner = /^\/srv\/(relais|programs|volumes)\//.test(folder);
      if (site !== undefined && (hasOwner || !sites.some(({ name }) => name === site)))
        return fault('config/folder-site', {
          place: yaml.valuePlace([...at, 'site']),
          message: hasOwner
            ? `The path ${visible(folder)} says already whose folder it is.`
            : `${service.name} has no site ${visible(String(site))}.`,
          remedy: hasOwner ? 'Remove site.' : 'Write its name as under sites, or remove site.',
        });
      if (site !== undefined || hasOwner || owned.length === 0) return [];
      return (hasOthers ? warning : fault)('config/folder-site', {
        place: yaml.valuePlace(at),
        message: `${visible(folder)} belongs to no site, so sites with a user can't use it.`,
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
    const without = sites.find(({ user, runsPhp, database, program }) => user && runsPhp && !(database ?? program));
    const unclaimed = without?.servers
      .flatMap(({ engine, names }, at) => names.map((name) => ({ name, engine, at })))
      .find(({ name, engine }) => !sites.some((site) => site.database === name && site.engine === engine));
    if (without === undefined || unclaimed === undefined) return [];
    return warning('config/database-without-site', {
      place: without.placeOf('user'),
      message: `${without.user} gets no login to the database ${visible(unclaimed.name)}.`,
      remedy: `Add to the site that uses it: ${visible(databaseField(unclaimed))}`,
    });
  });

export const userRules: readonly Rule[] = [
  ...[programAllowsUser, sharedUsers, othersHaveUsers, foldersHaveSites],
  ...[databaseHasServer, databaseInFirstServer, databaseOfOneUser, namesHaveSites],
];
