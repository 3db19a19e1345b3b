/** Compares the nodes after an undo with what was read before the apply. "As before" is a result, not a hope. */
import type { ClusterConfig } from '../config/cluster-config.ts';
import { type Element, type UnitElement, withPrograms } from '../plan/element.ts';
import { configurationDigest, liveCib } from '../plan/live-cib.ts';
import type { Observed, ObservedNode } from '../plan/observed.ts';
import { elementDigest } from '../plan/record/made.ts';
import { isAgentFile } from '../subjects/agent-files.ts';

/** Returns one text for each difference, such as `one: /etc/hosts`. Packages, keys and certificates stay, because others may use them already. */
export const compareWithBefore = (config: ClusterConfig, before: Observed, now: Observed): readonly string[] => [
  ...[...before].flatMap(([node, then]) => {
    const seen = now.get(node);
    return seen === undefined ? [] : differencesOf(then, seen).map((what) => `${node}: ${what}`);
  }),
  ...(['', cibOf(config, now)].includes(cibOf(config, before)) ? [] : ["the cluster's configuration (CIB)"]),
];

/** '' if there was no cluster. */
const cibOf = (config: ClusterConfig, observed: Observed): string => {
  const configuration = liveCib(config, observed)?.cib.configuration;
  return configuration === undefined ? '' : configurationDigest(configuration, 'all');
};

const differencesOf = (before: ObservedNode, now: ObservedNode): readonly string[] => {
  const [former, present] = [withPrograms(before.elements), withPrograms(now.elements)];
  const ids = [...new Set([...former.keys(), ...present.keys()])].toSorted();
  return [
    // Where there was no cluster, the package has brought its own file.
    ...(['', now.corosyncConf].includes(before.corosyncConf) ? [] : ['/etc/corosync/corosync.conf']),
    ...ids.flatMap((id) => {
      const [then, seen] = [former.get(id), present.get(id)];
      // A rollback keeps new agents: see backupTargetsOf in history/journal.ts.
      if (then === undefined && seen?.kind === 'file' && isAgentFile(seen.path)) return [];
      const what = nameOf(then ?? seen);
      return what === undefined || stateOf(then) === stateOf(seen) ? [] : [what];
    }),
  ];
};

/** Undefined for what an undo leaves as it is. */
const nameOf = (element: Element | undefined): string | undefined => {
  switch (element?.kind) {
    case 'file':
    case 'link':
    case 'block':
      return element.path;
    case 'tree':
      return element.link;
    case 'unit':
      return element.unit;
    default:
      return undefined;
  }
};

/** Something that is missing is like a link without a target, or a unit that neither runs nor starts at boot. */
const stateOf = (element: Element | undefined): string => {
  if (element === undefined || (element.kind === 'link' && element.target === '')) return 'off';
  return element.kind === 'unit' ? stateOfUnit(element) : elementDigest(element);
};

const stateOfUnit = ({ enabled, active, runs }: UnitElement): string =>
  [enabled ? 'starts at boot' : '', active === true || runs === true ? 'runs' : ''].join('') || 'off';
