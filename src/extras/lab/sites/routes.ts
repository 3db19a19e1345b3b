/**
 * A lab for nodes without a common network: each network is a site, and this machine is the internet between them. It delays and loses their
 * packets, cuts single links, and translates the address of a host behind NAT.
 */
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { programText } from '../../../command/program-text.ts';
import { parseSubnet, printIp, type Subnet } from '../../../net/ip.ts';
import { type BackgroundProgram, endProgram, isRunning, startProgram } from '../background-program.ts';
import { type Lab, type LabDistance, LabError, type LabHost } from '../lab.ts';
import { labFolder, writeLab } from '../lab-folder.ts';
import { aliasOf, delayDeviceName, tableName } from '../lab-names.ts';
import { askTool, runTool } from '../tool.ts';

/** Adds to the lab's networks what makes them sites. It can be run again. */
export const layRoutes = async (lab: Lab): Promise<void> => {
  if (lab.sites === undefined) return;
  const device = delayDeviceName(lab.name);
  if ((await askTool(['ip', 'link', 'show', 'dev', device])).exitCode !== 0)
    await runTool(['ip', 'tuntap', 'add', 'dev', device, 'mode', 'tun']);
  // Packets come out of the device with the senders that they had.
  const settings = ['forwarding=1', 'rp_filter=2'].map((each) => `net.ipv4.conf.${device}.${each}`);
  await runTool(['sysctl', '-q', ...settings]);
  await runTool(['ip', 'link', 'set', 'dev', device, 'alias', aliasOf(lab.name, 'delay'), 'txqueuelen', '5000', 'up']);
  if (!(await isRunning(delayOf(lab.name)))) await startDelay(lab.name, lab.sites.distance);
  const table = String(routingTableOf(device));
  await removeRouteRules(lab.networks.map(({ bridge }) => bridge));
  const lines = [
    ...lab.networks.flatMap(({ subnet, bridge }) => [
      `route replace ${subnet} dev ${device} table ${table}`,
      `rule add iif ${bridge} lookup ${table}`,
    ]),
    ...lab.hosts.flatMap((host) => [
      ...(isBehindNat(host) ? [`route replace ${host.address}/32 via ${ownAddressOf(host)}`] : []),
      ...(host.ipv6 === undefined
        ? []
        : [`address replace ${ipv6GatewayOf(host.ipv6)}/64 dev ${host.links[0]?.bridge} nodad`]),
    ]),
  ];
  await runTool(['ip', '-batch', '-'], { stdin: lines.join('\n') });
  await runTool(['nft', '-f', '-'], { stdin: siteRules(lab) });
};

const routingTableOf = (device: string): number => 0x10000000 + Number.parseInt(device.slice(3, 10), 16);

/** They would outlast their bridges. */
export const removeRouteRules = async (bridges: readonly string[]): Promise<void> => {
  for (const bridge of bridges) await askTool(['ip', 'rule', 'delete', 'iif', bridge]);
};

const ownAddressOf = ({ links }: LabHost): string => links[0]?.addresses[0]?.split('/')[0] ?? '';

const isBehindNat = (host: LabHost): boolean => host.address !== ownAddressOf(host);

/** The last address of its network. IPv6 is not routed between the sites, so only this machine visits by it. */
export const ipv6GatewayOf = (address: string): string =>
  `${printIp((parseSubnet(`${address}/64`) as Subnet).base)}fffe`;

/** Hosts keep their addresses towards each other, and have this machine's towards others. */
const siteRules = ({ name, networks, hosts }: Pick<Lab, 'name' | 'networks' | 'hosts'>): string => {
  const table = `table ip ${tableName(name)}`;
  const subnets = `{ ${networks.map(({ subnet }) => subnet).join(', ')} }`;
  const translated = hosts.filter(isBehindNat).map((host) => {
    return { outside: host.address, inside: ownAddressOf(host), bridge: host.links[0]?.bridge };
  });
  const each = (rule: (host: (typeof translated)[number]) => string): string => translated.map(rule).join('\n');
  return `${table} {
  set apart { type ipv4_addr . ipv4_addr; }
  chain between { type filter hook forward priority filter - 10; }
  chain from_nat { type filter hook prerouting priority -450; }
  chain to_nat { type filter hook postrouting priority 450; }
}
flush ${table}
${table} {
  chain out { ip saddr ${subnets} ip daddr != ${subnets} oifname != "rlb*" masquerade; }
  chain between { ip saddr . ip daddr @apart drop; }
  chain from_nat {
${each(({ outside, inside, bridge }) => `iifname "${bridge}" ip saddr ${inside} ip saddr set ${outside}`)}
  }
  chain to_nat {
${each(({ outside, inside, bridge }) => `oifname "${bridge}" ip daddr ${outside} ip daddr set ${inside}`)}
  }
}
`;
};

