/** Returns the folders of `sync:`, and the paths that relais and Syncthing use for them on a node. */

import { runPaths } from '../../command/run-paths.ts';
import { onceBehind } from '../../config/backends.ts';
import type { ClusterConfig, NodeConfig, ServiceConfig } from '../../config/cluster-config.ts';
import { serverId } from '../../config/servers.ts';
import { isOnOneNode } from '../../config/site-config.ts';
import { stackUser, volumesFolder } from '../../config/stack-names.ts';
import { type ControllerContent, withoutContent } from '../service-kind.ts';
import type { CopiedFolder, CopyPeer } from './copied-folders-element.ts';

type WithServices = Pick<ClusterConfig, 'services' | 'backends'>;

export const copiedFolders = (config: WithServices, content?: ControllerContent): readonly CopiedFolder[] =>
  describeFolders(config, ({ sync = [] }) => sync, content);

/** Finds the options and the program of each folder that `pathsOf` returns. */
export const describeFolders = (
  { services, backends }: WithServices,
  pathsOf: (service: ServiceConfig) => readonly string[],
  content: ControllerContent = withoutContent,
): readonly CopiedFolder[] =>
  services.flatMap((service) =>
    pathsOf(service).map((path): CopiedFolder => {
      const { except = [], keepDays } = service.syncOptions?.find(({ folder }) => folder === path) ?? {};
      const stack = [...services, ...backends].find(({ name }) => volumesFolder(name) === path)?.server?.compose?.stack;
      const siteUser = service.server?.sites.find(({ ownFolders }) => ownFolders?.includes(path))?.user;
      return {
        path,
        ...(siteUser !== undefined && { siteUser }),
        program: programOf(service, backends, path, content),
        ...(except.length === 0 ? {} : { except }),
        ...(keepDays === undefined ? {} : { keepDays }),
        ...(stack?.keepsOwners && { keepsOwners: true }),
      };
    }),
  );

/** Debian's web servers and php-fpm run as www-data. A unit without User= runs as root (systemd.exec(5)). */
const programOf = (
  service: ServiceConfig,
  backends: ClusterConfig['backends'],
  path: string,
  { textOf }: ControllerContent,
): CopiedFolder['program'] => {
  const { name, server } = service;
  if (server?.compose !== undefined) return { user: stackUser(name), isOwner: true };
  const stack = server?.sites.find((site) => site.stack !== undefined && volumesFolder(site.stack) === path)?.stack;
  if (stack !== undefined) return { user: stackUser(stack), isOwner: true };
  const { unit, files } = writerOf(service, backends, path) ?? {};
  if (unit === undefined) return { user: 'www-data' };
  const unitFile = files?.unit;
  if (unitFile === undefined) return { unit };
  return { user: [...textOf(unitFile).matchAll(/^[ \t]*User[ \t]*=[ \t]*(\S+)/gm)].at(-1)?.[1] ?? 'root' };
};

/** A program with `once: yes` behind a site has the folders that are named after it, and all if no other site runs a program. */
const writerOf = (service: ServiceConfig, backends: ClusterConfig['backends'], path: string) => {
  const programs = onceBehind(service, backends);
  const parts = path.split('/');
  const named = programs.find(({ name, server }) =>
    [name, serverId({ unit: server.unit ?? '' })].some((each) => parts.includes(each)),
  );
  const hasOthers = service.server?.sites.some(
    (site) =>
      site.php === true ||
      (site.conf ?? site.program) !== undefined ||
      (site.proxy !== undefined && !isOnOneNode(site)),
  );
  return (named ?? (programs.length === 1 && !hasOthers ? programs[0] : undefined) ?? service).server;
};

export const copyPeers = ({ nodes }: Pick<ClusterConfig, 'nodes'>): readonly CopyPeer[] =>
  nodes.map((node) => ({ name: node.name, addresses: addressesOf(node) }));

export const addressesOf = ({ address, links }: Pick<NodeConfig, 'address' | 'links'>): readonly string[] => [
  ...new Set([address, ...links]),
];

export const firstPort = 22_000;

/** In the form of a firewall opening. */
export const copyPorts = (folders: readonly CopiedFolder[]): string =>
  folders.length < 2 ? String(firstPort) : `${firstPort}-${firstPort + folders.length - 1}`;

/** Belongs to root: one configuration for each user. Syncthing rewrites its own file, so it starts with a copy of this one. */
export const configurationFolder = '/etc/relais/files';

export const configurationFile = (user: string): string => `${configurationFolder}/${user}.xml`;

/** Belongs to the user: key, index, and old versions of deleted files. */
export const stateFolder = '/var/lib/relais-files';

export const certificateFile = (user: string): string => `${stateFolder}/${user}/cert.pem`;

/** Reports the state of the copies, and maintains them: src/node/relais/uploads/program.py. */
export const copyProgramFile = '/usr/local/lib/relais/files';

/** See as-owner.sh. */
export const asOwnerProgram = '/usr/local/lib/relais/as-owner';

const runtimeFolder = runPaths.files;

/** The HTTP API of Syncthing, for root and the user alone. Each request has the header `X-API-Key: relais`. */
export const apiSocket = (user: string): string => `${runtimeFolder}/${user}/api.sock`;

export const copyUnit = (user: string): string => `relais-files@${user}.service`;

export const flushUnit = (user: string): string => `relais-files-flush@${user}.service`;
