/** Tests from the arbiter whether the name is delegated to the nodes, and whether resolvers can reach them. */
import type { Check, CheckedNode } from '../../checks/check.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import {
  adviseRecords,
  type Delegation,
  type DnsRecord,
  delegationOf,
  dnsRecordsOf,
  isWithin,
  needsAddresses,
  parentOf,
  printRecords,
  siteNamesOf,
} from '../../config/dns-records.ts';
import { serviceWithDoor, tunnelInterface } from '../../config/door.ts';
import { type Diagnostic, note, type Place, warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { parseIp, sameIp } from '../../net/ip.ts';
import { type AskDns, type DnsAnswer, dnsAskerOn } from './ask-dns.ts';
import { domainsAbove, findOtherRecords } from './other-records.ts';

export const dnsRecords: Check = {
  id: 'dns-records',
  title: 'the name is delegated to the nodes, and port 53 is open',
  isFor: (config) => delegationOf(config) !== undefined,
  run: async ({ config, nodes, arbiter, arbiterAway, options }) => {
    const delegation = delegationOf(config);
    // An apply does not depend on the DNS.
    if (delegation === undefined || arbiterAway === undefined) return [];
    const place = placeOf(config);
    if (arbiter === undefined) return [untested(delegation, place, 'relais does not reach the arbiter')];
    const ask = dnsAskerOn(arbiter, options);
    const open = nodes.filter(isOpenedHere).map(({ node }) => node.name);
    return (await Promise.all([judgeRecords(delegation, place, ask), judgePorts(delegation, open, place, ask)])).flat();
  },
};

const placeOf = (config: ClusterConfig): Place => (serviceWithDoor(config)?.address ?? config).place;

/** Before the first apply, its own firewall may be closed. */
const isOpenedHere = ({ facts }: CheckedNode): boolean =>
  facts.firewall.kind === 'none' || facts.links.some(({ name }) => name === tunnelInterface);

const untested = (delegation: Delegation, place: Place, why: string): Diagnostic =>
  note('check/dns-not-tested', {
    place,
    message: `The DNS records for ${delegation.name} were not tested, because ${why}.`,
    remedy: adviseRecords(delegation),
  });

/** Asks the servers of the parent zone. A resolver would show old records, and the nodes' own NS records in place of the delegation. */
export const judgeRecords = async (written: Delegation, place: Place, ask: AskDns): Promise<readonly Diagnostic[]> => {
  const parent = await findParentServer(written.name, ask);
  if (parent === undefined)
    return [untested(written, place, `the arbiter finds no name server of ${parentOf(written.name)}`)];
  const serverFor = (name: string): string => (isWithin(name, parent.zone) ? parent.address : 'resolver');
  const others = await findOtherRecords(written, serverFor, ask);
  const delegation = { ...written, others };
  const wanted = dnsRecordsOf(delegation);
  const names = [...new Set([...wanted.map(({ name }) => name), ...others.mailServers])];
  const questions = names.flatMap((name) => {
    // The parent's server only refers to a zone below it.
    const isBelow = others.zones.some((zone) => isWithin(name, zone) && !isWithin(parent.zone, zone));
    const server = isBelow ? 'resolver' : serverFor(name);
    const types = name === delegation.name ? (['NS'] as const) : (['CNAME', 'A', 'AAAA'] as const);
    return types.map((type) => ({ server, name, type }));
  });
  const answers = await ask(questions);
  const found = names.map((name) => {
    const own = answers.filter((_, at) => questions[at]?.name === name);
    const records = own
      .flatMap(recordsIn)
      .filter((each) => each.name === name && (each.type === 'NS') === (name === delegation.name));
    const isAnswered =
      own.every(({ kind }) => kind === 'records') && !others.unknown.some((each) => isWithin(name, each));
    // A resolver fails on a CNAME's target as long as the nodes do not answer.
    const isKnown = isAnswered || records.some(({ type }) => type === 'CNAME');
    return { name, records, isKnown };
  });
  const unknown = found.filter(({ isKnown }) => !isKnown).map(({ name }) => name);
  const ofMail = found.filter(({ name }) => others.mailServers.includes(name));
  const wrong = found.filter(
    (each) => each.isKnown && !ofMail.includes(each) && !isRight(each.name, each.records, wanted, delegation),
  );
  const surplus = wrong.flatMap(({ records }) => records).filter((each) => !wanted.some((one) => isSame(one, each)));
  const toDelete = [...new Set(printRecords(surplus))].map((line) => `  ${visible(line)}`);
  const toEnter = wanted.filter((record) => wrong.some(({ name }) => name === record.name));
  return [
    ...(unknown.length === 0 ? [] : [untested(written, place, `the arbiter gets no answer for ${unknown[0]}`)]),
    ...ofMail
      .filter(({ records }) => records.some(({ type }) => type === 'CNAME'))
      .map(({ name }) => mailAtAlias(name, place)),
    ...(wrong.length === 0
      ? []
      : [
          warning('check/dns-records', {
            place,
            message: `The DNS does not point to both nodes yet: ${wrong.map(({ name }) => name).join(', ')}.`,
            remedy: [
              adviseRecords(delegation, { records: toEnter }),
              ...(surplus.length ? ['Delete:', ...toDelete] : []),
            ].join('\n'),
          }),
        ]),
  ];
};

const mailAtAlias = (name: string, place: Place): Diagnostic =>
  warning('check/dns-mail', {
    place,
    message: `An MX record names ${name}, which is a CNAME. Mail may be refused, or arrive on another machine after a move.`,
    remedy: `At your DNS host, replace the CNAME of ${name} by an A record with the address of your mail server.`,
  });

const recordsIn = (answer: DnsAnswer | undefined): readonly DnsRecord[] =>
  answer?.kind === 'records' ? answer.records : [];

const isSame = (one: DnsRecord, other: DnsRecord): boolean =>
  one.name === other.name && one.type === other.type && (one.value === other.value || sameIp(one.value, other.value));

const isRight = (
  name: string,
  found: readonly DnsRecord[],
  wanted: readonly DnsRecord[],
  delegation: Delegation,
): boolean => {
  const own = wanted.filter((each) => each.name === name);
  const isWanted = (record: DnsRecord): boolean => own.some((each) => isSame(each, record));
  if (!siteNamesOf(delegation).includes(name) || name === delegation.name || !needsAddresses(name, delegation))
    return found.every(isWanted) && own.every((each) => found.some((record) => isSame(each, record)));
  // An ALIAS record shows the address of one node.
  return found.length > 0 && found.every(isWanted);
};

const findParentServer = async (
  name: string,
  ask: AskDns,
): Promise<{ readonly zone: string; readonly address: string } | undefined> => {
  const zones = domainsAbove(name);
  const listed = (await ask(zones.map((zone) => ({ server: 'resolver', name: zone, type: 'NS' })))).flatMap(recordsIn);
  const zone = zones.find((each) => listed.some((record) => record.type === 'NS' && record.name === each));
  const servers = listed.filter((each) => each.type === 'NS' && each.name === zone && /^[\w.-]+$/.test(each.value));
  const answers = await ask(servers.slice(0, 3).map(({ value }) => ({ server: 'resolver', name: value, type: 'A' })));
  const address = answers.flatMap(recordsIn).find(({ type, value }) => type === 'A' && parseIp(value))?.value;
  return zone === undefined || address === undefined ? undefined : { zone, address };
};

/** A refusal shows, too, that the packet has arrived. @param open names of the nodes whose own firewall lets it in */
export const judgePorts = async (
  { name, nodes }: Delegation,
  open: readonly string[],
  place: Place,
  ask: AskDns,
): Promise<readonly Diagnostic[]> => {
  const doors = nodes.flatMap(({ node, addresses }) =>
    open.includes(node) ? addresses.map((address) => ({ node, address })) : [],
  );
  const protocols = ['udp', 'tcp'] as const;
  const answers = await ask(
    doors.flatMap(({ address }) => protocols.map((protocol) => ({ server: address, name, type: 'NS', protocol }))),
  );
  return doors.flatMap(({ node, address }, at) => {
    if (answers[2 * at]?.kind === 'no-route')
      return note('check/dns-not-tested', {
        ...{ host: node, place },
        message: `Port 53 of ${node} was not tested at ${address}, because the arbiter has no route there.`,
        remedy: `Type on a machine that has one: dig @${address} ${name} && dig +tcp @${address} ${name}`,
      });
    const silent = protocols.filter((_, each) => answers[2 * at + each]?.kind === 'silent');
    if (silent.length === 0) return [];
    return warning('check/dns-port', {
      ...{ host: node, place },
      message: `The arbiter gets no answer from port 53 of ${node} (${address}) by ${silent.join(' and ').toUpperCase()}, so resolvers may get none.`,
      remedy: 'Let port 53 in at the provider’s firewall, by UDP and TCP. If it is open there: relais status',
    });
  });
};
