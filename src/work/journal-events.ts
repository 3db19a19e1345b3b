/** Reads the nodes' journals as events. Each event says what it may have caused. */
import { type Command, command, withTimeout } from '../command/command.ts';
import { visible } from '../diagnostic/text-width.ts';
import { handOverIdentifier, partTimeWords } from './hand-over-times.ts';

export interface JournalEvent {
  /** In ms since the epoch, by the clock of that node. */
  readonly atMs: number;
  /** The node with this journal. */
  readonly by: string;
  readonly says: string;
  /** Ids of resources and names of nodes. `*` stands for all. */
  readonly about: readonly string[];
  /** A node may lose its visitors because of this: those of the resource or server `of`, or all. */
  readonly trouble?: { readonly node: string; readonly of?: string | undefined; readonly task?: string };
  /** A program ended by itself. It is started again at once. */
  readonly died?: true;
  /** It explains the errors of its node's servers at that time, even those that were noticed first. */
  readonly isRoot?: true;
  /** A node may get its visitors back because of this. */
  readonly returned?: { readonly node: string };
  /** A node has taken an address. */
  readonly taken?: { readonly resource: string; readonly node: string };
  readonly stopped?: { readonly resource: string; readonly node: string };
  /** Pacemaker moves everything away from this node, because it is in standby or leaves the cluster. */
  readonly emptied?: { readonly node: string };
  /** A decision of Pacemaker. `from` is absent if the resource ran nowhere, or stays on its node. */
  readonly planned?: {
    readonly action: string;
    readonly resource: string;
    readonly from: string | undefined;
    readonly to: string | undefined;
  };
  readonly membership?: { readonly node: string; readonly state: 'lost' | 'member' };
  /** Corosync heard nothing from a node for the time of a token, and starts to form a new membership. */
  readonly silence?: { readonly tokenMs: number; readonly consensusMs: number };
  /** Corosync continues with the remaining nodes. A quorum device has voted by then. */
  readonly agreed?: true;
  /** Pacemaker has decided to switch this node off. */
  readonly condemned?: { readonly node: string };
  /** This node was switched off. Fencing has confirmed it. */
  readonly fenced?: { readonly node: string };
  /** Something that happened to the node itself. It explains why the others lost it. */
  readonly lived?: 'boot' | 'pause' | 'no link' | 'network restart';
  readonly resumed?: { readonly node: string };
  /** A server answers again on this node. */
  readonly answers?: { readonly node: string; readonly server: string };
  /** Somebody used relais: the verb, and the whole text of the log line. */
  readonly work?: { readonly verb: string; readonly says: string; readonly state: 'began' | 'ended' };
}

type Found = Omit<JournalEvent, 'by' | 'atMs'>;

interface Reader {
  /** For the message without the name of the program. */
  readonly pattern: RegExp;
  /** Only messages of this program count. The default is any program. */
  readonly program?: string;
  /** @param words the pattern's groups @param by whose journal it is */
  readonly read: (words: readonly string[], by: string) => Found | undefined;
}

const sickness: Readonly<Record<string, string>> = {
  silent: 'does not answer',
  errors: 'answers with errors',
  unavailable: 'gets no answer from the program behind it',
};

