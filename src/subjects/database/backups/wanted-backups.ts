import type { ClusterConfig } from '../../../config/cluster-config.ts';
import type { Place } from '../../../diagnostic/diagnostic.ts';
import type { Named } from '../names.ts';
import { type BackupSettings, isUsual } from './backups-schema.ts';

/** Undefined where the file has no database, or says that none are to be made. */
export const backupsOf = ({
  services,
}: Pick<ClusterConfig, 'services'>): { readonly settings: BackupSettings; readonly origin: Place } | undefined => {
  const databases = services.flatMap((service) => service.databases ?? []);
  // One of them at most has settings, which hold for all.
  const database = databases.find((each) => !isUsual(each.backups)) ?? databases[0];
  return database?.backups === undefined ? undefined : { settings: database.backups, origin: database.place };
};

/** A second engine has a folder with its name inside that of the first. */
export const folderOf = (folder: string, { suffix = '' }: Named): string => `${folder}${suffix.replace('-', '/')}`;
