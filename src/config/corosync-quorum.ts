/**
 * Finds settings for votes, ties and the quorum device that are valid alone, but that Corosync rejects or ignores together: votequorum(5),
 * votequorum.c of Corosync 3.1, and corosync-qdevice(8).
 */
import { type Diagnostic, fault, type Place, warning } from '../diagnostic/diagnostic.ts';
import type { CorosyncConf } from '../formats/corosync/conf.ts';
import { corosyncNodes, sectionNamed, settingNamed } from '../pacemaker/corosync-members.ts';

/** The settings that Corosync would get from the file and from relais. */
export interface CorosyncSettings {
  readonly conf: CorosyncConf;
  /** The number of links of each node. */
  readonly links: number;
  /** Whether the file itself has that key, also with the value null. */
  readonly isGiven: (...path: readonly string[]) => boolean;
  readonly placeOf: (...path: readonly string[]) => Place;
  /** Returns the effective value of a key in that section. */
  readonly totem: (key: string) => string | undefined;
  readonly quorum: (key: string) => string | undefined;
  readonly device: (key: string) => string | undefined;
}

export const quorumTogether = (input: CorosyncSettings): readonly Diagnostic[] => {
  const { isGiven, placeOf, quorum } = input;
  if (quorum('provider') !== 'corosync_votequorum') {
    const key = isGiven('quorum', 'provider') ? ['quorum', 'provider'] : ['quorum'];
    return [
      fault('corosync/no-quorum', {
        message: 'Pacemaker does not start without corosync_votequorum, which counts the votes.',
        remedy: `Remove ${key.at(-1)}. relais sets it.`,
        place: placeOf(...key),
      }),
    ];
  }
  return [
    ...ofVotes(input),
    ...((input.device('model') ?? '') === '' ? ofTies(input) : [...ofDevice(input), ...ofDeviceTimings(input)]),
  ];
};

const isOn = (value: string | undefined): boolean => value !== undefined && Number(value) > 0;

const votesOfNodes = (conf: CorosyncConf): readonly number[] =>
  corosyncNodes(conf).map(({ items }) => Number(settingNamed(items, 'quorum_votes') ?? 1));

const sum = (figures: readonly number[]): number => figures.reduce((all, each) => all + each, 0);

/** expected_votes overrides the sum of the nodes' votes. */
const ofVotes = ({ conf, placeOf, quorum, device }: CorosyncSettings): readonly Diagnostic[] => {
  const expected = Number(quorum('expected_votes') ?? 0);
  const ofNodes = sum(votesOfNodes(conf));
  const hasDevice = (device('model') ?? '') !== '';
  const there = ofNodes + (hasDevice ? Number(device('votes') ?? 0) : 0);
  if (expected <= there || isOn(quorum('two_node')) || (hasDevice && device('votes') === undefined)) return [];
  return [
    warning('corosync/votes-nobody-has', {
      message: `expected_votes is ${expected}, but there are ${there} votes. Quorum needs ${Math.floor(expected / 2) + 1} votes.`,
      remedy: 'Remove expected_votes. Corosync counts the nodes of its nodelist.',
      place: placeOf('quorum', 'expected_votes'),
    }),
  ];
};

/** Settings that a quorum device replaces. */
const besideNoDevice = ['two_node', 'last_man_standing', 'auto_tie_breaker', 'allow_downscale'];

const ofDevice = ({ conf, placeOf, quorum, device }: CorosyncSettings): readonly Diagnostic[] => {
  const refuse = (message: string, remedy: string, ...path: readonly string[]): Diagnostic =>
    fault('corosync/device', {
      message: `${message}. Corosync does not start with this.`,
      remedy,
      place: placeOf('quorum', ...path),
    });
  const excluded = besideNoDevice
    .filter((key) => isOn(quorum(key)))
    .map((key) => refuse(`${key} and a quorum device exclude each other`, `Remove ${key}.`, key));
  const votes = device('votes');
  const expected = quorum('expected_votes');
  const each = votesOfNodes(conf);
  // corosync-qdevice(8): with ffsplit, one half gets one vote. With lms, it has enough votes for the last node to continue.
  const right = device('model') === 'net' && sectionOfNet(conf, 'algorithm') === 'lms' ? sum(each) - 1 : 1;
  if (isOn(expected)) {
    const remedy = 'Remove expected_votes. Corosync counts the nodes and the device by itself.';
    if (votes === undefined)
      return [
        ...excluded,
        refuse('With expected_votes, a quorum device needs its own number of votes', remedy, 'expected_votes'),
      ];
    if (Number(votes) > 0 && Number(expected) - Number(votes) < 2)
      return [
        ...excluded,
        refuse(
          `The device has ${votes} of ${expected} expected_votes, so the nodes have fewer than 2`,
          remedy,
          'expected_votes',
        ),
      ];
  } else if (votes === undefined && sum(each) !== each.length) {
    return [
      ...excluded,
      refuse(
        'If nodes have more or less than one vote, a quorum device needs its own number of votes',
        `Add votes: ${right} to device.`,
        'device',
      ),
    ];
  }
  return excluded;
};

