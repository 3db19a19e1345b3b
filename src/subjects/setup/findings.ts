/** Names what a takeover or a fire would lose, because only the node that serves has it. */
import { fileWord, quote } from '../../command/quote.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { type Diagnostic, note, warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { isSwitch, ofHardware, ofSites } from '../../facts/setup/of-machine.ts';
import {
  firstOf,
  isBound,
  isNewerOn,
  isUnused,
  type Lack,
  lackedBy,
  lacksText,
  type Setup,
  tooLargeIn,
} from '../../facts/setup/setup.ts';
import type { Find } from '../../work/status/judged.ts';
import type { Observed } from '../../work/status/observed.ts';
import { whyNotBackedUp } from '../offsite/offsite-schema.ts';

interface Seen {
  readonly node: string;
  readonly setup: Setup;
}

/** The first one serves the first service, if any does. */
const nodesSeen = ({ answers }: Observed, { services }: Parameters<Find>[1]): readonly Seen[] => {
  const serves = ({ node }: Seen): number => Number(services[0]?.carriers.includes(node) ?? false);
  return [...answers]
    .flatMap(([node, answer]) => (answer.kind === 'reached' && answer.setup ? [{ node, setup: answer.setup }] : []))
    .toSorted((a, b) => serves(b) - serves(a));
};

export const differentNodes: Find = (observed, judged) => {
  const [serving, ...others] = nodesSeen(observed, judged);
  // These change one node after the other.
  if (serving === undefined || /^(apply|rollback|upgrade|level)$/.test(judged.workUnderWay?.doing ?? '')) return [];
  return others
    .filter(({ setup }) => setup.debian === serving.setup.debian)
    .flatMap((spare) => [
      ...compareNodes(observed.config, serving, spare),
      ...compareVersions(observed.config, serving, spare),
    ]);
};

/** Only a note: unattended-upgrades reaches the nodes hours apart. */
export const compareVersions = ({ file, place }: ClusterConfig, serving: Seen, spare: Seen): readonly Diagnostic[] => {
  const different = Object.entries(serving.setup.versions ?? {}).flatMap(([name, version]) => {
    const other = spare.setup.versions?.[name] ?? version;
    return other === version || ofHardware.test(name) ? [] : visible(`${name} (${version} and ${other})`);
  });
  if (different.length === 0) return [];
  const message = `${serving.node} and ${spare.node} have different versions of ${firstOf(different, 4)}.`;
  const remedy = `After a failover, an application might not fit its data. To upgrade both: relais upgrade${fileWord(file)}`;
  return [note('status/versions-differ', { host: spare.node, place, message, remedy })];
};

export const compareNodes = (config: ClusterConfig, serving: Seen, spare: Seen): readonly Diagnostic[] => {
  const { mayDiffer = [], nodes, file } = config;
  // An apply gives PHP to all nodes if a site runs it.
  const mayRunAnything =
    isSetUpByHand(config) || [serving, spare].every(({ setup }) => setup.installed.includes('php-common'));
  const missedBy = (target: Seen, { setup }: Seen): readonly Lack[] =>
    lackedBy(target.setup, setup, mayDiffer)
      .filter((lack) => !isUnused(lack, setup))
      .filter(({ name }) => mayRunAnything || !setup.origin?.preinstalled.includes(name));
  const ofServing = missedBy(spare, serving);
  const ofSpare = missedBy(serving, spare).filter(({ name }) => !ofServing.some((each) => each.name === name));
  const bound = [...ofServing, ...ofSpare].filter(({ name }) => isBound(name, serving.setup, spare.setup));
  const newer = ofServing.filter((lack) => !bound.includes(lack) && isNewerOn(spare.setup, serving.setup, lack.name));
  const lacking = ofServing.filter((lack) => !bound.includes(lack) && !newer.includes(lack));
  const surplus = ofSpare.filter((lack) => !bound.includes(lack));
  // The nodes of a new cluster may come with two time zones, which nobody has chosen.
  const isOfImages = ({ kind, name }: Lack): boolean =>
    kind === 'setting' &&
    [serving, spare].every(({ setup }) => !(name in setup.own) || setup.origin?.image.includes(name));
  const matters = (lack: Lack): boolean => isUsedBySites(lack, config) && !isOfImages(lack);
  const about = { host: spare.node, place: nodes.find(({ name }) => name === spare.node)?.place };
  const level = (from: Seen, lacks: readonly Lack[]): string =>
    [`relais level${fileWord(file)} --from ${from.node}`, ...lacks.map((lack) => `--only ${wordOf(lack)}`)].join(' ');
  const onPurpose = (lacks: readonly Lack[]): string =>
    `If the nodes should differ in this, add to ${file}, and apply: mayDiffer: [${lacks.slice(0, 6).map(patternOf).join(', ')}]${lacks.length > 6 ? `, and ${lacks.length - 6} more` : ''}`;
  const report = (code: string, lacks: readonly Lack[], message: string, remedies: readonly string[]) =>
    lacks.length === 0
      ? []
      : (lacks.some(matters) ? warning : note)(code, {
          ...about,
          message: `${message} ${lacksText(lacks, 6)}.`,
          remedy: [...remedies, onPurpose(lacks)].join('\n'),
        });
  const changed = lacking.filter(({ differs, kind }) => differs && kind === 'setting').slice(0, 3);
  return [
    report(
      'status/spare-differs',
      lacking,
      `${spare.node} lacks what ${serving.node} has, or has another version or other permissions:`,
      [
        `To copy it from ${serving.node}: ${level(serving, [])}`,
        ...changed.map(({ name }) => describeVersions(config, name, [serving, spare])),
      ],
    ),
    report('status/newer-on-spare', newer, `${spare.node} has newer settings than ${serving.node}, which serves:`, [
      ...newer.slice(0, 3).map(({ name }) => describeVersions(config, name, [spare, serving])),
      `To use the newer version on both: ${level(spare, newer)}`,
      `If it is a mistake, set it aside: ${level(serving, newer)}`,
    ]),
    report('status/only-on-spare', surplus, `${serving.node} lacks what was added or changed on ${spare.node}:`, [
      surplus.every(({ name }) => isSwitch(name) && !isNewerOn(spare.setup, serving.setup, name))
        ? `To disable it on ${spare.node}, too: ${level(serving, [])}`
        : `If it is not needed, undo it on ${spare.node}.`,
      `To copy it from ${spare.node}: ${level(spare, surplus.length > 6 ? [] : surplus)}`,
    ]),
    report(
      'status/spare-differs',
      bound,
      'These files bind to the address of one node, and the other node has no such file, or other settings in it:',
      ['relais level does not copy them. Write them on each node, with its own address.'],
    ),
  ].flat();
};

