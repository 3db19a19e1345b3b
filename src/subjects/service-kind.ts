/**
 * A kind of service: everything that checks, plans, applies, `status` and drills need to know about a server program. Each kind has a folder
 * such as websites/nginx/, and a line in service-kinds.ts.
 */
import type * as z from 'zod';
import { type Secret, secret } from '../command/secret.ts';
import type { NodeConfig, ServerConfig } from '../config/cluster-config.ts';
import type { Rule } from '../config/draft.ts';
import type { Served } from '../config/served.ts';
import type { SiteConfig } from '../config/site-config.ts';
import type { VirtualHost } from '../formats/virtual-hosts.ts';
import type { Element } from '../plan/element.ts';
import type { Form, PlainFile } from './plain-server.ts';
import type { Binding } from './websites/binding.ts';

export interface ServiceKind {
  /** Its field in relais.yaml, also used in plans and records: `haproxy`. */
  readonly name: string;
  /** For people: `HAProxy`. */
  readonly title: string;
  /** The schema of that field. Kinds with web sites have the field `sites`: see config/schema/sites.ts. */
  readonly schema: z.ZodType;
  /** Finds mistakes in its part of the file that single fields do not show. */
  readonly rules?: readonly Rule[];
  /** `once`: may run only on the node with the address. `no address`: may be for other services on the same node. Web servers accept neither. */
  readonly accepts?: readonly ('once' | 'no address')[];
  /** Debian packages. The first one contains the program. */
  readonly packages: readonly string[];
  /** Its systemd unit, which all services of this kind share: `haproxy.service`. '' if each service has its own unit. */
  readonly unit: string;
  /** The name of its processes in ss(8). */
  readonly process: string;
  /** TCP ports that visitors use. */
  readonly ports: readonly number[];
  /** Whether it reads .htaccess files. */
  readonly readsHtaccess: boolean;
  /** Absent if the program is restarted after a change, one node after the other. */
  readonly configuration?: ServerConfiguration;
  /**
   * How it answers ACME's http-01 (RFC 8555, 8.3) for every site, for requests of any node: a file of its configuration. THUMBPRINT is replaced
   * by that of the account. Absent if it cannot do this.
   */
  readonly acme?: { readonly pathIn: (form: Form) => string; readonly answer: string };
  /** Returns what a node needs for one service, in addition to the packages. */
  readonly elements: (context: ElementContext) => readonly Element[];
  /** Returns what the plain server needs for one service after `relais leave`, in place of the elements. */
  readonly plainFiles: (context: ServerContext) => readonly PlainFile[];
  /** The log with the errors of a site. Without a name: the server's own, where the admin's configuration of a site usually logs, too. */
  readonly errorLog: (serverName?: string) => string;
  /** For drills: a configuration file that makes every page of these sites answer with error 500. */
  readonly errorPages?: (sites: readonly SiteConfig[]) => { readonly path: string; readonly content: string };
}

/** A kind whose configuration relais writes. */
export interface ConfiguredKind extends ServiceKind {
  readonly configuration: ServerConfiguration;
}

/** The configuration that the program reads at its start and at a reload. */
export interface ServerConfiguration {
  /** The folder of the configuration: `/etc/haproxy`. Certificates are in its folder `relais`, and only root can read them. */
  readonly folder: string;
  /** A shell command that tests it: exit code 0, or 1 and the program's error message. */
  readonly test: string;
  readonly readFault: (words: string) => ConfigurationFault;
  /** Returns the remedy for a word that the server does not know. @param beside where the file has its further packages: `next to sites` */
  readonly remedyForUnknown: (word: string, beside: string) => string;
  /** Returns the lines of an admin's own configuration that use a certificate. @param pem file with certificate, chain and key */
  readonly certificateLines: (pem: string) => string;
  /** Finds the lines of an admin's own configuration that listen on one address. With them, the server starts only where that address is. */
  readonly bindingsIn: (text: string) => readonly Binding[];
  /** Finds mistakes in the admin's own configuration of a site that `test` reports late, or not at all. */
  readonly ownSiteFaults?: (text: string, site: OwnSite) => readonly OwnSiteFault[];
  /** Reads what the admin's own configuration of a site serves. Absent for servers without sites. */
  readonly readSite?: (text: string) => VirtualHost;
  /** Absent for servers without sites. */
  readonly dump?: ConfigurationDump;
  /** The effect of a reload on visitors, as the end of "HAProxy is reloaded …": `gracefully (no request is lost)`. */
  readonly reload: string;
}

/** The words of each of its directives. */
export type DumpedHost = readonly (readonly string[])[];

/** The configuration as the server itself has read it. */
export interface ConfigurationDump {
  /** A shell command that prints it. */
  readonly command: string;
  readonly virtualHostsIn: (output: string) => readonly DumpedHost[];
}

export interface OwnSite {
  readonly serverName: string;
  /** How to add a certificate below a line. */
  readonly remedyForCertificate: string;
}

export interface OwnSiteFault {
  /** As in a Diagnostic. */
  readonly code: string;
  /** From 1. */
  readonly line: number;
  readonly message: string;
  readonly remedy: string;
}

/** Why a server can't read its configuration. */
export interface ConfigurationFault {
  /** The error message of the program, in one line. */
  readonly output: string;
  /** The line with the error, if the program names it. */
  readonly at?: { readonly file: string; readonly line: number };
}

export interface ServerContext {
  readonly service: Served;
  readonly server: ServerConfig;
  /** All services with this kind of server. */
  readonly alike: readonly Served[];
  /** The site that the server reads first. */
  readonly first: SiteConfig | undefined;
}

export interface ElementContext extends ServerContext {
  readonly node: NodeConfig;
  readonly content: ControllerContent;
}

/** Reads files and folders on the controller that relais.yaml names, once for each plan. */
export interface ControllerContent {
  /** Digest of a folder's content. */
  readonly digestOf: (folder: string) => string;
  /** Text of a file. */
  readonly textOf: (file: string) => string;
  /** The content of a secret file, such as a key. */
  readonly secretOf: (file: string) => Secret;
  /** The text of all .htaccess files in a folder. @param only the one in this folder below it, or in `.` */
  readonly accessRulesOf: (folder: string, only?: string) => string;
}

/** Used if only IDs, packages and constraints are needed. */
export const withoutContent: ControllerContent = {
  digestOf: () => '',
  textOf: () => '',
  secretOf: () => secret(''),
  accessRulesOf: () => '',
};

/** Returns the end of a sentence: `line 3 of /etc/haproxy/…: unknown keyword …`. */
export const describeConfigurationFault = ({ output, at }: ConfigurationFault): string =>
  `${at === undefined ? '' : `line ${at.line} of ${at.file}: `}${output.replace(/\.$/, '')}`;
