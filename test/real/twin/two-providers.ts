/** A server with a mail relay, ACLs and certbot, and a second machine from another provider. */
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, vi } from 'vitest';
import { type adminOf, patiently } from '../admin.ts';

type Admin = ReturnType<typeof adminOf>;

const scriptOf = (name: string): string => readFileSync(path.join(import.meta.dirname, `${name}.sh`), 'utf8');

const providers: Readonly<Record<string, string>> = { web1: 'north', web2: 'south' };

/** Before anything else happens on the hosts. */
export const bootImages = async ({ on }: Admin): Promise<void> => {
  await Promise.all(Object.entries(providers).map(([node, name]) => on(node, scriptOf('provider-image'), name)));
};

/** The relay runs on the host `arbiter`. */
export const addMailAndAcls = async (
  { on }: Admin,
  { web1, arbiter }: Readonly<Record<'web1' | 'arbiter', string>>,
): Promise<void> => {
  await on('arbiter', scriptOf('mail-relay'));
  await on('web1', scriptOf('mail-and-acls'), web1, arbiter);
};

const asSite = `set -e
test -w /var/www/town/cache
test -w /var/www/html
cat /etc/town/points-relais.conf /var/www/town/relais-colis.txt
echo "Subject: $1" | /usr/sbin/sendmail mayor@elsewhere.test`;

/** A restore brings all of /usr/local, where nothing starts by itself. */
const ofProviders = `ls /etc /etc/cron.d /etc/systemd/system /opt /usr/share/doc; cat /etc/rc.local /etc/dhcpcd.conf`;

/** Each node can do what the site does, and has nothing of another one's provider. One of them runs certbot. */
export const expectSiteWithoutMachine = async ({ on, tryOn }: Admin, nodes: readonly string[]): Promise<void> => {
  for (const node of nodes) {
    const subject = `${node} ${randomUUID()}`;
    expect(await on(node, 'runuser -u www-data -- sh -xc "$1" sh "$2"', asSite, subject)).toBe('the bakery\nparcels');
    expect(await on(node, 'getfacl -p /var/www/town/cache')).toContain('default:user:www-data:rwx');
    await vi.waitFor(
      async () => expect(await on('arbiter', 'cat /var/tmp/relayed')).toContain(subject),
      patiently(60_000),
    );
    const foreign = (await tryOn(node, ofProviders)).match(/(north|south).*/g) ?? [];
    expect(
      foreign.filter((name) => !name.startsWith(providers[node] ?? '')),
      node,
    ).toEqual([]);
  }
  const timers = await Promise.all(nodes.map((node) => tryOn(node, 'systemctl is-enabled certbot.timer')));
  expect(
    timers.filter((state) => state === 'enabled'),
    'certbot',
  ).toHaveLength(1);
};
