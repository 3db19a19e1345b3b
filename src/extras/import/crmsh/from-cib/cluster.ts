/** Converts nodes, properties, defaults, the fencing topology, tags, alerts and ACLs to the crm language. */
import type { AttributeSet } from '../../../../formats/cib/model/attributes.ts';
import type {
  Acl,
  AclPermission,
  Alert as CibAlert,
  Node as CibNode,
  AclRole as CibRole,
  Tag as CibTag,
  FencingLevel,
  Selected,
} from '../../../../formats/cib/model/cib.ts';
import type {
  AclRole,
  AclRule,
  AclSpec,
  AclTarget,
  Alert,
  AlertEvent,
  FencingEntry,
  FencingTarget,
  FencingTopology,
  Node,
  PropertySet,
  Tag,
} from '../syntax/cluster.ts';
import { findShortcut } from '../to-cib/acls.ts';
import { tellDescription, tellSets } from './resources.ts';
import { tellPair, tellRule } from './rules.ts';
import type { Telling } from './telling.ts';

export const tellNode = (telling: Telling, node: CibNode): Node => {
  const uname = node.uname ?? '';
  return {
    kind: 'node',
    ...(node.id === undefined || node.id === uname ? {} : { id: { text: node.id } }),
    uname: { text: uname },
    ...(node.type === undefined || (node.type === 'member' && telling.purpose === 'show') ? {} : { type: node.type }),
    ...tellDescription(node),
    lists: tellSets(telling, node, { instanceAttributes: 'attributes', utilization: 'utilization' }, uname),
  };
};

export const tellPropertySet = (telling: Telling, set: AttributeSet, keyword: PropertySet['keyword']): PropertySet => ({
  kind: 'property-set',
  keyword,
  ...(set.id === undefined ? {} : { id: { text: set.id } }),
  ...(set.idRef === undefined ? {} : { idRef: { text: set.idRef } }),
  rules: set.rules.map((rule) => tellRule(telling, rule, set.id ?? '')),
  pairs: set.pairs.map((pair) => tellPair(telling, pair, set.id ?? '')),
});

/** `nodes` are the names of all nodes. If they have the same levels, no targets are needed. */
export const tellFencingTopology = (levels: readonly FencingLevel[], nodes: readonly string[]): FencingTopology => {
  const byTarget = new Map<string, FencingLevel[]>();
  for (const level of levels) {
    const key = JSON.stringify([level.target, level.targetPattern, level.targetAttribute, level.targetValue]);
    byTarget.getOrInsert(key, []).push(level);
  }
  const entries = [...byTarget.values()].map((each) =>
    tellEntry(each.toSorted((one, other) => indexOf(one) - indexOf(other))),
  );
  const [first] = entries;
  const targets = entries.flatMap(({ target }) => (target?.kind === 'node' ? [target.node.text] : []));
  const isAll = nodes.length > 0 && entries.length === nodes.length && nodes.every((node) => targets.includes(node));
  const isSame = entries.every((entry) => devicesOf(entry) === (first === undefined ? '' : devicesOf(first)));
  return {
    kind: 'fencing_topology',
    entries: isAll && isSame && first !== undefined ? [{ devices: first.devices }] : entries,
  };
};

const indexOf = (level: FencingLevel): number => Number(level.index);

const devicesOf = (entry: FencingEntry): string => entry.devices.map((device) => device.text).join(' ');

const tellEntry = (levels: readonly FencingLevel[]): FencingEntry => {
  const [first] = levels;
  return {
    ...(first === undefined ? {} : { target: tellTarget(first) }),
    devices: levels.map((level) => ({ text: level.devices ?? '' })),
  };
};

const tellTarget = (level: FencingLevel): FencingTarget => {
  if (level.targetPattern !== undefined) return { kind: 'pattern', pattern: level.targetPattern };
  if (level.targetAttribute !== undefined) {
    return { kind: 'attribute', name: level.targetAttribute, value: level.targetValue ?? '' };
  }
  return { kind: 'node', node: { text: level.target ?? '' } };
};

export const tellTag = (tag: CibTag): Tag => ({
  kind: 'tag',
  id: { text: tag.id ?? '' },
  refs: tag.refs.map((ref) => ({ text: ref.id ?? '' })),
});

const alertNames = { instanceAttributes: 'attributes', metaAttributes: 'meta' } as const;

/** Attributes and selections come first. After a recipient, they would belong to it. */
export const tellAlert = (telling: Telling, alert: CibAlert): Alert => ({
  kind: 'alert',
  id: { text: alert.id ?? '' },
  path: { text: alert.path ?? '' },
  ...tellDescription(alert),
  parts: [
    ...tellSets(telling, alert, alertNames, alert.id ?? ''),
    ...(alert.select === undefined ? [] : [{ kind: 'select' as const, events: alert.select.selected.map(tellEvent) }]),
    ...alert.recipients.map((recipient) => ({
      kind: 'recipient' as const,
      value: { text: recipient.value ?? '' },
      ...tellDescription(recipient),
      lists: tellSets(telling, recipient, alertNames, recipient.id ?? ''),
    })),
  ],
});

const tellEvent = (selected: Selected): AlertEvent => ({
  name: selected.element.slice('select_'.length) as AlertEvent['name'],
  attributes: selected.attributes.map((attribute) => ({ text: attribute.name ?? '' })),
});

/** Converts ACLs to `role`, `acl_target` and `acl_group`. */
export const tellAcl = (telling: Telling, acl: Acl): AclRole | AclTarget => {
  if (acl.kind === 'acl-role') return tellRole(telling, acl);
  return {
    kind: 'acl_target',
    keyword: acl.kind === 'acl-target' ? 'acl_target' : 'acl_group',
    id: { text: acl.id ?? '' },
    roles: acl.roles.map((role) => ({ text: role.id ?? '' })),
  };
};

const tellRole = (telling: Telling, role: CibRole): AclRole => {
  const id = role.id ?? '';
  // Default ids are numbered within the role. If one id is different, all must be written.
  const areMade = role.permissions.every((permission, index) => permission.id === `${id}-${index}`);
  const isSilent = telling.purpose === 'show' || areMade;
  return {
    kind: 'role',
    id: { text: id },
    ...tellDescription(role),
    rules: role.permissions.map((permission) => ({
      ...tellPermission(permission),
      ...(isSilent || permission.id === undefined ? {} : { id: { text: permission.id } }),
    })),
  };
};

const tellPermission = (permission: AclPermission): AclRule => {
  const specs: AclSpec[] = [];
  if (permission.xpath !== undefined)
    specs.push(findShortcut(permission.xpath) ?? { name: 'xpath', value: permission.xpath });
  if (permission.reference !== undefined) specs.push({ name: 'ref', value: permission.reference });
  if (permission.attribute !== undefined) specs.push({ name: 'attr', value: permission.attribute });
  if (permission.objectType !== undefined) specs.push({ name: 'type', value: permission.objectType });
  return {
    kind: 'acl-rule',
    right: (permission.permission ?? '') as AclRule['right'],
    ...tellDescription(permission),
    specs,
  };
};