const readers: readonly Reader[] = [
  {
    // The other daemons also log this if only one of a node's daemons has ended.
    pattern: /^Node (\S+) state is now (lost|member)$/,
    program: 'pacemaker-controld',
    read: ([node = '', word], by) => {
      if (word === 'lost') return { says: `${node} is lost`, about: [node], membership: { node, state: 'lost' } };
      const says = node === by ? `${node} runs the cluster again` : `${node} is back`;
      return { says, about: [node], membership: { node, state: 'member' }, returned: { node } };
    },
  },
  {
    pattern: /token timed out \((\d+)ms\)(?:, waiting (\d+)ms for consensus)?/,
    read: ([ms, consensusMs]) => ({
      says: `a node was silent for ${ms} ms`,
      about: ['*'],
      silence: { tokenMs: Number(ms), consensusMs: Number(consensusMs) },
    }),
  },
  {
    pattern: /^Completed service synchronization/,
    read: (_, by) => ({ says: `Corosync continues on ${by}`, about: [], agreed: true }),
  },
  {
    // ocf:relais:unit logs this for each server, but the cause is the interface.
    pattern: /\S+: cut; its visitors (?:are sent|go) to another node/,
    read: (_, by) => {
      const says = `the visitors’ interface of ${by} has no link`;
      return { says, about: [by], trouble: { node: by, task: 'cut' } };
    },
  },
  {
    // Only a later line shows whether they went: the other node may be no better. Earlier versions log "are sent".
    pattern:
      /(\S+): (silent|errors|unavailable); its visitors (?:are sent|go) to another node(?:, if one is ready( \([ -~]+\)))?/,
    read: ([unit = '', kind = '', page = ''], by) => {
      const says = `${nameOf(unit)} ${sickness[kind]} on ${by}${page}`;
      return { says, about: [by], trouble: { node: by, of: nameOf(unit) } };
    },
  },
  {
    // The program beside a database logs this: see src/subjects/database/mariadb/node/watch.pl.
    pattern: /^\S+: (\w+); writes go to another node/,
    read: ([state = ''], by) => ({
      says: `the database on ${by} does not accept writes (${state})`,
      about: [by],
      trouble: { node: by },
    }),
  },
  {
    pattern: /^MariaDB is being stopped or restarted;/,
    read: (_, by) => ({
      says: `MariaDB was stopped or restarted on ${by}`,
      about: [by],
      trouble: { node: by, task: 'restart' },
    }),
  },
  {
    pattern: /^(\w+ was killed), because memory ran out/,
    read: ([what], by) => ({
      says: `${what} on ${by}, because memory ran out`,
      about: [by],
      isRoot: true,
    }),
  },
  {
    pattern: /^(PostgreSQL has (?:no free connection|statements that wait for a lock))$/,
    read: ([what], by) => ({ says: `${what} on ${by}`, about: [by], isRoot: true }),
  },
  {
    // systemd logs this if a process ends without being stopped: systemd.service(5).
    pattern: /^(\S+): Main process exited, code=(\w+), status=(\S+)/,
    read: ([unit = '', how = '', status = ''], by) => {
      const says = `${nameOf(unit)} ${how === 'killed' ? 'was killed' : 'ended by itself'} on ${by} (${status})`;
      const of = /^(corosync|pacemaker)\./.test(unit) ? undefined : nameOf(unit);
      return { says, about: [by], trouble: { node: by, of }, died: true };
    },
  },
  {
    // pacemakerd starts each of them again. Meanwhile, the others see a node without its controller as lost.
    pattern: /^(pacemaker-\S+)\[\d+\] terminated with signal (\d+)/,
    read: ([daemon = '', signal = ''], by) => ({
      says: `${daemon} was killed on ${by} (signal ${signal})`,
      about: [by],
      // If any other daemon ends, the controller ends too.
      ...(!['pacemaker-fenced', 'pacemaker-schedulerd'].includes(daemon) && {
        trouble: { node: by },
        died: true as const,
      }),
    }),
  },
  {
    pattern: /^Setting (standby|shutdown)\[(\S+)\](?: in \S+)?: \(unset\) -> /,
    read: ([what, node = '']) => ({
      says: what === 'standby' ? `${node} was put in standby` : `the cluster was stopped on ${node}`,
      about: [node],
      trouble: { node, task: what },
    }),
  },
  {
    pattern: /^Setting standby\[(\S+)\](?: in \S+)?: \S+ -> \(unset\)/,
    read: ([node = '']) => ({
      says: `${node} left standby`,
      about: [node],
      returned: { node },
      resumed: { node },
    }),
  },
  {
    // The node attribute of ocf:relais:unit.
    pattern: /^Setting (\S+)-ready\[(\S+)\](?: in \S+)?: \S+ -> 1\s*$/,
    // A node that has just joined also gets the attributes of the others.
    read: ([server = '', node = ''], by) =>
      node === by
        ? { says: `${server} answers on ${node}`, about: [node], returned: { node }, answers: { node, server } }
        : undefined,
  },
  {
    // A human: stonith_admin --confirm.
    pattern: /^Operation '(\w+)' targeting (\S+) by (a human|\S+) .*?: (\w+)/,
    read: ([operation, node = '', by, outcome = '']) => {
      const way = operation === 'on' ? 'on' : 'off';
      const done = `${by} switched ${node} ${way}`;
      const failed = `${by} could not switch ${node} ${way}`;
      const isDone = /^ok$/i.test(outcome);
      const says = by === 'a human' ? `somebody confirmed that ${node} is off` : isDone ? done : failed;
      return { says, about: [node, '*'], ...(isDone && way === 'off' && { fenced: { node } }) };
    },
  },
  {
    pattern: /^Actions: Fence \(\w+\) (\S+) /,
    read: ([node = '']) => ({
      says: `Pacemaker decided: switch ${node} off`,
      about: [node],
      condemned: { node },
    }),
  },
  {
    pattern: /^Actions: Stop\s.*?\(\s*(\S+)\s*\)\s+due to node availability/,
    read: ([node = '']) => ({
      says: `Pacemaker decided: nothing runs on ${node} any more`,
      about: [node],
      emptied: { node },
    }),
  },
  {
    pattern: /^Actions: (\w+)\s+(\S+)\s+\(\s*(.*?)\s*\)/,
    read: ([verb = '', resource = '', where = '']) => {
      const action = verb.toLowerCase();
      const [, from, to] = /^(?:(\S+)\s+->\s+)?(\S+)$/.exec(where) ?? [];
      return {
        says: `Pacemaker decided: ${action} ${resource} (${where.replaceAll(/\s+/g, ' ')})`,
        about: [resource],
        planned: { action, resource, from, to },
      };
    },
  },
  {
    pattern: /^Result of (start|stop|migrate_from|monitor) operation for (\S+) on (\S+): (.*)$/,
    read: ([task = '', resource = '', node = '', outcome = '']) => {
      if (!/^ok$/i.test(outcome)) {
        const found = task === 'monitor' ? 'was found failed' : `could not ${task}`;
        const says = `${resource} ${found} on ${node}: ${outcome}`;
        return { says, about: [resource, '*'], trouble: { node, of: resource, task } };
      }
      if (task === 'monitor') return undefined;
      if (task === 'stop') {
        return { says: `${node} released ${resource}`, about: [resource], stopped: { resource, node } };
      }
      return { says: `${node} has ${resource}`, about: [resource], taken: { resource, node } };
    },
  },
  {
    pattern: /^Reached target basic\.target/,
    read: (_, by) => ({ says: `${by} booted`, about: [by], lived: 'boot' }),
  },
  {
    pattern: /main process was not scheduled .*? for (\d+)\.?\d* ms/,
    read: ([ms], by) => {
      // Corosync logs every short delay. The others lose a node only after the time of a token.
      if (Number(ms) < 1000) return undefined;
      return {
        says: `${by} hung: nothing ran there for ${Math.round(Number(ms) / 1000)} s`,
        about: [by],
        lived: 'pause',
      };
    },
  },
  {
    pattern: /^(?:.*?(\S+): )?(?:Lost carrier|(?:NIC )?Link is Down)/i,
    read: ([nic], by) => ({ says: `the cable of ${by} was unplugged (${nic})`, about: [by], lived: 'no link' }),
  },
  {
    pattern: /^Stopped (?:systemd-networkd|NetworkManager|networking)\.service/,
    read: (_, by) => ({
      says: `the network service was restarted on ${by}`,
      about: [by],
      lived: 'network restart',
    }),
  },
  {
    pattern:
      /^(end of )?((apply|rollback|drill|upgrade|move|standby|resume|reboot|maintenance) of .* by .* at \S+) \(\S*\)$/,
    read: ([end, words, verb = '']) => {
      const state = end === '' ? 'began' : 'ended';
      const says = `relais ${words}`;
      return { says: `${says} ${state}`, about: ['*'], work: { verb, says, state } };
    },
  },
];

