/** The names that a stack has on the nodes. */

interface Named {
  readonly volumeOptions?: Readonly<Record<string, { readonly name?: string | undefined }>>;
}

export const stackProgram = '/usr/local/lib/relais/stack';

export const stackUnit = (service: string): string => `compose-${service}.service`;

/** The owner of the folder of all volumes. A name has at most 32 characters. */
export const stackUser = (service: string): string => `compose-${service.toLowerCase().slice(0, 24)}`;

/** Has a folder for each volume that is copied. */
export const volumesFolder = (service: string): string => `/srv/volumes/${service}`;

/** The name of a volume's folder on the nodes. */
export const folderOf = (key: string, { volumeOptions = {} }: Named = {}): string =>
  (Object.hasOwn(volumeOptions, key) ? volumeOptions[key]?.name : undefined) ??
  (key.replaceAll(/[^\w-]+/g, '-').replaceAll(/^-|-$/g, '') || 'top');
