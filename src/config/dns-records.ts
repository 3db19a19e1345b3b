/** The records that the admin enters once at the DNS host, to delegate a name to the nodes. */
import type { ClusterConfig, DoorOfNode } from './cluster-config.ts';
import { isIpv6, serviceWithDoor } from './door.ts';

export interface DnsRecord {
  /** In lower case, without the last dot. */
  readonly name: string;
  readonly type: 'A' | 'AAAA' | 'NS' | 'CNAME' | 'MX';
  readonly value: string;
}

export interface Delegation {
  readonly name: string;
  readonly nodes: readonly DoorOfNode[];
  /** The names of the sites, with their aliases. */
  readonly sites: readonly string[];
  /** Absent if the DNS was not asked. Then they are guessed from the names. */
  readonly others?: OtherRecords;
}

/** Names of sites that can't be a CNAME: it allows no other record, and no MX may name it (RFC 2181, 10.1 and 10.3). */
export interface OtherRecords {
  /** They have NS records. */
  readonly zones: readonly string[];
  /** They have MX records. */
  readonly mailDomains: readonly string[];
  /** An MX record names them. They keep their address, because mail must not follow the site. */
  readonly mailServers: readonly string[];
}

export const delegationOf = (config: Pick<ClusterConfig, 'services'>): Delegation | undefined => {
  const service = serviceWithDoor(config);
  if (service?.door.name === undefined) return undefined;
  const sites = (service.server?.sites ?? []).flatMap(({ serverName, aliases }) => [serverName, ...aliases]);
  return { name: service.door.name, nodes: service.door.nodes, sites };
};

export const parentOf = (name: string): string => name.slice(name.indexOf('.') + 1);

export const isWithin = (name: string, zone: string): boolean => `.${name}`.endsWith(`.${zone}`);

/** `at-web1.example.org`: outside of the delegated zone, so that it needs no glue, and unlike any name that the admin has. */
export const nameServerOf = (name: string, node: string): string => {
  const label = `${name.split('.')[0]}-${node.toLowerCase().replaceAll(/[^a-z\d]+/g, '-')}`;
  return `${label.slice(0, 63).replace(/-+$/, '')}.${parentOf(name)}`;
};

export const addressRecords = (name: string, addresses: readonly string[]): readonly DnsRecord[] =>
  addresses.map((value) => ({ name, type: isIpv6(value) ? 'AAAA' : 'A', value }));

/** A zone's own name can't be a CNAME (RFC 1034, 3.6.2). */
export const isBareDomain = (site: string, name: string): boolean =>
  site.split('.').length <= 2 || sharedSuffix.test(parentOf(site)) || isWithin(name, site);

/** Second levels under which countries register domains (publicsuffix.org). */
export const sharedSuffix =
  /^(ac|asso|co|com|edu|gob|gouv|gov|govt|gv|id|ltd|me|mil|ne|net|nom|or|org|plc|sch)\.[a-z]{2}$/;

export const needsAddresses = (site: string, { name, others }: Delegation): boolean =>
  isBareDomain(site, name) || [...(others?.zones ?? []), ...(others?.mailDomains ?? [])].includes(site);

const mailServersOf = ({ name, sites, others }: Delegation): readonly string[] =>
  others?.mailServers ??
  siteNamesOf({ sites }).filter(
    (site) => /^(mail|smtp|mx)\d*\./.test(site) && !isBareDomain(site, name) && !isWithin(site, name),
  );

export const siteNamesOf = ({ sites }: Pick<Delegation, 'sites'>): readonly string[] => [
  ...new Set(sites.map((site) => site.toLowerCase())),
];

export const dnsRecordsOf = (delegation: Delegation): readonly DnsRecord[] => {
  const { name, nodes, sites } = delegation;
  const mailServers = mailServersOf(delegation);
  return [
    ...nodes.flatMap(({ node, addresses }) => addressRecords(nameServerOf(name, node), addresses)),
    ...nodes.map(({ node }): DnsRecord => ({ name, type: 'NS', value: nameServerOf(name, node) })),
    ...siteNamesOf({ sites })
      .filter((site) => !isWithin(site, name) && !mailServers.includes(site))
      .flatMap((site): readonly DnsRecord[] =>
        needsAddresses(site, delegation)
          ? nodes.flatMap(({ addresses }) => addressRecords(site, addresses))
          : [{ name: site, type: 'CNAME', value: name }],
      ),
  ];
};

/** Returns lines of a zone file (RFC 1035, 5.1). */
export const printRecords = (records: readonly DnsRecord[]): readonly string[] => {
  const width = Math.max(0, ...records.map(({ name }) => name.length + 1));
  return records.map(
    ({ name, type, value }) =>
      `${`${name}.`.padEnd(width)}  ${type.padEnd(5)}  ${value}${type === 'NS' || type === 'CNAME' ? '.' : ''}`,
  );
};

/** Returns what to enter, for people. @param records default: all */
export const adviseRecords = (
  delegation: Delegation,
  { records = dnsRecordsOf(delegation), isApplied = false } = {},
): string => {
  const bare = siteNamesOf(delegation).filter(
    (site) => needsAddresses(site, delegation) && records.some(({ name }) => name === site),
  );
  return [
    `Enter at your DNS host, in place of other addresses of these names${isApplied ? '' : ', but not before the first apply'}:`,
    ...printRecords(records).map((line) => `  ${line}`),
    ...bare.map(
      (site) =>
        `While a node is down, half of the visitors of ${site} wait. If your DNS host has ALIAS records, use one to ${delegation.name} instead.`,
    ),
    ...(delegation.others === undefined ? mailServersOf(delegation) : []).map(
      (site) => `${site} keeps its address if it receives mail. Otherwise relais check prints its record.`,
    ),
  ].join('\n');
};
