/** Limits the cluster's own authority to the names and networks of its sites. */
import { addressesOf, type ClusterConfig, type ServiceAddress } from '../../config/cluster-config.ts';
import { isWithin, sharedSuffix } from '../../config/dns-records.ts';
import { isWildcard } from '../../config/site-names.ts';
import { maskOf, parseSubnet, printIp } from '../../net/ip.ts';

/**
 * The names that the cluster's own authority may sign for, in the syntax of openssl(1). Browsers trust it only for these. They are the domains of the
 * sites and the networks of the addresses, so that a new site in them needs no new trust.
 */
export const permittedNames = ({ services }: ClusterConfig): string => {
  const own = services.filter(({ tls }) => tls?.issuer === 'own');
  const names = own
    .flatMap(({ server }) => server?.sites ?? [])
    .flatMap(({ serverName, aliases }) => [serverName, ...aliases]);
  const ofNames = names.filter((name) => !isWildcard(name)).map(domainAround);
  // Each change of the list needs new trust, so a wildcard adds its domain only if that is missing.
  const ofWildcards = names.map(domainAround).filter((domain) => !ofNames.some((each) => isWithin(domain, each)));
  const domains = [...new Set([...ofNames, ...ofWildcards])].toSorted();
  const networks = [...new Set(own.flatMap(addressesOf).map(networkOf))].toSorted();
  return [...domains.map((domain) => `permitted;DNS:${domain}`), ...networks.map((ip) => `permitted;IP:${ip}`)].join(
    ',',
  );
};

/** `192.0.2.0/255.255.255.0` */
const networkOf = ({ ip, prefix }: ServiceAddress): string => {
  const network = parseSubnet(`${ip}/${prefix}`);
  return network === undefined ? ip : `${printIp(network.base)}/${printIp(maskOf(network))}`;
};

/** `www.example.org` → `example.org`, but never a public suffix such as co.uk. */
const domainAround = (name: string): string => {
  const labels = name.toLowerCase().split('.');
  const rest = labels.slice(1);
  return rest.length < 2 || (rest.length === 2 && sharedSuffix.test(rest.join('.')))
    ? name.toLowerCase()
    : rest.join('.');
};
