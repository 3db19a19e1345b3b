/** Plans the end of a cluster: chooses the node that continues as a plain server, and checks that it can. Changes nothing. */

import type { ActionContext } from '../../actions/action-context.ts';
import { openArbiter } from '../../actions/open-arbiter.ts';
import { hostFault, openHosts } from '../../actions/open-hosts.ts';
import { readStatus } from '../../actions/status.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { addressesOf, arbiterHost } from '../../config/cluster-config.ts';
import type { Diagnostic } from '../../diagnostic/diagnostic.ts';
import type { Host } from '../../hosts/host.ts';
import { isSlowLogin } from '../../hosts/slow-login.ts';
import { arbiterState } from '../../plan/arbiter-state.ts';
import { desiredState } from '../../plan/desired.ts';
import { portsToClose } from '../../subjects/firewall/close-ports.ts';
import { observe } from '../../work/observe.ts';
import { checkAccounts, checkApplied, readApplied } from './applied-file.ts';
import { type LeaveStage, type LeaveStep, leaveSteps, packageSteps } from './leave-steps.ts';
import { type AddressAtBoot, addressAtBoot, lookAt, type MachineSeen, readAddressAtBoot } from './look.ts';
import { findPlainFiles } from './plain-files.ts';
import {
  checkAbsent,
  checkAddresses,
  checkName,
  checkNote,
  checkStatus,
  checkSubjects,
  notThere,
  stillBusy,
} from './refusals.ts';

export interface LeaveOptions {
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
  /** Paths for copies of files on the kept node that differ from what relais.yaml gives. */
  readonly copies: readonly string[];
  readonly packages: LeaveOptions['packages'];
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
  wishes: LeaveOptions,
  context: ActionContext,
): Promise<PlannedLeave> => {
  const misnamed = checkName(config, wishes.keep);
  if (misnamed.length > 0) return { kind: 'invalid', diagnostics: misnamed };
  await using open = await openHosts(config, context);
  const arbiter = await openArbiter(config, context);
  try {
    const away = open.failures.map((error) => ({
      ...hostFault(error, config.nodes),
      // One that is only overloaded would keep its cluster, and could take the address.
      isOff: error.reason === 'unreachable' && !isSlowLogin(error),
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
  { keep: wished, packages }: LeaveOptions,
  { hosts, seen, missing }: Machines,
  context: ActionContext,
): Promise<PlannedLeave> => {
  const busy = [...seen].flatMap(([name, { isBusy }]) => (isBusy ? [name] : []));
  if (busy.length > 0) return { kind: 'refused', diagnostics: [stillBusy(config, busy)] };
  const keep = wished ?? chooseNode(config, seen);
  const machines = [keep, ...[...hosts.keys()].filter((name) => name !== keep)];
  // The vote may be all that is left of relais on an arbiter.
  const others = machines.slice(1).filter((name) => name === arbiterHost || seen.get(name)?.traces === true);
  const about = { keep, others, missing, packages, standby: [], addresses: [], unmanaged: [], copies: [] };
  if (![...seen.values()].some(({ traces }) => traces)) {
    if (packages === 'keep') return { kind: 'unchanged' };
    return { kind: 'fit', plan: { ...about, hasLeft: true, phases: [packageSteps(machines)] } };
  }
  const host = hosts.get(keep);
  if (host === undefined) return { kind: 'refused', diagnostics: [notThere(config, keep)] };
  const stage = stageOf(seen.get(keep));
  const nodes = new Map([...hosts].filter(([name]) => name !== arbiterHost));
  const observed = await observe(nodes, { nodes: new Map() }, context.signal);
  const applied = readApplied(config, observed.get(keep)?.fileApplied);
  const unapplied = [
    ...checkApplied(config, applied),
    ...(stage === 'cluster' ? checkAccounts(applied, observed.get(keep)) : []),
  ];
  if (unapplied.length > 0) return { kind: 'refused', diagnostics: unapplied };
  const status = stage === 'cluster' ? await readStatus(config, {}, context) : undefined;
  if (context.signal.aborted) return { kind: 'interrupted' };
  const unfit = [...checkNote(keep, seen), ...checkStatus(keep, status)];
  if (unfit.length > 0) return { kind: 'refused', diagnostics: unfit };
  // While Pacemaker runs, they move there before anything else.
  const away = status === undefined ? checkAddresses(keep, config, seen.get(keep)?.addresses) : [];
  if (away.length > 0) return { kind: 'refused', diagnostics: away };
  const made = new Map([...observed].map(([name, { applied }]) => [name, applied?.made ?? {}] as const));
  const ports = await portsToClose(config, { nodes: desiredState(config), arbiter: arbiterState(config) }, keep, hosts);
  const isAhead = stage === 'cluster' || stage === 'ending';
  const unready = isAhead ? await checkSubjects(config, host, context.signal) : [];
  if (unready.length > 0) return { kind: 'refused', diagnostics: unready };
  const { files, copies } = isAhead
    ? await findPlainFiles(applied, keep, (path) => readText(host, path))
    : { files: [], copies: [] };
  return {
    kind: 'fit',
    plan: {
      ...about,
      standby: (status?.nodes ?? []).flatMap(({ name, state }) => (name !== keep && state === 'online' ? [name] : [])),
      addresses: await readAddresses(config, host),
      unmanaged: (status?.resources ?? []).flatMap(({ id, owner }) => (owner === 'unmanaged' ? [id] : [])),
      copies,
      phases: leaveSteps({ config, keep, others, machines, made, ports, files, packages, stage }),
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

const readText = async (host: Host, path: string): Promise<string | undefined> => {
  const bytes = await host.read(path);
  return bytes && Buffer.from(bytes).toString('utf8');
};

const stageOf = (seen: MachineSeen | undefined): LeaveStage =>
  seen?.traces !== true ? 'left' : seen.alone ? 'alone' : seen.cluster ? 'cluster' : 'ending';

const readAddresses = async (config: ClusterConfig, host: Host): Promise<readonly AddressAtBoot[]> => {
  const addresses = config.services.flatMap(addressesOf).filter(({ door }) => door === undefined);
  const answers = await host.ask(addresses.map((address) => addressAtBoot('look', address)));
  return addresses.map(({ ip, prefix }, at) => readAddressAtBoot(`${ip}/${prefix}`, answers[at]?.stdout ?? ''));
};
