/** Answers the five questions at the top of the page. `safe` needs an answer that shows it: a lack of findings is not enough. */
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { writtenFoldersOf } from '../../config/mirrored-folders.ts';
import { isServedStatus } from '../../config/pages.ts';
import type { Diagnostic } from '../../diagnostic/diagnostic.ts';
import { joinNames } from '../../plan/impact/impact.ts';
import { ageText, allBackupsRows } from '../../subjects/database/backups/backups-status.ts';
import { databaseRows, databasesIn } from '../../subjects/database/database-status.ts';
import { offsiteRows } from '../../subjects/offsite/offsite-status.ts';
import type { Meanings } from '../../subjects/status-part.ts';
import { statusParts } from '../../subjects/subject-list.ts';
import type { DrillResult } from '../../work/drill-result.ts';
import type { ClusterStatus } from '../../work/status/cluster-status.ts';
import { forbidsLoss, hasAllRows, obstaclesTo, unfitFor } from '../../work/status/take-away.ts';

export interface Safety {
  readonly title: 'Site' | 'Databases' | 'Files' | 'Backups' | 'Spare';
  readonly state: State;
  readonly lines: readonly string[];
}

/** The worst first. `none`: the file has no such thing. */
const states = ['failing', 'not ready', 'at risk', 'not known', 'not proven', 'safe', 'proven', 'none'] as const;

type State = (typeof states)[number];

type Judgement = readonly [State, ...lines: readonly string[]];

export const safetyOf = (
  config: ClusterConfig,
  status: ClusterStatus,
  drills: readonly DrillResult[],
): readonly Safety[] => {
  const ofVisitors = findingsUnder('Services', status).filter(({ code }) => !forbidsLoss(code));
  return [
    sum('Site', judgeSites(status), ofVisitors),
    sum('Databases', judgeDatabases(config, status), findingsUnder('Database', status)),
    sum('Files', judgeFolders(config, status), findingsUnder('Files that programs write', status)),
    sum('Backups', judgeBackups(config, status), findingsUnder('Backups', status)),
    sum('Spare', judgeSpares(config, status, drills), []),
  ];
};

export const fitNodes = ({ file }: ClusterConfig, status: ClusterStatus): readonly string[] =>
  status.nodes
    .filter((node) => unfitFor(node, file, status.findings) === undefined && hasAllRows(node.name, status))
    .map(({ name }) => name);

/** Those that docs/findings.md has under this heading, without notes. */
const findingsUnder = (heading: keyof Meanings, { findings }: ClusterStatus): readonly Diagnostic[] => {
  const codes = statusParts.flatMap(({ meanings }) => meanings[heading] ?? []).flatMap(([words]) => words.split(' '));
  return findings.filter(({ code, severity }) => severity !== 'note' && codes.includes(code));
};

const sum = (title: Safety['title'], judgements: readonly Judgement[], findings: readonly Diagnostic[]): Safety => {
  const count = findings.length === 1 ? 'A problem is' : `${findings.length} problems are`;
  const ofFindings: readonly Judgement[] =
    findings.length === 0
      ? []
      : [[findings[0]?.severity === 'error' ? 'failing' : 'at risk', `${count} named on this page.`]];
  const all = [...judgements, ...ofFindings];
  return {
    title,
    state: states.find((state) => all.some(([own]) => own === state)) ?? 'none',
    lines: all.length === 0 ? ['relais.yaml names none.'] : [...new Set(all.flatMap(([, ...lines]) => lines))],
  };
};

const judgeSites = ({ services, viewOf, nodes }: ClusterStatus): readonly Judgement[] =>
  services.map(({ name, carriers, pages }) => {
    const failed = pages.filter(({ answer }) => answer.kind === 'failed' || !isServedStatus(answer.status));
    // Without any node, this machine may be the one that is cut off.
    if (nodes.every(({ ssh }) => ssh !== 'reached'))
      return ['not known', `${name}: ${pages.length > failed.length ? 'it has pages, but ' : ''}no node answers`];
    if (failed.length > 0)
      return ['failing', `${name}: no page from ${joinNames([...new Set(failed.map(({ site }) => site))])}`];
    if (carriers.length === 0 || viewOf === undefined) return ['not known', `${name}: not known which node serves`];
    if (pages.some(({ isClosed }) => isClosed)) return ['at risk', `${name} shows a maintenance page`];
    return ['safe', `${name} ${pages.length === 0 ? 'runs' : 'answers'} on ${joinNames(carriers)}`];
  });

const hasDatabases = ({ services }: ClusterConfig): boolean =>
  services.some(({ databases = [] }) => databases.length > 0);

