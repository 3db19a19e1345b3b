import { describe, expect, it } from 'vitest';
import { journalQuery } from './read-journal.ts';
import { tellMoves } from './story.ts';

/** As Debian 13's journals have it: the power of one was cut at 100 s, and it came back. */
const two = `90.100000 two pacemaker-controld[9]:  notice: Result of stop operation for web-ip on two: OK
100.600000 two corosync[4]:   [TOTEM ] A processor failed, forming new configuration: token timed out (500ms), waiting 60ms for consensus.
100.670000 two pacemaker-attrd[8]:  notice: Node one state is now lost
100.680000 two pacemaker-controld[9]:  notice: Node one state is now lost
100.750000 two pacemaker-schedulerd[7]:  notice: Actions: Start      web-ip     ( two )
100.810000 two pacemaker-controld[9]:  notice: Result of start operation for web-ip on two: OK
100.900000 two pacemaker-controld[9]:  notice: Result of monitor operation for web-ip on two: OK
`;
const one = '89.000000 one pacemaker-controld[3]:  notice: Result of start operation for web-ip on one: OK\n';

const services = new Map([['web', { address: 'web-ip', server: 'apache2' }]]);

it('tells what was lost, what was decided, and who has it now', () => {
  const [latest] = tellMoves(
    new Map([
      ['one', one],
      ['two', two],
    ]),
    services,
  );
  expect(latest).toMatchObject({ service: 'web', from: 'one', to: 'two', atMs: 100_810 });
  expect(latest?.lines.map(({ atMs, says }) => `${atMs} ${says}`)).toEqual([
    '90100 two released web-ip',
    '100600 a node was silent for 500 ms',
    '100680 one is lost',
    '100750 Pacemaker decided: start web-ip (two)',
    '100810 two has web-ip',
  ]);
});

it('tells that visitors came before the end of a hand-over', () => {
  const moved = `95.000000 two pacemaker-schedulerd[7]:  notice: Actions: Migrate    web-ip     ( one -> two )
96.200000 two relais-move[11]: web: admit visitors took 90 ms
100.810000 two pacemaker-controld[9]:  notice: Result of migrate_from operation for web-ip on two: OK\n`;
  const [latest] = tellMoves(new Map(Object.entries({ one, two: moved })), services);
  expect(latest?.lines.slice(1).map(({ atMs, says }) => `${atMs} ${says}`)).toEqual([
    '96200 visitors of web come to two; each site waits there for its data',
    '100810 two has web-ip',
  ]);
});

it('names a database that stopped accepting writes as the cause', () => {
  const database = '100.2 one relais[5]: mariadb.service: silent; writes go to another node\n';
  const moved = `100.750000 two pacemaker-schedulerd[7]:  notice: Actions: Move       web-ip     ( one -> two )
100.810000 two pacemaker-controld[9]:  notice: Result of start operation for web-ip on two: OK\n`;
  const [latest] = tellMoves(new Map(Object.entries({ one: one + database, two: moved })), services);
  expect(latest?.cause).toMatch(/^the database on one does not accept writes \(silent\)/);
});

it('names a restart of MariaDB as the cause, unless it was over before', () => {
  const restart = '95.0 one relais[5]: MariaDB is being stopped or restarted; writes go to another node\n';
  const over = '98.0 one pacemaker-attrd[8]:  notice: Setting database-ready[one]: 0 -> 1\n';
  const moved = decision('Move       web-ip     ( one -> two )') + start;
  const causeAfter = (lines: string) =>
    tellMoves(new Map(Object.entries({ one: one + lines, two: moved })), services)[0]?.cause;
  expect(causeAfter(restart)).toBe('MariaDB was stopped or restarted on one');
  expect(causeAfter(restart + over)).toBeUndefined();
});

