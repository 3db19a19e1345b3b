/** Makes a plan that undoes applies. It has normal steps, so it is shown, locked, recorded and can be undone like any other plan. */
import { sbdSettings, sbdUnit } from '../../facts/cluster-units.ts';
import { corosyncConfFile } from '../../facts/corosync.ts';
import { appliedFile } from '../../facts/last-apply.ts';
import { diffCorosyncConf } from '../../formats/corosync/diff-corosync-conf.ts';
import { parseCorosyncConf } from '../../formats/corosync/parse-corosync-conf.ts';
import { cibChangeLines } from '../../plan/cib-change-lines.ts';
import { commitSteps } from '../../plan/cib-steps.ts';
import { reloadStep } from '../../plan/corosync-reload.ts';
import { deviceNodes, restartDevice, restartSteps } from '../../plan/corosync-restart.ts';
import type { Difference } from '../../plan/difference.ts';
import { maintenanceOnce } from '../../plan/maintenance-mode.ts';
import type { Plan } from '../../plan/plan.ts';
import { settleStep } from '../../plan/settle-step.ts';
import { type Step, waves } from '../../plan/step.ts';
import { inTurn } from '../../plan/unit-restart.ts';
import { type RestoreChange, stoppingNodes } from './compare-with-backup.ts';
import type { KeptEntry } from './kept-entry.ts';
import { backFor, nodeSteps, type Rollback } from './node-steps.ts';

export const rollbackPlan = (rollback: Rollback): Plan => {
  const { config, changes } = rollback;
  const stopping = stoppingNodes(changes);
  const possible = new Map(
    [...changes].map(([node, each]) => [node, each.filter((one) => canGoBack(one, stopping.has(node)))] as const),
  );
  const remains = rollback.observed.size > stopping.size;
  const cib = remains ? rollback.cib : [];
  const steps = [
    ...inTurn(
      rollback,
      [...possible].flatMap(([node, each]) =>
        nodeSteps({ rollback, node, changes: each, isStopping: stopping.has(node) }),
      ),
      (server, node) => new Set([backFor(server, node)]),
    ),
    ...corosyncSteps(rollback, stopping),
    ...(cib.length > 0 && rollback.live !== undefined
      ? commitSteps(
          config,
          rollback.live.node,
          rollback.live.cib.configuration,
          cib.map(({ edit }) => edit),
        )
      : []),
  ];
  const differences = [...[...possible].flatMap(([node, each]) => each.map((one) => differenceOf(node, one)))];
  return {
    format: 'relais.plan/1',
    cluster: config.cluster,
    file: config.file,
    unmanaged: [],
    differences: [
      ...differences,
      ...(cib.length === 0
        ? []
        : [{ node: 'cluster', change: 'change' as const, title: 'CIB', detail: cibChangeLines(cib, () => undefined) }]),
    ],
    steps: maintenanceOnce(
      waves.flatMap((wave) =>
        [...steps, ...(steps.length > 0 && remains ? [settleStep(config)] : [])].filter((step) => step.wave === wave),
      ),
    ),
  };
};

/** A running Pacemaker writes its folder itself, so its configuration is restored by a commit instead. */
const canGoBack = ({ change, entry }: RestoreChange, isStopping: boolean): boolean =>
  change !== 'gone' && (isStopping || !entry.name.startsWith('/var/lib/pacemaker/'));

/** Reloads Corosync if that is enough, or restarts it in maintenance mode, as an apply does. The same for the quorum device. */
const corosyncSteps = (
  { config, observed, changes: kept, corosyncConf }: Rollback,
  stopping: ReadonlySet<string>,
): readonly Step[] => {
  const running = [...observed].filter(([node, { units }]) => units.corosync && !stopping.has(node));
  const [first] = running;
  if (first === undefined) return [];
  const isOfSbd = ({ entry }: RestoreChange): boolean => entry.name === sbdUnit || entry.name === sbdSettings;
  if ([...kept.values()].some((each) => each.some(isOfSbd))) {
    const device = deviceNodes(observed, corosyncConf ?? first[1].corosyncConf);
    return restartSteps(config, observed, new Set(running.map(([node]) => node)), device);
  }
  if (corosyncConf === undefined) return [];
  const [now, then] = [first[1].corosyncConf, corosyncConf].map(
    (text) => parseCorosyncConf(text, corosyncConfFile).conf,
  );
  if (now === undefined || then === undefined) return [];
  const changes = diffCorosyncConf(now, then);
  if (changes.length === 0) return [];
  const device = deviceNodes(observed, corosyncConf);
  if (changes.some(({ takesEffect }) => takesEffect === 'restart')) {
    return restartSteps(config, observed, new Set(running.map(([node]) => node)), device);
  }
  const ofDevice = changes.filter(({ takesEffect }) => takesEffect === 'restart-qdevice');
  const voting = running.filter(([node, { units }]) => device.has(node) && units.qdevice === 'running');
  return [
    reloadStep(config, first[0], running.length),
    ...(ofDevice.length === 0
      ? []
      : restartDevice(
          config,
          voting.map(([node]) => node),
          ofDevice,
        )),
  ];
};

const differenceOf = (node: string, { entry, change, lines }: RestoreChange): Difference => ({
  node,
  change: change === 'gone' ? 'change' : change,
  title: titleOf(entry),
  ...(lines.length === 0 ? {} : { detail: lines.map(briefly) }),
});

/** Shortens the name of a content version to the beginning of its digest. */
const briefly = (line: string): string => line.replace(/^([-+])-> versions\/([0-9a-f]{12})[0-9a-f.]*$/, '$1version $2');

const titleOf = ({ kind, name }: KeptEntry): string => {
  if (kind === 'firewall') return 'firewall rules';
  const site = /^(\/srv\/relais\/[^/]+)\/current$/.exec(name)?.[1];
  if (site !== undefined) return `content of ${site}`;
  if (name === appliedFile) return 'record of the last apply';
  return kind === 'folder' || kind === 'new-folder' ? `${name}/` : name;
};
