/** Makes a site of a ClusterConfig. */
import type { Place } from '../diagnostic/diagnostic.ts';
import { programNamed } from '../subjects/packaged/program-list.ts';
import type { SitesContent } from '../subjects/websites/sites-schema.ts';
import { besideFile } from './beside-file.ts';
import type { NodeConfig } from './cluster-config.ts';
import { isNo, isYes } from './schema/fields.ts';
import type { DrillPage, SiteConfig } from './site-config.ts';
import { defaultAccount, sharedAccount } from './site-names.ts';

export const makeSite = (
  serverName: string,
  written: SitesContent[string],
  nodes: readonly NodeConfig[],
  file: string,
  placeOf: (...field: readonly string[]) => Place,
): SiteConfig => {
  const site = makeFields(serverName, written, nodes, file, placeOf());
  const { conf, busyPage: busy, basicAuth, maintenance } = site;
  const files = Object.entries({ conf, busy, 'basic-auth': basicAuth?.file, maintenance: maintenance?.page });
  const places = files.flatMap(([field, path]) => (path === undefined ? [] : [[path, placeOf(field)] as const]));
  return places.length === 0 ? site : { ...site, filePlaces: new Map(places) };
};

const makeFields = (
  serverName: string,
  {
    root,
    public: shown,
    php,
    proxy,
    redirect,
    conf,
    replaces,
    aliases = [],
    program,
    expect = programNamed(program)?.healthPath,
    writable,
    user,
    'php-workers': phpWorkers,
    valkey,
    default: isDefault,
    database,
    drill,
    busy,
    maintenance = false,
    'basic-auth': users,
  }: SitesContent[string],
  nodes: readonly NodeConfig[],
  file: string,
  place: Place,
): SiteConfig => ({
  serverName,
  aliases,
  roots: new Map(
    root === undefined
      ? []
      : nodes.map(({ name }) => [name, besideFile(file, typeof root === 'string' ? root : (root[name] ?? ''))]),
  ),
  public: shown,
  program,
  php: isYes(php) || program !== undefined ? true : undefined,
  writable: isYes(writable) ? true : undefined,
  ...(user === undefined
    ? { isUserUnwritten: true, ...((isYes(php) || program !== undefined) && { user: defaultAccount(serverName) }) }
    : user !== sharedAccount && { user }),
  ...(phpWorkers !== undefined && { phpWorkers }),
  ...(valkey !== undefined && { valkey }),
  ...(isDefault !== undefined && { isDefault: isYes(isDefault) }),
  ...(typeof database === 'string' && { database }),
  ...(typeof database === 'object' && { database: database.name, databaseEngine: database.engine }),
  drill: drill === undefined ? undefined : makeDrillPage(drill),
  proxy,
  redirect,
  conf: conf === undefined ? undefined : besideFile(file, conf),
  replaces,
  busyPage: busy === undefined || busy === 'wait' ? undefined : besideFile(file, busy),
  waitsWhenBusy: busy === 'wait' ? true : undefined,
  ...(users !== undefined && {
    basicAuth: {
      file: besideFile(file, users),
      nodeAddresses: nodes.flatMap(({ address, links }) => [address, ...links]),
    },
  }),
  expect: typeof expect === 'string' ? { path: expect } : expect && { ...expect, path: expect.path ?? '/' },
  // The maintenance page has neither the expected words nor a form.
  ...(!isNo(maintenance) && {
    maintenance: isYes(maintenance) ? {} : { page: besideFile(file, String(maintenance)) },
    expect: { path: (typeof expect === 'string' ? expect : expect?.path) ?? '/' },
    drill: undefined,
  }),
  place,
});

const makeDrillPage = (drill: NonNullable<SitesContent[string]['drill']>): DrillPage =>
  typeof drill === 'string' ? { path: drill, form: 'entry=' } : { path: drill.page, form: drill.form ?? 'entry=' };
