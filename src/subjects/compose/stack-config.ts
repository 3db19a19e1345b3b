/** Makes the part of a ClusterConfig for `compose:` of a service or of a site. */

import { createHash } from 'node:crypto';
import type { BackendConfig } from '../../config/cluster-config.ts';
import type { Rule } from '../../config/draft.ts';
import { valueAt } from '../../config/yaml-path.ts';
import { fault, type Place } from '../../diagnostic/diagnostic.ts';
import type { ComposeConfig, ComposeContent } from './compose-schema.ts';
import { type ComposeOfSiteContent, composeConfigOf, stackUnit, volumesFolder } from './compose-schema.ts';

/** @param absolute makes a path of the file absolute */
export const makeStackServer = (name: string, content: ComposeContent, absolute: (file: string) => string) => ({
  unit: stackUnit(name),
  compose: composeConfigOf(content, absolute),
});

/** Returns the folder of its volumes, if one is copied. */
export const syncedOf = (name: string, compose: ComposeConfig | undefined): readonly string[] =>
  Object.values(compose?.volumes ?? {}).includes('sync') ? [volumesFolder(name)] : [];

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
}

export const makeSiteStack = (
  content: ComposeOfSiteContent,
  { service, site, place }: Site,
  absolute: (file: string) => string,
): SiteStack => {
  const name = nameOf(site, content);
  const { port: target, published, replaces } = longFormOf(content);
  const front = { service, site, port: published ?? portOf(name), portOfName: portOf(name), target, replaces };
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

/** Above the ports that Linux gives to outgoing connections. It stays when other stacks come and go. */
const portOf = (name: string): number => 61_000 + (createHash('sha256').update(name).digest().readUInt32BE() % 4500);

export const stackNamesOnce: Rule = ({ services, isSound }, yaml) => {
  const owners = new Map(services.map(({ name }) => [name.toLowerCase().slice(0, 24), `the service ${name}`]));
  return services.flatMap(({ sites }) =>
    sites.flatMap(({ name: site, path }) => {
      const at = [...path, 'compose'];
      const content = valueAt(yaml.value, at) as ComposeOfSiteContent | undefined;
      if (content === undefined || !isSound(at)) return [];
      const name = nameOf(site, content);
      const other = owners.get(name);
      if (other === undefined) {
        owners.set(name, `the stack of ${site}`);
        return [];
      }
      const field = `name: ${name.slice(0, 20)}-${owners.size}`;
      const line = typeof content === 'string' ? `compose: { file: ${JSON.stringify(content)}, ${field} }` : field;
      return fault('compose/name-twice', {
        place: yaml.keyPlace(at),
        message: `The stack of ${site} is called ${name}, like ${other}.`,
        remedy: `Give the one that is new another name, for example: ${line}`,
      });
    }),
  );
};
