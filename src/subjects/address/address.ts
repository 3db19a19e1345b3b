/** `address:` of a service moves between the nodes, to one where the server answers. */

import { addressesOf } from '../../config/cluster-config.ts';
import { assistants, emptyInventory } from '../lifecycle.ts';
import type { Subject } from '../subject.ts';
import { addressConstraints, addressResource } from './address-resource.ts';
import { bootAddressChanges } from './boot-address.ts';
import { serviceAddress, serviceNetwork } from './checks.ts';
import {
  addressApart,
  addressEverywhere,
  addressNobodyHolds,
  addressTwice,
  serverWithoutAddress,
} from './configuration-rules.ts';
import { hasLease, leaseElements, leaseUnit } from './lease.ts';
import { status } from './status.ts';

export const address: Subject = {
  name: 'address',
  title: 'the address',
  configurationRules: [addressNobodyHolds, addressTwice, addressEverywhere, addressApart, serverWithoutAddress],
  packages: (config) => (hasLease(config) ? ['nftables', 'python3'] : []),
  elements: leaseElements,
  resources: ({ services }) => services.map(addressResource),
  constraints: ({ services, backends }) => services.flatMap((service) => addressConstraints(service, backends)),
  checks: [serviceNetwork, serviceAddress],
  changes: bootAddressChanges,
  inventory: (config) => ({ ...emptyInventory, units: hasLease(config) ? assistants(leaseUnit) : [] }),
  beforeMove: 'nothing',
  newKeys: 'nothing',
  standalone: {
    summary: 'the kept node sets it at every boot',
    parts: ({ services }) => services.flatMap(addressesOf).map(({ ip, prefix }) => `the address ${ip}/${prefix}`),
  },
  status,
};
