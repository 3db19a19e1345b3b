/** Chooses the networks of a lab: those of its addresses, or a free one. */

import { lookup } from 'node:dns/promises';
import { readFile } from 'node:fs/promises';
import { setTimeout } from 'node:timers/promises';
import {
  familyOf,
  holds,
  ipOfValue,
  ipValue,
  overlap,
  parseSubnet,
  printIp,
  printSubnet,
  type Subnet,
} from '../../net/ip.ts';
import { machineRecipe, packageServers } from './apt-sources.ts';
import { LabError, type LabPlan } from './lab.ts';
import { isBridge } from './lab-names.ts';
import { askTool, runTool } from './tool.ts';

/** A network that this machine already uses. */
export interface TakenSubnet {
  readonly subnet: Subnet;
  /** Such as: the route of eth0. */
  readonly by: string;
}

/** @returns the networks; the first one has the nodes' own addresses. @throws LabError lab/bad-address, lab/subnet-taken, lab/network-too-wide */
export const chooseSubnets = (plan: LabPlan, taken: readonly TakenSubnet[]): readonly Subnet[] => {
  // The prefix of a service defines the size of the network. Without a service, /24 is assumed.
  const ofServices = (plan.services ?? []).flatMap(({ address }) => (address === undefined ? [] : [read(address)]));
  const chosen: Subnet[] = [];
  for (const address of plan.hosts.flatMap(({ addresses = [], outside = [] }) => addresses.concat(outside))) {
    const known = [...chosen, ...ofServices].find((subnet) => holds(subnet, address)) ?? read(`${address}/24`);
    if (!chosen.includes(known)) chosen.push(known);
  }
  for (const subnet of ofServices) {
    if (!chosen.some((one) => overlap(one, subnet))) chosen.push(subnet);
  }
  for (const subnet of chosen) refuseTaken(subnet, taken);
  if (chosen.length === 0) chosen.push(freeSubnet(taken));
  // The last one is the client's.
  const used = [...taken, ...chosen.map((subnet) => ({ subnet, by: 'this lab' }))];
  return plan.sites === undefined ? chosen : [...chosen, freeSubnet(used)];
};

const read = (address: string): Subnet => {
  const subnet = parseSubnet(address);
  if (subnet !== undefined && familyOf(subnet.base) === 4) return subnet;
  throw new LabError('lab/bad-address', {
    message: `${address.split('/')[0]} is not an IPv4 address. Labs support only IPv4.`,
    remedy: 'Use IPv4 addresses for the nodes and services, or omit the addresses.',
  });
};

/** This machine can't reach the real hosts in a lab's network, so a typing error must not take a large part of the internet. */
const widestPrefix = 16;

/** @throws LabError lab/subnet-taken, lab/network-too-wide */
export const refuseTaken = (subnet: Subnet, taken: readonly TakenSubnet[]): void => {
  if (subnet.prefix < widestPrefix) {
    throw new LabError('lab/network-too-wide', {
      message: `The network ${printSubnet(subnet)} is too large for a lab: this machine could no longer reach the real hosts in it.`,
      remedy: `Write a smaller network after the service's address: /24, or at most /${widestPrefix}.`,
    });
  }
  const other = taken.find((one) => overlap(one.subnet, subnet));
  if (other === undefined) return;
  throw new LabError('lab/subnet-taken', {
    message: `The lab needs ${printSubnet(subnet)}, but this machine already uses ${printSubnet(other.subnet).replace('/32', '')}: ${other.by}.`,
    remedy: 'Omit the addresses in the file: the lab then finds free ones. Or create the lab on another machine.',
  });
};

const freeSubnet = (taken: readonly TakenSubnet[]): Subnet => {
  for (let third = 0; third < 256; third += 1) {
    const subnet = parseSubnet(`10.213.${third}.0/24`);
    if (subnet !== undefined && !taken.some((one) => overlap(one.subnet, subnet))) return subnet;
  }
  throw new LabError('lab/subnet-taken', {
    message: 'No network of 10.213.0.0/16 is free on this machine.',
    remedy:
      'Remove all labs that you no longer need: relais lab down --name NAME, or relais lab clean for all of them.',
  });
};

