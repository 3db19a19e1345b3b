/** An event in a node's journal. Each says what it may have caused. */

export interface JournalEvent {
  /** In ms since the epoch, by the clock of that node. */
  readonly atMs: number;
  /** The node with this journal. */
  readonly by: string;
  readonly says: string;
  /** Ids of resources and names of nodes. `*` stands for all. */
  readonly about: readonly string[];
  /** A node may lose its visitors because of this: those of the resource or server `of`, or all. */
  readonly trouble?: { readonly node: string; readonly of?: string | undefined; readonly task?: string };
  /** A program ended by itself. It is started again at once. */
  readonly died?: true;
  /** It explains the errors of its node's servers at that time, even those that were noticed first. */
  readonly isRoot?: true;
  /** A node may get its visitors back because of this. */
  readonly returned?: { readonly node: string };
  /** A node has taken an address. */
  readonly taken?: { readonly resource: string; readonly node: string };
  readonly stopped?: { readonly resource: string; readonly node: string };
  /** Pacemaker moves everything away from this node, because it is in standby or leaves the cluster. */
  readonly emptied?: { readonly node: string };
  /** A decision of Pacemaker. `from` is absent if the resource ran nowhere, or stays on its node. */
  readonly planned?: {
    readonly action: string;
    readonly resource: string;
    readonly from: string | undefined;
    readonly to: string | undefined;
  };
  readonly membership?: { readonly node: string; readonly state: 'lost' | 'member' };
  /** Corosync heard nothing from a node for the time of a token, and starts to form a new membership. */
  readonly silence?: { readonly tokenMs: number; readonly consensusMs: number };
  /** Corosync continues with the remaining nodes. A quorum device has voted by then. */
  readonly agreed?: true;
  /** Pacemaker has decided to switch this node off. */
  readonly condemned?: { readonly node: string };
  /** This node was switched off. Fencing has confirmed it. */
  readonly fenced?: { readonly node: string };
  /** Something that happened to the node itself. It explains why the others lost it. */
  readonly lived?: 'boot' | 'pause' | 'no link' | 'network restart';
  readonly resumed?: { readonly node: string };
  /** A server answers again on this node. */
  readonly answers?: { readonly node: string; readonly server: string };
  /** Somebody used relais: the verb, and the whole text of the log line. */
  readonly work?: { readonly verb: string; readonly says: string; readonly state: 'began' | 'ended' };
}
