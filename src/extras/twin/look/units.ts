/** systemd units that people added, and changes to those of packages. */
import { programText } from '../../../command/program-text.ts';
import { lookBy } from './rows.ts';
import { hideSecrets } from './secrets.ts';

export interface AddedUnit {
  /** Such as `shop.service`. */
  readonly name: string;
  readonly file: string;
  readonly isRunning: boolean;
  readonly isEnabled: boolean;
  /** Each machine has its own addresses, routes and firewall. */
  readonly configuresNetwork: boolean;
  /** Its User=; '' is root. */
  readonly user: string;
  /** Its WorkingDirectory=. */
  readonly folder: string;
  /** Its StateDirectory= and ReadWritePaths=, if it has any. */
  readonly writes?: readonly string[];
  /** The last ExecStart=, without passwords. */
  readonly command: string;
  readonly environmentFiles: readonly string[];
  /** For timers: OnCalendar= and the like. */
  readonly when: readonly string[];
  /** For timers: the service that they start. */
  readonly starts?: string;
}

interface Units {
  readonly added: readonly AddedUnit[];
  /** Files that change units of packages. */
  readonly dropIns: readonly string[];
}

/** It is ordered before the network, or runs a program that changes it. Programs that only need the network have After= and Wants=. */
const ofNetwork = new RegExp(
  [
    '^[ \\t]*(?:Before|WantedBy|RequiredBy)[ \\t]*=.*\\bnetwork(?:-pre|-online)?\\.target\\b',
    `^[ \\t]*Exec\\w+[ \\t]*=(?:.*[\\s/;&|'"])?(?:ip|ifconfig|ifup|ifdown|nft|ip6?tables(?:-restore)?|tc|ethtool|brctl|wg|wg-quick|networkctl|nmcli|netplan)(?=[\\s'"]|$)`,
  ].join('|'),
  'm',
);

/** `relais backup start` makes these. An apply gives each node its own. */
const ofBackups = /^relais-(offsite|backup)\b/;

export const units = lookBy('units', programText(import.meta.url, './units.pl'), (rows): Units => {
  const states = new Map(rows('state', 3).map(([name = '', active, enabled]) => [name, { active, enabled }]));
  return {
    added: rows('unit', 3)
      .filter(([name = '']) => !ofBackups.test(name))
      .map(([name = '', file = '', text = '']) => {
        const all = (key: string): readonly string[] =>
          [...text.matchAll(new RegExp(`^[ \\t]*${key}[ \\t]*=[ \\t]*(.*?)[ \\t]*$`, 'gm'))].map(
            ([, value = '']) => value,
          );
        const state = states.get(name);
        const words = (key: string): readonly string[] => all(key).flatMap((each) => each.match(/[^\s"]+/g) ?? []);
        const writes = [
          ...words('StateDirectory').map((each) => `/var/lib/${each.split(':')[0]}`),
          ...words('ReadWritePaths').map((each) => each.replace(/^[-+]+/, '')),
        ];
        return {
          ...{ name, file },
          isRunning: state?.active === 'active',
          isEnabled: state?.enabled === 'enabled',
          configuresNetwork: ofNetwork.test(text),
          user: all('User').at(-1) ?? '',
          folder: all('WorkingDirectory').at(-1) ?? '',
          ...(writes.length > 0 && { writes }),
          command: hideSecrets(all('ExecStart').at(-1) ?? ''),
          environmentFiles: all('EnvironmentFile').map((each) => each.replace(/^-/, '')),
          when: all('On\\w+'),
          ...(name.endsWith('.timer') && { starts: all('Unit').at(-1) ?? name.replace(/timer$/, 'service') }),
        };
      }),
    dropIns: rows('drop-in', 1).map(([file = '']) => file),
  };
});
