/** Query for the room on a node's disks: space, and inodes, of which each file needs one. */
import { look } from '../../../command/command.ts';
import { programText } from '../../../command/program-text.ts';
import { defineFact } from '../../../facts/fact.ts';

export interface DiskRoom {
  /** The folder that was asked about, or where the file system is mounted. */
  readonly path: string;
  /** Where its file system is mounted. */
  readonly mount: string;
  readonly sizeMb: number;
  /** Free space for users other than root, such as Pacemaker's daemons. */
  readonly freeMb: number;
  /** Absent for file systems that have no limit. */
  readonly inodes?: { readonly all: number; readonly free: number };
}

const diskRoomsProgram = programText(import.meta.url, './disk-rooms.pl');

export const diskRooms = defineFact<readonly DiskRoom[]>({
  name: 'disk-room',
  ask: look(`${diskRoomsProgram}\nprint map { "$_\\n" } disk_rooms(@ARGV);`, '/var/lib/pacemaker', '/var'),
  read: ({ stdout }) =>
    [...stdout.matchAll(/^(\/.{0,200}?) (\d{1,15}) (\d{1,15})(?: (\d{1,15}|-) (\d{1,15}|-))? (\/.{0,200})$/gm)].map(
      ([, path = '', size, free, inodes, freeInodes, mount = '']) => ({
        path,
        mount,
        sizeMb: Math.floor(Number(size) / 1024),
        freeMb: Math.floor(Number(free) / 1024),
        // btrfs makes them as needed, and says 0.
        ...(Number(inodes) > 0 ? { inodes: { all: Number(inodes), free: Number(freeInodes) } } : {}),
      }),
    ),
});
