/** The fields for nodes without a common network. */
import * as z from 'zod';
import { textOf, whyNotHostName } from '../../config/grammar/grammar.ts';
import { described, ipAddress } from '../../config/schema/fields.ts';

const delegatedName = textOf({
  code: 'config/bad-delegated-name',
  why: (text) =>
    whyNotHostName(text) ??
    (text.length > 150 ? 'is longer than 150 characters' : undefined) ??
    (text.split('.').length < 3 || /\.\d+$/.test(text) ? 'is not a name below a domain' : undefined),
  pattern: '^[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?$',
  remedy: 'Use a new name below your domain, such as at.example.org.',
});

/** A form of `address:`. */
export const nameSchema = z.strictObject({
  name: described(
    delegatedName,
    'For two nodes in different networks: a name that you delegate to them. It always points to the node that serves.',
    'at.example.org',
  ),
});

/** In the long form of a node. */
export const doorFields = {
  public: described(
    z.union([ipAddress(), z.array(ipAddress()).min(1).max(2)]),
    'With address: { name: … } or address: nodes, the addresses at which visitors reach this node: IPv4, IPv6 or both. Default: its address.',
    ['203.0.113.10', '2001:db8::10'],
  ).optional(),
  private: described(
    ipAddress(),
    'With address: { name: … } or address: nodes, the IPv4 address that the machine really has, if its provider translates address one to one.',
    '10.0.0.5',
  ).optional(),
};
