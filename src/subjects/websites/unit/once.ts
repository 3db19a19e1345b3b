/** A unit with `once: yes` and no address is behind a site. It follows that address, and never decides where it is. */

import { entryPoint } from '../../../command/node-package.ts';
import { onceBehind, serversOfEach } from '../../../config/backends.ts';
import type { ClusterConfig } from '../../../config/cluster-config.ts';
import { localEndpoint } from '../../../config/local-url.ts';
import { readyAttribute } from '../../../config/servers.ts';
import type { Element } from '../../../plan/element.ts';
import type { Part } from '../../hand-over/parts.ts';

const onceProgram = '/usr/local/lib/relais/once';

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
