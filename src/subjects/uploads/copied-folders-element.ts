/** Describes the copied folders of a node as one element of its state. */
import type { Place } from '../../diagnostic/diagnostic.ts';

export interface CopiedFoldersElement {
  readonly kind: 'copied-folders';
  readonly node: string;
  readonly origin: Place;
  readonly folders: readonly CopiedFolder[];
  /** All nodes, in the order of the file. */
  readonly peers: readonly CopyPeer[];
  /** Text of the systemd unit for Syncthing. */
  readonly unit: string;
}

export interface CopiedFolder {
  /** Its path on the nodes, and its id in Syncthing. */
  readonly path: string;
  /** Names that are not copied. */
  readonly except?: readonly string[];
  /** How long the other nodes keep deleted files. The default is 30. */
  readonly keepDays?: number;
  /** Its files have several owners, which are copied, too. Its user has no other folder. */
  readonly keepsOwners?: true;
  /** The `user:` of its site, to whom an apply gives it. */
  readonly siteUser?: string;
  /** The owner of a folder that no node has yet: a user, or the User= of a systemd unit. */
  readonly program: // `isOwner`: the folder is that user's, under whatever name a node knows its number.
  { readonly user: string; readonly isOwner?: true } | { readonly unit: string };
}

/** A node with the addresses that the others use. */
export interface CopyPeer {
  readonly name: string;
  readonly addresses: readonly string[];
}
