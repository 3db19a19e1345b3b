/** A unit with `once: yes` and no address is behind a site. It follows that address, and never decides where it is. */

import { entryPoint } from '../../../command/node-package.ts';
import { addressId } from '../../../config/address-id.ts';
import type { BackendConfig, ClusterConfig, ServiceConfig } from '../../../config/cluster-config.ts';
import { localEndpoint } from '../../../config/local-url.ts';
import { readyAttribute, serverId } from '../../../config/servers.ts';
import { colocation, order } from '../../../formats/cib/build.ts';
import type { Constraint } from '../../../formats/cib/model/constraints.ts';
import type { Element } from '../../../plan/element.ts';
import type { Part } from '../../hand-over/parts.ts';
import { serversOfEach } from '../backends.ts';

const onceProgram = '/usr/local/lib/relais/once';

export const onceBehind = ({ server }: ServiceConfig, backends: readonly BackendConfig[]): readonly BackendConfig[] =>
  backends.filter(({ name }) => server?.sites.some(({ once }) => once === name));

export const onceElements = ({ services, backends }: ClusterConfig, node: string): readonly Element[] =>
  services.flatMap((service) =>
    onceBehind(service, backends).flatMap(({ name, server: { unit = '', expect, place } }): readonly Element[] => {
      const about = { kind: 'file', node, owner: 'root:root', of: 'systemd', origin: place } as const;
      const listens = localEndpoint(expect?.url)?.split(':') ?? [];
      const words = [service.address.ip, unit, readyAttribute({ unit }), ...listens];
      return [
        { ...about, path: onceProgram, content: entryPoint('websites.once'), mode: 0o755 },
        { ...about, path: `/etc/relais/once/${name}`, content: `${words.join(' ')}\n`, mode: 0o644 },
      ];
    }),
  );

export const onceParts = ({ services, backends }: ClusterConfig): readonly Part[] =>
  services.flatMap((service) =>
    serversOfEach(onceBehind(service, backends)).map(({ unit }): Part => {
      const step = (verb: string): readonly string[] => [onceProgram, verb, unit];
      const commands = { release: step('release'), take: step('take'), start: step('start'), finish: step('release') };
      return { service: service.name, name: unit, role: 'program', commands };
    }),
  );

/**
 * The hand-over ends the program, because only it can let the visitors wait first. So Pacemaker's own stop comes after that of the address, and not before
 * it, as a symmetrical order would have it. Pacemaker ignores an optional order after the stop of a live move.
 */
export const onceConstraints = (service: ServiceConfig, backends: readonly BackendConfig[]): readonly Constraint[] =>
  serversOfEach(onceBehind(service, backends)).flatMap((server) => {
    const [id, address] = [serverId(server), addressId(service)];
    const after = { first: address, thenRsc: id, symmetrical: 'false' } as const;
    return [
      colocation({ id: `${id}-with-${address}`, rsc: id, withRsc: address, score: 'INFINITY' }),
      order({ ...after, id: `${id}-after-${address}` }),
      order({
        ...after,
        id: `${id}-stops-after-${address}`,
        orderKind: 'Serialize',
        firstAction: 'stop',
        thenAction: 'stop',
      }),
    ];
  });
