/** Rules that Traefik, Caddy or nginx-proxy read from Docker. Nobody reads them on the nodes. */
import type { Diagnostic } from '../../diagnostic/diagnostic.ts';
import { unlessAccepted } from './accepted.ts';
import { type Fields, fieldsOf, pairsOf } from './fields.ts';
import { type Find, type Reading, type ServiceRead, within } from './reading.ts';

/** A rule for a container that no visitor reaches protects nothing. */
export const proxyLabels: Find = ({ programs, containers }, reading) => {
  const visited = programs.filter(({ name }) => containers.some((each) => each.name === name && each.ports.length > 0));
  const hasProxy = visited.some(({ reference }) => /traefik|caddy|nginx-proxy/.test(reference));
  const all = [...reading.compose.services].flatMap(([name, fields]) =>
    within(reading, name, () => labelsOf(fields)).flat(),
  );
  return [
    ...(hasProxy ? programs : visited).flatMap((program) =>
      report(program.name, within(reading, program.name, () => rulesOf(program, all)).flat(), reading),
    ),
    ...reading.wishes.without.flatMap((name) =>
      report(name, ofLeftOut(reading.compose.services.get(name) ?? {}, all), reading),
    ),
  ];
};

/** Name and value, in small letters. */
type Label = readonly [string, string];

/** @throws BadText */
const labelsOf = ({ labels, deploy }: Fields): readonly Label[] =>
  [...pairsOf(labels), ...pairsOf(fieldsOf(deploy).labels)].map(([name, value = '']) => [
    name.toLowerCase(),
    value.toLowerCase(),
  ]);

interface Rule {
  /** `protects`: it may keep visitors out. `changes`: it changes requests or answers. */
  readonly effect: 'protects' | 'changes';
  /** Never the value of a setting, which may be a password. */
  readonly title: string;
  /** Its key in the service. Default: labels. */
  readonly key?: string;
}

const protects = (title: string, key?: string): Rule => ({ effect: 'protects', title, ...(key && { key }) });

const rulesOf = ({ fields, environment }: ServiceRead, all: readonly Label[]): readonly Rule[] => {
  const labels = labelsOf(fields);
  const isOff = labels.some(([name, value]) => name === 'traefik.enable' && value === 'false');
  const isInternal = environment.VIRTUAL_HOST !== undefined && environment.NETWORK_ACCESS === 'internal';
  return [
    ...(isOff
      ? []
      : ofTraefik(
          labels.filter(([name]) => name.startsWith('traefik.')),
          all,
        )),
    ...labels.flatMap(([name]) => ofCaddy(name)),
    ...(isInternal ? [protects('NETWORK_ACCESS', 'environment')] : []),
  ];
};

// ---- Traefik: doc.traefik.io, "Docker Configuration Reference" ----
const ofTraefik = (labels: readonly Label[], all: readonly Label[]): readonly Rule[] => {
  const routes = labels.filter(([name]) => name.endsWith('.rule'));
  const isOnePath = routes.every(([, rule]) => /\bpath\w*[(:](?![`"]\/[`"])/.test(rule));
  return labels.flatMap(([name, value]): readonly Rule[] => {
    if (/\.routers\.[^.]+\.middlewares$/.test(name)) return ofMiddlewares(value, all);
    if (name.endsWith('.rule'))
      return isOnePath || /!|\b(clientip|header|method|query)\w*[(:]/.test(value) ? [protects(name)] : [];
    // The options may ask for a client's certificate. `frontend` is of Traefik 1.
    if (/\.tls\.options$|(?<!routers|services|middlewares)\.frontend\.(auth|whitelist|ratelimit)/.test(name))
      return [protects(name)];
    // An entry point with another name may listen only in a VPN.
    const isPublic = /(^|,) *(web|https?|web-?secured?|secure) *(,|$)/.test(value);
    return name.endsWith('.entrypoints') && !isPublic ? [protects(name)] : [];
  });
};

/** The site does these, or works without them. */
const needless = /^(redirectscheme|compress|retry)$/;
const changing =
  /^(headers|addprefix|stripprefix(regex)?|replacepath(regex)?|redirectregex|errors|contenttype|buffering)$/;

/** Any other kind may protect, and so may one that is defined elsewhere. */
const ofMiddlewares = (list: string, all: readonly Label[], seen = new Set<string>()): readonly Rule[] =>
  list.split(',').flatMap((written): readonly Rule[] => {
    const name = written.trim().replace(/@(docker|swarm)$/, '');
    if (name === '' || seen.has(name)) return [];
    seen.add(name);
    const own = all.filter(([label]) => label.startsWith(`traefik.http.middlewares.${name}.`));
    if (own.length === 0) {
      const effect = /^(https-redirect|redirect-(to-)?https)(@file)?$/.test(name) ? 'changes' : 'protects';
      return [{ effect, title: `the middleware ${name}` }];
    }
    return own.flatMap(([label, value]): readonly Rule[] => {
      const kind = label.split('.')[4] ?? '';
      if (kind === 'chain' && seen.size < 100) return ofMiddlewares(value, all, seen);
      if (needless.test(kind)) return [];
      return [{ effect: changing.test(kind) ? 'changes' : 'protects', title: `the middleware ${name} (${kind})` }];
    });
  });

// ---- Others ----
const ofCaddy = (label: string): readonly Rule[] => {
  const [, directive] = /^caddy(?:_\d+)?\.(?:\d+_)?([^.]+?)(?:_\d+)?(?:\.|$)/.exec(label) ?? [];
  if (
    directive === undefined ||
    (/^(reverse_proxy|encode|tls|log|email)$/.test(directive) && !/client_auth/.test(label))
  )
    return [];
  return [
    { effect: /^(header|redir|rewrite|uri)$/.test(directive) ? 'changes' : 'protects', title: `caddy.${directive}` },
  ];
};

/** A proxy under `without:` may have had rules for all programs behind it. */
const ofLeftOut = ({ command = '', volumes = '' }: Fields, all: readonly Label[]): readonly Rule[] => [
  ...[
    ...JSON.stringify(command)
      .toLowerCase()
      .matchAll(/--entrypoints\.[\w-]+\.http\.middlewares=([\w@,-]+)/g),
  ]
    .flatMap(([, list = '']) => ofMiddlewares(list, all))
    .map((rule) => ({ ...rule, key: 'command' })),
  ...(/htpasswd/.test(JSON.stringify(volumes)) ? [protects('htpasswd', 'volumes')] : []),
];

const report = (name: string, rules: readonly Rule[], reading: Reading): readonly Diagnostic[] =>
  [...Map.groupBy(rules, ({ effect }) => effect)].flatMap(([effect, same]) => {
    const titles = [...new Set(same.map(({ title }) => title))].join(', ');
    const found = {
      place: reading.compose.placeOf('services', name, same[0]?.key ?? 'labels'),
      remedy: `${reading.wishes.front ? 'Write' : 'Put the stack behind a site, and write'} the same rules into a conf: of the site: docs/containers.md#passwords-and-closed-networks`,
      otherwise: 'After that, or to go without them',
    };
    return effect === 'protects'
      ? unlessAccepted(reading, 'access-rules', name, {
          ...found,
          severity: 'error',
          message: `Every visitor would get in: no proxy on the nodes follows ${titles} of ${name}.`,
        })
      : unlessAccepted(reading, 'proxy-labels', name, {
          ...found,
          severity: 'warning',
          message: `No proxy on the nodes follows ${titles} of ${name}.`,
        });
  });
