/** The part of `relais status` about who has each address. */

import type { StatusPart } from '../status-part.ts';
import { doubleAddress, keptFromServing, misplacedAddress, missingAddress } from './findings.ts';

export const status: StatusPart = {
  findings: { 'two holders': [doubleAddress], address: [misplacedAddress, missingAddress] },
  afterApply: { hopeless: [keptFromServing] },
  meanings: {
    Services: [
      ['status/no-holder status/address-missing', 'no node has the address'],
      ['status/kept-from-serving', 'standby or maintenance mode leaves no node for the address'],
      ['status/moving status/address-under-way', 'the address is moving or being checked'],
      ['status/double-address', 'two nodes have the same address'],
      ['status/active-twice', 'Pacemaker sees one resource on two nodes'],
      ['status/foreign-holder status/address-not-there', 'Pacemaker expects the address on another node'],
      ['status/away-from-home', 'the service is not on the node under `prefer:`'],
    ],
  },
};
