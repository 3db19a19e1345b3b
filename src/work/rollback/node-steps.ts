/** The steps of a rollback that restore the files, units, firewall rules and sites of one node. */
import { type Command, script, withStdin, withTimeout } from '../../command/command.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { type Server, serversOf } from '../../config/servers.ts';
import { corosyncConfFile } from '../../facts/corosync.ts';
import { historyFolder } from '../../facts/last-apply.ts';
import type { CibChange } from '../../formats/cib/diff/diff-configuration.ts';
import { siteNames, siteStops } from '../../plan/gone-sites.ts';
import { addressesOf } from '../../plan/impact/expectations.ts';
import type { LiveCib } from '../../plan/live-cib.ts';
import type { Observed } from '../../plan/observed.ts';
import { kindsReading, reloadStep as reloadServer, testStep } from '../../plan/servers/server-reload.ts';
import type { State } from '../../plan/state.ts';
import type { ServiceImpact, Step, Wave } from '../../plan/step.ts';
import { elementsFor } from '../../plan/unit-restart.ts';
import { isToStop, type RestoreChange } from './compare-with-backup.ts';
import { backupTargetOf, entryLines, type KeptEntry, ranThen } from './kept-entry.ts';
import { type RestorePhase, restoreProgram } from './restore-program.ts';

export interface Rollback {
  /** The config that was in effect then, or the current one if there was no earlier apply. */
  readonly config: ClusterConfig;
  readonly observed: Observed;
  /** The state that this config describes. */
  readonly desired: State;
  /** Differences from the backup, by node. */
  readonly changes: ReadonlyMap<string, readonly RestoreChange[]>;
  /** The corosync.conf of the backup, or undefined if it does not change. */
  readonly corosyncConf: string | undefined;
  readonly live: LiveCib | undefined;
  readonly cib: readonly CibChange[];
}

interface NodeRollback {
  readonly rollback: Rollback;
  readonly node: string;
  readonly changes: readonly RestoreChange[];
  /** The cluster stops on this node, so no server there has to read anything. */
  readonly isStopping: boolean;
}

/** Each entry of the backup belongs to a site, to a server, or to neither. */
export const nodeSteps = (on: NodeRollback): readonly Step[] => {
  const sites = on.isStopping ? [] : goneSites(on.changes);
  const servers = on.isStopping ? [] : serverFiles(on, new Set(sites.flatMap(({ entries }) => entries)));
  const elsewhere = new Set([...sites, ...servers].flatMap(({ entries }) => entries));
  const files = entriesOf(on, 'path', 'folder', 'new-folder').filter((entry) => !elsewhere.has(entry));
  return [
    ...stopUnits(on, files),
    ...restoreFiles(on, files),
    ...servers.map((each) => restoreServer(on, each)),
    ...restoreFirewall(on),
    ...reloadServers(on),
    ...reloadPhp(on),
    ...startUnits(on),
    // Sites are removed after their server has stopped using them, as in an apply.
    ...sites.map((site) => removeSite(on, site)),
  ];
};

/** Returns the id of the step that restores a server's files. */
export const backFor = ({ unit }: Server, node: string): string => `${node}/back ${unit}`;

const entriesOf = ({ changes }: NodeRollback, ...kinds: readonly KeptEntry['kind'][]): readonly KeptEntry[] =>
  changes.map(({ entry }) => entry).filter(({ kind }) => kinds.includes(kind));

const restoreStep = (
  { rollback, node }: NodeRollback,
  wave: Wave,
  title: string,
  entries: readonly KeptEntry[],
  commands: readonly Command[],
): Step => ({
  id: `${node}/back ${wave}`,
  ...{ node, wave, title },
  action: { kind: 'run', commands },
  backupTargets: entries.map(backupTargetOf),
  origin: rollback.config.place,
});

/** @param files the node compares the corosync.conf of the backup to see if its units ran for another cluster. */
const stopUnits = (on: NodeRollback, files: readonly KeptEntry[]): readonly Step[] => {
  const idle = on.changes.filter(isToStop).map(({ entry }) => entry);
  if (idle.length === 0) return [];
  const conf = files.filter(({ name }) => name === corosyncConfFile);
  const step = restoreStep(on, 'stop', stopTitle(idle), idle, [restore([...idle, ...conf], ['stop'])]);
  return [on.isStopping ? { ...step, serviceImpact: stopped(on.rollback.live), risk: 'cluster' } : step];
};

const restoreFiles = (on: NodeRollback, files: readonly KeptEntry[]): readonly Step[] =>
  files.length === 0 ? [] : [restoreStep(on, 'files', 'restore the files', files, [restore(files, ['files'])])];

interface ServerFiles {
  readonly server: Server;
  readonly entries: readonly KeptEntry[];
}

/** @param ofSites entries that are removed with their site */
const serverFiles = (on: NodeRollback, ofSites: ReadonlySet<KeptEntry>): readonly ServerFiles[] =>
  serversOf(on.rollback.config).flatMap((server) => {
    const paths = new Set(
      elementsFor(on.rollback.desired, server, on.node).map((each) => (each.kind === 'tree' ? each.link : each.path)),
    );
    const entries = entriesOf(on, 'path').filter(
      (entry) =>
        !ofSites.has(entry) &&
        (paths.has(entry.name) || kindsReading([entry.name]).some((kind) => kind === server.kind)),
    );
    return entries.length === 0 ? [] : [{ server, entries }];
  });

