/** A compose.yaml as relais runs it: its definition for the nodes, and what people are told about it. */
import type * as z from 'zod';
import type { Secret } from '../../command/secret.ts';
import type * as contract from '../../contracts/stack-definition.ts';
import type { Diagnostic, Place } from '../../diagnostic/diagnostic.ts';

export interface Stack {
  /** The text of a StackDefinition. It has the passwords. */
  readonly definition: Secret;
  /** compose.yaml and all files that it names, as JSON for `inputsFolder`. */
  readonly sources: Secret;
  /** Their names for podman: `web-app`. */
  readonly containers: readonly string[];
  readonly images: readonly PinnedImage[];
  /** For each pin, a service of compose.yaml that has this image. */
  readonly serviceOfPin: ReadonlyMap<string, string>;
  /** The keys are the pins of their images. */
  readonly builds: ReadonlyMap<string, Build>;
  /** Debian packages that its database needs. */
  readonly packages: readonly string[];
  /** One of its containers is a server such as MongoDB, with its data in a `sync` volume. */
  readonly hasServer?: boolean;
  /** Behind a site, a stack has its own. */
  readonly valkey?: OwnValkey | undefined;
  /** The number of the user who owns the copied volumes; absent without any. */
  readonly owner?: number | undefined;
  /** The services for which the files in these have several owners; absent if they have one. */
  readonly keepsOwners?: readonly string[] | undefined;
  /** Its `sync` volumes are on a mirrored volume. */
  readonly isMirrored?: boolean;
  /** The services that are database servers, each with the folders on that volume into which it writes. */
  readonly ownServers?: ReadonlyMap<string, readonly string[]>;
  /** Syncthing copies them, as `owner`. Both hold while an apply moves them onto the volume. */
  readonly isCopied?: boolean;
  /** As under `ports:`. */
  readonly ports: readonly string[];
  /** The URL of the health check. */
  readonly page?: string | undefined;
  /** It can't share these with another stack. */
  readonly claims: readonly Claim[];
  /** A container has `depends_on` with a condition for a service that relais replaces. Otherwise Docker would start it before that answers, too. */
  readonly awaitsServers?: boolean;
  /** Says what becomes of each service and volume. */
  readonly lines: readonly string[];
  /** With a fault, nothing else here counts. */
  readonly diagnostics: readonly Diagnostic[];
}

export interface Build {
  readonly when: 'always' | 'if missing';
  /** For `build` of images.sh. @throws BadText */
  readonly archive: () => AsyncIterable<Uint8Array>;
}

export interface OwnValkey {
  /** Its address on each node, in 127.0.0.0/8. */
  readonly host: string;
  readonly port: number;
  /** There it accepts the links of the other nodes. */
  readonly linkPort: number;
  /** Lines for its configuration. They may have a password. */
  readonly settings: Secret;
}

export interface Claim {
  readonly kind: 'port' | 'inner port' | 'server' | 'database' | 'account';
  readonly name: string;
  /** Each server has its own databases and accounts. */
  readonly engine?: string;
}

export interface PinnedImage {
  /** With its registry: `docker.io/library/nginx:1`. */
  readonly reference: string;
  /** Its name on the nodes. It stays with the same image, whatever becomes of the tag. */
  readonly pin: string;
}

export type StackDefinition = Readonly<z.output<typeof contract.stackDefinitionSchema>>;
export type Server = Readonly<z.output<typeof contract.serverSchema>>;
export type DatabaseSetUp = Readonly<z.output<typeof contract.databaseSetUpSchema>>;
export type Account = Readonly<z.output<typeof contract.accountSchema>>;
export type Container = Readonly<z.output<typeof contract.containerDefinitionSchema>>;
export type Port = Readonly<z.output<typeof contract.portSchema>>;
export type Mount = Readonly<z.output<typeof contract.mountSchema>>;

/** The images and the user that a stack needs on a node. */
export interface StackElement {
  readonly kind: 'stack';
  readonly node: string;
  readonly origin: Place;
  readonly service: string;
  readonly images: readonly PinnedImage[];
  readonly owner?: number | undefined;
  /** The project of Docker that it takes the place of. */
  readonly replaces?: string | undefined;
  /** Observed only, with `replaces`. */
  readonly docker?: DockerSeen | undefined;
  /** Observed only: the ids of the images that the node has, by their pins. */
  readonly ids?: Readonly<Record<string, string>>;
}

/** A node's view of a stack that replaces a project of Docker. */
export interface DockerSeen {
  /** It has the definition of the stack. */
  readonly isKnown: boolean;
  /** `silent`: Docker is installed, and does not answer. */
  readonly project: 'runs' | 'stopped' | 'absent' | 'silent';
  /** `docker`: it starts no container of the stack. */
  readonly mark: 'docker' | 'adopted' | 'none';
}

export interface ImageRead extends PinnedImage {
  readonly build?: Build | undefined;
  /** For an image that is known only by what it is built from. */
  readonly builtFrom?: string;
}
