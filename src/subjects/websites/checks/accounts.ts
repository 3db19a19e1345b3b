/** Checks that the accounts exist as which an admin's own unit files start their programs. systemd would end them at once, with status 217. */

import type { Check } from '../../../checks/check.ts';
import { command } from '../../../command/command.ts';
import { serversOf } from '../../../config/servers.ts';
import { type Diagnostic, fault } from '../../../diagnostic/diagnostic.ts';
import { textOf } from '../../../plan/element.ts';
import { hasPackages, packagesOf } from './servers.ts';

export const unitAccounts: Check = {
  id: 'unit-accounts',
  title: 'accounts of your unit files exist',
  run: async ({ config, desired, nodes, options }) => {
    const missing = await Promise.all(
      serversOf(config).flatMap((server) =>
        nodes.map(async (checked) => {
          const file = desired?.nodes.get(checked.node.name)?.get(`file /etc/systemd/system/${server.unit}`);
          const named = accountsIn(textOf(file));
          if (file?.kind !== 'file' || named.length === 0) return [];
          const asked = await Promise.all(
            named.map(async (account) => ({
              account,
              // getent(1): 2 means that there is no such name.
              answer: await checked.host.run(command('getent', account.database, account.name), options),
            })),
          );
          const lacking = asked.filter(({ answer }) => answer.exitCode === 2);
          // Packages create accounts.
          if (lacking.length === 0 || !(await hasPackages(checked, packagesOf(config), options))) return [];
          return lacking.map(({ account }) => ({
            ...account,
            of: server.unit,
            file: file.source ?? '',
            node: checked.node.name,
          }));
        }),
      ),
    );
    return [...Map.groupBy(missing.flat(), ({ of, line }) => `${of} ${line}`).values()].flatMap((same) =>
      same[0] === undefined
        ? []
        : [
            notThere(
              same[0],
              same.map(({ node }) => node),
            ),
          ],
    );
  },
};

interface Account {
  /** As for getent(1). */
  readonly database: 'passwd' | 'group';
  readonly name: string;
  /** Line in the file, from 1. */
  readonly line: number;
}

/** systemd.exec(5). With DynamicUser=, systemd creates the account. Skips numbers, and names that only systemd can resolve. */
export const accountsIn = (unitFile: string): readonly Account[] =>
  /^\s*DynamicUser\s*=\s*(yes|true|on|1)\s*$/im.test(unitFile)
    ? []
    : unitFile.split('\n').flatMap((text, at) => {
        const [, field, name = ''] = /^\s*(User|Group)\s*=\s*([A-Za-z_][\w.-]*)\s*$/.exec(text) ?? [];
        return field === undefined ? [] : [{ database: field === 'User' ? 'passwd' : 'group', name, line: at + 1 }];
      });

const notThere = (
  { database, name, line, file, of }: Account & { readonly file: string; readonly of: string },
  nodes: readonly string[],
): Diagnostic =>
  fault('check/no-account', {
    host: nodes[0],
    place: { file, line, column: 1 },
    message: `${of} runs as the ${database === 'passwd' ? 'user' : 'group'} ${name}, which does not exist on ${nodes.join(' and ')}. The program could not start there.`,
    remedy: `Type on ${nodes.join(' and ')}: ${database === 'passwd' ? `useradd --system --user-group ${name}` : `groupadd --system ${name}`}. Or use www-data, which every Debian has.`,
  });