/** corosync-qdevice(8). corosync-qnetd counts a silent node as lost after 1.5 heartbeats of 0.8 × timeout each. */
const ofDeviceTimings = ({ isGiven, placeOf, device }: CorosyncSettings): readonly Diagnostic[] => {
  const timeout = Number(device('timeout') ?? 10_000);
  const sync = Number(device('sync_timeout') ?? 30_000);
  const key = ['sync_timeout', 'timeout'].find((each) => isGiven('quorum', 'device', each));
  if (key === undefined || sync > 1.2 * timeout) return [];
  const given = Math.round(1.2 * timeout);
  return [
    warning('corosync/device-timing', {
      message: `The arbiter needs ${given} ms to give up a dead node, but Corosync only waits ${sync} ms for its vote. The remaining node would lose quorum and stop the services.`,
      remedy:
        key === 'timeout'
          ? 'Remove timeout, or increase sync_timeout too.'
          : `Remove sync_timeout, or write more than ${given}.`,
      place: placeOf('quorum', 'device', key),
    }),
  ];
};

const sectionOfNet = (conf: CorosyncConf, key: string): string | undefined => {
  const inside = (items: CorosyncConf['items'], name: string) =>
    sectionNamed({ kind: 'corosync-conf', items }, name).items;
  return settingNamed(inside(inside(sectionNamed(conf, 'quorum').items, 'device'), 'net'), key);
};

/** Without a device: which half continues after a split. */
const ofTies = ({ conf, isGiven, placeOf, quorum }: CorosyncSettings): readonly Diagnostic[] => {
  const votes = sum(votesOfNodes(conf));
  const nodes = corosyncNodes(conf).length;
  const found: Diagnostic[] = [];
  // votequorum(5): two_node switches it on automatically.
  const isAlone = isOn(quorum('two_node')) && quorum('wait_for_all') !== undefined && !isOn(quorum('wait_for_all'));
  if (isAlone && nodes === 2) {
    found.push(
      warning('corosync/starts-alone', {
        message:
          'Without wait_for_all, a node that boots without contact to the other one starts all services, even if they run on the other node.',
        remedy: 'Remove wait_for_all. two_node switches it on.',
        place: placeOf('quorum', 'wait_for_all'),
      }),
    );
  }
  const isTwo = isOn(quorum('two_node')) && isGiven('quorum', 'two_node');
  if (isTwo && (nodes > 2 || isOn(quorum('auto_tie_breaker')))) {
    found.push(
      warning('corosync/two-node', {
        message:
          nodes > 2
            ? `two_node is only for two nodes, but there are ${nodes}.`
            : 'auto_tie_breaker switches two_node off. Only the node with the lower nodeid continues alone.',
        remedy: nodes > 2 ? 'Remove two_node.' : 'Remove auto_tie_breaker or two_node.',
        place: placeOf('quorum', 'two_node'),
      }),
    );
  }
  if (isOn(quorum('auto_tie_breaker')) && votes % 2 === 1 && !isOn(quorum('wait_for_all'))) {
    const place = placeOf('quorum', 'auto_tie_breaker');
    const remedy = 'Remove auto_tie_breaker. An odd number of votes has no tie.';
    found.push(
      isOn(quorum('last_man_standing'))
        ? fault('corosync/tie-breaker', {
            message: `With ${votes} votes, Corosync does not start with auto_tie_breaker and last_man_standing.`,
            remedy,
            place,
          })
        : warning('corosync/tie-breaker', {
            message: `With ${votes} votes and without wait_for_all, Corosync switches auto_tie_breaker off.`,
            remedy,
            place,
          }),
    );
  }
  return found;
};
