/** Makes the part of a ClusterConfig for `compose:` of a service or of a site. */

import type { BackendConfig } from '../../config/cluster-config.ts';
import type { Draft, Rule } from '../../config/draft.ts';
import { folderOf, stackUnit, volumesFolder } from '../../config/stack-names.ts';
import { valueAt } from '../../config/yaml-path.ts';
import type { YamlText } from '../../config/yaml-text.ts';
import { fault, type Place, warning } from '../../diagnostic/diagnostic.ts';
import type { SyncOptions } from '../uploads/synced-folder-schema.ts';
import type { ComposeConfig, ComposeContent } from './compose-schema.ts';
import { type ComposeOfSiteContent, composeConfigOf } from './compose-schema.ts';
import { choosePorts, portOf } from './stack-ports.ts';

/** @param absolute makes a path of the file absolute */
export const makeStackServer = (name: string, content: ComposeContent, absolute: (file: string) => string) => ({
  unit: stackUnit(name),
  compose: composeConfigOf(content, absolute),
});

/** Returns the folder of its volumes, if one is copied. */
export const syncedOf = (name: string, compose: ComposeConfig | undefined): readonly string[] =>
  Object.values(compose?.volumes ?? {}).includes('sync') ? [volumesFolder(name)] : [];

/** All volumes of a stack are copied as one folder, so each pattern begins with that of its volume. */
export const exceptedOf = (name: string, compose: ComposeConfig | undefined): readonly SyncOptions[] => {
  const except = Object.entries(compose?.volumeOptions ?? {}).flatMap(([key, options]) =>
    (options.except ?? [])
      .flatMap((pattern) => (pattern.startsWith('/') ? [pattern] : [`/${pattern}`, `/**/${pattern}`]))
      .map((pattern) => `/${folderOf(key, compose)}${pattern}`),
  );
  return except.length === 0 ? [] : [{ folder: volumesFolder(name), except }];
};

/**
 * A stack behind a site becomes a program without an address, and the site a proxy to it. Its unit runs on every node, and has containers only
 * where the address is. So Pacemaker sees no failure of a container, and never moves the other sites for one.
 */
export interface SiteStack {
  readonly backend: BackendConfig;
  /** The URL for the web server. */
  readonly proxy: string;
}

interface Site {
  readonly service: string;
  readonly site: string;
  readonly place: Place;
  /** Of all stacks of the file, by their names: see stack-ports.ts. */
  readonly ports: ReadonlyMap<string, number>;
  /** For a value below `compose:`. */
  readonly placeOf: (...path: readonly (string | number)[]) => Place;
}

export const makeSiteStack = (
  content: ComposeOfSiteContent,
  { service, site, place, ports, placeOf }: Site,
  absolute: (file: string) => string,
): SiteStack => {
  const name = nameOf(site, content);
  const { port: target, published, replaces, ports: written = [] } = longFormOf(content);
  const further = written
    .map((port, at) => ({ port: String(port).replace('/tcp', ''), place: placeOf('ports', at) }))
    .filter(({ port }, at, all) => all.findIndex((each) => each.port === port) === at);
  const portOfName = ports.get(name) ?? portOf(name);
  const front = { service, site, port: published ?? portOfName, portOfName, target, replaces, further };
  const { unit, compose } = makeStackServer(name, content, absolute);
  const server = {
    kind: 'compose',
    sites: [],
    packages: [],
    modules: [],
    ports: [],
    unit,
    compose: { ...compose, front },
  };
  return {
    backend: { name, server: { ...server, place }, place },
    proxy: `http://127.0.0.1:${front.port}`,
  };
};

const longFormOf = (content: ComposeOfSiteContent): Exclude<ComposeOfSiteContent, string> =>
  typeof content === 'string' ? { file: content } : content;

/** The data are in folders of this name. So it depends on nothing else in the file, and not on where compose.yaml is. */
const nameOf = (site: string, content: ComposeOfSiteContent): string =>
  longFormOf(content).name ?? /^(?:www\.(?=.+\.))?([a-z0-9][a-z0-9-]{0,23})/.exec(site.toLowerCase())?.[1] ?? 'site';

