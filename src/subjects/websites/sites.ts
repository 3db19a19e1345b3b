/** Web sites of any server: their content and certificates on the nodes. */

import type { ServiceConfig } from '../../config/cluster-config.ts';
import { phpUnitsOf } from '../../config/php-units.ts';
import type { SiteConfig } from '../../config/site-config.ts';
import { documentRoot } from '../../config/site-names.ts';
import type { Place } from '../../diagnostic/diagnostic.ts';
import type { Element, FileElement, LinkElement, TreeElement } from '../../plan/element.ts';
import { adapted, type Form, type PlainFile, plainHead, rendered } from '../plain-server.ts';
import type { ConfiguredKind, ControllerContent, ElementContext, ServerContext } from '../service-kind.ts';
import { plainUsers, usersElements } from './front/basic-auth.ts';
import { maintenanceElements } from './front/maintenance.ts';

/** Certificate, chain and key in one file, so that they change together. Every server accepts this. */
export const pemFile = (kind: ConfiguredKind, service: Pick<ServiceConfig, 'name'>, form: Form = 'relais'): string =>
  `${ownFolder(kind, form)}${service.name}.pem`;

const ownFolder = ({ configuration }: ConfiguredKind, form: Form): string => `${configuration.folder}/${form}/`;

/** The admin's own configuration names the certificates by their paths. */
export const withPlainPaths = (kind: ConfiguredKind, text: string): string =>
  text.replaceAll(ownFolder(kind, 'relais'), ownFolder(kind, 'site'));

export const headOf = (form: Form): string =>
  form === 'site'
    ? plainHead
    : '# Made by relais from relais.yaml: changes made here are replaced by the next apply.\n';

/** The longest time for an answer of a program behind a web server, and for a silent WebSocket. */
export const slowestAnswerS = 600;

interface ConfigurationElements {
  readonly file: (path: string, content: string, origin: Place) => FileElement;
  readonly link: (path: string, target: string, origin: Place) => LinkElement;
}

/** Returns functions that create the files and links for a server of that kind on a node. */
export const configurationOn = (node: string, of: string): ConfigurationElements => ({
  file: (path, content, origin) => ({ kind: 'file', node, path, content, mode: 0o644, owner: 'root:root', of, origin }),
  link: (path, target, origin) => ({ kind: 'link', node, path, target, of, origin }),
});

/**
 * Returns the pages and the configuration of each site. As usual in Debian, this is in sites-available, with a link in sites-enabled.
 * @param write makes the configuration of a site. @param complete adds relais's lines to the admin's own configuration
 */
export const siteElements = (
  context: ElementContext,
  kind: ConfiguredKind,
  write: (site: SiteConfig) => string,
  complete: (text: string, site: SiteConfig) => string = (text) => text,
): readonly Element[] => {
  const { service, server, node, content, first } = context;
  const { folder } = kind.configuration;
  const { file, link } = configurationOn(node.name, kind.name);
  const pages = server.sites.flatMap((site) => {
    const root = site.roots.get(node.name);
    const { available, enabled, target } = pathsOf(folder, site, first, 'relais');
    return [
      ...(root === undefined ? [] : [siteTree(service.name, site, node.name, root, content)]),
      site.conf === undefined
        ? file(available, write(site), site.place)
        : { ...file(available, complete(content.textOf(site.conf), site), site.place), source: site.conf },
      link(enabled, target, site.place),
      ...(site.replaces ?? []).map((path) => link(path, '', site.place)),
    ];
  });
  const runsPhp =
    server.sites.some(({ php }) => php === true) || server.packages.some((each) => /^php.*fpm/.test(each));
  const phpUnits = phpUnitsOf(server.packages);
  const php = phpUnits.flatMap((unit, at): readonly Element[] => [
    { ...file(`/etc/systemd/system/${unit}.d/relais.conf`, phpUnitOrder, server.place), of: 'systemd' },
    // Apache may have run PHP itself before, with php-fpm stopped.
    {
      ...{ kind: 'unit', node: node.name, unit, enabled: true, active: true, only: 'where installed' },
      replacedBy: phpUnits.slice(at + 1),
      origin: server.place,
    },
  ]);
  return [...(runsPhp ? php : []), ...usersElements(context, kind), ...maintenanceElements(context, kind), ...pages];
};

const pathsOf = (folder: string, site: SiteConfig, first: SiteConfig | undefined, form: Form) => {
  const conf = `${form}-${site.serverName}.conf`;
  return {
    available: `${folder}/sites-available/${conf}`,
    // Servers read the sites in the order of the file names, and answer unknown names with the first one.
    enabled: `${folder}/sites-enabled/${site === first ? '000-0-' : ''}${conf}`,
    target: `../sites-available/${conf}`,
  };
};

/**
 * Returns the configuration of each site for the plain server. The admin's own comes from the node, because the file here may have changed.
 * @param complete exchanges relais's lines in the admin's own configuration
 */
export const plainSites = (
  { server, first }: ServerContext,
  kind: ConfiguredKind,
  write: (site: SiteConfig) => string,
  complete: (text: string, site: SiteConfig) => string = (text) => text,
): readonly PlainFile[] => {
  const { folder } = kind.configuration;
  return server.sites.flatMap((site): readonly PlainFile[] => {
    const availableIn = (form: Form): string => pathsOf(folder, site, first, form).available;
    const { enabled, target } = pathsOf(folder, site, first, 'site');
    return [
      site.conf === undefined
        ? rendered(availableIn, write(site))
        : adapted(availableIn('site'), availableIn('relais'), (text) => withPlainPaths(kind, complete(text, site))),
      ...plainUsers(folder, site),
      { kind: 'link', path: enabled, target },
      { kind: 'gone', path: `${folder}/sites-enabled/{,000-0-}relais-${site.serverName}.conf` },
    ];
  });
};

/** systemd.unit(5): what is ordered before Pacemaker is stopped after it. */
const phpUnitOrder = `# Made by relais: the web server and its address leave first at a shutdown, or visitors would get errors.
[Unit]
Before=pacemaker.service

[Service]
# When memory runs out, the kernel kills a worker. The others continue.
OOMPolicy=continue
`;

/** @param root on the controller, of this node. */
const siteTree = (
  service: string,
  { serverName, writable, user = 'www-data', place }: SiteConfig,
  node: string,
  root: string,
  content: ControllerContent,
): TreeElement => ({
  kind: 'tree',
  node,
  link: documentRoot(serverName),
  digest: content.digestOf(root),
  root,
  service,
  ...(writable === true && { owner: user }),
  origin: place,
});

/** The requested path is added after the slash. */
export const withSlash = (url: string): string => (url.endsWith('/') ? url : `${url}/`);
