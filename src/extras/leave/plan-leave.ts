/** Plans the end of a cluster: chooses the node that continues as a plain server, and checks that it can. Changes nothing. */

import type { ActionContext } from '../../actions/action-context.ts';
import { openArbiter } from '../../actions/open-arbiter.ts';
import { hostFault, openHosts } from '../../actions/open-hosts.ts';
import { readStatus } from '../../actions/status.ts';
import type { Command } from '../../command/command.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { addressesOf, arbiterHost } from '../../config/cluster-config.ts';
import type { Diagnostic } from '../../diagnostic/diagnostic.ts';
import { answerIn } from '../../facts/answer.ts';
import type { Host } from '../../hosts/host.ts';
import { arbiterState } from '../../plan/arbiter-state.ts';
import { desiredState } from '../../plan/desired.ts';
import type { FirewallElement, Opening } from '../../plan/element.ts';
import type { State } from '../../plan/state.ts';
import { firewallKind } from '../../subjects/firewall/firewall-kind.ts';
import { observe } from '../../work/observe.ts';
import { checkApplied } from './applied-file.ts';
import { type LeaveStage, type LeaveStep, leaveSteps, packageSteps } from './leave-steps.ts';
import { type AddressAtBoot, addressAtBoot, lookAt, type MachineSeen, readAddressAtBoot } from './look.ts';
import { checkAbsent, checkAddresses, checkName, checkNote, checkStatus, notThere, stillBusy } from './refusals.ts';

export interface LeaveWishes {
  /** Default: the node that serves now. */
  readonly keep?: string | undefined;
  /** `allow`: continue although another node is off. */
  readonly missing: 'refuse' | 'allow';
  readonly packages: 'keep' | 'remove';
}

export interface LeavePlan {
  /** Only packages are left to remove. */
  readonly hasLeft?: true;
  readonly keep: string;
  /** Nodes whose services go to the kept one first. */
  readonly standby: readonly string[];
  /** The other machines that relais leaves now. */
  readonly others: readonly string[];
  /** Machines that can't be reached. */
  readonly missing: readonly string[];
  readonly addresses: readonly AddressAtBoot[];
  /** Resources that relais did not make: nothing starts them at the next boot. */
  readonly unmanaged: readonly string[];
  readonly packages: LeaveWishes['packages'];
  readonly phases: readonly (readonly LeaveStep[])[];
}

export type PlannedLeave =
  | { readonly kind: 'fit'; readonly plan: LeavePlan }
  | { readonly kind: 'unchanged' }
  /** `invalid`: the command line names a node that is not in the file. */
  | { readonly kind: 'refused' | 'invalid'; readonly diagnostics: readonly Diagnostic[] }
  | { readonly kind: 'interrupted' };

/** @throws HostError when a machine is lost during that time */
export const planLeave = async (
  config: ClusterConfig,
  wishes: LeaveWishes,
  context: ActionContext,
): Promise<PlannedLeave> => {
  const misnamed = checkName(config, wishes.keep);
  if (misnamed.length > 0) return { kind: 'invalid', diagnostics: misnamed };
  await using open = await openHosts(config, context);
  const arbiter = await openArbiter(config, context);
  try {
    const away = open.failures.map((error) => ({
      ...hostFault(error, config.nodes),
      isOff: error.reason === 'unreachable',
    }));
    const absent = checkAbsent(config, away, arbiter.diagnostics, wishes.missing);
    if (absent.length > 0) return { kind: 'refused', diagnostics: absent };
    const hosts = new Map([...open.hosts, ...(arbiter.host ? [[arbiterHost, arbiter.host] as const] : [])]);
    const ips = config.services.flatMap(addressesOf).map(({ ip }) => ip);
    const seen = await lookAt(hosts, ips, context.signal);
    const missing = [
      ...away.flatMap(({ host }) => host ?? []),
      ...(arbiter.diagnostics.length > 0 ? [arbiterHost] : []),
    ];
    return await planFor(config, wishes, { hosts, seen, missing }, context);
  } finally {
    await arbiter.close();
  }
};

interface Machines {
  /** Those that can be reached. */
  readonly hosts: ReadonlyMap<string, Host>;
  readonly seen: ReadonlyMap<string, MachineSeen>;
  readonly missing: readonly string[];
}

