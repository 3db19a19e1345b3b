/** Reads the states of systemd units: systemctl(1) show. */
import { command, script } from '../command/command.ts';
import { serviceKinds } from '../subjects/service-kinds.ts';
import { type ByName, defineFact, type Fact } from './fact.ts';

export interface UnitState {
  /** `loaded`, `not-found`, `masked`, … */
  readonly load: string;
  /** `enabled`, `disabled`, `static`, `masked`, …; empty without a unit file. */
  readonly file: string;
  /** `active`, `inactive`, `failed`, `activating`, … */
  readonly active: string;
  /** Such as `running`. */
  readonly sub: string;
  /** `success`, `exit-code`, `timeout`, … */
  readonly result: string;
}

const watched = [
  ...['corosync', 'pacemaker', 'corosync-qdevice', 'corosync-qnetd', 'sbd', 'pcsd', 'booth'],
  ...['keepalived', 'heartbeat', 'ucarp', 'vip-manager'],
  ...['lighttpd', ...serviceKinds.flatMap(({ unit }) => (unit === '' ? [] : [unit.replace('.service', '')]))],
  ...['chrony', 'ntp', 'ntpsec', 'openntpd', 'systemd-timesyncd'],
  ...['ufw', 'firewalld', 'nftables', 'netfilter-persistent'],
  ...['ssh', 'unattended-upgrades'],
].map((name) => `${name}.service`);

// systemd needs 2 ms for each missing unit, so units without a file are left out.
const look = `for unit; do
    shift
    for folder in /etc/systemd/system /run/systemd/system /run/systemd/transient /run/systemd/generator /run/systemd/generator.late \\
      /usr/local/lib/systemd/system /usr/lib/systemd/system /lib/systemd/system; do
      if [ -e "$folder/$unit" ] || [ -L "$folder/$unit" ]; then set -- "$@" "$unit"; break; fi
    done
  done
  [ $# = 0 ] || exec systemctl show --no-pager --property=Id,Names,LoadState,UnitFileState,ActiveState,SubState,Result -- "$@"`;

/** Combines several queries into one. */
export const unitsByName: ByName = { ask: (...units) => ({ ...script(look, ...units), name: 'units' }) };

/** Returns a map by name without `.service`. It has all requested units; missing ones are `not-found`. */
export const unitStates = (asked: readonly string[]): Fact<ReadonlyMap<string, UnitState>> =>
  defineFact({
    name: 'units',
    ask: unitsByName.ask(...asked),
    read: ({ stdout }) => {
      const shown = new Map(stdout.split('\n\n', mostUnits).flatMap(readBlock));
      return new Map(asked.map((unit) => [unit.replace(/\.service$/, ''), shown.get(unit) ?? absent]));
    },
  });

/** No query has so many. */
const mostUnits = 1000;

/** A unit appears under all of its names: ntpsec is also known as ntp. */
const readBlock = (block: string): readonly (readonly [string, UnitState])[] => {
  const value = (key: string): string => new RegExp(`^${key}=(.*)$`, 'm').exec(block)?.[1] ?? '';
  const state = {
    load: value('LoadState'),
    file: value('UnitFileState'),
    active: value('ActiveState'),
    sub: value('SubState'),
    result: value('Result'),
  };
  const names = [value('Id'), ...value('Names').split(' ')];
  return names.filter((name) => name !== '').map((name) => [name, state] as const);
};

const absent: UnitState = { load: 'not-found', file: '', active: 'inactive', sub: 'dead', result: 'success' };

export const units = unitStates(watched);

/** Returns the units, with their suffix, for which systemd(1) finds no unit file, template or generator. */
export const missingUnits = (asked: readonly string[]): Fact<ReadonlySet<string>> =>
  defineFact({
    name: 'missing-units',
    ask: command('systemctl', 'show', '--no-pager', '--property=Id,LoadState', '--', ...asked),
    read: ({ stdout }) => {
      const missing = stdout.split('\n\n', mostUnits).filter((block) => /^LoadState=not-found$/m.test(block));
      return new Set(missing.flatMap((block) => /^Id=(.+)$/m.exec(block)?.[1] ?? []));
    },
  });

/** The unit runs or is starting. */
export const isRunning = (states: ReadonlyMap<string, UnitState>, name: string): boolean =>
  ['active', 'activating', 'reloading'].includes(states.get(name)?.active ?? '');

/** Whether the cluster's daemons run on a host. */
export interface ClusterUnits {
  readonly corosync: boolean;
  readonly pacemaker: boolean;
  /** corosync-qdevice, which votes for the arbiter. `at-boot`: it does not run now, but starts at boot. */
  readonly qdevice?: 'running' | 'at-boot';
  /** sbd, which resets the node by its watchdog. */
  readonly sbd?: 'running' | 'at-boot';
}

const states = unitStates(['corosync.service', 'pacemaker.service', 'corosync-qdevice.service', 'sbd.service']);

export const clusterUnits = defineFact<ClusterUnits>({
  name: 'cluster-units',
  ask: states.ask,
  read: (answer) => {
    const seen = states.read(answer);
    const stateOf = (name: string): ClusterUnits['sbd'] => {
      if (isRunning(seen, name)) return 'running';
      return seen.get(name)?.file === 'enabled' ? 'at-boot' : undefined;
    };
    return {
      corosync: seen.get('corosync')?.active === 'active',
      pacemaker: seen.get('pacemaker')?.active === 'active',
      qdevice: stateOf('corosync-qdevice'),
      sbd: stateOf('sbd'),
    };
  },
});
