/** The names that a stack and a volume have on the nodes. */

import { createHash } from 'node:crypto';

interface Named {
  readonly volumeOptions?: Readonly<Record<string, { readonly name?: string | undefined }>>;
}

export const stackProgram = '/usr/local/lib/relais/stack';

export const volumeProgram = '/usr/local/lib/relais/volume';

export const stackUnit = (service: string): string => `compose-${service}.service`;

/** The owner of the folder of all volumes. A name has at most 32 characters. */
export const stackUser = (service: string): string => `compose-${service.toLowerCase().slice(0, 24)}`;

/** Has a folder for each volume that is copied. */
export const volumesFolder = (service: string): string => `/srv/volumes/${service}`;

/** For a mirrored volume: DRBD's port and minor number, and the number of its queue. No other line of the file changes it. */
export const volumeNumber = (name: string): number =>
  22_200 + (createHash('sha256').update(name).digest().readUInt16BE() % 1800);

/** The name of a volume's folder on the nodes. */
export const folderOf = (key: string, { volumeOptions = {} }: Named = {}): string =>
  (Object.hasOwn(volumeOptions, key) ? volumeOptions[key]?.name : undefined) ??
  (key.replaceAll(/[^\w-]+/g, '-').replaceAll(/^-|-$/g, '') || 'top');
