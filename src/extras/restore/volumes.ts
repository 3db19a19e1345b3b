/** A mirrored folder comes back as a plain one on each machine. The first apply fills the new volume with it. */
import { firstBytes } from '../../config/volume-size.ts';
import type { Found } from '../../contracts/restore.ts';
import { type Diagnostic, warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';

type About = Pick<Found['about'], 'volumes'> & { readonly settings: Pick<Found['about']['settings'], 'folders'> };

export const mirroredIn = ({ folders }: About['settings']): readonly string[] =>
  folders.flatMap(({ path, kind }) => (kind === 'mirrored' ? path : []));

/** Bytes for the images, next to the folders. */
export const roomForVolumes = ({ settings, volumes }: About): number =>
  [
    ...Map.groupBy(
      settings.folders.filter(({ kind }) => kind === 'mirrored'),
      ({ path, volume }) => volume ?? path,
    ).values(),
  ].reduce((sum, own) => sum + firstBytes(own.reduce((bytes, { path }) => bytes + (volumes[path]?.bytes ?? 0), 0)), 0);

/** The rest of the site is worth more than a refusal. */
export const volumesLeftOut = ({ settings, volumes }: About): readonly Diagnostic[] =>
  mirroredIn(settings).flatMap((path) => {
    const sent = volumes[path];
    if (sent?.isStale === false) return [];
    const since = sent && `${new Date(sent.at * 1000).toISOString().slice(0, 19).replace('T', ' ')} UTC`;
    return warning('restore/volume-left-out', {
      message:
        since === undefined
          ? `${visible(path)} begins empty: the backup has no snapshot of that volume.`
          : `${visible(path)} is back as of ${since}, which is older than the rest: its later backups had failed.`,
      remedy: 'If the disk of an old node can be read, it has the data in /var/lib/relais-volumes: see docs/volumes.md',
    });
  });
