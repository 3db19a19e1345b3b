/** Finds labs by name, file, host or address. */

import type { NodeConfig } from '../../config/cluster-config.ts';
import { arbiterHost } from '../../config/cluster-config.ts';
import type { GivenAddresses } from '../../config/read-outline.ts';
import { holds, parseSubnet, type Subnet } from '../../net/ip.ts';
import { type Lab, LabError, type LabHost } from './lab.ts';
import { listLabs, readLab } from './lab-folder.ts';

/** @throws LabError lab/not-up */
export const findLab = async (name: string): Promise<Lab> => {
  const lab = await readLab(name);
  if (lab !== undefined) return lab;
  const others = (await listLabs()).map((one) => one.name);
  throw new LabError('lab/not-up', {
    message: `There is no lab ${name} on this machine.`,
    remedy:
      others.length === 0
        ? 'To create it: relais lab up.'
        : `To create it: relais lab up. Or use one of these: ${others.join(', ')}.`,
  });
};

/** Finds the lab of these nodes, even if it lacks some of them. @returns undefined when a node is a real machine */
export const findLabFor = async (nodes: readonly Pick<NodeConfig, 'address'>[]): Promise<Lab | undefined> => {
  const labs = await listLabs();
  const places = nodes.map(({ address }) => placeInLabs(address, labs));
  const lab = places.find((place) => place?.kind === 'host')?.lab;
  return places.every((place) => place?.lab === lab) ? lab : undefined;
};

/**
 * Finds the lab with a host of this name or address.
 * @param file absolute; if several labs match, the lab of this file is chosen. @throws LabError lab/which-host
 */
export const labWithHost = (host: string, labs: readonly Lab[], file: string): Lab | undefined => {
  const found = labs.flatMap((lab) => {
    const one = lab.hosts.find((each) => each.name === host || hasAddress(each, host));
    return one === undefined ? [] : [{ lab, address: one.address }];
  });
  const [first, ...others] = found;
  const meant = found.find(({ lab }) => lab.file === file) ?? (others.length === 0 ? first : undefined);
  if (meant !== undefined || first === undefined) return meant?.lab;
  throw new LabError('lab/which-host', {
    message: `More than one lab on this machine has a host ${host}: ${found.map(({ lab, address }) => `${lab.name} at ${address}`).join(', ')}.`,
    remedy: 'Use the address of the one that you mean.',
  });
};

/** Finds the lab that was created from this file (an absolute path). */
export const findLabOfFile = async (file: string): Promise<Lab | undefined> =>
  (await listLabs()).find((lab) => lab.file === file);

/** Addresses that the lab chose for nodes and services without one in the file. */
export const givenByLab = ({ hosts, services }: Lab): GivenAddresses => ({
  nodes: new Map(hosts.map((host) => [host.name, host.address])),
  arbiter: hosts.find(({ name }) => name === arbiterHost)?.address,
  services: new Map(services.map((service) => [service.name, service.address])),
});

interface LabHint {
  /** Requested name. */
  readonly name?: string | undefined;
  /** The relais.yaml of the current folder, absolute. Its lab is chosen when no name is given. */
  readonly file: string;
}

/** Chooses the named lab, or that of the folder's file, or the only one. @throws LabError lab/not-up, lab/which */
export const chooseLab = async ({ name, file }: LabHint): Promise<Lab> => {
  const labs = await listLabs();
  const lab = name === undefined ? (labs.find((one) => one.file === file) ?? only(labs)) : await readLab(name);
  if (lab !== undefined) return lab;
  const names = labs.map((one) => one.name).join(', ');
  if (labs.length === 0) {
    throw new LabError('lab/not-up', {
      message: name === undefined ? 'There is no lab on this machine.' : `There is no lab ${name} on this machine.`,
      remedy: 'To create one: relais lab up.',
    });
  }
  if (name !== undefined) {
    throw new LabError('lab/not-up', {
      message: `There is no lab ${name} on this machine.`,
      remedy: `Use one of these: ${names}.`,
    });
  }
  throw new LabError('lab/which', {
    message: 'There are several labs on this machine, and none was created from the relais.yaml in this folder.',
    remedy: `Add --name with one of these: ${names}. For lab run and lab ssh, write it before the host.`,
  });
};

const only = (labs: readonly Lab[]): Lab | undefined => (labs.length === 1 ? labs[0] : undefined);

/** `not-raised`: the address is in a network of the lab but has no host. No other machine can answer there. */
type LabPlace =
  | { readonly kind: 'host'; readonly lab: Lab; readonly host: LabHost }
  | { readonly kind: 'not-raised'; readonly lab: Lab };

/** @returns undefined for an address outside the labs */
export const placeInLabs = (address: string, labs: readonly Lab[]): LabPlace | undefined => {
  for (const lab of labs) {
    const host = lab.hosts.find((one) => hasAddress(one, address));
    if (host !== undefined) return { kind: 'host', lab, host };
  }
  const lab = labs.find(({ networks }) => networks.some(({ subnet }) => holds(parseSubnet(subnet) as Subnet, address)));
  return lab && { kind: 'not-raised', lab };
};

export const hasAddress = ({ address: first, links }: LabHost, address: string): boolean =>
  first === address || links.some((link) => link.addresses.some((one) => one.split('/')[0] === address));
