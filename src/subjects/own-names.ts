/** "Relais" is a common French word. So a name that begins with it may be an admin's own, such as relais-colis.service. */

/** What follows `relais-` in the names of units, drop-ins and settings of web servers, in this version or an earlier one. */
const words =
  `accept acme answers backup behind beside cache certificates conntrack current database door drill due etcd files firewall garbd gate hand-over job jobs
lease long-names mail-certificate metrics migrate move name notify offsite outage owners packages ports priority programs rehearsal rejoin release restore rollback serving
sessions setup sizes ssh stack sync tunnel updates valkey visitors volume`.split(/\s+/);

/** The start of such a name. Perl, Python and `grep -E` read it the same way. */
export const ownNamePattern = `relais(-(${words.join('|')})[-.@]|[.]conf$|--unknown~)`;

/** Matches a name without its folder. */
export const ownName = new RegExp(`^${ownNamePattern}`);
