/** Decides which folders are on a mirrored volume. */
import type { ClusterConfig, MirroredFolder, ServiceConfig } from './cluster-config.ts';
import { volumesFolder } from './stack-names.ts';

export const mirroredFoldersOf = ({
  services,
}: Pick<ClusterConfig, 'services'>): readonly (MirroredFolder & { readonly service: ServiceConfig })[] =>
  services.flatMap((service) => (service.mirrored ?? []).map((each) => ({ ...each, service })));

/** Also those that have no data yet. */
export const volumesOf = ({ services }: Pick<ClusterConfig, 'services'>): ReturnType<typeof mirroredFoldersOf> =>
  services.flatMap((service) =>
    [...(service.mirrored ?? []), ...(service.prepared ?? [])].map((each) => ({ ...each, service })),
  );

/** @returns undefined if the cluster can have one. `why` completes "Its data need a mirrored volume, …" */
export const whyNoMirror = (config: ClusterConfig): { readonly why: string; readonly remedy: string } | undefined => {
  if (config.nodes.length !== 2)
    return {
      why: `which is for two nodes, not ${config.nodes.length}`,
      remedy: 'Give this program a cluster of two nodes and an arbiter.',
    };
  if (config.arbiter?.ssh === undefined)
    return {
      why: 'and an arbiter on which relais records the copy that counts',
      remedy: 'Name a third machine that relais can log in to, at the top level: arbiter: ADDRESS',
    };
  return undefined;
};

/** Takes the volumes of these stacks out of `sync`. @param config with its stacks */
export const withMirroredFolders = (config: ClusterConfig): ClusterConfig => {
  const servers = [...config.services, ...config.backends].flatMap(({ name, server }) => {
    if (!server?.compose?.stack?.isMirrored) return [];
    const serverFolders = [...(server.compose.stack.ownServers?.values() ?? [])].flat();
    return [{ name, folder: volumesFolder(name), serverFolders, place: server.place }];
  });
  const withOwn = (service: ServiceConfig): ServiceConfig => {
    const { sync = [], syncOptions = [] } = service;
    const mirrored = servers
      .filter(({ folder }) => sync.includes(folder))
      .map((each) => {
        const { except, keepDays } = syncOptions.find(({ folder }) => folder === each.folder) ?? {};
        return { ...each, except, keepDays };
      });
    if (mirrored.length === 0) return service;
    return { ...service, mirrored, sync: sync.filter((folder) => mirrored.every((each) => each.folder !== folder)) };
  };
  return { ...config, services: config.services.map(withOwn) };
};

/** Syncthing goes on with the volumes of these names, and their mirrored volumes stay empty. */
export const withPreparedVolumes = (config: ClusterConfig, names: readonly string[]): ClusterConfig => {
  const withCopies = <T extends Pick<ServiceConfig, 'name' | 'server'>>(served: T): T => {
    const { name, server } = served;
    if (!names.includes(name) || server?.compose?.stack === undefined) return served;
    const stack = { ...server.compose.stack, isCopied: true };
    return { ...served, server: { ...server, compose: { ...server.compose, stack } } };
  };
  const withOwn = (service: ServiceConfig): ServiceConfig => {
    const { mirrored, prepared } = Object.groupBy(service.mirrored ?? [], ({ name }) =>
      names.includes(name) ? 'prepared' : 'mirrored',
    );
    if (prepared === undefined) return service;
    return { ...service, mirrored, prepared, sync: [...(service.sync ?? []), ...prepared.map(({ folder }) => folder)] };
  };
  return {
    ...config,
    services: config.services.map(withOwn).map(withCopies),
    backends: config.backends.map(withCopies),
  };
};
