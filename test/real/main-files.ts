/**
 * What `npm run test:hosts` runs in half an hour on two processors: the proofs that no entry is lost, that one node
 * has the address, and that a bad apply is undone; and all files that need no cluster. The others run when a word names
 * them, and with RELAIS_TESTS=all. Ends of paths without `.real.test.ts`, the longest first.
 */
export const mainFiles: readonly string[] = [
  ...['real/running-cluster', 'postgresql/postgresql', 'real/fencing', 'mariadb/mariadb', 'real/arbiter-and-notify'],
  ...['offsite/offsite', 'backups/everything', 'real/put-back', 'real/health', 'real/uploads', 'real/upgrade-relais'],
  ...['real/sites', 'firewall/firewall', 'lab/lab', 'hosts/ssh', 'checks/preflight', 'real/killed-scripts'],
  ...['address/moving-address', 'address/hold-visitors', 'probe/arp-watch', 'probe/prober'],
  ...['corosync/agrees-with-corosync', 'schema/agrees-with-xmllint', 'engines/engines', 'lab/pass-firewall'],
  ...['lab/clean-labs', 'actions/page-asker', 'hosts/ask-page', 'hosts/local'],
];
