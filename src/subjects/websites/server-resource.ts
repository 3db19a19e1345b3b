/** Server programs as clones. They run in their normal systemd units, so that logrotate, certificate hooks and `systemctl reload` work. */

import type { FailoverConfig } from '../../config/cluster-config.ts';
import {
  isOnceBehindSite,
  readyAttribute,
  runsOnce,
  type Server,
  serverClone,
  serverId,
} from '../../config/servers.ts';
import { clone, primitive } from '../../formats/cib/build.ts';
import type { Resource } from '../../formats/cib/model/resources.ts';
import { expectationOf } from '../../plan/servers/unit-agent.ts';

export const serverResource = (server: Server, { monitorMs }: FailoverConfig): Resource => {
  const member = primitive({
    id: serverId(server),
    agent: 'ocf:relais:unit',
    params: {
      unit: server.unit,
      ...expectationOf(server),
      ready: readyAttribute(server),
      timeout: String(Math.min(3, Math.ceil(monitorMs / 1000))),
    },
    // After a failed start, the node is not used until this time is over. Visitors are already on another node. A program that runs only with
    // the address moves with it to another node after its third failure, unless it is behind a site.
    meta: {
      ...(isOnceBehindSite(server) ? { critical: 'false' } : runsOnce(server) && { 'migration-threshold': '3' }),
      'failure-timeout': '60s',
    },
    operations: [
      { name: 'monitor', interval: `${monitorMs / 1000}s`, timeout: '20s' },
      { name: 'start', interval: '0s', timeout: '40s' },
      { name: 'stop', interval: '0s', timeout: '60s' },
    ],
  });
  return runsOnce(server) ? member : clone({ id: serverClone(server), meta: { interleave: 'true' }, member });
};
