/** Rules that `backups:` has to keep together with other fields. */
import type { Rule } from '../../config/draft.ts';
import { isNo } from '../../config/schema/fields.ts';
import { valueAt } from '../../config/yaml-path.ts';
import { fault } from '../../diagnostic/diagnostic.ts';
import { nameOnArbiter, readStore } from './store-address.ts';

const storeIn = (value: unknown): unknown => valueAt(value, ['backups', 'to']) ?? valueAt(value, ['backups']);

const arbiterForStore: Rule = ({ arbiter, isSound }, yaml) => {
  const isOthers = valueAt(yaml.value, ['arbiter', 'ssh']) === 'none';
  const text = storeIn(yaml.value);
  const isOnArbiter = typeof text === 'string' && nameOnArbiter(text, '') !== undefined;
  if (!isOnArbiter || !isSound(['arbiter']) || (arbiter !== undefined && !isOthers)) return [];
  return [
    fault('config/store-without-arbiter', {
      place: yaml.keyPlace(['backups']),
      message: isOthers
        ? 'Backups can’t go to the arbiter, because relais does not log in there.'
        : 'Backups can’t go to the arbiter, because the file has none.',
      remedy: `${isOthers ? 'Remove ssh: none' : 'Name a third machine: arbiter: ADDRESS'}. Or take another store: backups: sftp://USER@HOST/FOLDER`,
    }),
  ];
};

const storeElsewhere: Rule = ({ nodes, services }, yaml) => {
  const text = storeIn(yaml.value);
  const store = typeof text === 'string' ? readStore(text) : '';
  const own = [
    ...nodes.flatMap(({ name, address }) => [name, address?.text]),
    ...services.flatMap(({ addresses }) => addresses.map((each) => each.text.split('/')[0])),
    ...['localhost', '127.0.0.1', '::1'],
  ];
  if (typeof store === 'string' || !own.includes(store.host)) return [];
  return [
    fault('config/store-on-node', {
      place: yaml.keyPlace(['backups']),
      message: `The store is on ${store.host}, which is a node. It would be lost together with the site.`,
      remedy: 'Name another machine, or write: backups: arbiter',
    }),
  ];
};

const baseForLog: Rule = ({ services }, yaml) =>
  (valueAt(yaml.value, ['backups']) ?? 'none') === 'none'
    ? []
    : services
        .map(({ path }) => [...path, 'database', 'backups'])
        .filter((path) => isNo(valueAt(yaml.value, path)))
        .map((path) =>
          fault('config/store-without-backups', {
            place: yaml.keyPlace(path),
            message: 'The store gets the nightly backups of the database, and this line switches them off.',
            remedy: 'Delete it. To use less room on the nodes, write: backups: { keep: 1 }',
          }),
        );

export const offsiteRules: readonly Rule[] = [arbiterForStore, storeElsewhere, baseForLog];
