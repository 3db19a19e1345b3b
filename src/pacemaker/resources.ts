/** `resources` and `templates`: their schema, and how they are written. read-resources.ts reads them. */
import * as z from 'zod';
import { agentFields, agentName } from '../formats/cib/build.ts';
import type { Primitive, Resource, Template } from '../formats/cib/model/resources.ts';
import { type SetsValue, sets } from './attribute-sets.ts';
import { type BundleValue, bundleShape, writeBundleParts } from './bundles.ts';
import { type Given, key, keysOf, object, shapeOf } from './file-object.ts';
import { type OperationsValue, operations } from './operations.ts';
import { type UnknownValue, unknownShape } from './unknown.ts';
import { described, field, idWord, type Writing, word } from './word.ts';

export interface TemplateValue extends UnknownValue {
  readonly description?: string | undefined;
  readonly agent?: string | undefined;
  readonly class?: string | undefined;
  readonly provider?: string | undefined;
  readonly type?: string | undefined;
  readonly params?: SetsValue | undefined;
  readonly meta?: SetsValue | undefined;
  readonly utilization?: SetsValue | undefined;
  /** null: no operations, not even the recommended ones. */
  readonly operations?: OperationsValue | null | undefined;
}

export interface ResourceValue extends TemplateValue, BundleValue {
  readonly template?: string | undefined;
  readonly group?: readonly string[] | undefined;
  readonly clone?: string | readonly string[] | undefined;
  readonly master?: string | readonly string[] | undefined;
}

const settings = {
  params: sets('instance_attributes', 'The agent’s parameters (instance_attributes).', {
    ip: '192.0.2.10',
    cidr_netmask: 24,
  }),
  meta: sets('meta_attributes', 'Settings for Pacemaker (meta_attributes).', { 'migration-threshold': 3 }),
};

const body = {
  ...settings,
  utilization: sets('utilization', 'The capacity that it needs on a node.', { cpu: 2, memory: 4096 }),
  operations: key(
    { ...operations, schema: operations.schema.nullable() },
    'The operations of the agent, with their intervals and timeouts. The default is what the OCF agent recommends. null: no operations.',
    { monitor: { interval: '10s', timeout: '30s' } },
  ),
};

const fields = { params: 'instanceAttributes', meta: 'metaAttributes' } as const;

/** Each kind, without its members. */
export const forms = {
  primitive: object({ kind: 'primitive', fields, keys: { ...keysOf('primitive'), ...body } }),
  template: object({ kind: 'template', fields, keys: { ...keysOf('template'), ...body } }),
  group: object({ kind: 'group', fields, keys: { ...keysOf('group'), ...settings } }),
  clone: object({ kind: 'clone', fields, keys: { ...keysOf('clone'), ...settings } }),
  bundle: object({ kind: 'bundle', fields, keys: { ...keysOf('bundle'), ...settings } }),
};

/** `agent: ocf:heartbeat:IPaddr2` is short for class, provider and type. */
export const withAgentParts = <T extends TemplateValue>({ agent, ...value }: T) => ({
  ...(agent !== undefined && agentFields(agent)),
  ...value,
});

const withShortAgent = ({ class: kind, provider, type, ...value }: Given, resource: Primitive | Template): Given => {
  const agent = agentName(resource);
  const back = agentFields(agent);
  const isSame = back.class === resource.class && back.provider === resource.provider && back.type === resource.type;
  return { ...(isSame ? { agent } : { class: kind, provider, type }), ...value };
};

const primitiveShape = {
  agent: field(
    'The agent, as CLASS:PROVIDER:NAME, for example ocf:heartbeat:IPaddr2, systemd:nginx, stonith:fence_ipmilan.',
    'ocf:heartbeat:IPaddr2',
  ).optional(),
  ...shapeOf({ ...keysOf('template'), ...body }),
};

const members = z.union([word, z.array(word)]);

const template: z.ZodType<TemplateValue> = z.strictObject({ ...primitiveShape, ...unknownShape }) as never;

/** The kind of resource that a key belongs to. Other keys are allowed for all kinds. */
const kindOf: Readonly<Record<string, ResourceKind>> = {
  agent: 'primitive',
  template: 'primitive',
  class: 'primitive',
  provider: 'primitive',
  type: 'primitive',
  utilization: 'primitive',
  operations: 'primitive',
  group: 'group',
  clone: 'clone',
  master: 'master',
  podman: 'bundle',
  docker: 'bundle',
  rkt: 'bundle',
  network: 'bundle',
  storage: 'bundle',
  primitive: 'bundle',
};

export type ResourceKind = 'primitive' | 'group' | 'clone' | 'master' | 'bundle';

export const resourceKind = (value: ResourceValue): ResourceKind =>
  Object.keys(value)
    .map((key) => kindOf[key])
    .find((kind) => kind !== undefined) ?? 'primitive';

const oneKind = (value: Readonly<Record<string, unknown>>): readonly Misfit[] => {
  const given = Object.keys(value).flatMap((key) => (kindOf[key] === undefined ? [] : [{ key, kind: kindOf[key] }]));
  const [first] = given;
  if (first === undefined)
    return [
      {
        message: 'the kind of this resource is missing.',
        remedy: 'Add agent: (or template:, group:, clone:, podman:).',
      },
    ];
  const other = given.find(({ kind }) => kind !== first.kind);
  if (other === undefined) return [];
  const message = `${first.key}: is for a ${first.kind}, but ${other.key}: is for a ${other.kind}.`;
  return [{ key: other.key, message, remedy: `Remove ${first.key} or ${other.key}.` }];
};

