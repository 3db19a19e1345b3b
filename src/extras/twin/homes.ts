/**
 * A server such as Dovecot, Samba or vsftpd logs people in, and writes their files as them. Between sessions, nothing shows where, and somebody may not
 * have begun yet. So all that belongs to these people is replicated.
 */
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { printableLine } from '../../hosts/printable.ts';
import type { User } from './look/accounts.ts';
import type { DataFolder } from './look/data.ts';
import type { RunningServer } from './server.ts';

export const mailSpool = '/var/mail';

export const hasLogins = ({ logins }: RunningServer): boolean => logins.servers.length > 0;

export const isHome = (path: string): boolean => /^\/home\/[^/]+$/.test(path);

/** @param own folders that each machine has for itself */
export const foldersOfPeople = (server: RunningServer, own: readonly string[]): readonly DataFolder[] => {
  if (!hasLogins(server)) return [];
  const { folders } = server.folders;
  const ofHomes = server.accounts.users.flatMap((user) => {
    const home = folders.find(({ path, owner }) => path === user.home && owner === user.name && isHome(path));
    if (home === undefined) return [];
    const inner = folders.filter(({ path }) => path.startsWith(`${home.path}/`));
    const hasOwn = ({ path }: DataFolder): boolean => own.some((each) => `${each}/`.startsWith(`${path}/`));
    if (isAdmin(user, server) || hasOwn(home)) return inner.filter((each) => !hasOwn(each));
    const total = (key: 'files' | 'bytes'): number => inner.reduce((sum, each) => sum + each[key], home[key]);
    return { ...home, files: total('files'), bytes: total('bytes') };
  });
  return [...ofHomes, ...folders.filter(({ path }) => path === mailSpool)];
};

/** relais may log in as this account. Its keys must not depend on a volume, and a move kills the shells that use one. */
export const isAdmin = ({ name, login }: User, { accounts }: RunningServer): boolean =>
  login === 'key' || accounts.groups.some((group) => group.name === 'sudo' && group.members.includes(name));

/** A takeover renumbers only the owner of a whole folder. So a mailbox would belong to somebody else. */
export const whyOtherOwners = (first: RunningServer, second: RunningServer): Diagnostic | undefined => {
  if (!hasLogins(first) || first.folders.folders.every(({ path }) => path !== mailSpool)) return undefined;
  const hasMail = ({ name, login }: User): boolean =>
    login === 'password' || first.mail.mailboxes.some(({ file }) => file === `${mailSpool}/${name}`);
  const clashing = first.accounts.users.filter(
    (user) =>
      user.id >= 1000 &&
      hasMail(user) &&
      second.accounts.users.some(({ name, id }) => (name === user.name) !== (id === user.id)),
  );
  if (clashing.length === 0) return undefined;
  const ids = [first, second].flatMap(({ accounts }) => accounts.users.map(({ id }) => id));
  const free = Math.max(...ids.filter((id) => id < 60_000)) + 1;
  const [host, other] = [printableLine(first.machine.name), printableLine(second.machine.name)];
  const commands = clashing.map(({ name }, at) => `usermod -u ${free + at} ${printableLine(name)}`);
  return fault('twin/mailbox-owner', {
    host,
    message: `${other} has other numbers for ${printableLine(clashing.map(({ name }) => name).join(', '))}, or has given theirs away. After a failover, their mail in ${mailSpool} would have the wrong owner.`,
    remedy: `While they are logged out, type on each machine that has the account: ${commands.join('; ')}\nThen run the same command again.`,
  });
};
