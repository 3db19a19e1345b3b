/** Decides which folders are on a mirrored volume. Only a stack's compose.yaml shows whether it needs one. */
import type { ClusterConfig, MirroredFolder, ServiceConfig } from './cluster-config.ts';
import { serviceWithDoor } from './door.ts';
import { volumesFolder } from './stack-names.ts';

export const mirroredFoldersOf = ({
  services,
}: Pick<ClusterConfig, 'services'>): readonly (MirroredFolder & { readonly service: ServiceConfig })[] =>
  services.flatMap((service) => (service.mirrored ?? []).map((each) => ({ ...each, service })));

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
  if (serviceWithDoor(config) !== undefined)
    return { why: 'which is for nodes in one network', remedy: 'Run this program on two nodes in one place.' };
  return undefined;
};

/** Takes the volumes of these stacks out of `sync`. @param config with its stacks */
export const withMirroredFolders = (config: ClusterConfig): ClusterConfig => {
  const servers = [...config.services, ...config.backends].flatMap(({ name, server }) =>
    server?.compose?.stack?.isMirrored ? [{ name, folder: volumesFolder(name), place: server.place }] : [],
  );
  const withOwn = (service: ServiceConfig): ServiceConfig => {
    const { sync = [], syncOptions = [] } = service;
    const mirrored = servers
      .filter(({ folder }) => sync.includes(folder))
      .map((each) => ({ ...each, except: syncOptions.find(({ folder }) => folder === each.folder)?.except }));
    if (mirrored.length === 0) return service;
    const isCopied = (folder: string): boolean => mirrored.every((each) => each.folder !== folder);
    const options = syncOptions.filter(({ folder }) => isCopied(folder));
    return { ...service, mirrored, sync: sync.filter(isCopied), syncOptions: options };
  };
  return { ...config, services: config.services.map(withOwn) };
};
