/** The web server and its sites, in the relais.yaml that `relais twin` writes. */
import { defaultSiteLine } from '../../config/new-file.ts';
import { ofSites } from '../../facts/setup/of-machine.ts';
import type { FetchedStack } from './fetch-stacks.ts';
import type { MovedSite, MovedSites } from './moved-sites.ts';
import type { RunningServer } from './server.ts';
import type { SiteAccounts } from './site-accounts.ts';
import { line, plain } from './yaml-lines.ts';

export const siteLines = (
  { server: kind, sites }: MovedSites,
  server: RunningServer,
  confs: ReadonlyMap<MovedSite, string>,
  stacks: readonly FetchedStack[],
  accounts: SiteAccounts,
): readonly string[] => {
  const version = server.web.servers.find(({ name }) => name === kind)?.version ?? '';
  const packages = server.packages.chosen.filter((name) => ofSites.test(name));
  return [
    line(4, `${kind}:`, version),
    ...(packages.length === 0
      ? []
      : [line(6, `packages: [${packages.map(plain).join(', ')}]`, 'installed by somebody')]),
    '      sites:',
    ...sites.flatMap((site) => [
      `        ${plain(site.name)}:`,
      line(10, `conf: ${plain(`./${confs.get(site)}`)}`, `from ${site.files.join(', ')}`),
      ...(accounts.has(site.name)
        ? server.sharedSettings === undefined
          ? [line(10, 'php: yes', 'it gets its own account and php-fpm, in place of www-data')]
          : ['          php: yes', line(10, 'user: www-data', `as now: it may need ${server.sharedSettings}`)]
        : []),
      ...(site === sites[0] && sites.length > 1 ? [`          ${defaultSiteLine}`] : []),
      ...(site.aliases.length === 0 ? [] : [`          aliases: [${site.aliases.map(plain).join(', ')}]`]),
      ...replacesLines(site.files.filter((file) => sites.find(({ files }) => files.includes(file)) === site)),
      ...stacks.filter((each) => each.site === site.name).flatMap(stackLines),
    ]),
  ];
};

const stackLines = ({ name, project, port, folder, lines }: FetchedStack): readonly string[] => [
  ...lines.own.map((each) => `          ${each}`),
  `            name: ${plain(name)}`,
  line(12, `published: ${port}`, 'conf sends the visitors there'),
  line(12, `replaces: ${plain(project)}`, `from ${folder}. Docker runs it until: relais adopt ${name}`),
];

/** relais disables Debian's default site of nginx in any case. */
const replacesLines = (files: readonly string[]): readonly string[] => {
  const replaced = files.filter((file) => file !== '/etc/nginx/sites-enabled/default');
  return replaced.length === 0
    ? []
    : [line(10, `replaces: [${replaced.map(plain).join(', ')}]`, 'so that nothing answers twice')];
};
