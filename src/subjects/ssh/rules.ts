/** Leads port 22 of a service address to its own sshd. */
import { addressesOf, type ClusterConfig, type ServiceConfig } from '../../config/cluster-config.ts';
import { isIpv6 } from '../../config/door.ts';

/** The node's sshd listens on all addresses, so no other socket can have port 22 at one of them. */
export const innerPort = 21_922;

export const servicesWithSsh = ({ services }: Pick<ClusterConfig, 'services'>): readonly ServiceConfig[] =>
  services.filter(({ ssh }) => ssh !== undefined);

/**
 * Lines for nft(8). The port changes after every firewall, and back before them and before conntrack. So the admin's rules for port 22 hold, as do those
 * of fail2ban, which a NAT would bypass.
 */
export const sshRules = (config: ClusterConfig, table: string): readonly string[] => {
  const ips = servicesWithSsh(config).flatMap(addressesOf);
  if (ips.length === 0) return [];
  return [
    `add chain ${table} ssh_in { type filter hook input priority 400; }`,
    `add chain ${table} ssh_out { type filter hook output priority -450; }`,
    `add rule ${table} ssh_in tcp dport ${innerPort} drop`,
    ...ips.flatMap(({ ip }) => [
      `add rule ${table} ssh_in ${isIpv6(ip) ? 'ip6' : 'ip'} daddr ${ip} tcp dport 22 tcp dport set ${innerPort}`,
      `add rule ${table} ssh_out ${isIpv6(ip) ? 'ip6' : 'ip'} saddr ${ip} tcp sport ${innerPort} tcp sport set 22`,
    ]),
  ];
};
