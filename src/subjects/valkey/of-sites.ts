/** The Valkey of each site's account. It works like that of a stack, and nftables leads the account's localhost:6379 to it. */
import { createHash } from 'node:crypto';
import { secret } from '../../command/secret.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { ownedSites, valkeyOf } from '../../config/site-accounts.ts';
import { stackValkeyPort } from '../compose/replaced-servers.ts';
import { portOf } from './link.ts';
import type { StackValkey } from './own-valkey.ts';

type Cluster = Pick<ClusterConfig, 'services'>;

const hasValkey = ({ services }: Cluster): boolean => services.some(({ valkey }) => valkey !== undefined);

const [firstLinkPort, linkPorts] = [12_000, 8000];

/** Sites with the same account share one. It follows the address of the first. */
export const siteValkeysOf = (config: Cluster): readonly StackValkey[] => {
  const numbers = new Map<string, number>();
  return (hasValkey(config) ? config.services : []).flatMap((service) =>
    ownedSites({ services: [service] }).flatMap((site) => {
      const { user, place } = site;
      if (!site.php || valkeyOf(site) !== 'own' || numbers.has(user)) return [];
      let number = createHash('sha256').update(user).digest().readUInt32BE() % linkPorts;
      while ([...numbers.values()].includes(number)) number = (number + 1) % linkPorts;
      numbers.set(user, number);
      const host = `127.4.${Math.floor(number / 250)}.${1 + (number % 250)}`;
      const ports = { port: stackValkeyPort, linkPort: firstLinkPort + number };
      return { name: `user.${user}`, account: user, host, ...ports, settings: secret(''), service, place };
    }),
  );
};

/** Lines for nft(8) that keep accounts from the servers of others. @param add begins a rule of a chain for new outgoing connections */
export const valkeyRules = (config: Cluster & Pick<ClusterConfig, 'nodes'>, add: string): readonly string[] => {
  if (!hasValkey(config)) return [];
  const sites = ownedSites(config);
  const sharing = new Set(sites.filter((site) => valkeyOf(site) === 'shared').map(({ user }) => user));
  const closed = [...new Set(sites.map(({ user }) => user))].filter((user) => !sharing.has(user));
  if (closed.length === 0) return [];
  const ports = `{ 6379, ${config.nodes.map((node) => portOf(config, node)).join(', ')} }`;
  const accounts = `meta skuid { ${closed.map((user) => `"${user}"`).join(', ')} }`;
  return [
    `# The Valkey of the nodes is closed for: ${closed.join(' ')}`,
    `${add} ${accounts} ip daddr { 127.0.0.1, 127.0.0.2 } tcp dport ${ports} reject with tcp reset`,
    `${add} ${accounts} ip6 daddr ::1 tcp dport 6379 reject with tcp reset`,
    ...siteValkeysOf(config).map(({ account, host }) => {
      const others = ['www-data', ...new Set(sites.map(({ user }) => user))].filter((user) => user !== account);
      return `${add} ip daddr ${host} meta skuid { ${others.map((user) => `"${user}"`).join(', ')} } reject with tcp reset`;
    }),
  ];
};

/** For the unit of a server that relais has left. */
export const plainRedirect = ({ account, host, port }: StackValkey): string => {
  const table = `inet site_valkey_${host.replaceAll('.', '_')}`;
  const rules = [
    ...[`add table ${table}`, `flush table ${table}`],
    `add chain ${table} lead { type nat hook output priority -110 ; }`,
    `add rule ${table} lead meta skuid ${account} ip daddr 127.0.0.1 tcp dport 6379 dnat ip to ${host}:${port}`,
    `add chain ${table} refuse { type filter hook output priority 0 ; }`,
    `add rule ${table} refuse meta skuid ${account} ip6 daddr ::1 tcp dport 6379 reject with tcp reset`,
    `add rule ${table} refuse meta skuid ${account} ip daddr 127.0.0.2 tcp dport 6379 reject with tcp reset`,
    `add rule ${table} refuse ip daddr ${host} ct state new meta skuid != { root, ${account} } reject`,
  ];
  return account === undefined ? '' : `ExecStartPre=+/usr/sbin/nft "${rules.join('; ')}"\n`;
};
