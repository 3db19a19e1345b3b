/** Reads the state of a lab: running hosts, cut cables and isolated hosts. */
import { bmcMode } from './bmc.ts';
import { openEngine } from './choose-engine.ts';
import { cutCables, isolatedCables } from './cut-cable.ts';
import type { EngineHost } from './engine.ts';
import { type BmcMode, isVm, type Lab, type LabHost } from './lab.ts';
import { providerMode, providerUrl, readHolders } from './provider-host.ts';
import type { ProviderKind, ProviderMode } from './providers/provider-api.ts';
import { readCutLinks } from './sites/routes.ts';
import { isGuestFrozen } from './vm/in-guest.ts';

export interface LabStatus {
  readonly lab: Lab;
  readonly hosts: readonly LabHostStatus[];
  readonly providers: readonly LabProviderStatus[];
}

export interface LabProviderStatus {
  readonly kind: ProviderKind;
  readonly mode: ProviderMode;
  /** Its API, for the hosts of the lab. */
  readonly url: string;
  readonly addresses: readonly { readonly ip: string; readonly holder?: string }[];
}

export interface LabHostStatus {
  readonly name: string;
  readonly role: 'node' | 'client';
  readonly address: string;
  /** `missing`: the lab is incomplete. */
  readonly state: EngineHost['state'] | 'missing';
  /** Numbers of the links whose cable is cut. */
  readonly cutLinks: readonly number[];
  readonly isolated: boolean;
  /** In a lab with sites: the hosts to which its link is cut. */
  readonly cutFrom?: readonly string[];
  /** Mode of its BMC, if it has one. */
  readonly bmc?: BmcMode;
  readonly vm?: LabHost['vm'];
}

/** @throws LabError */
export const labStatus = async (lab: Lab): Promise<LabStatus> => {
  const engine = await openEngine(lab.engine);
  const states = new Map((await engine.listHosts()).map((host) => [host.container, host.state]));
  const cut = await cutCables(lab);
  const isolated = await isolatedCables(lab);
  const cutFrom = await readCutLinks(lab);
  const bmcs = new Map(
    await Promise.all((lab.bmcs ?? []).map(async ({ host }) => [host, await bmcMode(lab.name, host)] as const)),
  );
  const statusOf = (host: LabHost, role: 'node' | 'client'): LabHostStatus => ({
    name: host.name,
    role,
    address: host.address,
    state: stateOf(host, states.get(host.container)),
    cutLinks: host.links.flatMap((link, index) => (cut.has(link.outside) ? [index] : [])),
    isolated: host.links.some((link) => isolated.has(link.outside)),
    ...(lab.sites !== undefined && { cutFrom: cutFrom(host) }),
    bmc: bmcs.get(host.name),
    vm: host.vm,
  });
  return {
    lab,
    providers: await providerStatuses(lab),
    hosts: [...lab.hosts.map((host) => statusOf(host, 'node')), statusOf(lab.client, 'client')],
  };
};

const stateOf = (host: LabHost, ofContainer: EngineHost['state'] | undefined): LabHostStatus['state'] =>
  ofContainer === 'running' && isVm(host) && isGuestFrozen(host) ? 'frozen' : (ofContainer ?? 'missing');

export const providerStatuses = async (lab: Lab): Promise<readonly LabProviderStatus[]> => {
  const holders = await readHolders(lab.name);
  return Promise.all(
    (lab.providers ?? []).map(async ({ kind, addresses }) => ({
      kind,
      mode: await providerMode(lab.name, kind),
      url: providerUrl(lab, kind),
      addresses: addresses.map((ip) => ({ ip, holder: holders.get(ip) })),
    })),
  );
};
