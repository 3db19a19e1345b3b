// biome-ignore-all lint/suspicious/noTemplateCurlyInString: this is the syntax of Compose.
/** Projects of Compose from a seed: each takes some of the ways in which people write them, in a base file, an override file and others. */
import * as fc from 'fast-check';

/** Texts by their paths in the folder of the project. */
export type Project = Readonly<Record<string, string>>;

const values = [
  'plain',
  '$A',
  '${A}-${B:-b}',
  '${NOT_SET}',
  '$$A',
  '${EMPTY:-d}${EMPTY-e}',
  '${COMPOSE_PROJECT_NAME}',
  'a b',
  '${A:+x}',
];
const value = fc.constantFrom(...values).map((text) => JSON.stringify(text));
const variable = fc.constantFrom('A', 'B', 'C', 'ONLY_IN_FILE', 'NOT_SET');

const someOf = (...entries: readonly string[]) =>
  fc.subarray([...entries], { minLength: 1 }).map((chosen) => `[${chosen.join(', ')}]`);

const environment = fc
  .tuple(fc.boolean(), fc.dictionary(variable, fc.option(value), { minKeys: 1, maxKeys: 3 }))
  .map(([isList, set]) => {
    const pairs = Object.entries(set);
    return isList
      ? `[${pairs.map(([name, text]) => (text === null ? name : `"${name}=${text.slice(1)}`)).join(', ')}]`
      : `{ ${pairs.map(([name, text]) => `${name}: ${text ?? 'null'}`).join(', ')} }`;
  });

const forms = {
  environment,
  env_file: fc.oneof(fc.constant('one.env'), someOf('one.env', 'two.env', '{ path: none.env, required: false }')),
  command: fc.constantFrom('serve', `serve --name 'a b' "c d" e\\ f`, '[sh, -c, "echo $$A $A"]'),
  ports: someOf(
    '"80:8080"',
    '"127.0.0.1:81:81"',
    '"53:53/udp"',
    '"7000-7001:7000-7001"',
    '"9000"',
    '"[::]:82:82"',
    '{ target: 83, published: "${PORT:-83}" }',
  ),
  volumes: fc.oneof(
    someOf('data:/data', './site:/site:ro', '$PWD/up:/up', '/scratch'),
    someOf(
      'other:/data',
      '{ type: bind, source: ./pages, target: /site }',
      '{ type: volume, source: data, target: /part, volume: { subpath: a/b } }',
    ),
  ),
  cap_add: someOf('CHOWN', 'NET_ADMIN'),
  dns: fc.constantFrom('192.0.2.1', '[192.0.2.1, 192.0.2.2]'),
  user: fc.constantFrom('"33"', '"${NOT_SET:-1000}"'),
};

/** @param tags are put before some values */
const lines = (tags: readonly string[]) =>
  fc
    .tuple(
      fc.record(forms, { requiredKeys: [] }),
      fc.iterator(fc.constantFrom('', '', '', ...tags), { minLength: Infinity }),
    )
    .map(([fields, tag]) =>
      Object.entries(fields)
        .map(([key, text]) => `    ${key}: ${tag.next().value}${text}\n`)
        .join(''),
    );

const variableLines = fc
  .shuffledSubarray([
    ...['A=first', 'B=${A}/second # why', "C='it\\'s $A'", 'EMPTY=', 'export PORT=8083', 'D="a\\nb \\$A \\"$A\\""'],
    ...['E: colon', 'F = spaced out ', 'G=a#b', 'H="two\nlines"', '# comment'],
  ])
  .map((chosen) => `${chosen.join('\n')}\n`);

const project = fc
  .record({
    ...{
      app: lines([]),
      base: lines([]),
      common: lines([]),
      included: lines([]),
      over: lines(['!reset ', '!override ']),
    },
    ...{ env: variableLines, one: variableLines, two: variableLines },
    extended: fc.constantFrom('', 'base', '{ service: base }', '{ file: parts/common.yaml, service: common }'),
    name: fc.constantFrom('', 'name: shop\n'),
    isIncluding: fc.boolean(),
    second: fc.constantFrom('compose.override.yaml', 'docker-compose.override.yml', 'prod.yaml'),
    chosen: fc.subarray(['COMPOSE_PROFILES=tools,more', 'COMPOSE_PROJECT_NAME=named']),
  })
  .map((each): Project => {
    const listed = each.second === 'prod.yaml' ? ['COMPOSE_FILE=compose.yaml:prod.yaml'] : [];
    const files = { 'one.env': `${each.one}ONLY_IN_FILE=1\n`, 'two.env': `${each.two}BOTH=$ONLY_IN_FILE\n` };
    return {
      ...{ ...files, 'parts/one.env': each.two, 'parts/two.env': each.one, 'parts/.env': 'PORT=8099\n' },
      '.env': `${each.env}${[...each.chosen, ...listed].join('\n')}\n`,
      'compose.yaml': `${each.name}${each.isIncluding ? 'include: [parts/included.yaml]\n' : ''}services:
  app:
    image: localhost/app:\${PORT:-1}
${each.extended && `    extends: ${each.extended}\n`}${each.app}  base:
    image: localhost/base
${each.base}  tool: { image: localhost/tool, profiles: [tools] }
volumes: { data: {}, other: {} }
`,
      [each.second]: `services:\n  app:\n    hostname: app\n${each.over}`,
      'parts/common.yaml': `services:\n  common:\n    image: localhost/common\n${each.common}`,
      'parts/included.yaml': `services:\n  included:\n    image: localhost/included\n${each.included}volumes: { data: {}, other: {} }\n`,
    };
  });

export const projectsOf = (seed: number, count: number): Promise<readonly Project[]> =>
  fc.sample(project, { seed, numRuns: count });
