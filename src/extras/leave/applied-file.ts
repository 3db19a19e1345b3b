/** relais leave goes by the file. With changes that were never applied, it would end what does not run, and keep what is not there. */
import { fileWord } from '../../command/quote.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { readConfig } from '../../config/read-config.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { joinNames } from '../../plan/impact/impact.ts';
import type { ObservedNode } from '../../plan/observed.ts';
import { standaloneParts } from '../../subjects/subject-list.ts';

/** Returns the file that runs; the given one if that is unknown. @param text of the file that the kept node got last */
export const readApplied = (config: ClusterConfig, text = ''): ClusterConfig => {
  if (text === '') return config;
  const read = readConfig(text, config.file);
  const applied = read.config ?? read.faulty ?? config;
  // The text does not have the compose files of its sites.
  const backends = applied.backends.map((each) => config.backends.find(({ name }) => name === each.name) ?? each);
  return { ...applied, backends };
};

export const checkApplied = (config: ClusterConfig, applied: ClusterConfig): readonly Diagnostic[] => {
  const [now, before] = [partsOf(config), partsOf(applied)];
  const only = (where: string, parts: readonly string[], others: readonly string[]): readonly string[] => {
    const own = parts.filter((part) => !others.includes(part));
    return own.length === 0 ? [] : [`Only in the ${where}: ${joinNames(own)}.`];
  };
  const differences = [...only('file', now, before), ...only('cluster', before, now)];
  if (differences.length === 0) return checkOpen(applied, config);
  const file = fileWord(config.file);
  return [
    fault('leave/not-applied', {
      message: `Nothing was changed: ${config.file} has changes that are not applied. ${differences.join(' ')}`,
      remedy: `Apply them first: relais apply${file}\nOr leave the cluster as it runs: relais history show in-force${file} --file >former.yaml && relais leave former.yaml`,
      place: config.place,
    }),
  ];
};

/** The plain server would show its maintenance page for good. */
const checkOpen = ({ services }: ClusterConfig, { file }: ClusterConfig): readonly Diagnostic[] =>
  services
    .flatMap(({ server }) => server?.sites ?? [])
    .filter(({ maintenance }) => maintenance !== undefined)
    .map(({ serverName }) =>
      fault('leave/maintenance-page', {
        message: `Nothing was changed: ${serverName} shows its maintenance page, and only relais can open it.`,
        remedy: `Remove its maintenance:, then: relais apply${fileWord(file)}`,
      }),
    );

/** Names everything that the steps and the text of a leave depend on. Other changes, such as a new login, do no harm. */
const partsOf = (config: ClusterConfig): readonly string[] => [
  `the cluster name ${config.cluster}`,
  ...config.nodes.map(({ name }) => `the node ${name}`),
  ...standaloneParts.flatMap(({ parts }) => parts(config)),
];

/** An earlier relais read the same file without the sites' own accounts and Valkeys, so the node does not have these. */
export const checkAccounts = (
  { services, nodes, file }: ClusterConfig,
  kept: ObservedNode | undefined,
): readonly Diagnostic[] => {
  const site = services.flatMap(({ server }) => server?.sites ?? []).find(({ user, php }) => user !== undefined && php);
  if (site === undefined || nodes.length < 2 || kept?.elements.has('file /etc/relais/ports/node.nft')) return [];
  return [
    fault('leave/not-applied', {
      place: site.place,
      message: `Nothing was changed: an earlier relais has set up ${site.serverName}, in another way than this one would keep it.`,
      remedy: `Apply the file first: relais apply${fileWord(file)}`,
    }),
  ];
};
