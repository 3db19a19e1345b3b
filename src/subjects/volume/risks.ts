/** A stack that can't have a mirrored volume loses its newest files with a node. The file has to say so. */
import type { Risk } from '../../config/accept.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { whyNoMirror } from '../../config/mirrored-folders.ts';
import { stacksOf } from '../compose/compose.ts';

export const copiedLater = (config: ClusterConfig): readonly Risk[] => {
  const lack = whyNoMirror(config);
  if (lack === undefined || config.nodes.length < 2) return [];
  return stacksOf(config)
    .filter(({ stack }) => stack?.isCopied)
    .map(({ name, place }) => ({
      name: `asynchronous-files:${name}`,
      place,
      message: `A failover would lack the newest files of ${name}, and may damage a store among them. Its data need a mirrored volume, ${lack.why}.`,
      remedy: lack.remedy,
    }));
};
