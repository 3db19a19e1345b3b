/** Checks that each node has a watchdog for sbd. With sbd but without a watchdog, Pacemaker does not start. */
import type { Check, CheckedNode } from '../../checks/check.ts';
import { watchdogTimings } from '../../config/lost-node-timings.ts';
import { type Diagnostic, fault, note, type Place } from '../../diagnostic/diagnostic.ts';
import { sbdUnit } from '../../facts/cluster-units.ts';
import { isRunning } from '../../facts/units.ts';
import { printableLine } from '../../hosts/printable.ts';
import { isSoftdog, type Watchdog, watchdog } from './watchdog-fact.ts';

const useSoftdog = 'echo softdog >/etc/modules-load.d/softdog.conf && modprobe softdog';

export const watchdogs: Check = {
  id: 'watchdogs',
  title: 'the nodes have watchdogs',
  run: async ({ config, nodes, options, opened }) => {
    const isWanted = config.fencing.kind === 'watchdog';
    const asked = nodes.filter(({ facts }) => isWanted || isEnabled(facts));
    const seen = await Promise.all(
      asked.map(async ({ node, host, facts }) => ({
        node,
        facts,
        seen: watchdog.read(await host.run(watchdog.ask, options)),
      })),
    );
    return seen.flatMap((one): readonly Diagnostic[] => {
      const at = { host: one.node.name, place: isWanted ? config.fencing.place : one.node.place };
      if (!isWanted) return isRunning(one.facts.units, 'sbd') ? [] : leftEnabled(one.seen, at);
      const unusable = whyUnusable(one.seen, watchdogTimings(config).watchdogS, at);
      // Reported only by relais check, not before each apply.
      return unusable.length > 0 || opened !== undefined ? unusable : counted(one.seen, at);
    });
  },
};

const isEnabled = ({ units }: CheckedNode['facts']): boolean => units.get('sbd')?.file === 'enabled';

interface At {
  readonly host: string;
  readonly place: Place;
}

const whyUnusable = (
  { kind, identity = 'its watchdog', leastS = 0, mostS = Number.POSITIVE_INFINITY, endless, holder }: Watchdog,
  wantedS: number,
  at: At,
): readonly Diagnostic[] => {
  const { host } = at;
  const driver = printableLine(identity, 60);
  if (kind !== 'device') {
    const why = kind === 'file' ? 'its /dev/watchdog is an ordinary file' : 'it has no /dev/watchdog';
    return [
      fault('check/no-watchdog', {
        ...at,
        message: `${host} has no usable watchdog: ${why}.`,
        remedy: `Load the driver of its chip there: iTCO_wdt (Intel), sp5100_tco (AMD), bcm2835_wdt (Raspberry Pi), i6300esb (a virtual machine with this device). If there is none, use the kernel’s own watchdog: ${useSoftdog}`,
      }),
    ];
  }
  if (holder !== undefined) {
    return [
      fault('check/watchdog-taken', {
        ...at,
        message: `${printableLine(holder, 40)} uses the watchdog of ${host}, but sbd needs it exclusively.`,
        remedy:
          holder === 'systemd'
            ? `Remove RuntimeWatchdogSec from /etc/systemd/system.conf and its folder there, then type: systemctl daemon-reexec`
            : `Stop that program there for good: systemctl disable --now ${holder === 'wd_keepalive' ? 'wd_keepalive watchdog' : printableLine(holder, 40)}`,
      }),
    ];
  }
  if (wantedS > mostS || wantedS < leastS) {
    return [
      fault('check/watchdog-limits', {
        ...at,
        message: `The watchdog of ${host} (${driver}) supports ${wantedS > mostS ? `at most ${mostS} s` : `at least ${leastS} s`}, but sbd needs ${wantedS} s.`,
        remedy:
          wantedS > mostS
            ? 'Reduce sync_timeout under corosync: quorum: device:. The default is 4000.'
            : 'Use the kernel’s own watchdog (softdog), or add a fence device for each node under fencing:.',
      }),
    ];
  }
  if (endless !== true) return [];
  return [
    fault('check/watchdog-endless', {
      ...at,
      message: `The watchdog of ${host} (${driver}) cannot be stopped (nowayout), so each stop of the cluster would reset the machine.`,
      remedy:
        'Load its driver with nowayout=0: add the line “options DRIVER nowayout=0” to /etc/modprobe.d/watchdog.conf there, and reboot.',
    }),
  ];
};

const counted = (seen: Watchdog, at: At): readonly Diagnostic[] =>
  isSoftdog(seen)
    ? [
        note('check/softdog', {
          ...at,
          message: `The watchdog of ${at.host} is the kernel’s own (softdog). It resets the machine if programs hang or the contact to the others is lost, but not if the kernel hangs.`,
          remedy: 'If the machine has a hardware watchdog, load its driver: iTCO_wdt, sp5100_tco, i6300esb.',
        }),
      ]
    : [];

/** Debian's package enables sbd immediately. The next start of Pacemaker then needs a watchdog. */
const leftEnabled = (seen: Watchdog, at: At): readonly Diagnostic[] =>
  seen.kind === 'device'
    ? []
    : [
        fault('check/sbd-without-watchdog', {
          ...at,
          message: `sbd is enabled on ${at.host}, but there is no watchdog, so Pacemaker cannot start there.`,
          remedy: `Type there: systemctl disable ${sbdUnit}`,
        }),
      ];
