import type { ClusterConfig } from '../../config/cluster-config.ts';
import { wantedConfiguration } from '../../plan/desired.ts';
import { primitivesOf } from '../../plan/impact/parts.ts';
import { expand } from '../../subjects/expand.ts';

/** Ids of the primitives in the file, including those in groups and clones. */
export const primitiveIds = (config: ClusterConfig): ReadonlySet<string> => {
  const expansion = expand(config);
  return new Set(primitivesOf(wantedConfiguration(config, expansion).resources).keys());
};
