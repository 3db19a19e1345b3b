/** What `relais status` and `relais check` report about the isolation of stacks. */
import type * as z from 'zod';
import type { Check } from '../../../checks/check.ts';
import { script } from '../../../command/command.ts';
import { isolationStateSchema } from '../../../contracts/stack-isolation.ts';
import { type Diagnostic, note, warning } from '../../../diagnostic/diagnostic.ts';
import { visible } from '../../../diagnostic/text-width.ts';
import { defineFact } from '../../../facts/fact.ts';
import type { Find } from '../../../work/status/judged.ts';
import { stacksOf } from '../compose.ts';
import { isolationUnit } from './isolation.ts';
import { wwwData } from './settings.ts';

const look = `[ ! -e "/etc/systemd/system/$1" ] || cat /run/stack-isolation/state.json 2>/dev/null ||
  systemctl --quiet is-active "$1" || echo '{"problems": ["its unit does not run"]}'`;

export const isolationState = defineFact<z.output<typeof isolationStateSchema> | undefined>({
  name: 'stack-isolation',
  ask: script(look, isolationUnit),
  read: ({ stdout }) => (stdout.startsWith('{') ? isolationStateSchema.safeParse(JSON.parse(stdout)).data : undefined),
});

const turnOff = 'write under its compose: isolated: no';

export const isolationFindings: Find = ({ answers }) =>
  [...answers].flatMap(([host, answer]): readonly Diagnostic[] => {
    const state = answer.kind === 'reached' ? answer.stackIsolation : undefined;
    const { problems = [], refused = {}, waiting = [], largest } = state ?? {};
    return [
      ...problems.map((problem) =>
        warning('status/stacks-not-isolated', {
          ...{ host, message: `The isolation of the stacks on ${host} is incomplete: ${visible(problem)}` },
          remedy: `On ${host}: systemctl start ${isolationUnit}; journalctl -u ${isolationUnit}`,
        }),
      ),
      ...Object.entries(refused).map(([name, ports]) =>
        note('status/stack-refused', {
          host,
          message: `A connection to the unpublished port ${ports.slice(0, 5).join(', ')} of the stack ${visible(name)} was refused on ${host} in the last hour.`,
          remedy: `If another stack or site needs it, ${turnOff}`,
        }),
      ),
      ...waiting.map((name) =>
        note('status/stack-connections', {
          host,
          message: `The stack ${visible(name)} waited for a database connection on ${host} in the last 10 minutes: it had more than its share.`,
          remedy: `Make its connection pool smaller, increase max_connections, or ${turnOff}`,
        }),
      ),
      ...(largest ? [largest] : []).map((name) =>
        note('status/stack-memory', {
          host,
          message: `${host} is short of memory, and the stack ${visible(name)} has more than its share. If none is left, its processes are killed first.`,
          remedy: 'Give it fewer workers or a mem_limit in compose.yaml, or give the nodes more memory.',
        }),
      ),
    ];
  });

const sharing = (config: Parameters<typeof stacksOf>[0]) => {
  const site = config.services
    .flatMap(({ server }) => server?.sites ?? [])
    .find((each) => each.php && each.user === undefined);
  return stacksOf(config).flatMap(({ name, place, stack, isOpen }) =>
    site !== undefined && !isOpen && stack?.isCopied && stack.owner === wwwData
      ? [{ name, place, site: site.serverName }]
      : [],
  );
};

/** A hidden folder stops PHP itself, but not the other processes of its account. */
export const sharedAccount: Check = {
  id: 'stack-accounts',
  title: 'Stacks and PHP have different accounts',
  isFor: (config) => sharing(config).length > 0,
  run: ({ config }) =>
    sharing(config).map(({ name, place, site }) =>
      note('compose/shared-account', {
        place,
        message: `The volumes of ${name} belong to www-data, as whom ${site} runs. PHP does not see them, but its jobs and the web server do.`,
        remedy: 'Give each PHP site its own account, with user:',
      }),
    ),
};
