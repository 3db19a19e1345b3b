import { expect, it } from 'vitest';
import { readConfig } from '../../../config/read-config.ts';
import { backupsOf } from './wanted-backups.ts';

const read = (...databases: readonly string[]) =>
  readConfig(
    `cluster: shop
nodes: { one: 192.0.2.1, two: 192.0.2.2 }
arbiter: 192.0.2.3
fencing: none
services:
${databases
  .map(
    (database, at) => `  s${at}:
    address: 192.0.2.${10 + at}/24
    database: ${database}
    apache: { sites: { s${at}.test: { root: ./site } } }
`,
  )
  .join('')}`,
    'relais.yaml',
  );
const faults = (...databases: readonly string[]): readonly string[] =>
  read(...databases).diagnostics.flatMap(({ severity, code }) => (severity === 'error' ? [code] : []));

it.each([
  [['mariadb', 'mariadb'], []],
  [['mariadb', 'postgresql'], []],
  [['[mariadb, postgresql]', 'postgresql'], []],
  [['[mariadb, { engine: mariadb }]'], ['config/database-twice']],
  [['[{ engine: mariadb, backups: no }, { engine: postgresql, backups: no }]'], ['config/backups-twice']],
  [['{ engine: mariadb, backups: { keep: 7 } }', '{ engine: mariadb, backups: no }'], ['config/backups-twice']],
  [['{ engine: postgresql, backups: { keep: 7 } }'], []],
  [['{ engine: mariadb, backups: { at: "25:00" } }'], ['config/bad-backup-time']],
  [['{ engine: mariadb, backups: { folder: /var/lib/mysql/backups } }'], ['config/bad-backup-folder']],
] as const)('judges %j', (databases, expected) => {
  expect(faults(...databases)).toEqual(expected);
});

it('makes backups as the one service says that has settings for them', () => {
  const settings = (...databases: readonly string[]) => {
    const { config } = read(...databases);
    if (config === undefined) throw new Error('the file has faults');
    return backupsOf(config)?.settings;
  };
  expect(settings('mariadb')).toEqual({ keep: 14, at: '04:30', folder: '/var/backups/relais' });
  expect(settings('mariadb', '{ engine: mariadb, backups: { keep: 7 } }')?.keep).toBe(7);
  expect(settings('mariadb', '{ engine: mariadb, backups: no }')).toBeUndefined();
  expect(settings('postgresql')?.keep).toBe(14);
});
