/** Stops a plan in which a default would break a site that runs, and names the line that keeps it as it is. */
import type { Check } from '../../checks/check.ts';
import { script, withTimeout } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { defaultSiteOf } from '../../config/served.ts';
import { serversOf } from '../../config/servers.ts';
import { type OwnedSite, ownedSites, valkeyOf } from '../../config/site-accounts.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { programNamed } from '../packaged/program-list.ts';

const program = programText(import.meta.url, './running-sites.sh');

/** Folders of the web servers, of PHP's sessions, of containers and of relais. */
const notOfSites = [
  ...['relais', 'programs', 'volumes'].map((name) => `/srv/${name}`),
  ...['apache2', 'nginx', 'relais*'].map((name) => `/*/${name}`),
  ...['php', 'containers', 'containerd', 'docker', 'lxc', 'machines'].map((name) => `/var/lib/${name}`),
];

const hasValkey = ({ services }: ClusterConfig): boolean => services.some(({ valkey }) => valkey !== undefined);

const sitesWithDefaults = (config: ClusterConfig): readonly OwnedSite[] =>
  ownedSites(config).filter((site) => site.isUserUnwritten || (hasValkey(config) && site.valkey === undefined));

/** Returns the first site of each server that answers unknown names with 404 by default. */
const firstSites = (config: ClusterConfig) =>
  serversOf(config).flatMap(({ kind, services }) => {
    const sites = services.flatMap(({ server }) => server?.sites ?? []);
    const isChosen = defaultSiteOf(services) !== undefined || sites.some(({ isDefault }) => isDefault !== undefined);
    return sites[0] === undefined || isChosen ? [] : { server: kind.process, site: sites[0] };
  });

export const runningSites: Check = {
  id: 'running-sites',
  title: 'no default breaks a site that runs',
  isFor: (config) => sitesWithDefaults(config).length + firstSites(config).length > 0,
  run: async ({ config, nodes, options }) => {
    const owned = ownedSites(config);
    const skipped = [
      ...notOfSites,
      ...owned.flatMap(({ ownFolders = [], program: name }) => [...ownFolders, ...(name ? [`/*/${name}`] : [])]),
    ];
    const words = [
      ...skipped.map((pattern) => `skip ${pattern}`),
      ...sitesWithDefaults(config).flatMap(({ serverName, replaces = [] }) => [
        `site ${serverName}`,
        ...replaces.map((file) => `replaces ${serverName} ${file}`),
      ]),
    ];
    const ask = { ...withTimeout(script(program, ...words), 120_000), name: 'running-sites' };
    const found = await Promise.all(
      nodes.map(async ({ node, host }) => judgeRunning(config, node.name, (await host.run(ask, options)).stdout)),
    );
    // One node is enough for each line of the file.
    return [
      ...Map.groupBy(found.flat(), ({ code, place }) => `${code} ${place?.line} ${place?.column}`).values(),
    ].flatMap(([first]) => first ?? []);
  },
};

/** @param output of running-sites.sh */
export const judgeRunning = (config: ClusterConfig, host: string, output: string): readonly Diagnostic[] => {
  const lines = output.split('\n');
  const after = (word: string): readonly string[] =>
    lines.flatMap((line) => (line.startsWith(`${word} `) ? visible(line.slice(word.length + 1)) : []));
  if (!lines.includes('end'))
    return [
      fault('check/sites-unknown', {
        host,
        message: `${host} did not report which sites it runs.`,
        remedy: 'Run the command again.',
      }),
    ];
  const closed = after('closed').flatMap((names) => names.split(' '));
  const running = sitesWithDefaults(config).filter(({ serverName }) => after('runs').includes(serverName));
  return [
    ...running
      .filter(({ isUserUnwritten, serverName }) => isUserUnwritten && after('shares').includes(serverName))
      .flatMap((site) => {
        const loss = lossOf(site, config, { after, hasModule: lines.includes('module') });
        if (loss === undefined) return [];
        return fault('check/site-needs-www-data', {
          ...{ host, place: site.place },
          message: `${site.serverName} runs as www-data, and would get the account ${site.user}. ${loss.why}`,
          remedy: `To keep it as it is, write at the site: user: www-data${loss.cure === undefined ? '' : `\nTo isolate it, ${loss.cure}, and write at the site: user: ${site.user}`}`,
        });
      }),
    ...running
      .filter((site) => lines.includes('valkey') && hasValkey(config) && site.valkey === undefined)
      .filter((site) => valkeyOf(site) !== 'shared' && !closed.includes(site.user))
      .map((site) =>
        fault('check/site-shares-valkey', {
          ...{ host, place: site.place },
          message: `${site.serverName} may have keys in the Valkey that all sites share, and would no longer reach them.`,
          remedy:
            'To keep them, write at the site: valkey: shared\nFor an empty Valkey that no other site reaches: valkey: own. If it uses none: valkey: no',
        }),
      ),
    ...firstSites(config)
      .filter(({ server }) => after('answers-all').includes(server))
      .map(({ site }) =>
        fault('check/site-answers-all', {
          ...{ host, place: site.place },
          message: `${site.serverName} answers for names that no site has, and at the bare address. These requests would get HTTP 404.`,
          remedy:
            'To keep it as it is, write at the site: default: yes\nIf aliases: has all its names, write: default: no',
        }),
      ),
  ];
};

interface NodeState {
  readonly after: (word: string) => readonly string[];
  /** Apache runs PHP itself. */
  readonly hasModule: boolean;
}

const lossOf = (
  site: OwnedSite,
  config: ClusterConfig,
  { after, hasModule }: NodeState,
): { why: string; cure?: string } | undefined => {
  const packaged = programNamed(site.program);
  if (packaged !== undefined)
    return packaged.keepsAccount && { why: `The settings of its ${packaged.title} are made for www-data.` };
  const programs = config.services.flatMap(({ server }) => server?.sites.map((each) => each.program) ?? []);
  const [[database], [silent], [command], [file]] = [
    after('database').filter((name) => !programs.includes(name)),
    ...['silent', 'command', 'file'].map(after),
  ] as [string[], string[], string[], string[]];
  const login = "let it log in as getenv('USER')";
  if (database !== undefined) return { why: `It may log in to the database ${database} as www-data.`, cure: login };
  if (silent !== undefined) return { why: `${silent} did not say whether www-data has a login.`, cure: login };
  if (hasModule && site.conf !== undefined)
    return { why: 'Apache runs its PHP itself.', cure: 'move its php_value and php_flag lines into a .user.ini' };
  if (command !== undefined)
    return {
      why: `${command} runs a command as www-data, which could no longer write its files.`,
      cure: 'change that user if the command is the site’s',
    };
  return file === undefined
    ? undefined
    : {
        why: `It would lose the rights that www-data has at ${file}.`,
        cure: `name its folders under sync: with site: ${site.serverName}`,
      };
};