const judgeDatabases = (config: ClusterConfig, status: ClusterStatus): readonly Judgement[] => {
  const databases = databasesIn(status);
  if (databases.length === 0) return hasDatabases(config) ? [['not known', 'No node has answered about them.']] : [];
  const lines = databaseRows(status).map((cells) => cells.join(' ').trim());
  if (databases.some(({ writesOn }) => writesOn === undefined)) return [['not known', ...lines]];
  const copies = status.nodes.filter(({ name }) => hasAllRows(name, status));
  return [copies.length > 1 ? ['safe', ...lines] : ['at risk', ...lines, 'No second node is known to have all rows.']];
};

const judgeFolders = ({ services }: ClusterConfig, status: ClusterStatus): readonly Judgement[] => {
  const { replicatedFolders = [], mirroredFolders = [], nodes } = status;
  const findings = findingsUnder('Files that programs write', status);
  const away = nodes.filter(({ state }) => state === 'offline' || state === 'unclean').map(({ name }) => name);
  return services.flatMap(writtenFoldersOf).map((path): Judgement => {
    const own = [...replicatedFolders, ...mirroredFolders].find(({ folder }) => folder === path);
    const copies = (own?.nodes ?? []).filter((node) => !away.includes(node));
    const how = mirroredFolders.some(({ folder }) => folder === path) ? 'mirrored' : 'replicated';
    if (findings.some(({ message }) => message.includes(path))) return ['at risk', `${path} has a problem`];
    if (copies.length > 1) return ['safe', `${path} is ${how} on ${joinNames(copies)}`];
    if (away.length > 0) return ['at risk', `${path} is not ${how} to ${joinNames(away)}`];
    return ['not known', `${path}: no two nodes report a current copy`];
  });
};

const judgeBackups = (config: ClusterConfig, status: ClusterStatus): readonly Judgement[] => {
  const { backups, secondBackups, offsite, viewOf } = status;
  if (viewOf === undefined) return [['not known', 'No node has answered about them.']];
  const nightly = [backups, secondBackups].filter((each) => each !== undefined);
  const lines = [...(offsite === undefined ? [] : offsiteRows(offsite)), ...allBackupsRows(status)].map((cells) =>
    cells.join(' '),
  );
  if (config.backups === undefined)
    return [
      [
        'at risk',
        ...lines,
        nightly.length === 0 ? 'relais makes none.' : 'None leaves the nodes, and files have none.',
      ],
    ];
  if (offsite === undefined) return [['not known', ...lines, 'No node has answered about the off-site store.']];
  return [[offsite.whole === undefined ? 'at risk' : 'safe', ...lines]];
};

/** An older drill says little about today's machines. */
const provenForS = 90 * 86_400;

const judgeSpares = (
  config: ClusterConfig,
  status: ClusterStatus,
  drills: readonly DrillResult[],
): readonly Judgement[] => {
  const serving = [...new Set(status.services.flatMap(({ carriers }) => carriers))];
  if (status.viewOf === undefined || serving.length === 0) return [['not known', 'No node is known to serve.']];
  return serving.map((node): Judgement => {
    const others = status.nodes.filter(({ name }) => name !== node);
    const [obstacle] = obstaclesTo('failure', node, config, status);
    if (obstacle !== undefined) return ['not ready', obstacle.message];
    const isSilent = (name: string): boolean =>
      status.findings.some(({ code, host }) => code === 'status/not-answered' && host === name);
    const fit = fitNodes(config, status);
    const spares = others
      .filter(({ name, ssh }) => fit.includes(name) && ssh === 'reached' && !isSilent(name))
      .map(({ name }) => name);
    if (spares.length === 0) return ['not known', `No spare of ${node} has answered all questions.`];
    const [state, proof] = judgeDrills(spares, drills);
    return [state, `${joinNames(spares)} passes the checks for a takeover.`, proof];
  });
};

const judgeDrills = (spares: readonly string[], drills: readonly DrillResult[]): readonly [State, string] => {
  const wasServing = ({ takeover }: DrillResult): boolean =>
    takeover?.servedBefore !== takeover?.servedAfter &&
    spares.some((spare) => spare === takeover?.servedAfter || spare === takeover?.servedBefore);
  const last = drills.find((drill) => drill.verdict === 'failed' || (drill.verdict === 'passed' && wasServing(drill)));
  if (last === undefined) return ['not proven', 'No drill from this machine has shown it: relais drill stop-cluster'];
  const ageS = (Date.now() - Date.parse(last.startedAt)) / 1000;
  const state = last.verdict === 'passed' && ageS < provenForS ? 'proven' : 'not proven';
  return [state, `The drill ${last.drill} ${last.verdict} ${ageText(ageS)} ago.`];
};
