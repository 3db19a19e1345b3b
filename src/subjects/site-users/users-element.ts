import type { Place } from '../../diagnostic/diagnostic.ts';

/** By the name of a site with `conf:`, the folders that no other site's account enters. */
export type ServedFolders = Readonly<Record<string, readonly string[]>>;

/** The accounts of the sites on a node, with their pools and logins. Their sizes follow from all nodes: see changes.ts. */
export interface SiteUsersElement {
  readonly kind: 'site-users';
  readonly node: string;
  readonly origin: Place;
  /** The parameters of look.pl. */
  readonly expected: readonly string[];
  readonly served?: ServedFolders;
  /** Observed only. */
  readonly seen?: {
    /** The text of the node's settings; '' without any. */
    readonly settings: string;
    /** For people: what is not as the settings have it. */
    readonly faults: readonly string[];
  };
}
