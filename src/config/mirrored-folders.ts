/** Decides which folders are on a mirrored volume. */
import { type Diagnostic, fault } from '../diagnostic/diagnostic.ts';
import type { ClusterConfig, ServiceConfig } from './cluster-config.ts';
import { volumesFolder } from './stack-names.ts';
import { allHomes, type MirroredFolder } from './volume-config.ts';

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
export const whyNoMirror = (
  config: Pick<ClusterConfig, 'nodes' | 'arbiter'>,
): { readonly why: string; readonly remedy: string } | undefined => {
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

type WithFolders = Pick<ServiceConfig, 'sync' | 'mirrored'>;

/** The folders of `sync:`, of writable sites and of `program:` that are on the volume of their service. */
export const boundFoldersOf = ({ mirrored = [] }: WithFolders): readonly string[] =>
  mirrored.flatMap(({ bound = [] }) => bound.filter(({ isCopied }) => !isCopied).map(({ path }) => path));

/** Each folder into which its programs write, however the other node gets it. */
export const writtenFoldersOf = (service: WithFolders): readonly string[] => [
  ...(service.sync ?? []),
  ...boundFoldersOf(service),
  ...(service.mirrored ?? []).flatMap(({ folder, bound }) => (bound ? [] : folder)),
];

/** Those that Syncthing copies, without the volumes of stacks. */
export const ownCopiedFolders = ({ sync = [] }: WithFolders, stacks: readonly string[]): readonly string[] =>
  sync.filter((folder) => !stacks.map(volumesFolder).includes(folder));

export const stackNamesOf = ({ services, backends }: Pick<ClusterConfig, 'services' | 'backends'>): readonly string[] =>
  [...services, ...backends].flatMap(({ name, server }) => (server?.compose ? name : []));

/** Gives each service a volume for its folders. The packets of a stack with its own address have their own queue, which knows only its volume. */
export const withBoundFolders = (config: ClusterConfig): ClusterConfig => {
  if (whyNoMirror(config) !== undefined) return config;
  const stacks = stackNamesOf(config);
  const withOwn = (service: ServiceConfig): ServiceConfig => {
    const { name, sync = [], syncOptions = [], syncEntries } = service;
    const paths = ownCopiedFolders(service, stacks);
    if (paths.length === 0 || stacks.includes(name) || config.accept?.includes(`asynchronous-files:${name}`))
      return service;
    const bound = paths.map((path) => {
      const { except = [], keepDays } = syncOptions.find(({ folder }) => folder === path) ?? {};
      return { path, except, keepDays };
    });
    const place = syncEntries?.[0]?.place ?? service.place;
    const volume = {
      name,
      folder: volumesFolder(name),
      bound,
      place,
      ...(service.homes && { hasHomes: true as const }),
    };
    return { ...service, mirrored: [volume], sync: sync.filter((folder) => !paths.includes(folder)) };
  };
  return { ...config, services: config.services.map(withOwn) };
};

/** Syncthing would need a process for each person, and a volume is made only for a folder that the file names. */
export const homesWithoutVolume = (config: ClusterConfig): readonly Diagnostic[] =>
  config.services.flatMap((service) => {
    if (service.homes === undefined || config.nodes.length < 2 || boundFoldersOf(service).length > 0) return [];
    const isAlone = (service.sync ?? []).length === 0 && whyNoMirror(config) === undefined;
    return fault('config/homes-without-volume', {
      place: service.homes,
      message: `${allHomes} needs a mirrored volume, and ${service.name} has none for its folders.`,
      remedy: isAlone
        ? 'Name one folder beside it, such as one of these homes, or /var/mail.'
        : 'Name each home instead, such as /home/anna.',
    });
  });

/** Their volumes do not get these folders yet. Syncthing goes on with them, but for those of root. */
export const withCopiedFolders = (
  config: ClusterConfig,
  paths: readonly string[],
  ofRoot: readonly string[],
): ClusterConfig => ({
  ...config,
  services: config.services.map((service) => {
    const own = boundFoldersOf(service).filter((path) => paths.includes(path));
    if (own.length === 0) return service;
    const mirrored = service.mirrored?.map(({ bound, ...volume }) => ({
      ...volume,
      ...(bound && {
        bound: bound.map((each) => (own.includes(each.path) ? { ...each, isCopied: true as const } : each)),
      }),
    }));
    return { ...service, mirrored, sync: [...(service.sync ?? []), ...own.filter((path) => !ofRoot.includes(path))] };
  }),
});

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
    const copied = sync.filter((folder) => mirrored.every((each) => each.folder !== folder));
    return { ...service, mirrored: [...(service.mirrored ?? []), ...mirrored], sync: copied };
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
