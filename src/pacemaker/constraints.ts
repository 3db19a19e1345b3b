/** `constraints`: location, colocation, order and ticket, each by its id, in XML’s own words. */
import { byId, byKind, key, keysOf, list, object, one } from './file-object.ts';
import { rules } from './rule.ts';
import { refs } from './tags.ts';
import { innerId } from './word.ts';

const resourceSet = object({
  kind: 'resource-set',
  short: 'resources',
  keys: { ...keysOf('resource-set'), resources: refs('resource-ref', 'The ids of its resources.', ['web', 'db']) },
});

const sets = key(
  list(resourceSet, (owner, index) => innerId(owner, String(index))),
  'Sets of resources, instead of single resources.',
  [['web-ip', 'web']],
);

const onlyHere = { expressions: ['#uname eq web1'] };

const lifetime = key(
  one(
    object({
      kind: 'lifetime',
      fields: { rule: 'rules' },
      keys: { rule: rules('When the constraint is used.', onlyHere, 'lifetime-rule') },
    }),
  ),
  'When the constraint is used. Only for Pacemaker before 3.0.',
  { rule: onlyHere },
);

const location = object({
  kind: 'location',
  fields: { rule: 'rules' },
  keys: {
    ...keysOf('location'),
    rule: rules('The nodes and the score.', { score: '-INFINITY', expressions: ['pingd lt 1'] }),
    sets,
    lifetime,
  },
});

const colocation = object({ kind: 'colocation', keys: { ...keysOf('colocation'), sets, lifetime } });

const order = object({ kind: 'order', keys: { ...keysOf('order'), sets, lifetime } });

const ticket = object({ kind: 'ticket', keys: { ...keysOf('ticket'), sets } });

export const constraints = key(
  byKind({
    location: key(byId(location), 'Preferred nodes of a resource.', {
      'web-home': { rsc: 'web', node: 'web1', score: 100 },
    }),
    colocation: key(byId(colocation), 'Resources that run on the same node, or on different nodes.', {
      'web-with-ip': { rsc: 'web', 'with-rsc': 'web-ip', score: 'INFINITY' },
    }),
    order: key(byId(order), 'The order in which resources start and stop.', {
      // biome-ignore lint/suspicious/noThenProperty: XML's own word, a key of the file.
      'ip-then-web': { first: 'web-ip', then: 'web' },
    }),
    ticket: key(byId(ticket), 'Resources that need a ticket of a multi-site cluster.', {
      'web-needs-t': { ticket: 'T', rsc: 'web', 'loss-policy': 'stop' },
    }),
  }),
  'Rules for the nodes and the order of resources. Each constraint has its id as key.',
  { location: { 'web-home': { rsc: 'web', node: 'web1', score: 100 } } },
);
