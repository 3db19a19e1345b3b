/** Finds all that belongs to one site, and refuses what it shares with another. */

import { usedBackends } from '../../config/backends.ts';
import type { BackendConfig, ClusterConfig, ServiceConfig } from '../../config/cluster-config.ts';
import type { CommandLine } from '../../config/job-config.ts';
import { writtenFoldersOf } from '../../config/mirrored-folders.ts';
import { readyAttribute } from '../../config/servers.ts';
import { databaseField, poolName } from '../../config/site-accounts.ts';
import type { SiteConfig } from '../../config/site-config.ts';
import { siteFolder } from '../../config/site-names.ts';
import { volumesFolder } from '../../config/stack-names.ts';
import type { SiteParts } from '../../contracts/site-restore.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import type { StackDefinition } from '../compose/stack.ts';
import { jobUnit } from '../jobs/job-units.ts';
import { programFolder } from '../packaged/packaged-program.ts';
import { programNamed } from '../packaged/program-list.ts';
import { migrationsOf } from './migration.ts';

export interface OneSite {
  readonly site: SiteConfig;
  readonly service: ServiceConfig;
  /** Its unit or stack. */
  readonly backend: BackendConfig | undefined;
  readonly database: { readonly engine: string; readonly name: string } | undefined;
  /** The folders on the controller that have its code. */
  readonly roots: readonly string[];
  readonly parts: SiteParts;
}

export const sitesOf = (config: ClusterConfig): readonly OneSite[] =>
  config.services.flatMap((service) => (service.server?.sites ?? []).map((site) => describe(site, service, config)));

export const findSite = (config: ClusterConfig, name: string): OneSite | Diagnostic => {
  const all = sitesOf(config);
  const found = all.find(({ site }) => site.serverName.toLowerCase() === name.toLowerCase());
  if (found === undefined)
    return fault('site-restore/unknown', {
      message: `${config.file} has no site ${visible(name)}.`,
      remedy: all.length === 0 ? byParts : `Name one of these: ${all.map(({ parts }) => parts.name).join(', ')}`,
    });
  const others = all.filter((each) => each !== found);
  const [why, remedy = byParts] = findShared(found, others) ?? findUnknown(found, others) ?? [];
  if (why === undefined) return found;
  const message = `${found.parts.name} can’t be restored alone: ${why}.`;
  return fault('site-restore/not-alone', { place: found.site.place, message, remedy });
};

const byParts = 'Restore single parts instead: relais backup restore, relais files restore, relais rollback';

const isIn = (path: string, top: string | undefined): boolean => top !== undefined && `${path}/`.startsWith(`${top}/`);

/** It has neither an account nor volumes by which its data could be known. */
const writesAnywhere = ({ user, stack, php, proxy, conf }: SiteConfig): boolean =>
  (user ?? stack) === undefined && (php ?? proxy ?? conf) !== undefined;

