/** A Valkey or Redis that programs of a node use already: nothing of it is taken over, copied over or deleted unasked. */
import type { Check } from '../../checks/check.ts';
import { script, withTimeout } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import { type Diagnostic, fault, type Place } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';

const ask = withTimeout(script(programText(import.meta.url, './server-before.sh')), 15_000);

interface Before {
  readonly host: string;
  /** Printed by server-before.sh. */
  readonly words: string;
}

export const valkeyInUse: Check = {
  id: 'valkey',
  title: 'no other Valkey or Redis is in use',
  run: async ({ config, nodes, options }) => {
    const place = config.services.flatMap(({ valkey }) => valkey ?? [])[0];
    if (place === undefined) return [];
    const seen = await Promise.all(
      nodes.map(async ({ node, host }): Promise<Before> => {
        const { exitCode, stdout } = await host.run(ask, options);
        return { host: node.name, words: exitCode === 0 ? stdout.trim() : '? no valkey-cli' };
      }),
    );
    return judgeServersBefore(seen, place);
  },
};

export const judgeServersBefore = (seen: readonly Before[], place: Place): readonly Diagnostic[] => {
  const servers = seen.flatMap(({ host, words }) => {
    const [, keys = '', appended, cli = ''] = /^(\d+|\?) (yes|no) (\S+(?: --askpass)?)$/.exec(words) ?? [];
    return keys === '' || keys === '0' ? [] : [{ host, keys, isKept: appended === 'yes', cli }];
  });
  const again = 'Then run the same command again.';
  return [
    ...seen.flatMap(({ host, words }) =>
      words.startsWith('other ')
        ? [
            fault('check/valkey-port-in-use', {
              ...{ host, place },
              message: `${visible(words.slice(6))} on ${host} uses port 6379, which valkey: yes needs.`,
              remedy: `Give that program another port, or stop it. ${again}`,
            }),
          ]
        : [],
    ),
    ...servers
      .filter(({ isKept }) => !isKept)
      .map(({ host, keys, cli }) =>
        fault('check/valkey-in-use', {
          ...{ host, place },
          message: `${host} has a server at port 6379 that relais did not set up, with ${keys === '?' ? 'a password' : `${keys} keys`}. Nothing was changed.`,
          remedy: `To keep its data and replicate them to the other nodes, type on ${host}: ${cli} config set appendonly yes\nTo delete them: ${cli} flushall\n${again}`,
        }),
      ),
    ...(servers.length > 1 && servers.every(({ isKept }) => isKept)
      ? [
          fault('check/valkeys-differ', {
            place,
            message: `${servers.map(({ host, keys }) => `${host} has ${keys} keys`).join(', ')}, and all nodes get the same ones.`,
            remedy: `Delete those that are not needed. Type on one node: ${servers[0]?.cli} flushall\n${again}`,
          }),
        ]
      : []),
  ];
};

/** relais's program on the nodes and the servers themselves send these: src/node/relais/valkey/. */
const neededCommands =
  /^(auth|client|config|failover|info|mget|mset|ping|psync|replconf|replicaof|role|save|select|spublish|wait)$/i;

export const valkeyCommands: Check = {
  id: 'valkey-commands',
  title: 'Valkey has the commands for a takeover',
  run: async ({ config, nodes, options }) => {
    const place = config.services.flatMap(({ valkey }) => valkey ?? [])[0];
    if (place === undefined) return [];
    const list = script(programText(import.meta.url, './renamed-commands.sh'), '/etc');
    const found = nodes.map(async ({ node, host }) => {
      const { stdout } = await host.run(withTimeout(list, 15_000), options);
      return judgeRenamedCommands(node.name, stdout, place);
    });
    return (await Promise.all(found)).flat();
  },
};

/** @param listed by renamed-commands.sh. */
export const judgeRenamedCommands = (host: string, listed: string, place: Place): readonly Diagnostic[] =>
  [...listed.matchAll(/^(valkey|redis) (\d+) (\S+) (.+)$/gm)].flatMap(([, server, line, name = '', file = '']) =>
    neededCommands.test(name)
      ? fault('check/valkey-command-renamed', {
          ...{ host, place },
          message: `${visible(file)} on ${host} has rename-command ${name} in line ${line}. Without this command, Valkey can't take over or replicate data.`,
          remedy: `Delete that line. Only programs of the nodes can reach the server, and requirepass limits it further.\nThen type on ${host}: systemctl restart ${server}-server`,
        })
      : [],
  );
