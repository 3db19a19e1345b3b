/** How long visitors wait for a provider to move addresses, for the budget of `relais check`. */
import type { ServiceAddress, ServiceConfig } from '../../config/cluster-config.ts';
import { addressesOf } from '../../config/cluster-config.ts';
import { parseIp } from '../../net/ip.ts';
import { providerKind } from '../provider-kinds.ts';

/** Returns the time until the slowest address of these services has moved, in ms. The addresses of a service move one after the other. */
export const slowestMoveMs = (services: readonly ServiceConfig[]): number => {
  const all = services.flatMap(addressesOf);
  const waits = services.map((service) => sumOf(addressesOf(service)));
  // Services move at the same time, but some providers let a server do only one thing at a time.
  return Math.max(0, ...waits, sumOf(all.filter(({ provider }) => provider && providerKind(provider).locksServers)));
};

const sumOf = (addresses: readonly ServiceAddress[]): number => addresses.reduce((sum, one) => sum + moveMsOf(one), 0);

const moveMsOf = ({ ip, provider }: ServiceAddress): number => {
  if (provider === undefined) return 0;
  const { moveMs, privateMoveMs = moveMs } = providerKind(provider);
  return parseIp(ip)?.range() === 'private' ? privateMoveMs : moveMs;
};
