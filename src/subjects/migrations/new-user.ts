/** A live site's files and tables get their new owner late in an apply. A migration before that could not write them. */

import { ownedSites } from '../../config/site-accounts.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import type { Step } from '../../plan/step.ts';
import type { Compared } from '../compared.ts';

export const migrationsWithNewUser = (
  { config, actual }: Pick<Compared, 'config' | 'actual'>,
  steps: readonly Step[],
): readonly Diagnostic[] =>
  ownedSites(config).flatMap(({ serverName, user, isUserUnwritten, place }) => {
    const isDue = steps.some(
      ({ wave, action }) => wave === 'migrate' && action.kind === 'migrate' && action.id === serverName,
    );
    // A new node has no users yet.
    const hasUser = [...actual.values()].some((elements) => {
      const users = elements.get('site-users');
      const settings = users?.kind === 'site-users' ? users.seen?.settings : undefined;
      return settings?.replaceAll(/\s/g, '').includes(`"name":"${serverName}","user":"${user}"`);
    });
    if (!isDue || hasUser) return [];
    return fault('migrate/new-user', {
      place,
      message: `${serverName} can’t get the user ${user} and a migration in the same apply.`,
      remedy: isUserUnwritten
        ? 'Apply the new version with this line at the site first: user: www-data. Then remove the line, and apply again.'
        : `Apply the new version without this change of user first. Then write user: ${user}, and apply again.`,
    });
  });
