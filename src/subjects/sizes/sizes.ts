/** PHP's workers, and the database's memory and connections, fit the smaller node. The admin's own values win. */
import { entryPoint } from '../../command/node-package.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import type { Element, FileElement } from '../../plan/element.ts';
import { engineNamesOf } from '../database/names.ts';
import { sizesProgram } from '../programs.ts';
import type { Subject } from '../subject.ts';
import { sizesChanges } from './changes.ts';
import { phpVersions, sizesKind } from './program.ts';
import { usesPhp } from './users.ts';

const heading = '# Made by relais: the server gets sizes that fit the smaller node. See docs/databases.md\n[Service]';

/** The empty line clears Debian's command, so that the settings are written before it. */
const phpDropIn = (version: string): string => `${heading}
ExecStartPre=-+${sizesProgram} before-php ${version}
ExecReload=
ExecReload=-+${sizesProgram} write
ExecReload=/bin/kill -USR2 $MAINPID
`;

const isUsed = (config: ClusterConfig): boolean => engineNamesOf(config).length > 0 || usesPhp(config) !== 'no';

const databases = {
  mariadb: { unit: 'mariadb', stays: 'MariaDB’s sizes, in /etc/mysql/conf.d/relais-sizes.cnf' },
  postgresql: { unit: 'patroni', stays: 'PostgreSQL’s sizes, in /etc/postgresql/*/*/conf.d/relais-sizes.conf' },
} as const;

const databasesOf = (config: ClusterConfig) => engineNamesOf(config).map((engine) => databases[engine]);

export const sizes: Subject = {
  name: 'sizes',
  title: '[sizes of PHP and the database](databases.md#sizes)',
  kinds: [sizesKind],
  elements: (config, { name: node }): readonly Element[] => {
    if (!isUsed(config)) return [];
    const origin = config.place;
    const file = (path: string, content: string, mode = 0o644): FileElement => {
      return { kind: 'file', node, path, content, mode, owner: 'root:root', of: 'systemd', origin };
    };
    const dropIn = (unit: string, text: string) =>
      file(`/etc/systemd/system/${unit}.service.d/relais-sizes.conf`, text);
    return [
      file(sizesProgram, entryPoint('sizes.main'), 0o755),
      ...phpVersions.map((version) => dropIn(`php${version}-fpm`, phpDropIn(version))),
      ...databasesOf(config).map(({ unit }) => dropIn(unit, `${heading}\nExecStartPre=-+${sizesProgram} write\n`)),
      { kind: 'sizes', node, origin },
    ];
  },
  changes: sizesChanges,
  inventory: 'nothing',
  beforeMove: 'nothing',
  newKeys: 'nothing',
  standalone: {
    summary: 'they stay as they are',
    parts: () => [],
    stays: (config) => [
      ...(usesPhp(config) === 'yes' ? ['PHP’s workers, in /etc/php/*/fpm/pool.d/zz-relais.conf'] : []),
      ...databasesOf(config).map(({ stays }) => stays),
    ],
  },
  status: 'nothing',
};
