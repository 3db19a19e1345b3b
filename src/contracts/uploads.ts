/** Settings of file replication, and the answer of `/usr/local/lib/relais/files state`. */
import * as z from 'zod';

/** /etc/relais/files/folders.json has a list of these. */
export const replicatedFolderSchema = z.object({
  path: z.string(),
  service: z.string(),
  /** The node that has it has the folder's visitors. */
  address: z.string(),
  except: z.array(z.string()).readonly(),
});

export type ReplicatedFolder = z.output<typeof replicatedFolderSchema>;

export const troubleSchema = z.object({
  kind: z.string(),
  folders: z.array(z.string()),
  user: z.string().optional(),
  /** The files have several owners. */
  keepsOwners: z.boolean().optional(),
  /** A node that this one does not reach. */
  peer: z.string().optional(),
  peers: z.array(z.string()).optional(),
  /** Addresses of clients that tried to copy with an unknown key. */
  strangers: z.array(z.string()).optional(),
  /** It may be over soon, because Syncthing or a node is just starting. */
  passing: z.boolean().optional(),
  why: z.string().optional(),
  /** Some of the files, and their total number. */
  count: z.number().optional(),
  items: z.number().optional(),
  names: z.array(z.string()).optional(),
  /** A file whose name can't be copied: its bytes as in a URL, and a name that can. Both are relative to the folder. */
  rename: z.object({ bytes: z.string(), to: z.string() }).optional(),
  /** Seconds since 1970. */
  at: z.number().optional(),
});

export const folderStateSchema = z.object({
  folder: z.string(),
  user: z.string(),
  /** Syncthing's word, such as `idle`. */
  state: z.string(),
  items: z.number(),
  /** How many this node still has to fetch, and the first of their names. */
  missing: z.number(),
  names: z.array(z.string()),
});

export const stateSchema = z.object({
  troubles: z.array(troubleSchema),
  folders: z.array(folderStateSchema).optional(),
  /** Folders that the old copy by rsync has moved aside. */
  aside: z.array(z.string()).optional(),
});
