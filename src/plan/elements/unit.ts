/** systemd units: whether they start at boot, and whether they run. */
import { type Command, command, script, withTimeout } from '../../command/command.ts';
import { isRunning, unitStates } from '../../facts/units.ts';
import { serviceKinds } from '../../subjects/service-kinds.ts';
import type { ClockElement, UnitElement } from '../element.ts';
import type { ElementKind } from '../element-kind.ts';
import type { ServiceImpact, Wave } from '../step.ts';
import { installScript, installTimeoutMs } from './packages.ts';

/** States of existing unit files: systemctl(1), is-enabled. masked-runtime: the unit is being installed. */
const known = new Set([
  'enabled',
  'enabled-runtime',
  'disabled',
  'masked',

  'linked',
  'static',
  'alias',
]);

const describe = (element: Pick<UnitElement, 'enabled' | 'active'>): string =>
  [
    element.enabled ? 'enabled' : 'disabled',
    ...(element.active === 'by-cluster' ? [] : [element.active ? 'running' : 'stopped']),
  ].join(', ');

/** A unit starts after its files are written, and stops before. A unit that starts together with another one is enabled before. */
const waveOf = ({ active, enabled, start }: UnitElement): Wave => {
  if (start === 'before databases') return 'key';
  return active === true || (active === 'by-cluster' && enabled) ? 'start' : 'stop';
};

const titleWord = (desired: UnitElement, activating: boolean): string => {
  if (activating) return desired.active ? 'start' : 'stop';
  return desired.enabled ? 'enable' : 'disable';
};

const impactOn = (unit: string): ServiceImpact['of'] => {
  const server = serviceKinds.find((kind) => kind.unit === unit)?.name;
  return server === undefined ? 'cluster' : { server };
};

/** The effect of stopping a running unit. */
const stopOf = (unit: string): ServiceImpact => ({
  of: impactOn(unit),
  effect: 'interrupted',
  says: `${unit} stops`,
});

const startPatiently = `turn=0
until systemctl start "$1"; do
  turn=$((turn + 1))
  [ $turn -lt 5 ] || exit 1
  sleep 2
done`;

/** Corosync of the other nodes may take longer. An empty node loses nothing. */
const awaitQuorum = `serves() {
  for file in /etc/systemd/system/*.service.d/relais.conf; do
    unit=\${file%.d/relais.conf}
    ! systemctl is-active --quiet "\${unit##*/}" || return 0
  done
  [ -s /var/lib/relais/own-addresses ]
}
turn=0
until corosync-quorumtool -s | grep -q '^Quorate: *Yes'; do
  turn=$((turn + 1))
  if [ $turn -ge 200 ]; then
    serves || exit 0
    echo 'This node has no quorum, because Corosync does not run on enough others. Pacemaker would end what visitors use here, so it was not started.' >&2
    exit 1
  fi
  sleep 0.5
done`;

/** Each Pacemaker's controller joins this group. The other node may be off. One that has an address already must not be late. */
const awaitOtherPacemaker = `turn=0
until corosync-cpgtool | grep -q '^crmd' || [ -s /var/lib/relais/own-addresses ] || [ $turn -ge 150 ]; do
  turn=$((turn + 1))
  sleep 0.2
done`;

const startOf = ({ unit, start, isLast }: UnitElement): readonly Command[] =>
  start === 'patient'
    ? [script(startPatiently, unit)]
    : [
        ...(start === 'with quorum' ? [script(awaitQuorum)] : []),
        ...(isLast ? [script(awaitOtherPacemaker)] : []),
        command('systemctl', 'start', unit),
      ];

