/** Settings and state of /usr/local/lib/relais/volume. */
import * as z from 'zod';

export const boundFolderSchema = z.object({
  path: z.string(),
  /** As under `except:`. The plain folder does not get these. */
  except: z.array(z.string()).readonly(),
  /** Syncthing still copies it. Only `volume adopt` moves it onto the volume. */
  isCopied: z.literal(true).optional(),
});

/** /etc/relais/volumes/NAME.json */
export const settingsSchema = z.object({
  node: z.string(),
  peer: z.string(),
  /** Where it is mounted, on the node that has `address`. */
  folder: z.string(),
  address: z.string(),
  /** These four are for the volume of a service. */
  folders: z.array(boundFolderSchema).readonly().optional(),
  moreAddresses: z.array(z.string()).optional(),
  hasWebServer: z.boolean().optional(),
  /** With `/home/*`: the paths of `mayDiffer:`. */
  homesExcept: z.array(z.string()).optional(),
  /** DRBD's port in the tunnel, its minor number, and the number of the queue in which answers wait. */
  number: z.int(),
  /** `end` is 1 or 2. `ends` are the addresses in the tunnel, this node's first. */
  tunnel: z.object({ end: z.int(), ends: z.array(z.string()), other: z.string(), port: z.int() }),
  /** The folder with the cluster's id, and the key for the arbiter. */
  keys: z.string(),
  arbiter: z.object({ address: z.string(), port: z.int() }),
  /** Corosync has noticed a lost node after this time. */
  lossMs: z.int(),
});

export type VolumeSettings = z.output<typeof settingsSchema>;

/** As the arbiter and each node store it. */
export const recordJsonSchema = z.object({
  /** Rises with each change. 0 before the first one. */
  number: z.number(),
  /** The nodes whose copy has all that was acknowledged. */
  complete: z.array(z.string()),
  /** The bytes that each node has to provide. */
  size: z.number(),
  /** It was mounted, so it is never formatted again. */
  isInUse: z.boolean(),
  /** The number of the last record that `relais recover` has written, or 0. */
  recovered: z.number(),
});

/** The file `state` in the volume's folder below runPaths.volumes. */
export const stateSchema = z.object({
  record: recordJsonSchema,
  /** This node may mount it. */
  isComplete: z.boolean(),
  /** These four are DRBD's words, or '' while it has no such object: drbdsetup(8). */
  role: z.string(),
  connection: z.string(),
  disk: z.string(),
  peerDisk: z.string(),
  /** Bytes. `free` is null where it is not mounted. */
  size: z.number(),
  free: z.number().nullable(),
  outOfSync: z.number(),
  /** The time of the last write to its image. The backups see by it whether anything has changed. */
  written: z.number().optional(),
  /** Answers of its programs do not leave this node. */
  isHolding: z.boolean(),
  /** Why the arbiter did not answer, and why anything else has failed; or ''. */
  arbiterError: z.string(),
  error: z.string(),
});

export type VolumeState = z.output<typeof stateSchema>;
