/** Users and groups, and mail. */

import { script } from '../../../command/command.ts';
import { programText } from '../../../command/program-text.ts';
import { accountComment } from '../../../config/site-names.ts';
import { defineFact } from '../../../facts/fact.ts';
import { lookBy, numberOf, readRows } from './rows.ts';

export interface User {
  readonly name: string;
  readonly id: number;
  readonly groupId: number;
  readonly home: string;
  /** The mode of its home, such as `0755`; `0000` where that is missing. */
  readonly homeMode: string;
  readonly shell: string;
  /** How somebody can log in. */
  readonly login: 'key' | 'password' | 'none';
  /** The `user:` of a site. */
  readonly isOfSite?: true;
}

interface Accounts {
  readonly users: readonly User[];
  readonly groups: readonly { readonly name: string; readonly id: number; readonly members: readonly string[] }[];
}

export const accounts = lookBy('accounts', programText(import.meta.url, './accounts.pl'), (rows): Accounts => {
  return {
    users: rows('user', 8).map(
      ([name = '', id = '', group = '', home = '', shell = '', login, homeMode = '', comment]) => ({
        ...{ name, id: numberOf(id), groupId: numberOf(group), home, homeMode, shell },
        login: login === 'key' || login === 'password' ? login : 'none',
        ...(comment === accountComment && { isOfSite: true }),
      }),
    ),
    groups: rows('group', 3).map(([name = '', id = '', members = '']) => {
      return { name, id: numberOf(id), members: members.split(' ').filter((each) => each !== '') };
    }),
  };
});

interface Logins {
  /** Programs that listen as root, and work as the account that logs in. */
  readonly servers: readonly { readonly name: string; readonly package: string }[];
  /** The packages of the other programs of root that have clients on other machines. */
  readonly listeners: readonly string[];
  /** The folders directly in /var/lib that packages brought. */
  readonly packaged: readonly string[];
}

/** They only link to PAM, or are for the admins of one machine. */
const ofMachine = /^(sshd|systemd|apache2|nginx)/;

/** Their state is the identity of one machine, or its measurements. */
const agents =
  /^(tailscale|zerotier|netbird|openvpn|strongswan|bacula|bareos|urbackup|munin|zabbix|nagios|icinga|monit|check-mk|netdata|puppet|salt|webmin|cockpit|corosync|pacemaker|pcs|nfs|rpcbind)/;

export const logins = defineFact<Logins>({
  name: 'logins',
  ask: script(programText(import.meta.url, './logins.sh')),
  read: ({ stdout }) => {
    const rows = readRows(stdout);
    return {
      servers: rows('server', 2).flatMap(([name = '', of = '']) => (ofMachine.test(name) ? [] : { name, package: of })),
      listeners: rows('listener', 1).flatMap(([name = '']) => (ofMachine.test(name) || agents.test(name) ? [] : name)),
      packaged: rows('packaged', 1).map(([path = '']) => path),
    };
  },
});

interface Mail {
  readonly servers: readonly { readonly name: string; readonly isRunning: boolean }[];
  readonly settings: readonly { readonly name: string; readonly value: string }[];
  readonly mailboxes: readonly { readonly file: string; readonly bytes: number }[];
}

export const mail = lookBy('mail', programText(import.meta.url, './mail.pl'), (rows): Mail => {
  return {
    servers: rows('server', 2).map(([name = '', state]) => ({ name, isRunning: state === 'active' })),
    settings: rows('setting', 2).map(([name = '', value = '']) => ({ name, value })),
    mailboxes: rows('mailbox', 2).map(([file = '', bytes = '']) => ({ file, bytes: numberOf(bytes) })),
  };
});

/** The first file with settings that only www-data may read, as `relais check` finds it: running-sites.sh. */
export const sharedSettings = defineFact<string | undefined>({
  name: 'shared-settings',
  ask: script(
    `find /etc /opt /srv /var/www -maxdepth 5 '(' -path /etc/apache2 -o -path /etc/nginx ')' -prune -o \\
  -type f -group www-data ! -perm -004 '(' -path '/etc/*' -o ! -user www-data ')' -print -quit 2>/dev/null; true`,
  ),
  read: ({ stdout }) => stdout.split('\n')[0] || undefined,
});