/** Returns ip(8) commands for the network of a host. */
export const networkOfSite = ({ networks }: Pick<Lab, 'networks'>, host: LabHost): readonly string[] => [
  `route add default via ${networks.find(({ bridge }) => bridge === host.links[0]?.bridge)?.gateway} dev eth0`,
  ...(host.ipv6 === undefined
    ? []
    : [`addr add ${host.ipv6}/64 dev eth0 nodad`, `route add ::/0 via ${ipv6GatewayOf(host.ipv6)} dev eth0`]),
];

// ---- Delay and loss ----
const delayOf = (lab: string): BackgroundProgram => ({
  folder: join(labFolder(lab), 'delay'),
  isIt: (words) => words.includes(`\0${delayDeviceName(lab)}\0`),
});

const startDelay = async (lab: string, { roundTripMs, jitterMs, lossPercent }: LabDistance): Promise<void> => {
  const program = delayOf(lab);
  await mkdir(program.folder, { recursive: true });
  await writeFile(join(program.folder, 'delay.pl'), programText(import.meta.url, './delay.pl'));
  const figures = [roundTripMs / 2, jitterMs, lossPercent / 100].map(String);
  await startProgram(program, ['nice', '-n', '-15', 'perl', 'delay.pl', delayDeviceName(lab), ...figures], 'log');
};

export const endDelay = (lab: string): Promise<void> => endProgram(delayOf(lab));

/** @throws LabError lab/no-sites */
export const setDistance = async (lab: Lab, distance: LabDistance): Promise<void> => {
  await writeLab({ ...lab, sites: { ...sitesOf(lab), distance } });
  await endDelay(lab.name);
  await startDelay(lab.name, distance);
};

/** @throws LabError lab/no-sites */
const sitesOf = ({ name, sites }: Lab): NonNullable<Lab['sites']> => {
  if (sites !== undefined) return sites;
  throw new LabError('lab/no-sites', {
    message: `The hosts of the lab ${name} are in one place.`,
    remedy: 'Create a lab from a file with address: { name: … } or address: nodes.',
  });
};

// ---- Links between two sites ----
const addressesOf = (host: LabHost): readonly string[] => [
  ...new Set([host.address, ...host.links.flatMap(({ addresses }) => addresses.map((one) => one.split('/')[0] ?? ''))]),
];

/** Only the two hosts lose each other. @throws LabError lab/no-sites, lab/same-site */
export const changeLink = async (lab: Lab, what: 'cut' | 'heal', one: LabHost, other: LabHost): Promise<void> => {
  sitesOf(lab);
  if (one.links.some(({ bridge }) => other.links.some((each) => each.bridge === bridge)))
    throw new LabError('lab/same-site', {
      message: `${one.name} and ${other.name} are in the same network.`,
      remedy: 'Name hosts of two networks, or leave out --to.',
    });
  const pairs = addressesOf(one).flatMap((a) => addressesOf(other).flatMap((b) => [`${a} . ${b}`, `${b} . ${a}`]));
  const elements = `element ip ${tableName(lab.name)} apart { ${pairs.join(', ')} }\n`;
  await runTool(['nft', '-f', '-'], { stdin: `add ${elements}${what === 'heal' ? `delete ${elements}` : ''}` });
};

/** Returns a function that lists the hosts from which one is cut off. */
export const readCutLinks = async (lab: Lab): Promise<(host: LabHost) => readonly string[]> => {
  const { stdout = '' } = lab.sites ? await askTool(['nft', 'list', 'set', 'ip', tableName(lab.name), 'apart']) : {};
  const pairs = new Set(stdout.match(/[\d.]+ \. [\d.]+/g));
  return ({ address }) =>
    [...lab.hosts, lab.client].filter((other) => pairs.has(`${address} . ${other.address}`)).map(({ name }) => name);
};
