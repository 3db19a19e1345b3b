/** A server answers names that no site has with its first virtual host. That may be an internal site, so one that gives 404 comes before. */

import { addressesOf } from '../../config/cluster-config.ts';
import { defaultSiteOf } from '../../config/served.ts';
import type { Element } from '../../plan/element.ts';
import { type Form, type PlainFile, rendered } from '../plain-server.ts';
import type { ConfiguredKind, ElementContext, ServerContext } from '../service-kind.ts';
import { configurationOn, headOf, pemFile } from './sites.ts';

/** Returns the virtual host. @param pem of any service with TLS */
export type UnknownNames = (about: {
  readonly pem?: string | undefined;
  readonly hasIpv6: boolean;
  readonly form: Form;
}) => string;

/** It comes before the link of the first site. As in the files of wildcards, ~ shows that it is no site. */
const unknownNamesFile = (folder: string, form: Form): string =>
  `${folder}/sites-available/${form}--unknown~names.conf`;

const linkOf = (folder: string, form: Form) => ({
  path: `${folder}/sites-enabled/000-0-${form}--unknown~names.conf`,
  target: unknownNamesFile('..', form),
});

const textOf = ({ alike }: ServerContext, kind: ConfiguredKind, write: UnknownNames, form: Form): string => {
  const secured = alike.find(({ tls }) => tls !== undefined);
  const hasIpv6 = alike.flatMap(addressesOf).some(({ ip }) => ip.includes(':'));
  return `${headOf(form)}${write({ pem: secured && pemFile(kind, secured, form), hasIpv6, form })}\n`;
};

const isNeeded = ({ service, alike }: ServerContext): boolean =>
  defaultSiteOf(alike) === undefined && service.name === alike[0]?.name;

export const unknownNamesElements = (
  context: ElementContext,
  kind: ConfiguredKind,
  write: UnknownNames,
): readonly Element[] => {
  if (!isNeeded(context)) return [];
  const [{ folder }, { place }] = [kind.configuration, context.server];
  const { file, link } = configurationOn(context.node.name, kind.name);
  const { path, target } = linkOf(folder, 'relais');
  return [
    file(unknownNamesFile(folder, 'relais'), textOf(context, kind, write, 'relais'), place),
    link(path, target, place),
  ];
};

export const plainUnknownNames = (
  context: ServerContext,
  kind: ConfiguredKind,
  write: UnknownNames,
): readonly PlainFile[] => {
  if (!isNeeded(context)) return [];
  const { folder } = kind.configuration;
  return [
    rendered((form) => unknownNamesFile(folder, form), textOf(context, kind, write, 'site')),
    { kind: 'link', ...linkOf(folder, 'site') },
    { kind: 'gone', path: linkOf(folder, 'relais').path },
  ];
};
