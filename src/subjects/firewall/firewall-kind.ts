/**
 * Opens the ports that relais needs in each active firewall of a node. Without an active firewall, it does nothing. A new kind of firewall is a file next to this one
 * that returns `FirewallBackends`, and a line in `judge`. look.ts has what it reads of the host.
 */
import { script } from '../../command/command.ts';
import type { FirewallElement, Opening } from '../../plan/element.ts';
import type { ElementKind } from '../../plan/element-kind.ts';
import type { BackupTarget } from '../../plan/step.ts';
import { arbiterPort } from '../arbiter/arbiter-names.ts';
import {
  type AllowRule,
  allowRulesOf,
  describeBackend,
  type FirewallBackends,
  joinBackends,
  openingsOf,
} from './allow-rule.ts';
import { atBoot } from './at-boot.ts';
import { firewalld } from './firewalld.ts';
import { iptables } from './iptables.ts';
import { blockBegin, blockEnd, type Look, linesOf, lookScript, readLook } from './look.ts';
import { nftables } from './nftables.ts';
import { ufw } from './ufw.ts';

/** The observed element, with the answers of the node's firewalls. */
interface SeenFirewall extends FirewallElement {
  readonly look: Look;
}

const isSeen = (element: FirewallElement | undefined): element is SeenFirewall =>
  element !== undefined && 'look' in element;

const query = { ...script(lookScript, blockBegin, blockEnd), name: 'firewall-rules' };

const judge = (look: Look, wanted: readonly AllowRule[]): FirewallBackends => {
  const plain = nftables(look, wanted);
  const tables = iptables(look, wanted);
  const boot = atBoot(look, [...plain.boot, ...tables.boot], wanted.length === 0 ? 'take away' : 'keep');
  return joinBackends([ufw(look, wanted), firewalld(look, wanted), plain, tables, boot]);
};

/**
 * Earlier versions opened TCP 443 together with 80. relais closes it if nothing listens there. It stays open if the admin's own virtual host serves
 * the sites over TLS, because its visitors need this rule.
 */
const withHttps = (look: Look, openings: readonly Opening[]): readonly Opening[] => {
  const https = { protocol: 'tcp', ports: '443', from: [] } as const;
  const isOpen = (port: string): boolean =>
    openings.some(({ protocol, ports }) => protocol === 'tcp' && ports === port);
  if (!isOpen('80') || isOpen('443') || linesOf(look, 'https').length === 0) return openings;
  const { backends } = judge(look, allowRulesOf(openings));
  const isLeft = backends.some(({ surplus }) =>
    surplus.some(({ protocol, ports }) => protocol === 'tcp' && ports === '443'),
  );
  return isLeft ? [...openings, https] : openings;
};

/**
 * Rules of relais for other clusters stay: an arbiter serves many clusters, and may be a node of one of them.
 * @returns all openings that the machine needs
 */
const wantedIn = (look: Look, { openings, beside }: FirewallElement): readonly Opening[] => {
  if (beside === 'nothing') return openings;
  const own = beside === undefined ? withHttps(look, openings) : openings;
  const isNamed = (line: string): boolean => line.includes(String(arbiterPort));
  if (beside === undefined && ![...look.values()].some((lines) => lines.some(isNamed))) return own;
  const others = judge(look, allowRulesOf(own)).backends.flatMap(({ surplus }) =>
    surplus.filter(({ ports }) => beside === 'other clusters' || ports === String(arbiterPort)),
  );
  return [...own, ...openingsOf([], [], others)];
};

export const firewallKind: ElementKind<FirewallElement> = {
  kind: 'firewall',
  question: () => 'what its firewall allows',
  id: () => 'firewall',
  query: () => query,
  /** Returns the openings that every active firewall allows now and after a reboot, and those that are no longer needed. */
  read: (answer, desired) => {
    const look = answer.exitCode === 0 ? readLook(answer.stdout) : undefined;
    if (look === undefined) {
      return undefined;
    }
    const wanted = wantedIn(look, desired);
    const { backends } = judge(look, allowRulesOf(wanted));
    const openings = openingsOf(
      wanted,
      backends.flatMap(({ lacking, unkept }) => [...lacking, ...unkept]),
      backends.flatMap(({ surplus }) => surplus),
    );
    const seen: SeenFirewall = { ...desired, openings, look };
    return seen;
  },
  change: (desired, actual) => {
    const { node, origin, openings } = desired;
    const step = { id: `${node}/firewall`, node, wave: 'prepare' as const, origin };
    if (!isSeen(actual)) {
      // If the state is still unknown, the step itself reports an error.
      return {
        difference: { node, change: 'change', title: 'firewall (could not be checked)', origin },
        steps: [{ ...step, title: 'check the firewall', action: { kind: 'run', commands: [query] } }],
      };
    }
    const { backends, checks, commands } = judge(actual.look, allowRulesOf(wantedIn(actual.look, desired)));
    if (checks.length + commands.length === 0) {
      return undefined;
    }
    const detail = backends.flatMap(describeBackend);
    const changed = backends.filter((backend) => describeBackend(backend).length > 0);
    const managers = changed.map(({ name }) => name.split(',')[0] ?? '').filter((name) => !name.startsWith('/'));
    const names = [...new Set(managers)].join(', ') || 'at boot';
    return {
      difference: {
        node,
        change: openings.length === 0 ? 'remove' : actual.openings.length === 0 ? 'add' : 'change',
        title: `firewall (${names})`,
        detail,
        origin,
      },
      steps: [
        {
          ...step,
          // Ports are closed after the services behind them have stopped.
          ...(changed.some(({ lacking, unkept }) => lacking.length + unkept.length > 0) ? {} : { wave: 'clean-up' }),
          title: openings.length === 0 ? `close relais's ports in ${names}` : `allow the cluster's traffic in ${names}`,
          action: { kind: 'run', commands: [...checks, ...commands] },
          backupTargets: firewallBackupTargets,
          risk: 'admin',
        },
      ],
    };
  },
};

const files = [
  ...['/etc/nftables.conf', '/etc/iptables/rules.v4', '/etc/iptables/rules.v6'],
  ...['/etc/ufw/user.rules', '/etc/ufw/user6.rules'],
  ...['/etc/relais/firewall', '/usr/local/lib/relais/firewall', '/etc/systemd/system/relais-firewall.service'],
];

/** Everything that opening a port may change on a node: the active rules, and the files with rules. */
const firewallBackupTargets: readonly BackupTarget[] = [
  ...files.map((path): BackupTarget => ({ kind: 'path', path })),
  { kind: 'folder', path: '/etc/firewalld/zones', keep: 'content' },
  { kind: 'unit', unit: 'relais-firewall.service' },
  { kind: 'firewall' },
];
