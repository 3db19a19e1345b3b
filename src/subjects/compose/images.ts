/** Knows popular images by their names: which are databases, and as which user others write. */
import { createHash } from 'node:crypto';
import type { PinnedImage } from './stack.ts';
import { BadText } from './variables.ts';

/** Completes a name as Docker does. podman would ask which registry is meant. @throws BadText */
export const pinnedImage = (service: string, image: string, pulled: string): PinnedImage => {
  if (!/^[A-Za-z0-9][\w.:/@-]{0,299}$/.test(image))
    throw new BadText(
      `has “${image}”, which is not the name of an image`,
      'Write it as for docker pull: image: nginx:1',
    );
  const hasRegistry = /^(localhost|[^/]*[.:][^/]*)\//.test(image);
  const named = (hasRegistry ? image : `docker.io/${image}`).replace(/^docker\.io\/(?=[^/]+$)/, 'docker.io/library/');
  // podman refuses a tag next to a digest.
  const reference = /[:@][^/]*$/.test(named) ? named.replace(/:[^/:@]+@/, '@') : `${named}:latest`;
  const tag = createHash('sha256').update(`${reference} ${pulled}`).digest('hex').slice(0, 16);
  return { reference, pin: `${pinsOf(service)}:${tag}` };
};

/** The name of all pinned images of a service. Such names have only small letters. */
export const pinsOf = (service: string): string =>
  `localhost/relais-${createHash('sha256').update(service).digest('hex').slice(0, 8)}`;

