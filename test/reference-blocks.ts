/** The manual page and the example for each block of fields in docs/reference.md. The fields themselves come from the schema. */

export interface BlockNotes {
  /** In docs/, with the heading if there is one for the block. */
  readonly page: string;
  /** A part of relais.yaml. test/documents.test.ts adds the cluster and its nodes, and reads it. */
  readonly example: string;
}

/** The fields that most files have, in the order in which people meet them. */
export const commonFields: readonly string[] = [
  'cluster',
  'nodes',
  'arbiter',
  'fencing',
  'services.NAME.address',
  'services.NAME.apache.sites',
  'sites.NAME.root',
  'sites.NAME.php',
  'sites.NAME.writable',
  'sites.NAME.proxy',
  'services.NAME.tls',
  'services.NAME.database',
  'services.NAME.database.backups',
  'services.NAME.sync',
  'notify',
  'backups',
];

const site = (fields: string): string => `services:
  web:
    address: 192.168.78.139/24
    apache:
      sites:
        inform.test: { ${fields} }`;

const web = (fields: string): string => `services:
  web:
    address: 192.168.78.139/24
${fields}
    apache: { sites: { inform.test: { root: ./site } } }`;

const provider = (name: string, fields: string): string => `fencing: provider
services:
  web: { address: { ip: 203.0.113.10, provider: ${name} } }
providers:
  ${name}: { ${fields} }`;