/** The files may have passwords, so the admin gets a command in place of their lines. */
const describeVersions = (config: ClusterConfig, path: string, both: readonly Seen[]): string => {
  const dates = both.flatMap(({ node, setup }) => {
    const at = setup.changedAt?.[path];
    return at ? `${new Date(at * 1000).toISOString().slice(0, 16).replace('T', ' ')} UTC on ${node}` : [];
  });
  const reads = both.map(({ node }) => {
    const address = config.nodes.find(({ name }) => name === node)?.address;
    return `<(ssh ${address} sudo cat ${quote(quote(visible(path)))})`;
  });
  return `${visible(path)}${dates.length === 0 ? '' : ` is of ${dates.join(', and of ')}`}. To compare: diff ${reads.join(' ')}`;
};

const nameOf = ({ kind, name }: Lack): string => (kind === 'firewall' ? kind : name);

const wordOf = (lack: Lack): string => quote(visible(nameOf(lack)));

/** `mayDiffer:` accepts only simple characters. */
const patternOf = (lack: Lack): string => nameOf(lack).replace(/[^\w./@+-].*$/s, '*');

/** A site with its own configuration, or a unit of the admin, may need any file on the node. */
const isSetUpByHand = ({ services, backends }: ClusterConfig): boolean =>
  [...services, ...backends].some(
    ({ server }) =>
      server !== undefined &&
      (server.sites.some(({ conf }) => conf !== undefined) ||
        (server.unit !== undefined && !server.files?.unit && !server.compose)),
  );

const isUsedBySites = ({ kind, name }: Lack, config: ClusterConfig): boolean => {
  if (kind === 'firewall') return true;
  if (kind === 'package')
    return /^(php|libapache2-mod-|libnginx-mod-)/.test(name) || (isSetUpByHand(config) && ofSites.test(name));
  return /^\/etc\/(php\/|localtime$)/.test(name) || isSetUpByHand(config);
};

export const foldersNotCompared: Find = (observed, judged) => {
  const [serving] = nodesSeen(observed, judged);
  const folders = serving === undefined ? [] : tooLargeIn(serving.setup);
  if (folders.length === 0) return [];
  const { file, place } = observed.config;
  return [
    note('status/not-compared', {
      ...{ host: serving?.node, place },
      message: `These folders have too many files to be compared between the nodes: ${firstOf(folders, 6)}.`,
      remedy: `If all nodes need them, put them under sync: in ${file}. If not, list them under mayDiffer:.`,
    }),
  ];
};

export const foldersInNoBackup: Find = (observed, judged) => {
  const { config } = observed;
  const [serving] = nodesSeen(observed, judged);
  if (config.backups === undefined || serving === undefined || !isSetUpByHand(config)) return [];
  const { also, place } = config.backups;
  const missing = Object.keys(serving.setup.folders).filter(
    (path) =>
      serving.setup.folders[path] !== 'default' &&
      !serving.setup.origin?.machine.includes(path) &&
      !path.startsWith('/usr/local/') &&
      whyNotBackedUp(path) === undefined &&
      !also.some((each) => `${path}/`.startsWith(`${each}/`)),
  );
  if (missing.length === 0) return [];
  return [
    note('status/in-no-backup', {
      ...{ host: serving.node, place },
      message: `The backups do not have these programs and pages: ${missing.join(', ')}.`,
      remedy: `Write under backups: in ${config.file}, and apply: also: [${[...also, ...missing].join(', ')}]`,
    }),
  ];
};
