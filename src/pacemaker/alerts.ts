/** `alerts`: scripts that Pacemaker calls for events, and their recipients. */
import * as z from 'zod';
import type { AlertSelect, Selected } from '../formats/cib/model/cib.ts';
import { sets } from './attribute-sets.ts';
import { byId, type Form, type Given, key, keysOf, list, object, shapeOf } from './file-object.ts';
import { readUnknown, unknownShape, writeUnknown } from './unknown.ts';
import { innerId } from './word.ts';

const fields = { params: 'instanceAttributes', meta: 'metaAttributes' } as const;

const settings = {
  params: sets('instance_attributes', 'The script’s own settings (instance_attributes).', {
    RHA_alert_kind: 'node,fencing',
  }),
  meta: sets('meta_attributes', 'timeout, timestamp-format and enabled.', { timeout: '15s' }),
};

const recipient = object({
  kind: 'recipient',
  short: 'value',
  fields,
  keys: { ...keysOf('recipient'), ...settings },
});

const attribute = object({ kind: 'selected-attribute', short: 'name' });

const events = ['nodes', 'fencing', 'resources', 'attributes'] as const;

const attributesOf = (event: string) =>
  key(
    list(attribute, () => ''),
    `${event}. For attributes, a list of names limits the events to these attributes.`,
    [],
  );

/** The events of an alert. The ids of all their attributes are counted together. */
const select: Form<AlertSelect | undefined> = {
  schema: z.array(
    z.union([
      z.enum(events),
      z.strictObject({
        ...shapeOf({
          nodes: attributesOf('Nodes that join or leave'),
          fencing: attributesOf('Fencing'),
          resources: attributesOf('Actions of resources'),
          attributes: attributesOf('Node attributes'),
        }),
        ...unknownShape,
      }),
    ]),
  ),
  read: (given: readonly (string | Given)[] | undefined, owner, path, reading) => {
    if (given === undefined) return undefined;
    let turn = 0;
    const long = given.map((value) => (typeof value === 'string' ? { [value]: [] } : value));
    const eventsIn = (value: Given) => events.filter((event) => value[event] !== undefined);
    const selected = long.flatMap((value) =>
      eventsIn(value).map((event): Selected => {
        const names = value[event] as readonly never[];
        const attributes = names.map((each) => attribute.read(each, innerId(owner, String(turn++)), path, reading));
        return { kind: 'selected', element: `select_${event}`, attributes, ...readUnknown(value) };
      }),
    );
    return { kind: 'alert-select', selected, ...readUnknown(long.find((value) => eventsIn(value).length === 0) ?? {}) };
  },
  write: (value, owner, writing) => {
    if (value === undefined) return undefined;
    let turn = 0;
    const selected = value.selected.map((each) => {
      const event = each.element.slice('select_'.length);
      const names = each.attributes.map((one) => attribute.write(one, innerId(owner, String(turn++)), writing));
      const unknown = writeUnknown(each);
      return names.length === 0 && Object.keys(unknown).length === 0 ? event : { [event]: names, ...unknown };
    });
    const unknown = writeUnknown(value);
    return Object.keys(unknown).length === 0 ? selected : [...selected, unknown];
  },
};

const { path, description } = keysOf('alert');

const alert = object({
  kind: 'alert',
  fields,
  keys: {
    path,
    select: key(select, 'The events: nodes, fencing, resources, attributes. The default is the first three.', [
      'nodes',
      { attributes: ['standby'] },
    ]),
    recipients: key(
      list(recipient, (owner, index) => innerId(owner, 'recipient', String(index + 1))),
      'The recipients. The script is called once for each of them.',
      ['admin@example.org'],
    ),
    description,
    ...settings,
  },
});

export const alerts = key(byId(alert), 'Scripts that Pacemaker calls for events, each by its id.', {
  mail: { path: '/usr/share/pacemaker/alerts/alert_smtp.sh.sample', recipients: ['admin@example.org'] },
});
