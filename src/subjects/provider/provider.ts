/** `providers:` lets the interface of a provider of rented servers move addresses and cut the power of a lost node. */
import type { Values } from '../../formats/cib/build.ts';
import { assistants, emptyInventory } from '../lifecycle.ts';
import type { Subject } from '../subject.ts';
import { beforeMove } from './before-move.ts';
import { addressesOfRentedServers, rightsOfLogins } from './checks.ts';
import { hasFencing, providerElements, providerPackages } from './provider-elements.ts';
import { providerProofs } from './provider-steps.ts';
import { addressHasProvider, fencingHasProvider } from './rules.ts';
import { status } from './status.ts';

export const provider: Subject = {
  name: 'provider',
  title: '`providers:`',
  rules: [addressHasProvider, fencingHasProvider],
  packages: providerPackages,
  elements: providerElements,
  checks: [addressesOfRentedServers, rightsOfLogins],
  proofs: providerProofs,
  // Pacemaker gives up after ten failures, until something else changes. A provider may be down for longer, and no other event reports its return.
  properties: (config): Values => (hasFencing(config) ? { 'stonith-max-attempts': 'INFINITY' } : {}),
  inventory: ({ providers }) => ({
    ...emptyInventory,
    units: providers === undefined ? [] : assistants('relais-accept-*'),
  }),
  beforeMove,
  newKeys: 'nothing',
  standalone: 'ends',
  status,
};
