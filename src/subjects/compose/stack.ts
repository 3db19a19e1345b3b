/** A compose.yaml as relais runs it: the JSON that node/stack.py reads, and what people are told about it. */
import type { Secret } from '../../command/secret.ts';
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
  /** Behind a site, a stack has its own. */
  readonly valkey?: OwnValkey | undefined;
  /** The number of the user who owns the copied volumes; absent without any. */
  readonly owner?: number | undefined;
  /** The services for which the files in these have several owners; absent if they have one. */
  readonly keepsOwners?: readonly string[] | undefined;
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

export interface StackDefinition {
  readonly format: 1;
  readonly addresses: readonly string[];
  /** Its web server is in front of the containers. These then run only where the first of the addresses is. */
  readonly site?: string;
  /** See node/relais_stacks/overlap.py. */
  readonly overlap?: true;
  /** Its trial gets the real servers, and reaches other machines. */
  readonly isTriedLive?: true;
  readonly owner: number | undefined;
  /** Only the folder above the copied volumes belongs to `owner`. */
  readonly keepsOwners?: true;
  readonly page: string | undefined;
  readonly account: Account | undefined;
  /** Absent if a plain database is enough. */
  readonly database?: DatabaseSetUp | undefined;
  readonly servers: readonly Server[];
  /** Texts by their path below the folder of `file` mounts. */
  readonly files: Readonly<Record<string, string>>;
  readonly containers: readonly Container[];
}

/** A server of the node. */
export interface Server {
  readonly port: number;
  /** The containers know it by these. */
  readonly names: readonly string[];
  /** Its port for the containers, if that is another one. */
  readonly inside?: number;
  /** For a Valkey of the stack. Default: 127.0.0.1. */
  readonly host?: string;
  readonly password?: string;
  /** This user of the node connects the containers to PostgreSQL's local socket, which asks for no password. */
  readonly peer?: 'postgres';
}

/** The first start of PostgreSQL's image, for node/relais_stacks/postgresql.py. */
export interface DatabaseSetUp {
  /** For CREATE DATABASE, by their names: `LC_COLLATE`. */
  readonly options: Readonly<Record<string, string>>;
  readonly timeZone: string | undefined;
  readonly extensions: readonly string[];
  /** In their order. */
  readonly scripts: readonly { readonly name: string; readonly text: string }[];
  /** For the scripts. */
  readonly environment: Readonly<Record<string, string>>;
}

export interface Account {
  readonly engine: 'postgresql' | 'mariadb';
  readonly user: string;
  /** Empty for postgres, if the containers have none. */
  readonly password: string;
  readonly database: string;
  /** For a new database of MariaDB. */
  readonly collation?: string;
  /** The user that compose.yaml has in its place. */
  readonly inDocker?: 'root';
}

export interface Container extends PinnedImage {
  readonly name: string;
  /** All names by which the others know it. */
  readonly names: readonly string[];
  /** For podman-create(1). */
  readonly options: readonly string[];
  readonly command: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly ports: readonly Port[];
  /** Behind a site: those at its address. podman does not know them. */
  readonly further?: readonly Port[];
  readonly mounts: readonly Mount[];
  /** Containers that it waits for. */
  readonly after: Readonly<Record<string, 'started' | 'healthy' | 'completed'>>;
  readonly restarts: 'always' | 'after a failure';
  /** It writes into a copied volume. */
  readonly writes?: true;
}

export interface Port {
  /** '' for all addresses. */
  readonly ip: string;
  readonly published: number;
  readonly target: number;
  readonly protocol: 'tcp' | 'udp';
}

export interface Mount {
  /** `copied` and `cache`: `from` is the name of a folder. `file`: a path among the files. `node`: a path on the node. */
  readonly kind: 'copied' | 'cache' | 'file' | 'node';
  readonly from: string;
  /** A folder inside a `copied` or `cache` one. */
  readonly below?: string;
  readonly to: string;
  readonly isReadOnly: boolean;
  /** A new folder begins with what the image has there, as a volume of Docker does. */
  readonly isFilled?: true;
}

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
