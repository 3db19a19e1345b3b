/** Parts of a compose.yaml whose application serves the pages of probes. */
import { stackPort } from '../../support/probes/stack.ts';
import { databaseName } from '../../support/probes/tables.ts';

const serve = `-d extension=pdo -d extension=pdo_pgsql -d upload_max_filesize=32M -d post_max_size=32M -q -S 0.0.0.0:8080 -t /pages`;

/** A program that can't show its first page ends at once. */
export const appService = (php: string, ...volumes: readonly string[]): string => `services:
  app:
    image: localhost/php:1
    command: [dash, -c, "php /pages/index.php >/dev/null && exec ${php} ${serve}"]
    init: true
    ports: ["${stackPort}:8080"]
    environment: { PASSWORD: "\${PASSWORD}", PHP_CLI_SERVER_WORKERS: 6 }
    volumes: [${['uploads:/uploads', './pages:/pages', '"/etc/hostname:/etc/node:ro"', ...volumes].join(', ')}]
`;

export const dataServices = `  db:
    image: postgres:17
    environment: { POSTGRES_USER: ${databaseName}, POSTGRES_PASSWORD: "\${PASSWORD}" }
    volumes: [db:/var/lib/postgresql/data]
  cache:
    image: valkey/valkey:8
`;

/** For `volumes:` in relais.yaml. */
export const appVolumes = 'uploads: sync, ./pages: copy, /etc/hostname: no';