export const unitKind: ElementKind<UnitElement> = {
  kind: 'unit',
  question: ({ unit }) => `whether ${unit} runs`,
  id: (element) => `unit ${element.unit}`,
  query: ({ unit, replacedBy = [] }) => unitStates([unit, ...replacedBy]).ask,
  read: (answer, desired) => {
    const { unit, replacedBy = [] } = desired;
    const states = unitStates([unit, ...replacedBy]).read(answer);
    const [name = '', ...newer] = [unit, ...replacedBy].map((each) => each.replace(/\.service$/, ''));
    const isInstalled = (each: string): boolean => known.has(states.get(each)?.file ?? '');
    // The package of this unit is not installed yet, so its later state is unknown.
    if (!isInstalled(name) || newer.some(isInstalled)) return undefined;
    const runs = isRunning(states, name);
    const enabled = states.get(name)?.file === 'enabled';
    if (desired.active === 'by-cluster') return { ...desired, enabled, ...(runs ? { runs: true as const } : {}) };
    return { ...desired, enabled, active: runs };
  },
  change: (desired, actual) => {
    // The unit is disabled after its installation.
    if (actual === undefined && desired.active === 'by-cluster' && !desired.enabled) return undefined;
    // If its package is installed later, the package enables and starts it.
    if (actual === undefined && desired.only === 'where installed') return undefined;
    const enabling = actual?.enabled !== desired.enabled;
    const activating = desired.active !== 'by-cluster' && actual?.active !== desired.active;
    if (!enabling && !activating) {
      return undefined;
    }
    const { node, unit, origin } = desired;
    const commands = [
      ...(enabling ? [command('systemctl', '--quiet', desired.enabled ? 'enable' : 'disable', unit)] : []),
      ...(activating
        ? (desired.active ? startOf(desired) : [command('systemctl', 'stop', unit)]).map((each) =>
            withTimeout(each, 120_000),
          )
        : []),
    ];
    return {
      difference: {
        node,
        change: 'change',
        title: `${unit}: ${describe(desired)}`,
        ...(actual === undefined ? {} : { detail: [`-${describe(actual)}`, `+${describe(desired)}`] }),
        origin,
      },
      steps: [
        {
          id: `${node}/unit ${unit}`,
          node,
          wave: waveOf(desired),
          title: `${titleWord(desired, activating)} ${unit}`,
          action: { kind: 'run', commands },
          ...(actual?.active === true && !desired.active ? { serviceImpact: stopOf(unit) } : {}),
          backupTargets: [{ kind: 'unit', unit }],
          origin,
        },
      ],
    };
  },
};

/** The units of time services in Debian. */
const services = ['chrony', 'ntpsec', 'ntp', 'openntpd', 'systemd-timesyncd', 'phc2sys'];

const hosts = "the host's";

/** A container uses the clock of its host and cannot set it: systemd.io/CONTAINER_INTERFACE. */
const look = `if [ -e /run/systemd/container ]; then echo "${hosts}"; else exec systemctl is-active -- "$@"; fi`;

const start = `systemctl cat systemd-timesyncd.service >/dev/null 2>&1 || (set -- systemd-timesyncd; ${installScript}) || exit
systemctl unmask --quiet systemd-timesyncd; systemctl enable --now --quiet systemd-timesyncd`;

/** A time service must run: the one that the admin has chosen, or Debian's default systemd-timesyncd. */
export const clockKind: ElementKind<ClockElement> = {
  kind: 'clock',
  question: () => 'whether a time service runs',
  id: () => 'clock',
  query: () => script(look, ...services),
  // systemctl prints one state for each unit.
  read: ({ stdout }, desired) => ({
    ...desired,
    service: stdout.startsWith(hosts) ? hosts : (services[stdout.split('\n').indexOf('active')] ?? ''),
  }),
  change: (desired, actual) => {
    if (actual !== undefined && actual.service !== '') {
      return undefined;
    }
    const { node, origin } = desired;
    return {
      difference: { node, change: 'add', title: 'a time service: systemd-timesyncd', origin },
      steps: [
        {
          id: `${node}/clock`,
          node,
          wave: 'packages',
          title: 'start systemd-timesyncd',
          action: { kind: 'run', commands: [withTimeout(script(start), installTimeoutMs)] },
          backupTargets: [{ kind: 'unit', unit: 'systemd-timesyncd.service' }],
          origin,
        },
      ],
    };
  },
};
