/** Makes an arbitrary configuration one that holds together: every id once, every name that of something. For tests. */
import * as fc from 'fast-check';
import type { Command, CrmConfiguration } from '../../src/extras/import/crmsh/syntax/command.ts';
import type { AttributeList, AttributeListName, Pair, Rule, Word } from '../../src/extras/import/crmsh/syntax/words.ts';

/** Words, pairs and records, for tests. */
export const name = fc.stringMatching(/^[A-Za-z_][A-Za-z0-9_.-]{0,11}$/);

/** Anything that a line can hold: quotes, backslashes, blanks, letters of other scripts. */
export const text = fc
  .array(
    fc.oneof(fc.constantFrom(...'\\"\'=#:$@{}()[]| \t/<>&'), fc.constantFrom('a', 'B', '7', 'é', '漢', '.', '-')),
    {
      minLength: 1,
      maxLength: 14,
    },
  )
  .map((characters) => characters.join(''));

export const word = (from: fc.Arbitrary<string>): fc.Arbitrary<Word> => from.map((each) => ({ text: each }));

export const id = word(name);

export const list = <T>(of: fc.Arbitrary<T>, minLength = 0, maxLength = 3): fc.Arbitrary<T[]> =>
  fc.array(of, { minLength, maxLength });

/** A record whose optional fields are absent, not undefined. */
export const record = <T, K extends keyof T = never>(
  required: { [P in keyof T]: fc.Arbitrary<T[P]> },
  optional: { [P in K]: fc.Arbitrary<T[P]> } = {} as { [P in K]: fc.Arbitrary<T[P]> },
): fc.Arbitrary<T> =>
  fc.record(
    { ...required, ...optional },
    { requiredKeys: Object.keys(required) as never[] },
  ) as unknown as fc.Arbitrary<T>;

export const constant = <T extends string>(value: T): fc.Arbitrary<T> => fc.constant(value);

export const reserved =
  /^(params|meta|utilization|operations|op|op_params|op_meta|rule|attributes|and|or|to|select|date|defined|not_defined|start|end|seconds|minutes|hours|monthdays|weekdays|yeardays|yearsdays|months|weeks|weekyears|years|days|moon|docker|podman|rkt|network|storage|primitive|port-mapping|storage-mapping|description|role|resource-discovery)$/i;

export const pairName = name.filter((each) => !reserved.test(each));

export const plainPair = record<Pair, 'value'>(
  { kind: constant('pair'), name: pairName } as never,
  // `a=b:` at the beginning of a list is its score, odd as that is.
  {
    value: fc.oneof(
      text.filter((each) => !/^[^:]*:$/.test(each)),
      constant(''),
    ),
  } as never,
);

export const pair: fc.Arbitrary<Pair> = fc.oneof(
  plainPair,
  fc.record({ kind: constant('pair'), id: name, name: pairName, value: text }),
  record<Pair, 'name'>({ kind: constant('pair'), idRef: name } as never, { name: pairName } as never),
);

/** Rules and lists of attributes, for tests. */
export const score = word(fc.constantFrom('inf', '-inf', '100', '-5', 'cpu-load', 'INFINITY', 'advisory'));

const expression = fc.oneof(
  fc.record({
    kind: constant('expression'),
    attribute: word(pairName),
    operation: fc.constantFrom('defined', 'not_defined'),
  }),
  record(
    {
      kind: constant('expression'),
      attribute: word(fc.oneof(pairName, constant('#uname'))),
      operation: fc.constantFrom('lt', 'gte', 'eq', 'ne'),
      value: word(name),
    },
    { type: fc.constantFrom('string', 'number'), valueSource: fc.constantFrom('param', 'meta') } as never,
  ),
  fc.record({
    kind: constant('date'),
    operation: fc.constantFrom('lt', 'gt'),
    date: word(text),
    fields: fc.constant([]),
  }),
  fc.record({
    kind: constant('date'),
    operation: constant('in_range'),
    fields: fc.tuple(
      fc.record({ name: constant('start'), value: text }),
      fc.record({ name: fc.constantFrom('end', 'weeks'), value: text }),
    ),
  }),
  fc.record({
    kind: constant('date'),
    operation: constant('date_spec'),
    fields: list(fc.record({ name: fc.constantFrom('hours', 'weekdays'), value: text }), 1),
  }),
);

