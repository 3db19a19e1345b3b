/** Reads the saved results of drills: one line for each in CLUSTER.jsonl. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { addressesOf } from '../config/cluster-config.ts';
import type { DrillResult } from '../work/drill-result.ts';
import type { ActionEnvironment } from './action-context.ts';
import { stateFolder } from './user-folders.ts';

export interface KeptResult extends DrillResult {
  /** The file with the text report. */
  readonly details: string;
  /** The file with every request. */
  readonly records: string;
  /** Addresses of the cluster's nodes: other clusters may have the same name. Absent in results of earlier versions. */
  readonly nodes?: readonly string[];
}

export const folderOf = (env: ActionEnvironment['env']): string => stateFolder('drills', env);

/** Makes a file name that can't point outside the folder. */
export const nameOf = (cluster: string): string => cluster.replaceAll(/[^\w.-]/g, '_').replace(/^\.+/, '_');

/** The file with the results of all clusters of that name, as lines of JSON. */
export const resultsOf = (cluster: string, env: ActionEnvironment['env']): string =>
  join(folderOf(env), `${nameOf(cluster)}.jsonl`);

/** Returns the results of this cluster's drills, the oldest first. Ignores incomplete lines, which a full disk leaves. */
export const drillsOf = async (
  config: Cluster,
  env: ActionEnvironment['env'],
): Promise<readonly Partial<KeptResult>[]> => {
  const text = await readFile(resultsOf(config.cluster, env), 'utf8').catch(() => '');
  return text
    .split('\n')
    .flatMap((line) => parse(line) ?? [])
    .filter((result) => isOf(result, config));
};

export type Cluster = Pick<ClusterConfig, 'cluster' | 'nodes' | 'services'>;

const parse = (line: string): Partial<KeptResult> | undefined => {
  try {
    return (JSON.parse(line) as Partial<KeptResult> | null) ?? undefined;
  } catch {
    return undefined;
  }
};

/** Two clusters of one name differ in their addresses. One cluster may get a new service address, or a new node. */
const isOf = ({ address, nodes = [] }: Partial<KeptResult>, config: Cluster): boolean =>
  address === undefined ||
  config.services.flatMap(addressesOf).some(({ ip }) => ip === address) ||
  config.nodes.some((node) => nodes.includes(node.address));
