/**
 * Syncthing never runs as root, so nothing merges a folder of root before it moves onto its volume. The volume gets the files of the node that serves, and
 * the other node sets its own aside. So that node has to be the right one. A home that `relais twin` has copied goes the same way: Syncthing
 * would need a process for each person.
 */
import type { ClusterConfig, ServiceConfig } from '../../config/cluster-config.ts';
import { boundFoldersOf } from '../../config/mirrored-folders.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import type { Observed } from '../../plan/observed.ts';
import { foldersSeenIn } from '../uploads/copied-folders-kind.ts';

/** The nodes on which it has files. None if it should have another owner, which a check reports before the first round. */
export const nodesWithRootFiles = (path: string, observed: Observed): readonly string[] => {
  const filled = [...observed].flatMap(([node, { elements }]) => {
    const element = elements.get('bound-folders');
    const folder = foldersSeenIn(element)?.folders.get(path);
    const wanted = element?.kind === 'bound-folders' ? element.folders.find((each) => each.path === path) : undefined;
    return folder?.isFilled ? { node, isOfRoot: folder.user === 'root' && wanted?.siteUser === undefined } : [];
  });
  const hasCopy = ({ node }: { readonly node: string }): boolean =>
    [...(observed.get(node)?.elements.values() ?? [])].some(
      (each) => each.kind === 'volume' && each.folder === path && each.isOfTwin,
    );
  const isCopiedHome = /^\/home\/[^/]+$/.test(path) && filled.some(hasCopy);
  return isCopiedHome || filled.every(({ isOfRoot }) => isOfRoot) ? filled.map(({ node }) => node) : [];
};

/** For the first round of a new cluster: a service starts where its files are, unless both nodes have different ones. */
export const withFirstNodes = (config: ClusterConfig, observed: Observed): ClusterConfig => {
  if ([...observed.values()].some(({ applied }) => applied !== undefined)) return config;
  const withFirst = (service: ServiceConfig): ServiceConfig => {
    const found = boundFoldersOf(service).map((path) => {
      const seenOn = (node: string) => {
        const element = observed.get(node)?.elements.get(`volume ${service.name} ${path}`);
        return element?.kind === 'volume' ? element : undefined;
      };
      const filled = nodesWithRootFiles(path, observed);
      const originals = filled.filter((node) => !seenOn(node)?.isOfTwin);
      const isEqual = new Set([...observed.keys()].map((node) => seenOn(node)?.files)).size === 1;
      return { isEqual, nodes: originals.length > 0 ? originals : filled };
    });
    const unequal = found.filter(({ isEqual }) => !isEqual);
    if (unequal.some(({ nodes }) => nodes.length > 1)) return service;
    const prefer = service.prefer ?? [...unequal, ...found].flatMap(({ nodes }) => nodes)[0];
    return prefer === undefined ? service : { ...service, prefer };
  };
  return { ...config, services: config.services.map(withFirst) };
};

/** @param filled the nodes with files in a folder that is not on the volume yet. @param holder the node with the address */
export const judgeFolderOfRoot = (
  path: string,
  { name, prefer, place }: ServiceConfig,
  filled: readonly string[],
  holder: string | undefined,
): readonly Diagnostic[] => {
  const serving = holder ?? prefer;
  if (filled.length === 0 || (filled.includes(serving ?? '') && (prefer ?? serving) === serving)) return [];
  const node = filled.length === 1 ? filled[0] : 'NODE';
  return [
    fault('check/folder-of-root', {
      place,
      message: `${path} belongs to root, and has files on ${filled.join(' and ')}. Its volume gets only those of the node that serves ${name} during this apply.`,
      remedy: [
        `Name the node whose files count, at the service: prefer: ${node}`,
        ...(holder === undefined ? [] : [`If another one serves, type first: relais move ${name} ${node}`]),
      ].join('\n'),
    }),
  ];
};