/** Returns each address only once: the first free one from a number on, otherwise any. @throws LabError lab/network-full */
export const freeAddresses = (
  inUse: readonly string[],
): ((subnet: Subnet, from: number | 'last' | 'first, else last') => string) => {
  const used = new Set(inUse);
  return (subnet, from) => {
    const all = addressesIn(subnet);
    const order =
      typeof from === 'number'
        ? [...all.slice(from - 1), ...all.slice(0, from - 1)]
        : [...(from === 'last' ? [] : all.slice(0, 1)), ...all.toReversed()];
    const address = order.find((one) => !used.has(one));
    if (address === undefined) {
      throw new LabError('lab/network-full', {
        message: `${printSubnet(subnet)} has no free address for the lab.`,
        remedy: 'Use addresses of a larger network in the file.',
      });
    }
    used.add(address);
    return address;
  };
};

/** Lists the addresses without the first and the last one; at most 1022. */
const addressesIn = ({ base, prefix }: Subnet): readonly string[] =>
  Array.from({ length: Math.max(0, Math.min(2 ** (32 - prefix) - 2, 1_022)) }, (_, index) =>
    printIp(ipOfValue(ipValue(base) + BigInt(index + 1), 4)),
  );

interface Route {
  readonly dst: string;
  readonly dev?: string;
}

/** Finds the networks that this machine already uses: interfaces, routes, other labs, DNS and package servers, and ssh clients that are logged in. */
export const takenSubnets = async (): Promise<readonly TakenSubnet[]> => {
  const routes = JSON.parse(await runTool(['ip', '-j', '-4', 'route', 'show', 'table', 'all'])) as readonly Route[];
  const { stdout: connections } = await askTool(['ss', '-Htnp', 'state', 'established']);
  const resolvers = await Promise.all(
    // With systemd-resolved, the first file contains only itself, the second one the real servers.
    ['/etc/resolv.conf', '/run/systemd/resolve/resolv.conf'].map((file) => readFile(file, 'utf8').catch(() => '')),
  );
  return [
    ...ofRoutes(routes),
    ...ofSessions(connections, process.env.SSH_CONNECTION),
    ...ofResolvers(resolvers.join('\n')),
    ...(await ofPackageServers(packageServers(await machineRecipe('13')))),
  ];
};

const ofRoutes = (routes: readonly Route[]): readonly TakenSubnet[] => {
  const seen = new Map<string, TakenSubnet>();
  for (const { dst, dev = 'no interface' } of routes) {
    const subnet = parseSubnet(dst);
    if (subnet === undefined || dst === 'default' || seen.has(`${dst} ${dev}`)) continue;
    seen.set(`${dst} ${dev}`, {
      subnet,
      by: isBridge(dev) ? 'another lab, see relais lab status' : `a route of ${dev}`,
    });
  }
  return [...seen.values()];
};

/**
 * Addresses of ssh clients that are logged in: otherwise their packets would go to the lab.
 * @param connections of ss(8), with processes. @param own SSH_CONNECTION of sshd(8), which sudo takes away
 */
export const ofSessions = (connections: string, own = ''): readonly TakenSubnet[] => {
  const peers = connections.split('\n').flatMap((line) => {
    const [, , , peer = ''] = line.trim().split(/\s+/);
    return line.includes('"sshd') ? [peer.replace(/:\d+$/, '').replace(/^\[?(?:::ffff:)?|\]$/g, '')] : [];
  });
  return hosts([own.split(' ')[0] ?? '', ...peers], 'the address of an open ssh session to this machine');
};

/** @param text of resolv.conf(5) */
export const ofResolvers = (text: string): readonly TakenSubnet[] =>
  hosts(
    [...text.matchAll(/^\s*nameserver\s+(\S+)/gm)].map(([, address = '']) => address),
    'a DNS server in /etc/resolv.conf',
  );

const lookupMs = 2000;

/** Neither the hosts nor this machine could install a package. A name without an answer is of no use to them anyway. */
export const ofPackageServers = async (
  names: readonly string[],
  resolve = async (name: string) => (await lookup(name, { all: true, family: 4 })).map(({ address }) => address),
): Promise<readonly TakenSubnet[]> => {
  const found = names.map(async (name) => {
    const addresses = await Promise.race([resolve(name).catch(() => []), setTimeout(lookupMs, [], { ref: false })]);
    return hosts(addresses, `apt gets its packages from ${name}`);
  });
  return (await Promise.all(found)).flat();
};

const hosts = (addresses: readonly string[], by: string): readonly TakenSubnet[] =>
  [...new Set(addresses)].flatMap((address) => {
    const subnet = parseSubnet(address);
    const isOurs = subnet === undefined || familyOf(subnet.base) === 6 || subnet.base.range() === 'loopback';
    return isOurs ? [] : [{ subnet, by }];
  });
