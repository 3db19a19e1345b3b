/**
 * Steps that set up and remove sbd(8). systemd starts and stops it only together with Corosync, so both are restarted while the services continue. While
 * Pacemaker's configuration expects watchdogs, no node may start without sbd: its controller would stop at once ("SBD not active").
 */
import { command } from '../../command/command.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { sbdSettings, sbdUnit } from '../../facts/cluster-units.ts';
import type { Configuration } from '../../formats/cib/model/cib.ts';
import type { Change } from '../../plan/element-kind.ts';
import { countsOnWatchdogs } from '../../plan/impact/fence-devices.ts';
import { namesUnreachable, type Observed, type ObservedNode } from '../../plan/observed.ts';
import type { State } from '../../plan/state.ts';
import type { Step } from '../../plan/step.ts';
import type { Compared } from '../compared.ts';
import { proveWatchdog } from './watchdog-fact.ts';

/** Removes sbd if relais has set it up and it is no longer needed. */
export const watchdogRemoval = (config: ClusterConfig, desired: State, observed: Observed): readonly Change[] => {
  if (config.fencing.kind === 'watchdog') return [];
  if (desired.configuration !== undefined && countsOnWatchdogs(desired.configuration)) return [];
  return [...observed].flatMap(([node, seen]): readonly Change[] => {
    if (seen.units.sbd === undefined || !isOurs(config, seen)) return [];
    const origin = config.fencing.place;
    return [
      {
        difference: { node, change: 'remove', title: `${sbdUnit}: disabled, stopped`, origin },
        steps: [
          {
            id: `${node}/watchdog off`,
            node,
            wave: 'start',
            title: `disable ${sbdUnit}, so that Pacemaker starts without it`,
            action: { kind: 'run', commands: [command('systemctl', '--quiet', 'disable', sbdUnit)] },
            backupTargets: [{ kind: 'unit', unit: sbdUnit }],
            origin,
          },
        ],
      },
    ];
  });
};

const isOurs = ({ cluster }: ClusterConfig, { applied }: ObservedNode): boolean =>
  applied?.made[`block ${sbdSettings} ${cluster}`] !== undefined;

/** Returns the nodes with a running cluster on which sbd must start, stop, or read its settings again. */
export const watchdogRestart = (
  { fencing }: ClusterConfig,
  observed: Observed,
  running: ReadonlySet<string>,
  changes: readonly Change[],
): ReadonlySet<string> => {
  const changed = new Set(changes.flatMap(({ steps }) => steps.map(({ id }) => id)));
  const isTouched = (node: string): boolean =>
    ['watchdog off', `unit ${sbdUnit}`, `block ${sbdSettings}`].some((what) => changed.has(`${node}/${what}`));
  const isIdle = (node: string): boolean => fencing.kind === 'watchdog' && observed.get(node)?.units.sbd !== 'running';
  return new Set([...running].filter((node) => isTouched(node) || isIdle(node)));
};

/** Tests the watchdog of each node before sbd is enabled there. */
export const watchdogProofs = ({ config: { fencing }, observed }: Compared): readonly Step[] =>
  fencing.kind !== 'watchdog'
    ? []
    : [...observed].flatMap(([node, { units }]) =>
        units.sbd === 'running'
          ? []
          : [
              {
                id: `${node}/watchdog`,
                node,
                wave: 'proof' as const,
                title: 'check that it has a watchdog that no other program uses',
                action: { kind: 'run' as const, commands: [proveWatchdog] },
                origin: fencing.place,
              },
            ],
      );

/** A node that returns later without sbd could not start Pacemaker. */
export const watchdogWaits = (
  config: ClusterConfig,
  observed: Observed,
  live: Configuration | undefined,
): readonly Diagnostic[] => {
  const missing = namesUnreachable(config, observed);
  if (config.fencing.kind !== 'watchdog' || missing.length === 0) return [];
  if (live !== undefined && countsOnWatchdogs(live)) return [];
  return [
    fault('plan/watchdog-node-missing', {
      place: config.fencing.place,
      message: `Watchdogs must be set up on all nodes together, but ${missing.join(', ')} cannot be reached. Without sbd, Pacemaker could not start there.`,
      remedy: `Repair ${missing.join(', ')} first, or undo the change of fencing until then.`,
    }),
  ];
};
