/** The part of MariaDB in `relais rotate-key`. The members are restarted, because MariaDB 11.8 refuses `socket.ssl_reload`. */
import { script } from '../../../command/command.ts';
import { arbiterHost, type ClusterConfig } from '../../../config/cluster-config.ts';
import type { Place } from '../../../diagnostic/diagnostic.ts';
import type { Change } from '../../../plan/element-kind.ts';
import { replaceKeys } from '../../../plan/replace-keys.ts';
import { keyFiles, makeKeys, restartServer, restartVote } from './changes.ts';
import { keysFolder, named } from './configuration.ts';

export const newKeys = (config: ClusterConfig, origin: Place): Change =>
  replaceKeys({
    title: named(config).suffix === undefined ? 'the key of the database' : 'the key of MariaDB',
    origin,
    folder: keysFolder(config),
    trusted: 'node.pem',
    make: (folder) => script(makeKeys, folder),
    machines: [
      ...config.nodes.map(({ name }) => ({
        node: name,
        files: keyFiles,
        reload: [restartServer(named(config))],
      })),
      { node: arbiterHost, files: keyFiles, reload: [restartVote(config, 60)] },
    ],
    effect: 'MariaDB restarts three times on each node, while visitors, jobs and workers are on another',
  });
