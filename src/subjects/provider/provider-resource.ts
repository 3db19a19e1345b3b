/** The part of an address resource that differs at a provider of rented servers: see src/subjects/address/address-resource.ts. */

import type { ServiceConfig } from '../../config/cluster-config.ts';
import { hasSitesOnOneNode } from '../../config/servers.ts';
import { providerKind } from '../provider-kinds.ts';

export const providerAddressAgent = 'ocf:relais:provider-address';

interface RoutedPart {
  readonly agent: string;
  readonly params: Readonly<Record<string, string>>;
  readonly operations: readonly { readonly name: string; readonly interval: string; readonly timeout: string }[];
}

/** A busy interface is asked again until shortly before the action ends. The longest time of hand-over.pl comes on top. */
export const routedPart = ({ address, moreAddresses, sync = [], valkey, server }: ServiceConfig): RoutedPart => {
  const { ip } = address;
  const nic = [address, ...moreAddresses].find((one) => one.nic !== undefined)?.nic;
  const { limitS = 120 } = address.provider === undefined ? {} : providerKind(address.provider);
  const most = limitS + (sync.length > 0 || valkey !== undefined || hasSitesOnOneNode({ server }) ? 300 : 0);
  return {
    agent: providerAddressAgent,
    params: {
      ip,
      ...(nic === undefined ? {} : { nic }),
      ...(moreAddresses.length === 0 ? {} : { more: moreAddresses.map((one) => one.ip).join(' ') }),
    },
    operations: [
      { name: 'monitor', interval: '5s', timeout: '60s' },
      ...['start', 'stop', 'migrate_to', 'migrate_from'].map((name) => ({
        ...{ name, interval: '0s', timeout: `${most}s` },
      })),
    ],
  };
};