/** Of two alone: it had the address at 10 s, gave it back to one at 40 s, and one's power was cut at 100 s. */
const survivor = `10.000000 two pacemaker-schedulerd[7]:  notice: Actions: Move       web-ip     ( one -> two )
10.500000 two pacemaker-controld[9]:  notice: Result of start operation for web-ip on two: OK
40.000000 two pacemaker-schedulerd[7]:  notice: Actions: Move       web-ip     ( two -> one )
40.100000 two pacemaker-controld[9]:  notice: Result of stop operation for web-ip on two: OK
`;
const cut = '100.670000 two pacemaker-controld[9]:  notice: Node one state is now lost\n';
const decision = (what: string): string => `100.750000 two pacemaker-schedulerd[7]:  notice: Actions: ${what}\n`;
const start = '100.810000 two pacemaker-controld[9]:  notice: Result of start operation for web-ip on two: OK\n';

const movesOfTwo = (journal: string): readonly string[] =>
  tellMoves(new Map([['two', journal]]), services).map(({ from, to, atMs }) => `${atMs} ${from} ${to}`);

it.each(['Start      web-ip     ( two )', 'Move       web-ip     ( one -> two )'])(
  'tells the last failover while the dead node’s journal is missing: %s',
  (what) => {
    expect(movesOfTwo(survivor + cut + decision(what) + start)).toEqual(['100810 one two', '10500 one two']);
    expect(movesOfTwo(cut + decision(what) + start)).toEqual(['100810 one two']);
  },
);

it('tells it too where the survivor had lost its own power before, and stopped nothing', () => {
  const taken = '10.5 two pacemaker-controld[9]:  notice: Result of start operation for web-ip on two: OK\n';
  const booted = '60.0 two pacemaker-controld[9]:  notice: Node two state is now member\n';
  expect(movesOfTwo(taken + booted + cut + start)[0]).toBe('100810 one two');
});

it('tells why the others waited: a node that was lost could not be switched off, until somebody said that it is off', () => {
  const fencing = (atS: number, what: string): string =>
    `${atS}.0 two pacemaker-fenced[3]:  notice: Operation ${what} for pacemaker-controld.9@two: ${what.includes('human') ? 'OK (Done)' : 'Error occurred (Error: No route)'}\n`;
  const waited =
    cut +
    decision('Move web-ip ( one -> two )') +
    fencing(160, "'reboot' targeting one by two") +
    fencing(190, "'off' targeting one by a human") +
    decision('Stop apache2:0 ( one ) due to node availability').replace('100.75', '190.50');
  const [move] = tellMoves(new Map([['two', waited + start.replace('100.81', '191.00')]]), services);
  expect(move?.cause).toContain('one was lost');
  expect(move?.lines.map(({ says }) => says)).toEqual([
    'one is lost',
    'Pacemaker decided: move web-ip (one -> two)',
    'two could not switch one off',
    'somebody confirmed that one is off',
    'Pacemaker decided: nothing runs on one any more',
    'two has web-ip',
  ]);
});

it('tells of no move where an address was started anew on its node', () => {
  const stop = '100.76 two pacemaker-controld[9]:  notice: Result of stop operation for web-ip on two: OK\n';
  const before = cut + decision('Start web-ip ( two )') + start;
  const later = (decision('Recover web-ip ( two )') + stop + start).replaceAll(/^100/gm, '500');
  expect(movesOfTwo(before + later)).toEqual(['100810 one two']);
});

it('tells of the trouble, and of no move, where Pacemaker gave a live move up half-way', () => {
  const one = `10.000000 one pacemaker-controld[3]:  notice: Result of start operation for web-ip on one: OK
107.911000 one systemd[1]: apache2.service: Main process exited, code=killed, status=9/KILL
111.490000 one relais[5]: apache2.service: unavailable; its visitors are sent to another node
127.790000 one pacemaker-controld[3]:  notice: Result of migrate_to operation for web-ip on one: OK
135.540000 one pacemaker-controld[3]:  notice: Result of stop operation for web-ip on one: OK
142.630000 one pacemaker-controld[3]:  notice: Result of start operation for web-ip on one: OK\n`;
  const two = `112.100000 two pacemaker-schedulerd[7]:  notice: Actions: Migrate    web-ip        ( one -> two )
128.600000 two pacemaker-schedulerd[7]:  notice: Actions: Move       web-ip        ( two -> one )
136.800000 two pacemaker-controld[9]:  notice: Result of stop operation for web-ip on two: OK\n`;
  const [latest] = tellMoves(new Map(Object.entries({ one, two })), services);
  expect(latest).toMatchObject({ title: 'web had a problem on one', cause: 'apache2 was killed on one (9/KILL)' });
});

