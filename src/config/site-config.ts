/** A site of a web server, as `ClusterConfig` has it. */
import type { Place } from '../diagnostic/diagnostic.ts';

export interface SiteConfig {
  /** The name that visitors type. */
  readonly serverName: string;
  /** Other names of the same site. */
  readonly aliases: readonly string[];
  /** Node name → the absolute path on the controller of the folder that is served. Empty for sites without a folder. */
  readonly roots: ReadonlyMap<string, string>;
  /** The folder below `roots` that visitors see. The rest is for the program alone. Default: all of it. */
  readonly public?: string;
  /** The program of Debian that answers instead: see src/subjects/packaged/. */
  readonly program?: string;
  /** php-fpm runs the .php files of that folder. */
  readonly php?: true;
  /** Its program writes into that folder, and these files are copied to the other nodes. */
  readonly writable?: true;
  /** The account of its PHP, files, jobs and database login. Absent: www-data. */
  readonly user?: string;
  /** The file does not have `user:` for it. */
  readonly isUserUnwritten?: true;
  /** The file has no other site or service that could read its data. */
  readonly isAlone?: true;
  /** Instead of its share of the machine. */
  readonly phpWorkers?: number;
  /** As written. */
  readonly valkey?: 'own' | 'shared' | 'no';
  /** As written: whether it answers for names that no site has. */
  readonly isDefault?: boolean;
  /** With `user`: the databases under the service's `names:` that belong to it. */
  readonly ownDatabases?: readonly { readonly engine: string; readonly name: string }[];
  /** With `user`: the replicated folders on the nodes that belong to it. */
  readonly ownFolders?: readonly string[];
  /** The name of its database. */
  readonly database?: string;
  /** The server that has `database`. */
  readonly databaseEngine?: 'mariadb' | 'postgresql' | undefined;
  /** The page that a drill writes entries to. */
  readonly drill?: DrillPage;
  /** The URL of a program on the node that answers instead. */
  readonly proxy?: string;
  /** The name of the stack of containers that answers at `proxy`, or behind `conf`. Only the node with the address has them. */
  readonly stack?: string;
  /** The name of the program with `once: yes` that answers at `proxy`. Only the node with the address has it. */
  readonly once?: string;
  /** The URL to which visitors are redirected instead. */
  readonly redirect?: string;
  /** The absolute path on the controller of the admin's own virtual host. */
  readonly conf?: string;
  /** The log on the nodes that this virtual host names. Known only if the file was read from a disk. */
  readonly errorLog?: string;
  /** Files on the nodes that are disabled when the site begins. */
  readonly replaces?: readonly string[];
  /** The absolute path on the controller of the page for visitors who are refused in a rush. */
  readonly busyPage?: string;
  /** Nobody is refused in a rush. */
  readonly waitsWhenBusy?: true;
  /** Its server has `trustedProxies`. */
  readonly isBehindProxy?: true;
  readonly basicAuth?: BasicAuth;
  /** All visitors get one page. `page` is the absolute path on the controller of the admin's own. */
  readonly maintenance?: { readonly page?: string };
  readonly expect?: ExpectedPage;
  readonly place: Place;
  /** The lines that name its files on the controller, by their paths. */
  readonly filePlaces?: ReadonlyMap<string, Place>;
}

interface BasicAuth {
  /** The absolute path on the controller of an htpasswd file. */
  readonly file: string;
  /** Health checks from these need no password. */
  readonly nodeAddresses: readonly string[];
}

/** A page that accepts a form, and shows all entries. */
export interface DrillPage {
  readonly path: string;
  /** As a browser sends it. The entry is added at the end. */
  readonly form: string;
}

/** The URL that a healthy program answers on its node. */
export interface ExpectedUrl extends Pick<ExpectedPage, 'status' | 'text'> {
  readonly url: string;
}

/** How to recognise a healthy page. */
export interface ExpectedPage {
  /** Such as /health. */
  readonly path: string;
  /** Default: any status except a server error. */
  readonly status?: number;
  /** Words that the page must contain. */
  readonly text?: string;
}

/** Its program runs only on the node with the address. */
export const isOnOneNode = ({ stack, once }: Pick<SiteConfig, 'stack' | 'once'>): boolean =>
  (stack ?? once) !== undefined;

/** The admin's own configuration may run one, too. */
export const runsProgram = ({ php, program, proxy, stack }: SiteConfig): boolean =>
  (php ?? program ?? proxy ?? stack) !== undefined;
