/** Checks the nodes' addresses for visitors, and how far apart the machines are. */
import { type Check, type CheckedNode, type CheckInput, linkWith } from '../../checks/check.ts';
import { script, withTimeout } from '../../command/command.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { serviceWithDoor, servingPort } from '../../config/door.ts';
import { type Diagnostic, fault, note } from '../../diagnostic/diagnostic.ts';
import { printableLine } from '../../hosts/printable.ts';
import { arrivalsOf } from './settings.ts';

export const doorsOfNodes: Check = {
  id: 'doors',
  title: 'each node can accept visitors at its own address',
  isFor: (config) => serviceWithDoor(config) !== undefined,
  run: ({ config, nodes }) => nodes.flatMap((checked) => [...missingAddresses(checked), ...takenPort(config, checked)]),
};

/** Its address in the cluster has another check. */
const missingAddresses = ({ node, facts }: CheckedNode): readonly Diagnostic[] =>
  arrivalsOf(node)
    .filter((ip) => ip !== node.address && ip !== node.private && linkWith(facts.links, ip) === undefined)
    .map((ip) =>
      fault('check/public-address-not-there', {
        ...{ host: node.name, place: node.place },
        message: `${node.name} does not have its public address ${ip}.`,
        remedy: `Write one of its own addresses under public, or configure ${ip} on it. If its provider translates ${ip}, write that as address, and the machine’s own one as private.`,
      }),
    );

const takenPort = (config: ClusterConfig, { node, facts }: CheckedNode): readonly Diagnostic[] => {
  const hasName = serviceWithDoor(config)?.door.name !== undefined;
  const [port, own] = hasName ? [53, undefined] : [servingPort, 'serving'];
  const taken = facts.sockets.find(
    ({ port: each, address, process }) =>
      each === port &&
      ['*', '0.0.0.0', '::', ...arrivalsOf(node)].includes(address) &&
      (own === undefined || process?.name !== own) &&
      // After `relais leave`, it answers for the same name.
      !(process?.name.startsWith('nsd') === true && arrivalsOf(node).includes(address)),
  );
  if (taken === undefined) return [];
  return [
    fault('check/port-taken', {
      ...{ host: node.name, place: node.place },
      message: `${printableLine(taken.process?.name ?? 'A process')} on ${node.name} already listens on port ${port}, which relais needs.`,
      remedy: `Let it listen only on 127.0.0.1, or disable it.${hasName ? ' Or use no name servers: address: nodes' : ''}`,
    }),
  ];
};

/** Prints `ADDRESS MILLISECONDS`: the quickest of five. */
const askRoundTrips = `for ip; do
  ping -n -q -c 5 -i 0.2 -W 1 "$ip" 2>/dev/null | sed -n "s|^rtt [^=]*= *\\([0-9.]*\\)/.*|$ip \\1|p" &
done
wait`;

export interface RoundTrip {
  readonly from: string;
  readonly to: string;
  /** Absent if ping got no answer. */
  readonly ms?: number | undefined;
}

export const distances: Check = {
  id: 'distances',
  title: 'the machines are near enough',
  isFor: (config) => serviceWithDoor(config) !== undefined,
  run: async (input) =>
    judgeDistances(input.config, (await Promise.all(input.nodes.map((each) => measure(each, input)))).flat()),
};

const measure = async ({ node, host }: CheckedNode, { config, options }: CheckInput): Promise<readonly RoundTrip[]> => {
  const others = [
    ...config.nodes.filter(({ name }) => name !== node.name),
    ...(config.arbiter === undefined ? [] : [{ name: 'the arbiter', address: config.arbiter.address }]),
  ];
  const ask = withTimeout(script(askRoundTrips, ...others.map(({ address }) => address)), 15_000);
  const { stdout } = await host.run({ ...ask, name: 'round-trips' }, options);
  const found = new Map([...stdout.matchAll(/^(\S+) ([\d.]+)$/gm)].map(([, ip, ms]) => [ip, Number(ms)]));
  return others.map(({ name, address }) => ({ from: node.name, to: name, ms: found.get(address) }));
};

/** Corosync sends a lost token four times before it gives up, and each time has to leave room for a slow answer. */
const roundTripsPerToken = 30;

/** The most for `failover: patient`. */
const longestMs = 100;

export const judgeDistances = (config: ClusterConfig, trips: readonly RoundTrip[]): readonly Diagnostic[] => {
  const { place } = serviceWithDoor(config)?.address ?? config;
  const silent = trips.find(({ ms }) => ms === undefined);
  const unknown = (silent === undefined ? [] : [silent]).map(({ from, to }) =>
    note('check/distance-unknown', {
      place,
      message: `The distance from ${from} to ${to} is unknown, because ping gets no answer.`,
      remedy: `Let ICMP pass between the machines, and install iputils-ping. A round trip must take less than ${longestMs} ms.`,
    }),
  );
  const [far] = trips.filter(({ ms }) => ms !== undefined).toSorted((a, b) => (b.ms ?? 0) - (a.ms ?? 0));
  if (far?.ms === undefined) return unknown;
  const ms = Math.round(far.ms);
  const found = `A round trip from ${far.from} to ${far.to} takes ${ms} ms.`;
  if (ms > longestMs) {
    const message = `${found} Above ${longestMs} ms, healthy nodes would count as lost, and each commit would take over ${2 * longestMs} ms.`;
    return [fault('check/too-far', { place, message, remedy: 'Use machines that are nearer to each other.' })];
  }
  if (ms * roundTripsPerToken > config.failover.tokenMs) {
    const message = `${found} With a token of ${config.failover.tokenMs} ms, a few lost packets would cause a takeover.`;
    return [fault('check/too-far-for-failover', { place, message, remedy: 'Write: failover: patient' })];
  }
  if (ms < 2 || config.services.every(({ databases }) => databases === undefined)) return unknown;
  return [
    ...unknown,
    note('check/commit-time', {
      place,
      message: `${found} So each commit to the database takes up to ${2 * ms} ms longer, and a page with 10 commits ${20 * ms} ms.`,
      remedy: 'If that is too slow, use machines that are nearer to each other, the arbiter included.',
    }),
  ];
};
