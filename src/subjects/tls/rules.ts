/** Rules that a service's `tls:` has to keep together with other fields. */
import type { Rule } from '../../config/draft.ts';
import { valueAt } from '../../config/yaml-path.ts';
import { fault } from '../../diagnostic/diagnostic.ts';
import { serviceKinds } from '../service-kinds.ts';

/** Certificates need sites in the file, and a server that relais configures. */
const namesKnown: Rule = ({ services, isSound }, yaml) =>
  services.flatMap(({ name, path }) => {
    const service = (valueAt(yaml.value, path) ?? {}) as Readonly<Record<string, unknown>>;
    const kind = serviceKinds.find((each) => service[each.name] !== undefined);
    const isOwn = typeof service.tls === 'object' && service.tls !== null && 'cert' in service.tls;
    const isConfigured = kind?.configuration !== undefined;
    if (service.tls === undefined) return [];
    if (kind === undefined)
      return [
        fault('config/tls-without-sites', {
          place: yaml.keyPlace([...path, 'tls']),
          message: `${name} has certificates, but no site that uses them.`,
          remedy: 'Add its sites: nginx: { sites: { … } }.',
        }),
      ];
    if (!isSound([...path, kind.name])) return [];
    if (valueAt(yaml.value, [...path, kind.name, 'sites']) !== undefined || (isOwn && isConfigured)) return [];
    return [
      fault('config/tls-without-names', {
        place: yaml.keyPlace([...path, 'tls']),
        message: `The host names of ${name} are not in the file, so there can be no certificate for them.`,
        remedy: isConfigured
          ? `Use your own certificate: tls: { cert: ./site.pem, key: ./site.key }. Both are then in ${kind.configuration?.folder}/relais/${name}.pem.`
          : frontOf(kind.name),
      }),
    ];
  });

const frontOf = (kind: string): string =>
  kind === 'compose'
    ? 'Move compose with its fields to a site of a web server: nginx: { sites: { app.example.org: { compose: ./compose.yaml } } }.\nIf it needs a second port, as for ssh, add ports: there: docs/containers.md#https-and-a-second-port'
    : 'Add a web server in front of it: nginx: { sites: { app.example.org: { proxy: "http://127.0.0.1:3000" } } }.';

/** Names that are private (RFC 6761, RFC 6762, RFC 8375), so no public authority signs certificates for them. */
const privateName = /^[^.]+$|\.(test|example|invalid|localhost|local|lan|home|internal|intranet|corp|home\.arpa)$/i;

export const isPrivateName = (name: string): boolean => privateName.test(name);

/** A public authority signs no certificates for private names. */
const publicNames: Rule = ({ services }, yaml) =>
  services.flatMap(({ name, path, sites }) => {
    const isPublic = isLetsEncrypt(valueAt(yaml.value, [...path, 'tls']));
    const site = isPublic ? sites.find((each) => isPrivateName(each.name)) : undefined;
    if (site === undefined) return [];
    return [
      fault('config/private-name', {
        place: yaml.keyPlace([...path, 'tls']),
        message: `Let’s Encrypt only signs public names, so ${name} would get no certificate for ${site.name}.`,
        remedy: 'Use the cluster’s own certificate authority: tls: own.',
      }),
    ];
  });

const isLetsEncrypt = (tls: unknown): boolean =>
  tls === 'auto' || (valueAt(tls, ['issuer']) === 'auto' && valueAt(tls, ['directory']) === undefined);

/** Let's Encrypt refuses a larger order as a whole. */
const maxNames = 100;

const fewNames: Rule = ({ services }, yaml) =>
  services.flatMap(({ name, path, sites }) => {
    if (!isLetsEncrypt(valueAt(yaml.value, [...path, 'tls']))) return [];
    const names = sites.flatMap((site) => [site.name, valueAt(yaml.value, [...site.path, 'aliases']) ?? []].flat());
    const { size } = new Set(names.flatMap((each) => (typeof each === 'string' ? each.toLowerCase() : [])));
    if (size <= maxNames) return [];
    return fault('config/too-many-names', {
      place: yaml.keyPlace([...path, 'tls']),
      message: `The sites of ${name} have ${size} names and aliases, but Let’s Encrypt signs at most ${maxNames} in one certificate.`,
      remedy: `Remove ${size - maxNames} of them, or move sites to a second service with its own address. Or use your own certificate: tls: { cert: ./site.pem, key: ./site.key }.`,
    });
  });

export const tlsRules: readonly Rule[] = [namesKnown, publicNames, fewNames];