const nameOf = (unit: string): string => unit.replace(/\.service$/, '');

/** For journalctl --grep: finds every line that a pattern above may match. */
const words = [
  'state is now (lost|member)',
  'Actions: ',
  'Result of (start|stop|migrate_from|monitor) operation',
  'its visitors (are sent|go) to another node',
  'because memory ran out',
  'PostgreSQL has (no free|statements)',
  'writes go to another node',
  'token timed out',
  'Completed service synchronization',
  "Operation '[a-z]+' targeting",
  'Main process exited',
  'terminated with signal',
  'Setting (standby|shutdown|\\S+-ready)\\[',
  'Reached target basic.target',
  'was not scheduled',
  'Lost carrier|Link is Down|Stopped \\S+',
  ' of .* by .* at ',
  partTimeWords,
].join('|');

/**
 * @param days how far back
 * @param units those of the servers behind the services
 */
export const journalQuery = (days: number, units: readonly string[]): Command => {
  const cluster = ['corosync.service', 'pacemaker.service'];
  const network = ['systemd-networkd.service', 'NetworkManager.service', 'networking.service'];
  const matches = [
    ...[...cluster, 'systemd-networkd.service'].map((unit) => `_SYSTEMD_UNIT=${unit}`),
    // Finds messages of systemd about a unit: systemd.journal-fields(7).
    ...[...cluster, ...units, ...network, 'basic.target'].map((unit) => `UNIT=${unit}`),
    'SYSLOG_IDENTIFIER=relais',
    `SYSLOG_IDENTIFIER=${handOverIdentifier}`,
    '_TRANSPORT=kernel',
  ].flatMap((match, index) => (index === 0 ? [match] : ['+', match]));
  return withTimeout(
    command(
      ...['journalctl', '--quiet', '--no-pager', '--output=short-unix', `--since=-${days}days`, '--lines=5000'],
      ...[`--grep=${words}`, ...matches],
    ),
    20_000,
  );
};

