/** Aliases such as `*.example.org` in relais.yaml. */
import { sharedSuffix } from '../../../config/dns-records.ts';
import type { Rule } from '../../../config/draft.ts';
import { textOf, whyNotHostName } from '../../../config/grammar/grammar.ts';
import { isWildcard } from '../../../config/site-names.ts';
import { valueAt } from '../../../config/yaml-path.ts';
import { fault } from '../../../diagnostic/diagnostic.ts';

/** A certificate can have no other form of wildcard: RFC 9525, 6.3. */
const whyNotAlias = (text: string): string | undefined => {
  const domain = text.replace(/^\*\./, '');
  if (domain.includes('*')) return 'has a * that is not the whole first part of a name';
  if (domain === text) return whyNotHostName(text);
  const isTooWide = !domain.includes('.') || sharedSuffix.test(domain.toLowerCase());
  return isTooWide ? 'is a wildcard without your domain' : (whyNotHostName(domain) ?? whyNotHostName(`x.${domain}`));
};

export const aliasSchema = textOf({
  code: 'config/bad-server-name',
  why: whyNotAlias,
  pattern: '^(\\*\\.)?[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?$',
  remedy: (text) =>
    /\*|^\./.test(text)
      ? 'Write a wildcard as "*.example.org", with the quotes.'
      : 'Write another name that visitors type: example.org.',
});

/** The name of a site is also that of its folder, and the one that health checks request. */
export const remedyForSiteName = (text: string): string =>
  isWildcard(text) && whyNotAlias(text) === undefined
    ? `Name the site ${text.slice(2)}, and add to it: aliases: ["${text}"]`
    : 'Write the name that visitors type: www.example.org.';

const wildcardsIn = (...[{ services }, yaml]: Parameters<Rule>) =>
  services.flatMap((service) =>
    service.sites.flatMap((site) => {
      const aliases = valueAt(yaml.value, [...site.path, 'aliases']);
      return (Array.isArray(aliases) ? aliases : []).flatMap((alias: unknown, at) =>
        typeof alias === 'string' && isWildcard(alias) && whyNotAlias(alias) === undefined
          ? { service, site, alias: alias.toLowerCase(), place: yaml.valuePlace([...site.path, 'aliases', at]) }
          : [],
      );
    }),
  );

const wildcardsOnce: Rule = (draft, yaml) =>
  [...Map.groupBy(wildcardsIn(draft, yaml), ({ alias }) => alias).values()].flatMap(([first, ...others]) =>
    others.map(({ alias, place }) =>
      fault('config/server-name-twice', {
        place,
        message: `${alias} is already an alias of ${first?.site.name}.`,
        remedy: 'Remove one of the two.',
      }),
    ),
  );

const noWildcardByAcme: Rule = (draft, yaml) =>
  wildcardsIn(draft, yaml).flatMap(({ service, alias, place }) => {
    const tls = valueAt(yaml.value, [...service.path, 'tls']);
    if (tls !== 'auto' && valueAt(tls, ['issuer']) !== 'auto') return [];
    return fault('config/wildcard-with-acme', {
      place,
      message: `An ACME certificate for ${alias} needs a DNS challenge, but relais answers only HTTP challenges.`,
      remedy:
        'Write each name in full. Or use your own certificate: tls: { cert: ./site.pem, key: ./site.key }. Or the cluster’s CA: tls: own.',
    });
  });

export const wildcardRules: readonly Rule[] = [wildcardsOnce, noWildcardByAcme];
