import { expect, it } from 'vitest';
import { removeSite } from './gone-changes.ts';

it('deletes the folder of a site, and none above, below or beside it', () => {
  const deleted = (site: string) => removeSite(site).argv.slice(-2);
  expect(deleted('/srv/relais/inform.test')).toEqual(['away', '/srv/relais/inform.test/current']);
  for (const other of ['', '/', '.', '/srv', '/srv/relais', '/srv/relais/', '/srv/relais/..', '/srv/relais/a/../..']) {
    expect(deleted(other), other).not.toContain('away');
  }
});