it('tells why a node that runs lost its visitors', () => {
  const sick = `50.0 one pacemaker-controld[3]:  notice: Result of start operation for web-ip on one: OK
60.0 one pacemaker-execd[2]:  notice: apache2_monitor_5000[77] error output [ apache2.service: silent; its visitors are sent to another node ]
60.2 two pacemaker-controld[3]:  notice: Result of migrate_from operation for web-ip on two: OK
`;
  expect(tellMoves(new Map([['one', sick]]), services)[0]?.lines[0]?.says).toBe('apache2 does not answer on one');
  const named = sick.replace(
    /pacemaker-execd.*/,
    'relais[2]: apache2.service: errors; its visitors go to another node, if one is ready (http://a.test/: HTTP 500)',
  );
  expect(tellMoves(new Map([['one', named]]), services)[0]?.cause).toBe(
    'apache2 answers with errors on one (http://a.test/: HTTP 500)',
  );
});

it.each([
  ['Pacemaker 2.1', 'Setting standby[one]: (unset) -> on '],
  ['Pacemaker 3', 'Setting standby[one] in instance_attributes: (unset) -> on'],
])('names a standby in the words of %s', (_version, words) => {
  const journal = `50.0 one pacemaker-controld[3]:  notice: Result of start operation for web-ip on one: OK
60.0 one pacemaker-attrd[2]:  notice: ${words}
60.2 two pacemaker-controld[3]:  notice: Result of migrate_from operation for web-ip on two: OK
`;
  expect(tellMoves(new Map([['one', journal]]), services)[0]?.cause).toBe('one was put in standby');
});

it('names a standby that only Pacemaker’s decisions show, and no other node that happens to have come back', () => {
  const journal = `50.0 one pacemaker-controld[3]:  notice: Result of start operation for web-ip on one: ok
60.0 two pacemaker-attrd[2]:  notice: Setting apache2-ready[two]: 0 -> 1
61.0 one pacemaker-schedulerd[2]:  notice: Actions: Stop       apache2:1     (         one )  due to node availability
61.0 one pacemaker-schedulerd[2]:  notice: Actions: Migrate    web-ip        ( one -> two )
62.0 two pacemaker-controld[3]:  notice: Result of migrate_from operation for web-ip on two: ok
`;
  const causes = (text: string, prefer?: string): readonly (string | undefined)[] =>
    tellMoves(new Map([['two', text]]), new Map([['web', { address: 'web-ip', server: 'apache2', prefer }]]), 1).map(
      ({ cause }) => cause,
    );
  expect(causes(journal)).toEqual(['one was put in standby']);
  const unexplained = journal.replace(/^.*availability\n/m, '');
  expect(causes(unexplained)).toEqual([undefined]);
  expect(causes(unexplained, 'two')).toEqual(['apache2 answers on two']);
});

it('names the work that moved it, not what was done before', () => {
  const work = (at: number, what: string): string =>
    `${at}.0 one relais[9]: ${what} of relais.yaml by anna at desk (x)\n`;
  const journal = `50.0 one pacemaker-controld[3]:  notice: Result of start operation for web-ip on one: OK
${work(60, 'drill')}61.0 two pacemaker-attrd[2]:  notice: Setting standby[two]: on -> (unset)
${work(62, 'move')}63.0 two pacemaker-controld[3]:  notice: Result of migrate_from operation for web-ip on two: OK
`;
  expect(tellMoves(new Map([['one', journal]]), services)[0]?.cause).toBe('relais move of relais.yaml by anna at desk');
});

