/** The part of an address resource that differs at a provider of rented servers: see src/subjects/address/address-resource.ts. */

import type { ServiceConfig } from '../../config/cluster-config.ts';
import { hasParts } from '../../config/served.ts';
import { providerKind } from '../provider-kinds.ts';

export const providerAddressAgent = 'ocf:relais:provider-address';

interface RoutedPart {
  readonly agent: string;
  readonly params: Readonly<Record<string, string>>;
  readonly operations: readonly { readonly name: string; readonly interval: string; readonly timeout: string }[];
}

/** An API call is retried until shortly before the action ends. The longest time of a hand-over comes on top. */
export const routedPart = (service: ServiceConfig): RoutedPart => {
  const { address, moreAddresses } = service;
  const { ip } = address;
  const nic = [address, ...moreAddresses].find((one) => one.nic !== undefined)?.nic;
  const { limitS = 120 } = address.provider === undefined ? {} : providerKind(address.provider);
  const most = limitS + (hasParts(service) ? 300 : 0);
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
