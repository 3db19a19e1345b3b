/** Checks that the users of jobs and workers exist. A job of the night would otherwise fail only then, and a worker only on the node that takes over. */

import type { Check } from '../../checks/check.ts';
import { command } from '../../command/command.ts';
import { ownedSites } from '../../config/site-accounts.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { joinNames } from '../../plan/impact/impact.ts';
import { hasPackages, packagesOf } from '../websites/checks/servers.ts';

export const commandUsers: Check = {
  id: 'command-users',
  title: 'users of jobs and workers exist',
  run: async ({ config, nodes, options }) => {
    const commands = config.services
      .flatMap(({ jobs = [], workers = [] }) => [
        ...jobs,
        ...workers.flatMap(({ name, place, command: line }) => (line === undefined ? [] : [{ ...line, name, place }])),
      ])
      .filter(
        ({ user }) => user !== 'root' && user !== 'www-data' && !ownedSites(config).some((site) => site.user === user),
      );
    const found = [...Map.groupBy(commands, ({ user }) => user)].map(
      async ([user, [first]]): Promise<readonly Diagnostic[]> => {
        const lacking = await Promise.all(
          nodes.map(async (checked) => {
            // getent(1): 2 means that there is no such name. Packages create users.
            const { exitCode } = await checked.host.run(command('getent', 'passwd', user), options);
            const isMissing = exitCode === 2 && (await hasPackages(checked, packagesOf(config), options));
            return isMissing ? [checked.node.name] : [];
          }),
        );
        const names = lacking.flat();
        if (first === undefined || names.length === 0) return [];
        return [
          fault('check/no-account', {
            ...{ host: names[0], place: first.place },
            message: `${first.name} runs as the user ${user}, which does not exist on ${joinNames(names)}.`,
            remedy: `Type on ${joinNames(names)}: useradd --system --user-group ${user}. Or use www-data, which every Debian has.`,
          }),
        ];
      },
    );
    return (await Promise.all(found)).flat();
  },
};
