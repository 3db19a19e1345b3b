/** /etc/relais/stacks/NAME.json: a compose.yaml as a node runs it. */
import * as z from 'zod';

const words = z.array(z.string()).readonly();
const texts = z.record(z.string(), z.string());
const flag = z.literal(true).optional();

export const portSchema = z.object({
  /** '' for all addresses. */
  ip: z.string(),
  published: z.int(),
  target: z.int(),
  protocol: z.enum(['tcp', 'udp']),
});

export const mountSchema = z.object({
  /** `copied` and `cache`: `from` is the name of a folder. `file`: a path among the files. `node`: a path on the node. */
  kind: z.enum(['copied', 'cache', 'file', 'node']),
  from: z.string(),
  /** A folder inside a `copied` or `cache` one. */
  below: z.string().optional(),
  to: z.string(),
  isReadOnly: z.boolean(),
  /** A new folder begins with what the image has there, as a volume of Docker does. */
  isFilled: flag,
});

export const containerDefinitionSchema = z.object({
  name: z.string(),
  /** All names by which the others know it. */
  names: words,
  /** Its image, with the registry. */
  reference: z.string(),
  /** The name of that image on the nodes. */
  pin: z.string(),
  /** For podman-create(1). */
  options: words,
  command: words,
  environment: texts,
  ports: z.array(portSchema).readonly(),
  /** Behind a site: those at its address. podman does not know them. */
  further: z.array(portSchema).readonly().optional(),
  mounts: z.array(mountSchema).readonly(),
  /** Containers that it waits for. */
  after: z.record(z.string(), z.enum(['started', 'healthy', 'completed'])),
  restarts: z.enum(['always', 'after a failure']),
  /** It writes into a copied volume. */
  writes: flag,
});

/** A server of the node. */
export const serverSchema = z.object({
  port: z.int(),
  /** The containers know it by these. */
  names: words,
  /** Its port for the containers, if that is another one. */
  inside: z.int().optional(),
  /** For a Valkey of the stack. Default: 127.0.0.1. */
  host: z.string().optional(),
  password: z.string().optional(),
  /** This user of the node connects the containers to PostgreSQL's local socket, which asks for no password. */
  peer: z.literal('postgres').optional(),
});

export const accountSchema = z.object({
  engine: z.enum(['postgresql', 'mariadb']),
  user: z.string(),
  /** Empty for postgres, if the containers have none. */
  password: z.string(),
  database: z.string(),
  /** For a new database of MariaDB. */
  collation: z.string().optional(),
  /** The user that compose.yaml has in its place. */
  inDocker: z.literal('root').optional(),
});

/** The first start of PostgreSQL's image. */
export const databaseSetUpSchema = z.object({
  /** For CREATE DATABASE, by their names: `LC_COLLATE`. */
  options: texts,
  timeZone: z.string().optional(),
  extensions: words,
  /** In their order. */
  scripts: z.array(z.object({ name: z.string(), text: z.string() })).readonly(),
  /** For the scripts. */
  environment: texts,
});

export const stackDefinitionSchema = z.object({
  format: z.literal(1),
  addresses: words,
  /** Its web server is in front of the containers. These then run only where the first of the addresses is. */
  site: z.string().optional(),
  /** A new version starts next to the old one. */
  overlap: flag,
  /** Its trial gets the real servers, and reaches other machines. */
  isTriedLive: flag,
  owner: z.int().optional(),
  /** Only the folder above the copied volumes belongs to `owner`. */
  keepsOwners: flag,
  /** Its `copied` volumes are on the mirrored volume with this number. They keep their owners, and there is no `owner`. */
  volumeNumber: z.int().optional(),
  page: z.string().optional(),
  account: accountSchema.optional(),
  /** Absent if a plain database is enough. */
  database: databaseSetUpSchema.optional(),
  servers: z.array(serverSchema).readonly(),
  /** Texts by their path below the folder of `file` mounts. */
  files: texts,
  containers: z.array(containerDefinitionSchema).readonly(),
});

/** The input of `stack try`: the program that starts a backup in a second server, by the suffix of its engine. */
export const secondServersSchema = z.record(z.string(), words);
