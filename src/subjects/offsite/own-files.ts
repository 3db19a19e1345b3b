/** The admin's small files that relais.yaml names, as they were written. They may burn with the admin's machine, so the backups have them. */
import { secret } from '../../command/secret.ts';
import type { ClusterConfig, ServiceConfig } from '../../config/cluster-config.ts';
import type { ControllerContent } from '../websites/service-kind.ts';
import { type NodeFile, offsiteFolder } from './node-files.ts';

export const ownFilesOnNode = `${offsiteFolder}/own-files.json`;

/** Nothing if relais.yaml names no such file. */
export const ownFiles = (config: ClusterConfig, { secretOf }: ControllerContent): readonly NodeFile[] => {
  const texts = [...ownFilePaths(config)].map(([position, path]) => [position, secretOf(path).reveal()]);
  if (texts.length === 0) return [];
  return [{ path: ownFilesOnNode, content: secret(`${JSON.stringify(Object.fromEntries(texts))}\n`), mode: 0o600 }];
};

/** Paths on the controller by their position in relais.yaml, which is the same on every admin's machine. The positions are a stored format. */
export const ownFilePaths = ({ services, backends }: ClusterConfig): ReadonlyMap<string, string> =>
  new Map(
    [...services, ...backends].flatMap(({ name, server, tls }: Pick<ServiceConfig, 'name' | 'server' | 'tls'>) =>
      Object.entries({
        ...{ conf: server?.conf, unit: server?.files?.unit, environment: server?.files?.environment },
        ...{ cert: tls?.cert, key: tls?.key, ca: tls?.ca, eab: tls?.eab?.key },
        ...Object.fromEntries((server?.sites ?? []).map(({ serverName, conf }) => [`sites/${serverName}`, conf])),
      }).flatMap(([field, path]) => (path === undefined ? [] : [[`${name}/${field}`, path] as const])),
    ),
  );
