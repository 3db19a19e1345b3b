/** The part of PostgreSQL in `relais rotate-key`: a new authority, and a new key for each machine. Patroni and etcd read the authority only at their start. */
import { script } from '../../../command/command.ts';
import { arbiterHost, type ClusterConfig } from '../../../config/cluster-config.ts';
import type { Place } from '../../../diagnostic/diagnostic.ts';
import type { Change } from '../../../plan/element-kind.ts';
import { replaceKeys } from '../../../plan/replace-keys.ts';
import { restartPatroni, startStore } from './changes.ts';
import { keysFolder, named, pathsFile } from './configuration.ts';
import { makeKeysFor, nodeKeyFiles } from './keys.ts';

/** PostgreSQL reads its certificates again at a SIGHUP ("SSL Server File Usage" in its manual). */
const reloadServer = script(
  `data=$(sed -n 's/^PATRONI_POSTGRESQL_DATA_DIR=//p' "$1") && kill -HUP "$(head -n 1 "$data/postmaster.pid")"`,
  pathsFile,
);

export const newKeys = (config: ClusterConfig, origin: Place): Change =>
  replaceKeys({
    title: named(config).suffix === undefined ? 'the key of the database' : 'the key of PostgreSQL',
    origin,
    folder: keysFolder(config),
    trusted: 'ca.pem',
    make: (folder) => makeKeysFor(config, folder),
    machines: [
      ...config.nodes.map(({ name }) => ({
        node: name,
        files: nodeKeyFiles(config),
        reload: [reloadServer, restartPatroni(named(config))],
      })),
      {
        node: arbiterHost,
        files: ['ca.pem', `${config.arbiter?.address}.pem`],
        reload: [startStore(config, 'refused')],
      },
    ],
    effect: 'Patroni and the vote on the arbiter restart three times; PostgreSQL keeps running',
  });
