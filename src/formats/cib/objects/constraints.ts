/**
 * The attributes of constraints. A new one is a line here: its type, XML, key in relais.yaml and check follow from it. Then print schema and
 * reference again: `bin/relais schema > relais.schema.json; npx vitest run --project quick test/reference.test.ts -u`.
 */
import { action, outside, ownId, role, type Table } from './attribute.ts';

const orderKind = { words: ['Mandatory', 'Optional', 'Serialize'] };
const instance = 'Obsolete: the instance of a clone.';
const otherInstance = 'Obsolete: the instance of the other clone.';

export const constraints = {
  location: {
    id: outside,
    rsc: 'The resource.',
    'rsc-pattern': 'A regular expression for the ids of several resources.',
    role: { about: 'Only for instances in this role: Promoted, Unpromoted.', values: role },
    score: 'The preference for the node: a number, INFINITY for always, or -INFINITY for never.',
    node: 'The node.',
    'resource-discovery': {
      about: 'Whether Pacemaker checks if it runs on this node: always, never, exclusive.',
      values: { words: ['always', 'never', 'exclusive'] },
    },
  },
  colocation: {
    id: outside,
    rsc: 'The resource that is placed with the other one.',
    'rsc-role': { about: 'Only for its instances in this role.', values: role },
    'with-rsc': 'The resource that is placed first.',
    'with-rsc-role': { about: 'Only for instances of with-rsc in this role.', values: role },
    score: 'INFINITY: always together; -INFINITY: never.',
    'node-attribute': 'Both must be on nodes with the same value of this attribute.',
    influence: { about: 'Whether rsc influences the node of with-rsc.', values: 'boolean' },
    'rsc-instance': instance,
    'with-rsc-instance': otherInstance,
  },
  order: {
    id: outside,
    first: 'The first resource.',
    'first-action': { about: 'Its action: start (default), stop, promote, demote.', values: action },
    // biome-ignore lint/suspicious/noThenProperty: XML's own word, a key of the file.
    then: 'The second resource.',
    'then-action': { about: 'Its action. The default is first-action.', values: action },
    kind: { about: 'Mandatory (default), Optional or Serialize.', values: orderKind },
    score: 'Obsolete: 0 is Optional.',
    symmetrical: { about: 'false: the order is not reversed when they stop.', values: 'boolean' },
    'require-all': { about: 'false: one instance of the first clone is enough.', values: 'boolean' },
    'first-instance': instance,
    'then-instance': otherInstance,
  },
  ticket: {
    id: outside,
    ticket: 'The ticket.',
    rsc: 'The resource that needs it.',
    'rsc-role': { about: 'Only in this role.', values: role },
    'rsc-instance': instance,
    'loss-policy': {
      about: 'The action if the ticket is lost: stop, demote, fence, freeze.',
      values: { words: ['stop', 'demote', 'fence', 'freeze'] },
    },
  },
  lifetime: {},
  'resource-set': {
    id: ownId('The set’s id in the CIB. The default is made from the id of its constraint.'),
    'id-ref': 'Uses another set, by its id.',
    sequential: { about: 'false: its resources do not wait for each other.', values: 'boolean' },
    'require-all': { about: 'false: one of them is enough.', values: 'boolean' },
    ordering: 'Obsolete: group or listed.',
    action: { about: 'The action: start, stop, promote, demote.', values: action },
    role: { about: 'The role: Started, Stopped, Promoted, Unpromoted.', values: role },
    score: 'The score among its members.',
    kind: { about: 'Mandatory, Optional or Serialize.', values: orderKind },
  },
  'resource-ref': { id: { about: 'The id.', example: 'web' } },
} as const satisfies Readonly<Record<string, Table>>;