const restoreServer = (on: NodeRollback, { server, entries }: ServerFiles): Step => ({
  ...restoreStep(on, 'files', `restore the files of ${server.unit}`, entries, [restore(entries, ['files'])]),
  id: backFor(server, on.node),
});

const restoreFirewall = (on: NodeRollback): readonly Step[] => {
  const rules = entriesOf(on, 'firewall');
  if (rules.length === 0) return [];
  const step = restoreStep(on, 'reload', 'restore the firewall rules', rules, [restore(rules, ['firewall'])]);
  return [{ ...step, id: `${step.id} firewall`, risk: 'admin' }];
};

const reloadServers = (on: NodeRollback): readonly Step[] => {
  const about = { node: on.node, origin: on.rollback.config.place };
  const kinds = on.isStopping ? [] : kindsReading(entriesOf(on, 'path').map(({ name }) => name));
  return kinds.flatMap((kind) => [testStep(kind, about), reloadServer(kind, about)]);
};

const reloadPhp = (on: NodeRollback): readonly Step[] => {
  const pools = entriesOf(on, 'path').filter(({ name }) => /^\/etc\/(php\/|relais\/site-users\.json$)/.test(name));
  if (on.isStopping || pools.length === 0) return [];
  return [restoreStep(on, 'sizes', 'reload PHP gracefully', [], [restore(pools, ['servers'])])];
};

const startUnits = (on: NodeRollback): readonly Step[] => {
  const units = entriesOf(on, 'unit');
  const title = `restore which units run and start at boot: ${namesOf(units)}`;
  return units.length === 0 ? [] : [restoreStep(on, 'start', title, units, [restore(units, ['enable', 'start'])])];
};

const removeSite = (on: NodeRollback, { name, entries }: GoneSite): Step => {
  const { config, observed } = on.rollback;
  const conf = entries.find((entry) => entry.name.endsWith('.conf'))?.name ?? '';
  const staying = { services: new Set(config.services.map((service) => service.name)), sites: siteNames(config) };
  const stops = siteStops(conf, observed.get(on.node)?.applied, staying);
  const folder = `/srv/relais/${name}`;
  return {
    ...restoreStep(on, 'clean-up', `remove the site ${name}`, entries, [restore(entries, ['files'])]),
    id: `${on.node}/back site ${name}`,
    // The backup of the folder includes the link.
    backupTargets: [
      ...entries.filter((entry) => !isUnder(folder)(entry)).map(backupTargetOf),
      ...(entries.some(isUnder(folder)) ? [{ kind: 'folder', path: folder, keep: 'content' } as const] : []),
    ],
    ...(stops !== undefined && { serviceImpact: stops }),
  };
};

const isUnder =
  (folder: string) =>
  ({ name }: KeptEntry): boolean =>
    name === folder || name.startsWith(`${folder}/`);

interface GoneSite {
  readonly name: string;
  /** The site's server configuration and its folder. */
  readonly entries: readonly KeptEntry[];
}

/** Returns the sites that did not exist then. */
const goneSites = (changes: readonly RestoreChange[]): readonly GoneSite[] => {
  const gone = changes.filter(({ change }) => change === 'remove').map(({ entry }) => entry);
  const names = new Set(gone.flatMap(({ name }) => ofSite.exec(name)?.slice(1).find(Boolean) ?? []));
  return [...names].map((name) => ({
    name,
    entries: gone.filter(
      (entry) => entry.name.endsWith(`/sites-available/relais-${name}.conf`) || isUnder(`/srv/relais/${name}`)(entry),
    ),
  }));
};

/** Links in sites-enabled are restored earlier, with the server's files. */
const ofSite = /^\/srv\/relais\/([^/]+)$|\/sites-available\/relais-([^~]+)\.conf$/;

const stopTitle = (idle: readonly KeptEntry[]): string =>
  idle.some(ranThen)
    ? `stop units that did not run before, or ran for another cluster: ${namesOf(idle)}`
    : `stop units that did not run before: ${namesOf(idle)}`;

const stopped = (live: LiveCib | undefined): ServiceImpact => {
  const addresses = addressesOf(live?.cib.configuration);
  const nobody = addresses.length === 0 ? '' : `visitors get no answer at ${addresses.join(', ')}: `;
  return { of: 'cluster', effect: 'stops', says: `${nobody}Pacemaker and Corosync stop` };
};

const namesOf = (units: readonly KeptEntry[]): string =>
  units.map(({ name }) => name.replace(/\.service$/, '')).join(', ');

/** The command that restores entries on a node, phase by phase. */
const restore = (entries: readonly KeptEntry[], phases: readonly RestorePhase[]): Command =>
  withTimeout(
    withStdin(script(`cd "$1" || exit 1\nshift\n${restoreProgram}`, historyFolder, ...phases), entryLines(entries)),
    300_000,
  );