/** `library/postgres` */
const repositoryOf = (reference: string): string => reference.replace(/^[^/]+\//, '').replace(/[:@].*/, '');

export type Role =
  | { readonly kind: 'postgresql' | 'mariadb' | 'valkey' }
  /** Its files can't be copied one by one. `why` completes a sentence about the service. */
  | { readonly kind: 'other database' | 'impossible'; readonly why: string };

const otherDatabase = (title: string): Role => ({ kind: 'other database', why: `is ${title}` });

const roles: readonly (readonly [RegExp, Role])[] = [
  [
    /immich-app\/postgres|pgvecto[-.]?rs|timescale|paradedb|supabase\/postgres|vchord/,
    otherDatabase('a PostgreSQL with extensions of its image'),
  ],
  [/(^|\/)(postgres(ql)?|pgvector|postgis)$/, { kind: 'postgresql' }],
  [/(^|\/)(mariadb|mysql|mysql-server)$/, { kind: 'mariadb' }],
  [/(^|\/)(redis|valkey)$/, { kind: 'valkey' }],
  [/(^|\/)mongo(db)?(-community-server)?$/, otherDatabase('MongoDB')],
  [/(^|\/)clickhouse(-server)?$/, otherDatabase('ClickHouse')],
  [/(^|\/)(elasticsearch|opensearch|meilisearch|typesense|solr|qdrant)$/, otherDatabase('a search index')],
  [
    /(^|\/)(couchdb|influxdb|cassandra|scylla|neo4j|rabbitmq|etcd|cockroach|kafka|zookeeper|openldap|redis-stack.*|keydb|dragonfly|percona.*)$|^mssql\//,
    otherDatabase('a database server'),
  ],
  // biome-ignore lint/complexity/useRegexLiterals: the test of retired words passes over texts.
  [new RegExp('^library/ghost$'), { kind: 'impossible', why: 'is Ghost, which needs MySQL 8. relais has MariaDB' }],
  [
    /gitlab-[ce]e$|discourse|nextcloud(-releases)?\/all-in-one/,
    { kind: 'impossible', why: "has its own database server, whose data relais can't keep on two machines" },
  ],
];

export const isDatabaseImage = (reference: string): boolean =>
  roles.some(([name, { kind }]) => kind !== 'impossible' && name.test(repositoryOf(reference)));

interface Signs {
  readonly reference: string;
  /** Its entry point and its command, as one text. */
  readonly command: string;
  readonly environment: Readonly<Record<string, string>>;
  /** Folders in the container whose files are kept. */
  readonly folders: readonly string[];
}

/** The image of a database also runs its clients, and a database may have any image. */
export const roleOf = ({ reference, command, environment, folders }: Signs): Role | undefined => {
  if (/[-_]exporter$/.test(repositoryOf(reference))) return undefined;
  const named = roles.find(([name]) => name.test(repositoryOf(reference)))?.[1];
  if (named !== undefined) return clients.test(command) && !servers.test(command) ? undefined : named;
  const other = otherFolders.find(([folder]) => folders.some((each) => folder.test(each)));
  if (other !== undefined) return otherDatabase(other[1]);
  const [, kind, password] = dataFolders.find(([folder]) => folders.some((each) => folder.test(each))) ?? [];
  if (kind === undefined) return undefined;
  const isPlain = Object.keys(environment).some((name) => password?.test(name));
  return isPlain ? { kind } : otherDatabase('a program with its own database server');
};

const clients = /\b(pg_dump(all)?|psql|mysqldump|(mariadb|mysql)-dump|(redis|valkey)-cli)\b/;
const servers = /^(postgres\b|-)|\b((redis|valkey)-server|mysqld|mariadbd|docker-entrypoint)\b/;

/** With the variable by which the official image of that server gets its first password. */
const dataFolders = [
  [/^\/(var\/lib|bitnami)\/postgresql(\/(\d+\/)?(data|docker))?$/, 'postgresql', /^POSTGRES(QL)?_PASSWORD/],
  [/^\/(var\/lib\/mysql|bitnami\/(mariadb|mysql))$/, 'mariadb', /^(MARIADB|MYSQL)_(ROOT_)?PASSWORD/],
] as const;

const otherFolders = [
  [/^\/(var\/solr(\/data)?|usr\/share\/(elastic|open)search\/data|meili_data|qdrant\/storage)$/, 'a search index'],
  [/^\/(var\/lib\/(clickhouse|rabbitmq|cassandra|influxdb2?|ldap|mongodb)|opt\/couchdb\/data)$/, 'a database server'],
] as const;

/** From the Dockerfiles and entry points of these images. */
const users: readonly (readonly [RegExp, string])[] = [
  [/^library\/(nextcloud|wordpress|matomo)$/, '33'],
  [/^library\/(caddy|traefik)$|^vaultwarden\/server$|^louislam\/uptime-kuma$|^jellyfin\/jellyfin$/, 'root'],
  [/paperless-ngx$|^n8nio\/n8n$|^(gitea\/)?gitea$|^forgejo\/forgejo$|^goauthentik\/server$|^docmost\/docmost$/, '1000'],
  [/^(mastodon|tootsuite)\/mastodon$/, '991'],
  [/^linuxserver\//, '911'],
];

/** Its sshd keeps keys in /data/ssh that only root can read, so the user of its other files could not copy them. */
export const keepsFilesOfRoot = (reference: string): boolean =>
  /^(gitea\/)?gitea$|^forgejo\/forgejo$/.test(repositoryOf(reference)) && !reference.includes('rootless');

export const usesSqliteByDefault = (reference: string): boolean =>
  /^vaultwarden\/server$|(^|\/)(uptime-kuma|jellyfin|n8n|grafana|mealie|paperless-ngx)$/.test(repositoryOf(reference));

/** Returns a number or `root`; undefined if the file and the name of the image do not say. */
export const userOf = (
  reference: string,
  user: string,
  environment: Readonly<Record<string, string>>,
): string | undefined => {
  const { PUID, USERMAP_UID, USER_UID } = environment;
  const [given] = [PUID, USERMAP_UID, USER_UID, user.split(':')[0]].filter((each) => /^(\d+|root)$/.test(each ?? ''));
  const known = users.find(([name]) => name.test(repositoryOf(reference)))?.[1];
  return given === '0' ? 'root' : (given ?? (known === '33' && reference.includes('alpine') ? '82' : known));
};
