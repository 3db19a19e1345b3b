/** The lines of a journal that relais understands, and the event that each stands for. */
import { handOverIdentifier, partTimeWords } from './hand-over-times.ts';
import type { JournalEvent } from './journal-events.ts';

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

export const readers: readonly Reader[] = [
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
    // The program beside a database logs this: see src/node/relais/mariadb/watch/daemon.py.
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
    // Pacemaker logs the address only at the end of the hand-over.
    pattern: /^(\S+): admit visitors took/,
    program: handOverIdentifier,
    read: ([service], by) => ({
      says: `visitors of ${service} come to ${by}; each site waits there for its data`,
      about: [by],
    }),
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
export const words = [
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
