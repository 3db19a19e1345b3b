/** A stack or a service that can't have a mirrored volume loses its newest files with a node. The file has to say so. */
import type { Risk } from '../../config/accept.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { ownCopiedFolders, stackNamesOf, whyNoMirror } from '../../config/mirrored-folders.ts';
import { stacksOf } from '../compose/compose.ts';

const besideStack = {
  why: 'and a stack with its own address has one only for its own volumes',
  remedy: 'Make the folder a volume of the stack, with the answer sync.',
};

export const copiedLater = (config: ClusterConfig): readonly Risk[] => {
  const [lack, stacks] = [whyNoMirror(config), stackNamesOf(config)];
  if (config.nodes.length < 2) return [];
  const services = config.services.filter(
    (service) => ownCopiedFolders(service, stacks).length > 0 && (lack !== undefined || stacks.includes(service.name)),
  );
  const copied = [
    ...(lack ? stacksOf(config).filter(({ stack }) => stack?.isCopied) : []),
    ...services.map(({ name, syncEntries, place }) => ({ name, place: syncEntries?.[0]?.place ?? place })),
  ];
  const { why, remedy } = lack ?? besideStack;
  return [...new Map(copied.map(({ name, place }) => [name, place]))].map(([name, place]) => ({
    ...{ name: `asynchronous-files:${name}`, place, remedy },
    message: `A failover would lack the newest files of ${name}, and may damage a store among them. Its data need a mirrored volume, ${why}.`,
  }));
};