/** @param text the output of the query on that node */
export const readJournal = (by: string, text: string): readonly JournalEvent[] =>
  withoutFirstSights(
    text.split('\n').flatMap((line): readonly JournalEvent[] => {
      const [, seconds, program, message = ''] =
        /^(\d+\.\d+) \S+ ([\w()-]+)(?:\[\d+\])?:\s+(?:\[\w+ *\] )?(?:notice: |warning: |error: )?(.*)$/.exec(line) ??
        [];
      for (const { pattern, read, program: speaker } of readers) {
        const found = speaker === undefined || speaker === program ? pattern.exec(message) : null;
        if (found === null) continue;
        const event = read(
          found.slice(1).map((word) => word ?? ''),
          by,
        );
        if (event === undefined) return [];
        return [{ ...event, by, atMs: Math.round(Number(seconds) * 1000), says: visible(event.says) }];
      }
      return [];
    }),
  );

/** A controller that has just started sees all nodes as new. So these events do not mean that a node has returned. */
const withoutFirstSights = (events: readonly JournalEvent[]): readonly JournalEvent[] =>
  events.filter(({ by, atMs, membership }, index) => {
    if (membership?.state !== 'member' || membership.node === by) return true;
    const started = events
      .slice(0, index)
      .findLast((each) => each.membership?.state === 'member' && each.membership.node === by);
    return started === undefined || atMs - started.atMs > 1000;
  });
