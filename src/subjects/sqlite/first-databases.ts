/** Before folders are copied for the first time: several nodes may have an SQLite database of the same name. Only one of them can be served. */
import type { Check, CheckInput } from '../../checks/check.ts';
import { linkWith } from '../../checks/check.ts';
import { type CommandResult, look, withTimeout } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import { quote } from '../../command/quote.ts';
import type { ServiceConfig } from '../../config/cluster-config.ts';
import { type Diagnostic, fault, warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';

export const databasesOnSeveralNodes: Check = {
  id: 'first-databases',
  title: 'SQLite databases that are replicated are on one node',
  leastNodes: 2,
  run: async (input) => {
    const services = input.config.services.filter(({ sync = [] }) => sync.length > 0);
    if (services.length === 0) return [];
    const seen = await Promise.all(
      input.nodes.map(async ({ node, host }) => {
        const [answer] = await host.ask([askDatabases(services.flatMap(({ sync = [] }) => sync))], input.options);
        return { node: node.name, databases: answer === undefined ? undefined : readDatabases(answer) };
      }),
    );
    return [
      ...seen.flatMap((one) => notSearched(one, services)),
      ...services.flatMap((service) => judge(service, seen, input)),
    ];
  },
};

interface Database {
  readonly path: string;
  readonly sha: string;
  readonly bytes: number;
  /** In s since the epoch. */
  readonly changed: number;
}

interface OnNode {
  readonly node: string;
  /** Undefined if the search did not reach its end. */
  readonly databases: readonly Database[] | undefined;
}

const program = programText(import.meta.url, './first-databases.pl');

export const askDatabases = (folders: readonly string[]) => ({
  ...withTimeout(look(program, ...folders), 60_000),
  name: 'first-databases',
});

export const readDatabases = ({ stdout }: Pick<CommandResult, 'stdout'>): readonly Database[] | undefined => {
  const lines = stdout.trimEnd().split('\n');
  if (lines.at(-1) !== 'all') return undefined;
  return lines.flatMap((line) => {
    const [, sha = '', bytes, changed, hex = ''] = /^database (\w+) (\d+) (\d+) (\w+)$/.exec(line) ?? [];
    return sha === ''
      ? []
      : [{ path: Buffer.from(hex, 'hex').toString(), sha, bytes: Number(bytes), changed: Number(changed) }];
  });
};

const notSearched = ({ node, databases }: OnNode, [service]: readonly ServiceConfig[]): readonly Diagnostic[] =>
  service === undefined || databases !== undefined
    ? []
    : [
        fault('check/databases-unknown', {
          ...{ host: node, place: service.place },
          message: `${node} did not say within a minute which SQLite databases are in ${(service.sync ?? []).join(', ')}. Another node may have the same ones.`,
          remedy:
            'Repeat the command. If that does not help, see whether the disk is busy or faulty: journalctl -k -n 20',
        }),
      ];

const judge = (service: ServiceConfig, seen: readonly OnNode[], { nodes }: CheckInput): readonly Diagnostic[] => {
  const { address, place, sync = [] } = service;
  const isOurs = ({ path }: Database): boolean => sync.some((folder) => path.startsWith(`${folder}/`));
  const all = seen.flatMap(({ node, databases = [] }) => databases.filter(isOurs).map((one) => ({ node, ...one })));
  const holder = nodes.find(({ facts }) => linkWith(facts.links, address.ip) !== undefined)?.node.name;
  return [...Map.groupBy(all, ({ path }) => path)].flatMap(([path, on]) => {
    const [first, ...others] = on;
    if (first === undefined || others.every(({ sha }) => sha === first.sha)) return [];
    const each = on.map(
      ({ node, bytes, changed }) => `${node} (${Math.ceil(bytes / 1000)} kB, changed ${timeOf(changed)})`,
    );
    const message = `${visible(path)} is on ${each.join(' and on ')}, with different content. Only one of them can be served.`;
    const last = others.at(-1)?.node ?? first.node;
    return holder === undefined
      ? [
          fault('check/database-twice', {
            ...{ place, message },
            remedy: `Give the one that visitors do not need another name. For that of ${last}, stop its program, and type there: mv -n ${quote(path)} ${quote(`${path}.of-${last}`)}`,
          }),
        ]
      : [
          warning('check/database-twice', {
            ...{ place, message: `${message} Visitors use ${holder}, so it is that one.` },
            remedy:
              'After the apply, relais status names the entries that only the other one has, with the command that enters them.',
          }),
        ];
  });
};

const timeOf = (seconds: number): string => new Date(seconds * 1000).toISOString().slice(0, 16).replace('T', ' ');