const planFor = async (
  config: ClusterConfig,
  { keep: wished, packages }: LeaveWishes,
  { hosts, seen, missing }: Machines,
  context: ActionContext,
): Promise<PlannedLeave> => {
  const busy = [...seen].flatMap(([name, { isBusy }]) => (isBusy ? [name] : []));
  if (busy.length > 0) return { kind: 'refused', diagnostics: [stillBusy(config, busy)] };
  const keep = wished ?? chooseNode(config, seen);
  const machines = [keep, ...[...hosts.keys()].filter((name) => name !== keep)];
  // The vote may be all that is left of relais on an arbiter.
  const others = machines.slice(1).filter((name) => name === arbiterHost || seen.get(name)?.traces === true);
  const about = { keep, others, missing, packages, standby: [], addresses: [], unmanaged: [] };
  if (![...seen.values()].some(({ traces }) => traces)) {
    if (packages === 'keep') return { kind: 'unchanged' };
    return { kind: 'fit', plan: { ...about, hasLeft: true, phases: [packageSteps(machines)] } };
  }
  const host = hosts.get(keep);
  if (host === undefined) return { kind: 'refused', diagnostics: [notThere(config, keep)] };
  const stage = stageOf(seen.get(keep));
  const nodes = new Map([...hosts].filter(([name]) => name !== arbiterHost));
  const observed = await observe(nodes, { nodes: new Map() }, context.signal);
  const unapplied = checkApplied(config, observed.get(keep)?.fileApplied);
  if (unapplied.length > 0) return { kind: 'refused', diagnostics: unapplied };
  const status = stage === 'cluster' ? await readStatus(config, {}, context) : undefined;
  if (context.signal.aborted) return { kind: 'interrupted' };
  const unfit = [...checkNote(keep, seen), ...checkStatus(keep, status)];
  if (unfit.length > 0) return { kind: 'refused', diagnostics: unfit };
  // While Pacemaker runs, they move there before anything else.
  const away = status === undefined ? checkAddresses(keep, config, seen.get(keep)?.addresses) : [];
  if (away.length > 0) return { kind: 'refused', diagnostics: away };
  const made = new Map([...observed].map(([name, { applied }]) => [name, applied?.made ?? {}] as const));
  const ports = await portsToClose(config, keep, hosts);
  return {
    kind: 'fit',
    plan: {
      ...about,
      standby: (status?.nodes ?? []).flatMap(({ name, state }) => (name !== keep && state === 'online' ? [name] : [])),
      addresses: await readAddresses(config, host),
      unmanaged: (status?.resources ?? []).flatMap(({ id, owner }) => (owner === 'unmanaged' ? [id] : [])),
      phases: leaveSteps({ config, keep, others, machines, made, ports, packages, stage }),
    },
  };
};

/** A run that was cut off has noted it. Otherwise the node with the first address. */
const chooseNode = ({ nodes, services }: ClusterConfig, seen: ReadonlyMap<string, MachineSeen>): string => {
  const names = nodes.map(({ name }) => name);
  const noted = names.flatMap((name) => seen.get(name)?.leaving ?? []).find((name) => names.includes(name));
  const ip = services[0]?.address.ip ?? '';
  return noted ?? names.find((name) => seen.get(name)?.addresses.includes(ip)) ?? services[0]?.prefer ?? names[0] ?? '';
};

const stageOf = (seen: MachineSeen | undefined): LeaveStage =>
  seen?.traces !== true ? 'left' : seen.alone ? 'alone' : seen.cluster ? 'cluster' : 'ending';

const readAddresses = async (config: ClusterConfig, host: Host): Promise<readonly AddressAtBoot[]> => {
  const addresses = config.services.flatMap(addressesOf);
  const answers = await host.ask(addresses.map((address) => addressAtBoot('look', address)));
  return addresses.map(({ ip, prefix }, at) => readAddressAtBoot(`${ip}/${prefix}`, answers[at]?.stdout ?? ''));
};

/** Visitors' ports stay open on the kept node. On the arbiter, ports of other clusters stay open. */
const portsToClose = async (
  config: ClusterConfig,
  keep: string,
  machines: ReadonlyMap<string, Host>,
): Promise<ReadonlyMap<string, readonly Command[]>> => {
  const forVisitors = openingsOf(desiredState(config), keep).filter(({ from }) => from.length === 0);
  const own = openingsOf(arbiterState(config), arbiterHost);
  const isOwn = ({ protocol, ports, from }: Opening): boolean =>
    own.some(
      (each) => each.protocol === protocol && each.ports === ports && from.every((ip) => each.from.includes(ip)),
    );
  const closing = [...machines].map(async ([name, host]): Promise<[string, readonly Command[]]> => {
    const stays = (opening: Opening): boolean => name === arbiterHost && !isOwn(opening);
    return [name, await closePorts(host, config, name === keep ? forVisitors : [], stays)];
  });
  return new Map(await Promise.all(closing));
};

const openingsOf = ({ nodes }: State, node: string): readonly Opening[] => {
  const firewall = nodes.get(node)?.get('firewall');
  return firewall?.kind === 'firewall' ? firewall.openings : [];
};

/** @param stays whether another opening of relais stays, too */
const closePorts = async (
  host: Host,
  { place }: ClusterConfig,
  openings: readonly Opening[],
  stays: (opening: Opening) => boolean,
): Promise<readonly Command[]> => {
  const desired: FirewallElement = { kind: 'firewall', node: host.name, openings, beside: 'nothing', origin: place };
  const seen = firewallKind.read(answerIn(await host.run(firewallKind.query(desired))), desired);
  if (seen === undefined) return [];
  const others = seen.openings.filter((opening) => !openings.includes(opening) && stays(opening));
  const change = firewallKind.change({ ...desired, openings: [...openings, ...others] }, seen);
  return (change?.steps ?? []).flatMap(({ action }) => (action.kind === 'run' ? action.commands : []));
};
