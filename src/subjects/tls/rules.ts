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
    ? 'Move compose with its fields to a site of a web server: nginx: { sites: { app.example.org: { compose: ./compose.yaml } } }.'
    : 'Add a web server in front of it: nginx: { sites: { app.example.org: { proxy: "http://127.0.0.1:3000" } } }.';

/** Names that are private (RFC 6761, RFC 6762, RFC 8375), so no public authority signs certificates for them. */
const privateName = /^[^.]+$|\.(test|example|invalid|localhost|local|lan|home|internal|intranet|corp|home\.arpa)$/i;

export const isPrivateName = (name: string): boolean => privateName.test(name);

/** A public authority signs no certificates for private names. */
const publicNames: Rule = ({ services }, yaml) =>
  services.flatMap(({ name, path, sites }) => {
    const tls = valueAt(yaml.value, [...path, 'tls']) as Readonly<Record<string, unknown>> | string | undefined;
    const isPublic =
      tls === 'auto' || (typeof tls === 'object' && tls.issuer === 'auto' && tls.directory === undefined);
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

export const tlsRules: readonly Rule[] = [namesKnown, publicNames];