describe('of two things within half a minute the one that still held when Pacemaker decided is the cause', () => {
  const onOne = '50.0 one pacemaker-controld[3]:  notice: Result of start operation for web-ip on one: OK\n';
  const relais = (at: number, words: string): string =>
    `${at}.0 one relais[9]: ${words} of relais.yaml by anna at desk (x)\n`;
  const moved = (at: number, how: string): string =>
    `${at}.1 two pacemaker-schedulerd[7]:  notice: Actions: ${how}       web-ip     ( one -> two )
${at}.3 two pacemaker-controld[3]:  notice: Result of migrate_from operation for web-ip on two: OK\n`;
  const lost = (at: number): string => `${at}.0 two pacemaker-controld[9]:  notice: Node one state is now lost\n`;
  const killed = (at: number): string =>
    `${at}.0 one systemd[1]: apache2.service: Main process exited, code=killed, status=9/KILL\n`;
  const silent = (at: number, unit: string, how = 'silent'): string =>
    `${at}.0 one relais[8]: ${unit}.service: ${how}; its visitors are sent to another node\n`;
  const answers = (at: number, server: string): string =>
    `${at}.0 one pacemaker-attrd[2]:  notice: Setting ${server}-ready[one]: 0 -> 1\n`;
  const standby = (at: number, was: string, is: string): string =>
    `${at}.0 one pacemaker-attrd[2]:  notice: Setting standby[one]: ${was} -> ${is}\n`;
  const causeIn = (...lines: readonly string[]): string | undefined => {
    const told = { address: 'web-ip', server: 'apache2', programs: ['app'] };
    const said = [onOne, ...lines].flatMap((text) => text.split(/(?<=\n)/));
    const journals = ['one', 'two'].map((node) => [node, said.filter((line) => line.split(' ')[1] === node).join('')]);
    return tellMoves(new Map(journals as [string, string][]), new Map([['web', told]]))[0]?.cause;
  };

  it.each([
    [
      'a power cut after a verb that had ended',
      [relais(60, 'resume'), relais(62, 'end of resume'), lost(70), moved(71, 'Move')],
      'one was lost: its own journal may show the reason when it can be read',
    ],
    [
      'errors of the web server, which were noticed before the kill of its database',
      [
        silent(60, 'apache2', 'errors'),
        '60.4 one relais[8]: MariaDB was killed, because memory ran out\n',
        silent(61, 'apache2', 'unavailable'),
        moved(62, 'Migrate'),
      ],
      'MariaDB was killed on one, because memory ran out',
    ],
    [
      'a power cut while a verb is at work',
      [relais(40, 'apply'), relais(90, 'end of apply'), lost(80), moved(81, 'Move')].toSorted(),
      'one was lost: its own journal may show the reason when it can be read (during relais apply of relais.yaml by anna at desk)',
    ],
    [
      'a move late in a long apply',
      [relais(20, 'apply'), moved(81, 'Migrate'), relais(90, 'end of apply')],
      'relais apply of relais.yaml by anna at desk',
    ],
    [
      'a move by hand after a server died and was started again',
      [killed(60), relais(68, 'move'), moved(69, 'Migrate')],
      'relais move of relais.yaml by anna at desk',
    ],
    [
      'a power cut after a server died and was started again',
      [killed(60), lost(68), moved(69, 'Move')],
      'one was lost: its own journal may show the reason when it can be read',
    ],
    [
      'a move by hand after a server had hung for a while',
      [silent(60, 'apache2'), answers(65, 'apache2'), relais(68, 'move'), moved(69, 'Migrate')],
      'relais move of relais.yaml by anna at desk',
    ],
    [
      'a server that hangs after a standby that was ended',
      [standby(55, '(unset)', 'on'), standby(60, 'on', '(unset)'), silent(65, 'apache2'), moved(66, 'Migrate')],
      'apache2 does not answer on one',
    ],
    [
      'a controller that was killed, and ran again before anything moved',
      [
        '65.0 one pacemakerd[1]:  warning: pacemaker-controld[3] terminated with signal 9 (Killed)\n',
        '65.6 one pacemaker-controld[9]:  notice: Node one state is now member\n',
        '65.6 one pacemaker-controld[9]:  notice: Node two state is now member\n',
        moved(70, 'Migrate'),
      ],
      'pacemaker-controld was killed on one (signal 9)',
    ],
    [
      'a daemon that was killed on a node that had been lost before, and was in use again',
      [
        '52.0 two pacemaker-schedulerd[7]:  notice: Actions: Stop       apache2:0     (       one )  due to node availability\n',
        answers(55, 'apache2'),
        '65.0 one pacemakerd[1]:  warning: pacemaker-execd[3] terminated with signal 9 (Killed)\n',
        '65.6 one pacemaker-controld[9]:  notice: Node one state is now member\n',
        moved(68, 'Migrate'),
      ],
      'pacemaker-execd was killed on one (signal 9)',
    ],
    [
      'a cable, though the node was switched off for it',
      [
        '68.5 one kernel: eth0: Link is Down\n',
        lost(70),
        moved(71, 'Move'),
        '80.0 one systemd[1]: Reached target basic.target - Basic System.\n',
      ],
      'the cable of one was unplugged (eth0)',
    ],
    [
      'a connection that was lost, though the node was switched off for it',
      [
        '69.9 one pacemaker-controld[9]:  notice: Node two state is now lost\n',
        lost(70),
        moved(71, 'Move'),
        '80.0 one systemd[1]: Reached target basic.target - Basic System.\n',
      ],
      'one and two lost sight of each other, and two switched one off',
    ],
    [
      'a connection that was lost, though the node was switched off while it still waited for the arbiter',
      [
        '69.6 one corosync[8]:   [TOTEM ] A processor failed, forming new configuration: token timed out (1500ms)\n',
        lost(70),
        moved(71, 'Move'),
        '80.0 one systemd[1]: Reached target basic.target - Basic System.\n',
      ],
      'one and two lost sight of each other, and two switched one off',
    ],
    [
      'a CIB manager that was killed, since the node was switched off for it though its cluster ran again',
      [
        '65.0 one pacemakerd[1]:  warning: pacemaker-based[3] terminated with signal 9 (Killed)\n',
        "65.7 two pacemaker-schedulerd[7]:  notice: Actions: Fence (reboot) one 'peer process is no longer available'\n",
        '65.7 two pacemaker-schedulerd[7]:  notice: Actions: Stop       apache2:0     (       one )  due to node availability\n',
        '67.0 one pacemaker-controld[9]:  notice: Node one state is now member\n',
        lost(70),
        "70.0 two pacemaker-fenced[8]:  notice: Operation 'reboot' targeting one by two for pacemaker-controld.191@two: OK (Done)\n",
        moved(71, 'Start').replace('one -> two', 'two'),
        '80.0 one systemd[1]: Reached target basic.target - Basic System.\n',
      ],
      'pacemaker-based was killed on one (signal 9), and the others switched one off',
    ],
    [
      'the program behind a web server that has not missed it yet',
      [silent(65, 'app'), moved(66, 'Migrate')],
      'app does not answer on one',
    ],
    [
      'the program behind a web server, not the web server',
      [silent(64, 'apache2', 'unavailable'), silent(65, 'app'), moved(66, 'Migrate')],
      'app does not answer on one',
    ],
    [
      'the program behind a web server, also where the address stays',
      [silent(64, 'app'), silent(65, 'apache2', 'unavailable')],
      'app does not answer on one',
    ],
  ])('%s', (_, lines, cause) => {
    expect(causeIn(...lines)).toBe(cause);
  });

  it('never names a node that nobody knows', () => {
    const first = moved(60, 'Start').replace('( one -> two )', '( two )');
    const cause = tellMoves(new Map([['two', `${standby(58, '(unset)', 'on')}${first}`]]), services)[0]?.cause;
    expect(cause ?? '').not.toContain('undefined');
  });

  it('takes no node for lost of which one daemon died', () => {
    const fenced = lost(65).replace('pacemaker-controld', 'pacemaker-fenced');
    expect(causeIn(fenced, relais(66, 'move'), moved(67, 'Migrate'))).toBe(
      'relais move of relais.yaml by anna at desk',
    );
  });
});

it('has nothing to tell of an address that never moved', () => {
  expect(tellMoves(new Map([['one', '']]), services)).toEqual([]);
  expect(journalQuery(7, []).argv).toContain('--since=-7days');
});
