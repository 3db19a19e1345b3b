/**
 * Apache takes the first virtual host that matches a name, and not the best one. So each wildcard has its own virtual host, in a file that is
 * read after all sites, the longest wildcard first.
 */
import type { SiteConfig } from '../../../config/site-config.ts';
import { isWildcard } from '../../../config/site-names.ts';
import type { Element } from '../../../plan/element.ts';
import { type Form, type PlainFile, rendered } from '../../plain-server.ts';
import type { ConfiguredKind, ElementContext, ServerContext } from '../../service-kind.ts';
import { configurationOn, pemFile } from '../sites.ts';
import { siteConf } from './virtual-host.ts';

export const wildcardElements = (context: ElementContext, kind: ConfiguredKind): readonly Element[] => {
  const { file, link } = configurationOn(context.node.name, kind.name);
  return hostsOf(context, kind, 'relais').flatMap(({ pathOf, target, text, place }) => [
    file(pathOf('available', 'relais'), text, place),
    link(pathOf('enabled', 'relais'), target, place),
  ]);
};

export const plainWildcards = (context: ServerContext, kind: ConfiguredKind): readonly PlainFile[] =>
  hostsOf(context, kind, 'site').flatMap(({ pathOf, target, text }): readonly PlainFile[] => [
    rendered((form) => pathOf('available', form), text),
    { kind: 'link', path: pathOf('enabled', 'site'), target },
    { kind: 'gone', path: pathOf('enabled', 'relais') },
  ]);

const hostsOf = ({ service, server }: ServerContext, kind: ConfiguredKind, form: Form) =>
  server.sites.flatMap((site) =>
    (site.conf === undefined ? site.aliases.filter(isWildcard) : []).map((wildcard) => {
      // ~ sorts after every character of a name. Plans and status know by it that the file is not a site.
      const name = `~${999 - wildcard.length}${wildcard.slice(1)}.conf`;
      return {
        pathOf: (state: 'available' | 'enabled', prefix: Form) =>
          `${kind.configuration.folder}/sites-${state}/${prefix}-${name}`,
        target: `../sites-available/${form}-${name}`,
        text: siteConf(service, { ...site, aliases: [wildcard] }, pemFile(kind, service, form), form),
        place: site.place,
      };
    }),
  );

export const withoutWildcards = (site: SiteConfig): SiteConfig => ({
  ...site,
  aliases: site.aliases.filter((alias) => !isWildcard(alias)),
});