export const rule: fc.Arbitrary<Rule> = fc
  .oneof(
    record({ kind: constant('rule'), operator: constant('and'), expressions: fc.constant([]), idRef: id }, {
      role: word(name),
    } as never),
    record({ kind: constant('rule'), operator: fc.constantFrom('and', 'or'), expressions: list(expression, 1) }, {
      id,
      role: word(name),
      score,
    } as never),
  )
  // One expression is joined to nothing.
  .map((each) => (each.expressions.length < 2 ? { ...each, operator: 'and' } : each) as unknown as Rule);

const attributes = (named: AttributeListName): fc.Arbitrary<AttributeList> =>
  fc.oneof(
    record({ kind: constant('attributes'), name: constant(named), rules: list(rule, 0, 2), pairs: list(pair) }, {
      id,
      score,
    } as never) as unknown as fc.Arbitrary<AttributeList>,
    fc.record({
      kind: constant('attributes'),
      name: constant(named),
      idRef: id,
      rules: fc.constant([]),
      pairs: fc.constant([]),
    }),
  );

export const anyOf = (...names: AttributeListName[]): fc.Arbitrary<AttributeList> => fc.oneof(...names.map(attributes));

/** Fields that hold the name of a resource, or several. */
const resourceFields = ['resource', 'resources', 'member', 'members', 'primitive'];

/** Makes an arbitrary configuration one that holds together: every id once, every name that of something. For tests. */
export const mend = (configuration: CrmConfiguration): CrmConfiguration => {
  const made: Command[] = [];
  let count = 0;
  const fresh = (): { readonly text: string } => {
    count += 1;
    return { text: `x${count}` };
  };
  const define = (agent: 'primitive' | 'rsc_template'): { readonly text: string } => {
    const id = fresh();
    made.push({ kind: 'primitive', keyword: agent, id, agent: { kind: 'agent', type: 'Dummy' }, parts: [] });
    return id;
  };
  const role = (): { readonly text: string } => {
    const id = fresh();
    const specs = [{ name: 'xpath', value: '/cib' }];
    made.push({ kind: 'role', id, rules: [{ kind: 'acl-rule', right: 'read', specs }] });
    return id;
  };
  const visit = (value: unknown, key: string, command: Command): unknown => {
    if (Array.isArray(value)) {
      const kept =
        key === 'rules' || key === 'lists' || key === 'parts' || key === 'pairs'
          ? value.filter((each) => !refers(each))
          : value;
      if (key === 'specs') return [{ name: 'xpath', value: '/cib' }];
      if (key === 'rules' && kept.length === 0 && command.kind === 'location') {
        return [
          {
            kind: 'rule',
            operator: 'and',
            expressions: [{ kind: 'expression', attribute: { text: 'a' }, operation: 'defined' }],
          },
        ];
      }
      if (key === 'roles') return kept.map(role);
      if (key === 'refs') return kept.map(() => define('primitive'));
      return oncePerKind(kept).map((each) => visit(each, key, command));
    }
    if (typeof value !== 'object' || value === null)
      return key === 'qualifier' ? (command.kind === 'order' ? 'start' : 'Promoted') : value;
    if ('text' in value) {
      if (key === 'id') return fresh();
      if (key === 'template') return define('rsc_template');
      return resourceFields.includes(key) ? define('primitive') : value;
    }
    const entries = Object.entries(value).map(([name, each]): [string, unknown] => {
      if (name === 'id' && typeof each === 'string') return [name, fresh().text];
      return [name, visit(each, name, command)];
    });
    return Object.fromEntries(entries);
  };
  const commands = configuration.commands
    .filter((command) => command.kind !== 'user' && command.kind !== 'xml')
    .map((command) => visit(command, '', command) as Command)
    .map((command) => (command.kind === 'monitor' ? { ...command, interval: '7s' } : command));
  const node: Command = { kind: 'node', uname: { text: 'some-node' }, lists: [] };
  return { kind: 'crm-configuration', commands: [node, ...made, ...commands] };
};

/** One container, one network, one storage is all that a bundle has. */
const oncePerKind = (parts: readonly unknown[]): unknown[] => {
  const seen = new Set<string>();
  return parts.filter((part) => {
    if (typeof part !== 'object' || part === null || !('name' in part) || !('mappings' in part)) return true;
    const isNew = !seen.has(partKind(String(part.name)));
    seen.add(partKind(String(part.name)));
    return isNew;
  });
};

const partKind = (name: string): string => (name === 'network' || name === 'storage' ? name : 'container');

const refers = (value: unknown): boolean => typeof value === 'object' && value !== null && 'idRef' in value;
