/** Rules for `backups:` of a database. */
import type { Rule } from '../../../config/draft.ts';
import { valueAt } from '../../../config/yaml-path.ts';
import { fault } from '../../../diagnostic/diagnostic.ts';
import { writtenDatabases } from '../database-config.ts';

const setUpOnce: Rule = ({ services }, yaml) =>
  services
    .flatMap(({ path }) => writtenDatabases(yaml.value, path).map(({ at }) => [...at, 'backups']))
    .filter((at) => valueAt(yaml.value, at) !== undefined)
    .slice(1, 2)
    .map((at) =>
      fault('config/backups-twice', {
        place: yaml.keyPlace(at),
        message: 'The backups of the databases are set up twice.',
        remedy: 'Keep backups: at one of them. It holds for the databases of all services.',
      }),
    );

export const backupRules: readonly Rule[] = [setUpOnce];
