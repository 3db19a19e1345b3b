import { expect, it } from 'vitest';
import { secret } from '../../command/secret.ts';
import { valuesOf } from '../../facts/fact.ts';
import { arbiterStore } from '../../subjects/offsite/store-address.ts';
import { serverLooks } from '../twin/server.ts';
import { planBackups } from './plan-backups.ts';

const warningsWith = (databases: string): readonly string[] => {
  const answers = Object.keys(serverLooks).map((name) => ({
    ...{ exitCode: 0, stderr: '', elapsedMs: 1 },
    stdout: name === 'databases' ? databases : '',
  }));
  const options = { store: arbiterStore('192.0.2.13', 'shop'), password: secret('x'), keepDays: 14, also: [] };
  return planBackups(valuesOf(serverLooks, answers), options).warnings.map(({ message }) => message);
};

it('says that a database is left out if it does not answer or is empty, and not if it is backed up', () => {
  expect(warningsWith('server\tmariadb\t11.8\tstopped\n')).toEqual([expect.stringContaining('does not answer')]);
  expect(warningsWith('server\tmariadb\t11.8\tanswers\n')).toEqual([expect.stringContaining('no database yet')]);
  expect(warningsWith('server\tmariadb\t11.8\tanswers\ndatabase\t11.8\tshop\t1000\n')).toEqual([]);
});