export const stackPortsOf = (draft: Draft, yaml: YamlText): ReadonlyMap<string, number> =>
  choosePorts(siteStacksIn(draft, yaml));

/** Returns the stacks behind sites, in the order of the file. */
const siteStacksIn = ({ services, isSound }: Draft, yaml: YamlText) =>
  services.flatMap(({ sites }) =>
    sites.flatMap(({ name: site, path }) => {
      const at = [...path, 'compose'];
      const content = valueAt(yaml.value, at) as ComposeOfSiteContent | undefined;
      if (content === undefined || !isSound([...at, 'name'])) return [];
      return [{ site, at, content, name: nameOf(site, content), published: longFormOf(content).published }];
    }),
  );

const withField = (content: ComposeOfSiteContent, field: string): string =>
  typeof content === 'string' ? `compose: { file: ${JSON.stringify(content)}, ${field} }` : field;

export const stackNamesOnce: Rule = (draft, yaml) => {
  const owners = new Map(draft.services.map(({ name }) => [name.toLowerCase().slice(0, 24), `the service ${name}`]));
  return siteStacksIn(draft, yaml).flatMap(({ site, at, content, name }) => {
    const other = owners.get(name);
    if (other === undefined) {
      owners.set(name, `the stack of ${site}`);
      return [];
    }
    return fault('compose/name-twice', {
      place: yaml.keyPlace(at),
      message: `The stack of ${site} is called ${name}, like ${other}.`,
      remedy: `Give the one that is new another name, for example: ${withField(content, `name: ${name.slice(0, 20)}-${owners.size}`)}`,
    });
  });
};

/** The file does not show which of two stacks runs already. */
export const stackPortsStay: Rule = (draft, yaml) => {
  const stacks = siteStacksIn(draft, yaml);
  const ports = choosePorts(stacks);
  return stacks.flatMap(({ at, content, name, published }) => {
    const [port, usual] = [ports.get(name), portOf(name)];
    if (port === usual || published !== undefined) return [];
    const other = stacks.find((each) => ports.get(each.name) === usual)?.name;
    return warning('compose/other-port', {
      place: yaml.keyPlace(at),
      message: `${name} gets the port ${port}, because ${other} has ${usual}. That depends on their order in the file.`,
      remedy: `If ${name} runs already and ${other} is new, give ${other} published: ${port} before you apply.\nOtherwise keep the port by writing here: ${withField(content, `published: ${port}`)}`,
    });
  });
};

/** The folder of all volumes itself may be under `sync:`, for its options. */
export const volumesSyncedOnce: Rule = (draft, yaml) => {
  const own = draft.services.map(({ name, path }) => ({ name, at: [...path, 'compose'] }));
  const copied = [...own, ...siteStacksIn(draft, yaml)].filter(({ at }) =>
    Object.values(valueAt(yaml.value, [...at, 'volumes']) ?? {}).some(
      (each) => (typeof each === 'string' ? each : (valueAt(each, ['as']) ?? 'sync')) === 'sync',
    ),
  );
  return draft.services.flatMap(({ name: service, path }) =>
    [valueAt(yaml.value, [...path, 'sync'])].flat().flatMap((written, index) => {
      const folder = typeof written === 'string' ? written : valueAt(written, ['folder']);
      if (typeof folder !== 'string' || !draft.isSound([...path, 'sync', index])) return [];
      const stack = copied.find(({ name, at }) => {
        const top = volumesFolder(name);
        return top === folder ? at[1] !== service : folder.startsWith(`${top}/`) || top.startsWith(`${folder}/`);
      });
      if (stack === undefined) return [];
      return fault('config/synced-twice', {
        place: yaml.valuePlace([...path, 'sync', index]),
        message: `${folder} overlaps ${volumesFolder(stack.name)}, which is replicated for the stack ${stack.name} already.`,
        remedy: 'Remove it here. To leave out a part of a volume, write under volumes: VOLUME: { except: [cache] }',
      });
    }),
  );
};