/** By the heading of the block: its path in relais.yaml, or the end of it where several places have the same fields. */
export const blockNotes: Readonly<Record<string, BlockNotes>> = {
  'nodes.NAME': {
    page: 'start.md#the-nodes',
    example: `nodes:
  web1: 192.168.78.133
  web2:
    address: 192.168.78.134
    ssh: { user: admin }`,
  },
  ssh: {
    page: 'start.md#the-nodes',
    example: `nodes:
  web1: 192.168.78.133
  web2:
    address: 192.168.78.134
    ssh: { user: admin, port: 2222, identityFile: ~/.ssh/id_ed25519 }`,
  },
  arbiter: {
    page: 'safety.md#arbiter',
    example: `arbiter:
  address: 192.168.78.140
  ssh: { user: admin }`,
  },
  'fencing.NAME': {
    page: 'safety.md#fencing',
    example: `arbiter: 192.168.78.140
fencing:
  web1: { ipmi: 192.168.79.133, username: ha, password: { env: BMC_PASSWORD } }
  web2: { ipmi: 192.168.79.134, username: ha, password: { env: BMC_PASSWORD } }`,
  },
  failover: {
    page: 'safety.md#failover-times',
    example: `failover:
  token: 800ms
  monitor: 2s`,
  },
  'services.NAME': {
    page: 'websites.md',
    example: web('    prefer: web1'),
  },
  'services.NAME.address': {
    page: 'websites.md',
    example: `services:
  web:
    address: { ip: 192.168.78.139/24, nic: eth0 }
    apache: { sites: { inform.test: { root: ./site } } }`,
  },
  'services.NAME.apache': {
    page: 'websites.md',
    example: `services:
  web:
    address: 192.168.78.139/24
    apache:
      packages: [php-mysql]
      sites: { inform.test: { root: ./site, php: yes } }`,
  },
  'sites.NAME': {
    page: 'websites.md',
    example: site('root: ./site, php: yes, aliases: [www.inform.test]'),
  },
  'sites.NAME.expect': {
    page: 'websites.md#healthy-pages',
    example: site('root: ./site, expect: { path: /health, status: 200 }'),
  },
  'sites.NAME.database': {
    page: 'websites.md#a-user-for-each-site',
    example: `arbiter: 192.168.78.140
${site('root: ./shop, php: yes, user: shop, database: { name: shop, engine: mariadb }')}
    database: [postgresql, mariadb]`,
  },
  'NAME.migrate': {
    page: 'application-upgrade.md#migrations',
    example: site('root: ./site, php: yes, migrate: php artisan migrate --force'),
  },
  'sites.NAME.drill': {
    page: 'lab.md#drills',
    example: site('root: ./site, php: yes, drill: { page: /guestbook.php, form: "name=drill&text=" }'),
  },
  'services.NAME.nginx': {
    page: 'websites.md',
    example: `services:
  web:
    address: 192.168.78.139/24
    nginx:
      sites:
        inform.test: { proxy: "http://127.0.0.1:3000" }`,
  },
  'services.NAME.haproxy': {
    page: 'websites.md',
    example: `services:
  web:
    address: 192.168.78.139/24
    haproxy: { conf: ./haproxy.cfg }`,
  },
  'services.NAME.unit': {
    page: 'programs.md',
    example: `services:
  app:
    unit: { name: myapp, file: ./myapp.service, folder: ./app, packages: [nodejs] }
    expect: http://127.0.0.1:3000/health`,
  },
  'services.NAME.compose': {
    page: 'containers.md',
    example: `services:
  web:
    address: 192.168.78.139/24
    compose: { file: ./compose.yaml, volumes: { media: sync, cache: no } }`,
  },
  'NAME.compose.volumes.NAME': {
    page: 'containers.md',
    example: `services:
  web:
    address: 192.168.78.139/24
    compose: { file: ./compose.yaml, volumes: { data: { except: [cache] } } }`,
  },
  'sites.NAME.compose': {
    page: 'containers.md#several-programs-at-one-address-with-https',
    example: `services:
  web:
    address: 192.168.78.139/24
    nginx:
      sites:
        read.example.org: { compose: { file: ./reader/compose.yaml, name: reader, port: app:8080 } }`,
  },
  'services.NAME.jobs.NAME': {
    page: 'programs.md#jobs',
    example: `services:
  web:
    address: 192.168.78.139/24
    jobs:
      index: { every: 5 minutes, run: php bin/index.php, repeat: yes }
    apache: { sites: { inform.test: { root: ./site } } }`,
  },
  'services.NAME.workers.NAME': {
    page: 'programs.md',
    example: `services:
  web:
    address: 192.168.78.139/24
    workers:
      queue: { run: php artisan queue:work }
    apache: { sites: { inform.test: { root: ./site } } }`,
  },
  'services.NAME.tls': {
    page: 'certificates.md',
    example: web('    tls: { issuer: auto, email: admin@example.org }').replaceAll('inform.test', 'www.example.org'),
  },
  'services.NAME.tls.eab': {
    page: 'certificates.md',
    example: web(`    tls:
      issuer: auto
      directory: https://acme.example.org/directory
      eab: { id: V3YEGwQ2hbnA3hNw4dLyTg, key: ./zerossl.key }`).replaceAll('inform.test', 'www.example.org'),
  },
  'services.NAME.expect': {
    page: 'programs.md#health-checks',
    example: `services:
  app:
    unit: myapp
    expect: { url: "http://127.0.0.1:3000/health", text: OK }`,
  },
  'services.NAME.sync': {
    page: 'uploads.md',
    example: web(`    sync:
      - /var/www/uploads
      - { folder: /srv/nextcloud/data, except: [cache, "*.log"] }`),
  },
  'services.NAME.database': {
    page: 'databases.md',
    example: `arbiter: 192.168.78.140
${web('    database: { engine: mariadb, names: [wordpress] }')}`,
  },
  'services.NAME.database.backups': {
    page: 'backups.md',
    example: `arbiter: 192.168.78.140
${web('    database: { engine: mariadb, backups: { keep: 30, at: "03:15" } }')}`,
  },
  notify: {
    page: 'monitoring.md',
    example: `notify:
  - mail: admin@example.org
  - ntfy: { env: NTFY_TOPIC }`,
  },
  backups: {
    page: 'backups.md',
    example: `backups:
  to: sftp://backup@store.example.org/shop
  keep: 30
  also: [/srv/invoices]`,
  },
  providers: {
    page: 'rented-servers.md',
    example: provider('hetzner', 'token: { env: HCLOUD_TOKEN }'),
  },
  'providers.hetzner': {
    page: 'rented-servers.md',
    example: provider('hetzner', 'token: { env: HCLOUD_TOKEN }'),
  },
  'providers.digitalocean': {
    page: 'rented-servers.md',
    example: provider('digitalocean', 'token: { env: DIGITALOCEAN_TOKEN }'),
  },
  'providers.hetzner-robot': {
    page: 'rented-servers.md',
    example: provider('hetzner-robot', 'user: { env: ROBOT_USER }, password: { env: ROBOT_PASSWORD }'),
  },
  'providers.aws': {
    page: 'rented-servers.md',
    example: provider(
      'aws',
      'region: eu-central-1, access_key: { env: AWS_ACCESS_KEY_ID }, secret_key: { env: AWS_SECRET_ACCESS_KEY }',
    ),
  },
  'providers.ovh': {
    page: 'rented-servers.md',
    example: provider(
      'ovh',
      'region: eu, application_key: { file: ./key }, application_secret: { file: ./secret }, consumer_key: { file: ./consumer }',
    ),
  },
};
