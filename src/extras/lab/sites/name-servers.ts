/**
 * The DNS of a lab with sites, on its client: NSD has the admin's zones with the records that `relais check` asks for, and Unbound is the resolver
 * of all hosts. Only other names, such as those of Debian's mirrors, go to this machine's resolver.
 */
import {
  type Delegation,
  dnsRecordsOf,
  isBareDomain,
  isWithin,
  parentOf,
  printRecords,
} from '../../../config/dns-records.ts';
import { doorOfNode } from '../../../config/door.ts';
import type { Report } from '../../../progress/progress.ts';
import { runStep } from '../../../progress/run-step.ts';
import { type Lab, LabError } from '../lab.ts';
import { runOn } from '../log-in.ts';
import { nameServersHere } from '../make-host.ts';

const install = `set -e
export DEBIAN_FRONTEND=noninteractive
if [ ! -x /usr/sbin/unbound ] || [ ! -x /usr/sbin/nsd ]; then
  systemctl --quiet mask --runtime nsd unbound
  apt-get -qq update
  apt-get -qq install --no-install-recommends nsd unbound >/dev/null
  systemctl --quiet unmask --runtime nsd unbound
fi
resolver=$1
shift
while [ $# -gt 0 ]; do printf %s "$2" >"$1"; shift 2; done
systemctl --quiet enable nsd unbound
systemctl restart nsd unbound
echo "nameserver $resolver" >/etc/resolv.conf
sync`;

/** @throws LabError lab/tool-failed */
export const ensureNameServers = async (lab: Lab, report: Report): Promise<void> => {
  const delegation = lab.sites?.delegation;
  if (delegation === undefined) return;
  const files = nameServerFiles(lab, delegationIn(lab, delegation), await nameServersHere());
  const title = `Delegate ${delegation.name} to the nodes`;
  await runStep(report, { id: 'lab/names', host: lab.client.name, title }, async () => {
    const words = ['sh', '-c', install, 'relais', lab.client.address, ...Object.entries(files).flat()];
    const { exitCode, stderr } = await runOn(lab, lab.client.name, words, { timeoutMs: 600_000 });
    if (exitCode === 0) return;
    throw new LabError('lab/tool-failed', {
      message: `The name servers on ${lab.client.name} do not start.`,
      remedy: 'See the reason below. To try again: relais lab up',
      detail: stderr.trim().slice(-2000),
    });
  });
};

/** The lab may have chosen the nodes' addresses. */
const delegationIn = ({ hosts }: Lab, { nodes, ...rest }: Delegation): Delegation => ({
  ...rest,
  nodes: nodes.map((door) => {
    const address = hosts.find(({ name }) => name === door.node)?.address ?? '';
    return door.addresses.length > 0 ? door : doorOfNode({ name: door.node, address });
  }),
});

/** Returns the texts by their paths. @param outside this machine's resolvers */
const nameServerFiles = (
  { client }: Pick<Lab, 'client'>,
  delegation: Delegation,
  outside: readonly string[],
): Readonly<Record<string, string>> => {
  const parent = client.links[0]?.addresses[1]?.split('/')[0];
  const records = dnsRecordsOf(delegation);
  const all = new Set(
    records.map(({ name }) => (isBareDomain(name, parentOf(delegation.name)) ? name : parentOf(name))),
  );
  const zones = [...all].filter((zone) => ![...all].some((other) => other !== zone && isWithin(zone, other)));
  const zoneText = (zone: string): string =>
    [
      '$TTL 300',
      `${zone}. SOA lab-ns.${zone}. hostmaster.${zone}. 1 3600 600 604800 60`,
      `${zone}. NS lab-ns.${zone}.`,
      `lab-ns.${zone}. A ${parent}`,
      ...printRecords(records.filter(({ name }) => isWithin(name, zone))),
      '',
    ].join('\n');
  const each = (text: (zone: string) => string): string => zones.map(text).join('');
  return {
    ...Object.fromEntries(zones.map((zone) => [`/etc/nsd/${zone}.zone`, zoneText(zone)])),
    '/etc/nsd/nsd.conf': `server:
  ip-address: ${parent}
${each((zone) => `zone:\n  name: ${zone}\n  zonefile: /etc/nsd/${zone}.zone\n`)}`,
    '/etc/unbound/unbound.conf': `server:
  interface: ${client.address}
  outgoing-interface: ${client.address}
  access-control: 0.0.0.0/0 allow
  do-ip6: no
  module-config: iterator
${each((zone) => `  local-zone: ${zone} transparent\n`)}${each((zone) => `stub-zone:\n  name: ${zone}\n  stub-addr: ${parent}\n`)}forward-zone:
  name: .
${outside.map((ip) => `  forward-addr: ${ip}\n`).join('')}`,
  };
};