const describe = (site: SiteConfig, service: ServiceConfig, config: ClusterConfig): OneSite => {
  const { serverName: name, stack, program, user, php } = site;
  const { server, syncOptions = [], jobs = [], workers = [] } = service;
  const behind = server && usedBackends({ server: { ...server, sites: [site] } }, config.backends)[0]?.services[0];
  const backend = config.backends.find((each) => each.name === (stack ?? behind?.name));
  const unit = stack === undefined ? backend?.server.unit : undefined;
  const roots = [...new Set([...site.roots.values(), backend?.server.files?.folder ?? []].flat())];
  const code = roots.length === 0 ? undefined : siteFolder(backend?.name ?? name);
  const tops = [code, stack && volumesFolder(stack), program && programFolder(program), programNamed(program)?.root];
  const folders = writtenFoldersOf(service).filter((path) => {
    if (/^\/srv\/(relais|programs|volumes)\//.test(path)) return tops.some((top) => isIn(path, top));
    const named = syncOptions.find(({ folder }) => folder === path)?.site;
    return named === undefined ? writesAnywhere(site) || site.ownFolders?.includes(path) : named === name;
  });
  const isOwnPath = (path: string): boolean => [...tops, ...folders].some((top) => isIn(path, top));
  const isOwn = (line?: CommandLine): boolean => line !== undefined && (line.user === user || isOwnPath(line.folder));
  const containers = backend?.server.compose?.stack?.containers ?? [];
  const parts: SiteParts = {
    ...{ name, ip: service.address.ip, folders, code, stack, unit },
    ...{ ready: unit && readyAttribute({ unit }), once: backend?.server.once },
    jobs: jobs
      .filter((job) => isOwn(job) || containers.includes(job.container ?? ''))
      .map((job) => `${jobUnit(service.name, job.name)}.service`),
    workers: workers.flatMap((each) => (isOwn(each.command) || each.reads.some(isOwnPath) ? each.unit : [])),
    migration: migrationsOf(config).find((each) => each.name === (backend?.name ?? name))?.id,
    pool: php && user !== undefined ? poolName(site) : undefined,
    scripts: php && user === undefined ? (code ?? programNamed(program)?.root) : undefined,
  };
  return { site, service, backend, roots, parts, database: databaseOf(site, backend) };
};

const databaseOf = (site: SiteConfig, backend?: BackendConfig): OneSite['database'] => {
  const definition = backend?.server.compose?.stack?.definition.reveal();
  const account = definition ? (JSON.parse(definition) as StackDefinition).account : undefined;
  if (account !== undefined) return { engine: account.engine, name: account.database };
  const { program, ownDatabases: [own] = [], database: name = program ?? own?.name } = site;
  const engine = site.databaseEngine ?? programNamed(program)?.database ?? own?.engine;
  return engine === undefined || name === undefined ? undefined : { engine, name };
};

type Refusal = readonly [why: string, remedy?: string];

const findShared = ({ database, parts }: OneSite, others: readonly OneSite[]): Refusal | undefined => {
  for (const { database: theirs, parts: other } of others) {
    if (database !== undefined && database.name === theirs?.name && database.engine === theirs.engine)
      return [
        `${other.name} uses the database ${database.name}, too`,
        `To restore it for both: relais backup restore ${database.name} --to TIME`,
      ];
    if (parts.unit !== undefined && parts.unit === other.unit) return [`${other.name} uses ${parts.unit}, too`];
    const folder = parts.folders.find((own) => other.folders.some((each) => isIn(own, each) || isIn(each, own)));
    if (folder !== undefined)
      return [
        `${other.name} may use ${folder}, too`,
        `If it belongs to one site, name that under sync: { folder: ${folder}, site: ${parts.name} }`,
      ];
  }
  return undefined;
};

const findUnknown = (one: OneSite, others: readonly OneSite[]): Refusal | undefined => {
  const { site, service, backend, database, roots } = one;
  if (site.conf !== undefined) return ['a site with conf has no maintenance page'];
  if (roots.length > 1) return ['its nodes have different folders'];
  if (roots.length === 0 && (backend ?? site.program) === undefined) return ['relais does not run its application'];
  if (database?.name === 'all') return ['the name of its database stands for all databases'];
  if ((site.ownDatabases?.length ?? 0) + Number(site.database !== undefined) > 1) return ['it has several databases'];
  const unclaimed = service.databases
    ?.flatMap(({ engine, names = [] }, at) => names.map((name) => ({ name, engine, at })))
    .find(({ name, engine }) =>
      others.every(({ database: theirs }) => theirs?.name !== name || theirs.engine !== engine),
    );
  if (database !== undefined || unclaimed === undefined || !writesAnywhere(site)) return undefined;
  return [
    `it may use the database ${unclaimed.name}`,
    `Add this to the site that uses it: ${databaseField(unclaimed)}`,
  ];
};
