/** Names of everything that a lab creates on this machine, derived from the lab's name. */

import { createHash } from 'node:crypto';
import { LabError } from './lab.ts';
import { runTool } from './tool.ts';

/** The label of containers and images, and the first word of a network interface's alias. */
export const labLabel = 'relais.lab';

/** Whether the name is safe as a word for ip(8) and nft(8), and as a folder. */
export const isLabName = (name: string): boolean => /^[a-z0-9]([a-z0-9_-]{0,38}[a-z0-9])?$/i.test(name);

const isHostName = (name: string): boolean => /^[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?$/i.test(name);

/**
 * Call it before anything is created, written or deleted under a lab's name. An empty name would be the folder of all labs, `..` would leave
 * it, and nft(8) reads `;` as the end of a command.
 * @throws LabError lab/bad-name
 */
export const checkedLabName = (name: string): string => {
  if (isLabName(name)) return name;
  throw new LabError('lab/bad-name', {
    message: `'${name}' is not a valid name for a lab.`,
    remedy: 'Choose a name of up to 40 letters, digits, - and _: --name.',
  });
};

/** The same for the name of a host. @throws LabError lab/bad-name */
export const checkedHostName = (name: string): string => {
  if (isHostName(name)) return name;
  throw new LabError('lab/bad-name', {
    message: `'${name}' is not a valid name for a host.`,
    remedy: 'Use up to 63 letters, digits and dashes.',
  });
};

const digest = (text: string, length: number): string =>
  createHash('sha256').update(text).digest('hex').slice(0, length);

export const containerName = (lab: string, host: string): string =>
  `relais-${checkedLabName(lab)}-${checkedHostName(host)}`;

/** Interface names have at most 15 characters (IFNAMSIZ), so they are digests. `ip link` also shows the alias. */
export const bridgeName = (lab: string, network: number): string => `rlb${digest(lab, 9)}-${network}`;

export const delayDeviceName = (lab: string): string => `rlt${digest(lab, 9)}`;

/** Whether a device is the bridge of a lab. */
export const isBridge = (device: string): boolean => device.startsWith('rlb');

export const outsideName = (lab: string, host: string, link: number): string =>
  `rlv${digest(`${lab}/${host}`, 9)}-${link}`;

export const aliasOf = (lab: string, rest: string): string => `${labLabel}=${checkedLabName(lab)} ${rest}`;

/** A locally administered address that a host keeps over a power cycle. */
export const macOf = (lab: string, host: string, link: number): string =>
  `02:${digest(`${lab}/${host}/${link}`, 10).replaceAll(/..(?=.)/g, '$&:')}`;

export const tablePrefix = 'relais_lab_';

/** Every nftables table of a lab has this name, whatever its family. */
export const tableName = (lab: string): string => `${tablePrefix}${checkedLabName(lab)}`;

interface LabInterface {
  readonly name: string;
  readonly lab: string;
  readonly kind: 'switch' | 'cable';
}

/** Lists the network interfaces of labs, which it finds by their alias. */
export const listInterfaces = async (): Promise<readonly LabInterface[]> => {
  const links = JSON.parse(await runTool(['ip', '-j', 'link', 'show'])) as readonly {
    readonly ifname: string;
    readonly ifalias?: string;
  }[];
  return links.flatMap(({ ifname, ifalias = '' }) => {
    const [owner = '', what] = ifalias.split(' ');
    if (!owner.startsWith(`${labLabel}=`)) return [];
    const lab = owner.slice(labLabel.length + 1);
    return [{ name: ifname, lab, kind: what === 'switch' ? ('switch' as const) : ('cable' as const) }];
  });
};
