/** The plan for a new version of a stack with `overlap: yes`. The node decides in the end: see restart-servers.sh. */
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { type Server, serverId } from '../../config/servers.ts';
import type { LiveCib } from '../live-cib.ts';
import type { Step } from '../step.ts';
import { holdsAddress } from './server-state.ts';

/** This node comes first. Otherwise a spare would keep a version that never got healthy, and start it at the next takeover. */
export const overlapsOn = (
  node: string,
  server: Server,
  { config, live }: { readonly config: ClusterConfig; readonly live: LiveCib | undefined },
): boolean => {
  const { overlap, front } = server.services[0]?.server?.compose ?? {};
  const services = config.services.filter(({ name }) => name === front?.service);
  return overlap === true && live !== undefined && holdsAddress(live, node, { ...config, services });
};

/** Returns nothing for a restart. The unit's file changes with that field, and with the port. @param files steps that write what the server reads */
export const overlapTexts = (
  server: Server,
  files: readonly Step[],
): Pick<Step, 'title' | 'serviceImpact'> | undefined => {
  const changesUnit = files
    .flatMap(({ action, backupTargets = [] }) => [action, ...backupTargets])
    .some((each) => 'path' in each && each.path === `/etc/systemd/system/${server.unit}`);
  if (changesUnit || !server.services.some((each) => each.server?.compose?.overlap)) return undefined;
  return {
    title: `start the new version of ${server.unit} next to the old one, if that runs there`,
    serviceImpact: {
      of: { resource: serverId(server) },
      effect: 'unnoticed',
      says: 'changes its version without a pause. Visitors wait only if it is not healthy, or for a new address, database login, Valkey or owner of files',
    },
  };
};