interface Misfit {
  readonly key?: string;
  readonly message: string;
  readonly remedy: string;
}

const resource: z.ZodType<ResourceValue> = z
  .strictObject({
    ...primitiveShape,
    ...shapeOf({ template: keysOf('primitive').template }),
    group: described(z.array(word), 'The names of its members. They start in this order, on the same node.', [
      'web-ip',
      'web',
    ]).optional(),
    clone: described(
      members,
      'The name of a resource that runs on several nodes. With meta: { promotable: true } it is promotable.',
      'db',
    ).optional(),
    master: described(members, 'A promotable clone in the form of Pacemaker before 2.0.', 'db').optional(),
    ...bundleShape,
    ...unknownShape,
  })
  .check((context) => {
    for (const { key, message, remedy } of oneKind(context.value)) {
      context.issues.push({
        code: 'custom',
        input: context.value,
        path: key === undefined ? [] : [key],
        message,
        params: { code: 'pacemaker/which-kind', remedy },
      });
    }
  }) as never;

export const resourcesSchema: z.ZodType<Readonly<Record<string, ResourceValue>>> = described(
  z.record(idWord, resource),
  'Other resources of the cluster, with Pacemaker’s own settings: primitives, groups, clones and bundles, each by its id.',
  { db: { agent: 'ocf:heartbeat:pgsql', operations: { monitor: { interval: '10s' } } } },
);

export const templatesSchema: z.ZodType<Readonly<Record<string, TemplateValue>>> = described(
  z.record(idWord, template),
  'Resource templates: common settings of several primitives. A primitive uses one with template:.',
  { base: { agent: 'ocf:heartbeat:IPaddr2', params: { cidr_netmask: 24 } } },
);

/** Tells whether a resource gets the recommended operations. Not if it has a template, or is a fence device. */
const takesAdvice = (resource: Pick<Primitive, 'class' | 'template'> & Pick<Primitive | Template, 'kind'>): boolean =>
  resource.kind === 'primitive' && resource.template === undefined && resource.class === 'ocf';

/** Returns the ids of primitives without `operations`. Members of bundles are left out, because their agent is in the image. */
export const unstatedOperations = (resources: Readonly<Record<string, ResourceValue>> = {}): ReadonlySet<string> => {
  const inBundles = new Set(Object.values(resources).flatMap(({ primitive }) => primitive ?? []));
  return new Set(
    Object.entries(resources).flatMap(([id, value]) => {
      if (value.operations !== undefined || inBundles.has(id) || resourceKind(value) !== 'primitive') return [];
      return takesAdvice({ kind: 'primitive', ...withAgentParts(value) }) ? [id] : [];
    }),
  );
};

/** Converts resources of the CIB to `resources` of the file. Members come directly before their group, clone or bundle. */
export const writeResources = (resources: readonly Resource[], writing: Writing): Readonly<Record<string, object>> =>
  Object.fromEntries(
    resources.filter((resource) => resource.kind !== 'template').flatMap((resource) => entriesOf(resource, writing)),
  );

export const writeTemplates = (resources: readonly Resource[], writing: Writing): Readonly<Record<string, object>> =>
  Object.fromEntries(
    resources.flatMap((resource) =>
      resource.kind === 'template' ? [[resource.id ?? '', writeBody(resource, writing)] as const] : [],
    ),
  );

type Entry = readonly [id: string, value: object];

const entriesOf = (resource: Resource, writing: Writing): readonly Entry[] => {
  const id = resource.id ?? '';
  const members = membersOf(resource);
  return [...members.flatMap((member) => entriesOf(member, writing)), [id, valueFor(resource, members, writing)]];
};

const membersOf = (resource: Resource): readonly Resource[] => {
  if (resource.kind === 'group' || resource.kind === 'clone') return resource.members;
  return resource.kind === 'bundle' && resource.member !== undefined ? [resource.member] : [];
};

const valueFor = (resource: Resource, members: readonly Resource[], writing: Writing): object => {
  const { id = '' } = resource;
  const names = members.map((member) => member.id ?? '');
  const [first] = names;
  switch (resource.kind) {
    case 'primitive':
    case 'template':
      return writeBody(resource, writing);
    case 'group':
      return { group: names, ...(forms.group.write(resource, id, writing) as object) };
    case 'clone': {
      const rest = forms.clone.write(resource, id, writing) as object;
      return { [resource.element]: names.length === 1 ? first : names, ...rest };
    }
    case 'bundle':
      return {
        ...writeBundleParts(resource, id, writing),
        ...(first !== undefined && { primitive: first }),
        ...(forms.bundle.write(resource, id, writing) as object),
      };
  }
};

const writeBody = (resource: Primitive | Template, writing: Writing): object => {
  const given = forms[resource.kind].write(resource as never, resource.id ?? '', writing) as Given;
  // Without null it would get the recommended operations.
  const none = resource.operations === undefined && takesAdvice(resource) && { operations: null };
  return { ...withShortAgent(given, resource), ...none };
};
