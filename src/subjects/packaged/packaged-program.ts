/** Describes a web program that comes as a Debian package: `program:` of a site. */

export interface PackagedProgram {
  /** The value of `program:`. Also the name of its folder and of its database. */
  readonly name: string;
  /** For people: `MediaWiki`. */
  readonly title: string;
  /** `a|b`: package a, or b if the node's release does not have a. */
  readonly packages: readonly string[];
  /** Absent if it keeps all its data in files. */
  readonly database?: 'mariadb';
  /** The package's folder that visitors get. */
  readonly root: string;
  /** A folder in `programFolder` that visitors get under the same name: `images`. */
  readonly written?: string;
  /** Regular expressions for the beginnings of paths that visitors never get. */
  readonly closed: readonly string[];
  /** Its index.php answers for paths that are not files. */
  readonly answersAll?: true;
  /** `written` has plugins with their own .htaccess, and links to those of packages. */
  readonly hasPlugins?: true;
  /** The settings of an installation name its account, or folders of that, so a running site can't change it. */
  readonly keepsAccount?: true;
  /** Variables for its pages. */
  readonly environment?: Readonly<Record<string, string>>;
  /** A page for health checks. All nodes request it all the time, so it should write nothing. */
  readonly healthPath: string;
  /** Names in `programFolder` that each node has for itself. */
  readonly notCopied?: readonly string[];
  /** A folder in `programFolder` whose files it makes again, but trusts even if a power cut has emptied them. */
  readonly cache?: string;
  /** Folders of the package into which it writes, and that cannot be moved. They must be empty in the package. */
  readonly copied?: readonly string[];
  /**
   * Files in /etc that connect the package with its database and its folder: path → text. They have no secrets.
   * @param url of the site, without a slash at the end
   */
  readonly files: (url: string) => Readonly<Record<string, string>>;
  /** The package's file in Apache's conf-enabled, which would add the program to every site. */
  readonly apacheConf?: string;
  /** Units of the package that would run on every node. */
  readonly units?: readonly string[];
  /** Name → `every:` and `run:` of a job. */
  readonly jobs?: Readonly<Record<string, { readonly every: string; readonly run: string }>>;
  /** One of these units that has to run on the node with the address. It becomes a worker with the program's name. */
  readonly worker?: string;
  /** Patterns of files that show that somebody uses the package without relais. */
  readonly signsOfUse?: readonly string[];
  /** A program for sh that makes its tables, its settings and its first account: see set-up.sh. */
  readonly setUp: string;
  /** Statements for MariaDB's administrator, after that. @PASSWORD@ stands for the first password, @OWNER@ for the site's account. */
  readonly grants?: string;
  /** The name of the first account. Absent if it has no accounts of its own. */
  readonly account?: string;
}

/**
 * Its settings, secrets and uploads, which are copied between the nodes. It is not the package's folder in /var/lib: a
 * new node would get the package's files there, and they would replace older ones of the other nodes.
 */
export const programFolder = (name: string): string => `/srv/programs/${name}`;

/** Exists on all nodes after the program was set up on one. */
export const setUpMark = (name: string): string => `${programFolder(name)}/.relais-set-up`;

/** Exists once this node has had the program's folder. Until then, its site is closed there and its jobs do nothing. */
export const openMark = (name: string): string => `/var/lib/relais-programs/${name}`;

/** Only root can read it. */
export const passwordFile = (name: string): string => `/etc/relais/programs/${name}/password`;

export const notSetUpText = 'This site is not set up yet.';

export const phpHead = `<?php
// Made by relais from relais.yaml: changes made here are replaced by the next apply.
`;

/** PHP: the site's account. While it gets a new one, it runs as the former first. */
export const phpAccount = "getenv('USER')";
