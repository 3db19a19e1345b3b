import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { runs } from '../../../test/fuzz/runs.ts';
import { codes, type Recordings, recordingOf, servedBy, statusOf } from '../../../test/status-of-recording.ts';
import { commandKey, type RecordedEntry } from '../../../test/support/recorded-host.ts';
import { clusterXmlAnswer } from '../../facts/cib.ts';
import { corosyncConf } from '../../facts/corosync.ts';
import { elementDigest } from '../../plan/record/made.ts';
import type { PageAnswer } from './cluster-status.ts';
import { changedFiles, upgradeBegun } from './queries/node.ts';

describe('as recorded on two Debian 13 nodes', () => {
  test('a healthy cluster is green, and says who serves', async () => {
    const status = await statusOf(recordingOf('healthy'));
    expect(status).toMatchObject({
      verdict: 'green',
      headline: 'web is on lan-master; both nodes are online.',
      quorum: { quorate: 'yes', votes: 2, expected: 2, needed: 1 },
      findings: [],
    });
    expect(status.nodes.map(({ name, state }) => `${name} ${state}`)).toEqual([
      'lan-master online',
      'lan-slave online',
    ]);
    expect(status.services[0]).toMatchObject({ holders: ['lan-master'], carriers: ['lan-master'] });
    expect(status.resources.find(({ id }) => id === 'apache2')?.active).toHaveLength(2);
  });

  test('one node stopped: still served, so yellow, and the node at fault is named', async () => {
    const status = await statusOf(recordingOf('node-stopped'));
    expect(status.verdict).toBe('yellow');
    expect(codes(status)).toEqual(['status/node-offline']);
    expect(status.findings[0]).toMatchObject({ host: 'lan-slave', place: { line: 4 } });
    expect(status.findings[0]?.message).toContain('Corosync does not run');
  });

  test('one node without power: not reached and offline are one finding, not two', async () => {
    const status = await statusOf(recordingOf('node-off'));
    expect(status.verdict).toBe('yellow');
    expect(codes(status)).toEqual(['status/node-offline']);
    expect(status.nodes[1]).toMatchObject({ ssh: 'unreachable', state: 'offline' });
  });

  test('a lost node is the headline, before a failure that Pacemaker still remembers', async () => {
    const failure =
      '</resources><failures><failure op_key="apache2_monitor_5000" node="lan-master" exitstatus="Error occurred" exitreason="" exitcode="1" call="9" status="Done" last-rc-change="2026-12-17 15:17:35Z" queued="0" exec="0" interval="5000" task="monitor"/></failures>';
    const recordings = Object.entries(recordingOf('node-off')).map(([node, entries]) => [
      node,
      entries.map((entry) => ({ ...entry, stdout: (entry.stdout ?? '').replace('</resources>', failure) })),
    ]);
    const status = await statusOf(Object.fromEntries(recordings));
    expect(codes(status)).toEqual(['status/node-offline', 'status/failed-action']);
    expect(status.headline).toBe('web is on lan-master, but: lan-slave is offline.');
  });

  test('both carry the address: red, and the double address comes first', async () => {
    const status = await statusOf(recordingOf('split-brain'));
    expect(status.verdict).toBe('red');
    expect(codes(status).slice(0, 2)).toEqual(['status/split-brain', 'status/double-address']);
    expect(status.services[0]?.carriers).toEqual(['lan-master', 'lan-slave']);
    expect(status.findings[0]?.remedy.split('\n')).toEqual([
      expect.stringContaining('from 10.213.2.11 (lan-master) to 10.213.2.12 (lan-slave), UDP 5405'),
      expect.stringContaining('on lan-slave: systemctl stop pacemaker'),
      expect.stringContaining('relais apply'),
    ]);
  });

  test('in a split brain the same one gives the address up, whichever answers whoever asks', async () => {
    for (const served of ['lan-slave', 'lan-master']) {
      const status = await statusOf(recordingOf('split-brain'), servedBy(served));
      expect(status.findings[0]?.remedy).toContain('on lan-slave: systemctl stop pacemaker');
    }
  });

  test('an Apache that is broken on one node and banned from all: red, with the action that failed and what to type', async () => {
    const status = await statusOf(recordingOf('apache-broken'), {
      kind: 'failed',
      reason: 'no answer',
      askedFrom: 'this machine',
    });
    expect(status.verdict).toBe('red');
    expect(codes(status)).toEqual([
      'status/no-holder',
      'status/failed-for-good',
      'status/stopped',
      'status/server-configuration',
      'status/stuck',
    ]);
    expect(status.findings[1]).toMatchObject({ host: 'lan-slave' });
    expect(status.findings[1]?.remedy).toMatch(/let Pacemaker try again: relais recover$/);
    expect(status.findings[3]?.message).toMatch(/^Apache can't start on lan-/);
    expect(status.findings[3]?.message).toContain(
      "has an error: line 1 of /etc/apache2/conf-enabled/by-hand.conf: Invalid command 'Nonsense'",
    );
  });

  test('an Apache that runs and whose sites do not answer is yellow, though Pacemaker takes all for well', async () => {
    const silent =
      '</resources><node_attributes><node name="lan-slave"><attribute name="apache2-ready" value="0"/></node></node_attributes>';
    const recordings = Object.entries(recordingOf('healthy')).map(([node, entries]) => [
      node,
      entries.map((entry) => ({ ...entry, stdout: (entry.stdout ?? '').replace('</resources>', silent) })),
    ]);
    const status = await statusOf(Object.fromEntries(recordings));
    expect(status.verdict).toBe('yellow');
    expect(codes(status)).toEqual(['status/instance-silent']);
    expect(status.findings[0]?.host).toBe('lan-slave');
  });

  test('while an upgrade is at work, nobody is told to bring back the node that it has in standby', async () => {
    const held = { who: 'anna', from: 'desk', doing: 'upgrade', file: 'relais.yaml', id: 'x' };
    const recordings = Object.fromEntries(
      Object.entries(recordingOf('standby')).map(([node, entries]) => [
        node,
        entries.map((entry) =>
          entry.asked === 'work-under-way' ? { ...entry, stdout: `180 ${JSON.stringify(held)}` } : entry,
        ),
      ]),
    );
    const status = await statusOf(recordings, servedBy('lan-slave'));
    expect(status.workUnderWay).toEqual({ doing: 'upgrade', who: 'anna', from: 'desk', sinceSeconds: 180 });
    expect(status.findings[0]).toMatchObject({
      code: 'status/node-standby',
      remedy: 'Wait until relais upgrade has finished. anna at desk started it 3 min ago.',
    });
  });

  test('a node in standby is yellow, with the way out of it', async () => {
    const status = await statusOf(recordingOf('standby'), servedBy('lan-slave'));
    expect(status.verdict).toBe('yellow');
    expect(status.findings[0]?.remedy).toContain('relais resume lan-master');
  });
});

describe('what corosync.conf says of the members', () => {
  const askedConf = commandKey(corosyncConf.ask);
  const member = (name: string, id: number) =>
    ` node {\n  name: ${name}\n  nodeid: ${id}\n  ring0_addr: 10.213.2.1${id}\n }\n`;
  const statusWith = (answers: Readonly<Record<string, string>>) =>
    statusOf(
      Object.fromEntries(
        Object.entries(recordingOf('healthy')).map(([node, entries]) => [
          node,
          entries.map((entry) => ({ ...entry, stdout: answers[entry.asked] ?? entry.stdout ?? '' })),
        ]),
      ),
    );

  test('a member that the file does not name: never green, for its vote is counted on', async () => {
    const conf = `nodelist {\n${member('lan-master', 1)}${member('lan-slave', 2)}${member('phantom', 3)}}\n`;
    const status = await statusWith({ [askedConf]: conf });
    expect(status.verdict).toBe('yellow');
    expect(codes(status)).toEqual(['status/unknown-member']);
    expect(status.findings[0]?.message).toContain('has a node phantom (10.213.2.13)');
  });

  test.each([4, 1_084_752_129])(
    'a link is told by the node that has its id, wherever that stands in the file: %i',
    async (id) => {
      const conf = `nodelist {\n${member('lan-slave', id)}${member('lan-master', 7)}}\n`;
      const links = `LINK ID 0 udp\n\taddr\t= 10.213.2.11\n\tstatus:\n\t\tnodeid:          ${id}:\tdisconnected\n`;
      const status = await statusWith({ [askedConf]: conf, 'corosync-links': links });
      expect(status.nodes[0]?.linksDown).toEqual(['link 0 to lan-slave']);
    },
  );
});

describe('a node that was missing at an apply', () => {
  const about = {
    format: 'relais.history/1',
    id: '20261122-155012-7f3a',
    began: '2026-11-22T15:50:12.000Z',
    who: 'anna',
    from: 'desk',
    missing: ['lan-slave', 'lan-master'],
    steps: [],
  };
  /** What every node's disk says of pending standbys. */
  const withPendingStandby = (name: string, node: string, said = `${JSON.stringify(about)}\n`): Recordings =>
    Object.fromEntries(
      Object.entries(recordingOf(name)).map(([host, entries]) => [
        host,
        entries.map((entry) =>
          entry.asked === 'pending-standbys' ? { ...entry, stdout: `relais-missing-${node}\n${said}` } : entry,
        ),
      ]),
    );

  test('is told with its remedy, which is not to take it out of standby by hand', async () => {
    const { verdict, findings } = await statusOf(withPendingStandby('standby', 'lan-master'), servedBy('lan-slave'));
    expect(verdict).toBe('yellow');
    expect(findings[0]).toMatchObject({
      code: 'status/node-missed-apply',
      message:
        'lan-master has missed the apply of 2026-11-22 15:50 UTC by anna at desk. It serves nothing until it is updated.',
      remedy: 'To update it: relais apply.',
    });
  });

  test('is told before it is back, with what to do if that is never', async () => {
    const { findings } = await statusOf(withPendingStandby('node-off', 'lan-slave'));
    expect(findings.map(({ code }) => code)).toEqual(['status/node-missed-apply']);
    expect(findings[0]?.message).toContain('and is offline. When it is back, it serves nothing');
    expect(findings[0]?.remedy).toContain('remove it from the file');
  });

  test('is told, too, when somebody took it out of standby, or the history is gone', async () => {
    const { findings } = await statusOf(withPendingStandby('healthy', 'lan-slave', ''));
    expect(findings[0]?.message).toBe(
      'lan-slave has missed an apply. Somebody has ended its standby, so it serves outdated content or settings.',
    );
  });
});

describe('a file that the last apply wrote', () => {
  const path = '/etc/apache2/conf-available/relais.conf';
  const file = { kind: 'file', node: '', origin: { file: '', line: 1, column: 1 }, of: 'apache' } as const;
  const digest = elementDigest({ ...file, path, content: 'ours\n', mode: 0o644, owner: 'root:root' });
  const touched = (now: string, name = 'healthy'): Recordings =>
    Object.fromEntries(
      Object.entries(recordingOf(name)).map(([host, entries]) => [
        host,
        entries.map((entry) =>
          entry.asked === commandKey(changedFiles.ask) && host === 'lan-slave'
            ? { ...entry, stdout: `${digest} ${now} ${path}\n` }
            : entry,
        ),
      ]),
    );
  const holding = (content: string): string => `644 root:root ${Buffer.from(content).toString('hex')}.`;

  test('is named in a line where somebody changed it since, or took it away; the services are as well as before', async () => {
    const changed = await statusOf(touched(holding('theirs\n')));
    expect(changed.verdict).toBe('green');
    expect(changed.findings).toMatchObject([{ severity: 'note', code: 'status/file-changed', host: 'lan-slave' }]);
    expect(changed.findings[0]?.message).toBe(`Changed on lan-slave since the last finished apply: ${path}.`);
    expect((await statusOf(touched('- - -'))).findings[0]?.message).toContain(`${path} (deleted)`);
  });

  test('is not where it was written anew and says the same', async () => {
    expect((await statusOf(touched(holding('ours\n')))).findings).toEqual([]);
    const conf = {
      ...file,
      of: 'corosync' as const,
      path: '/etc/corosync/corosync.conf',
      mode: 0o644,
      owner: 'root:root',
    };
    const said = (content: string): string =>
      `${elementDigest({ ...conf, content })} ${holding(content)} ${conf.path}\n`;
    const again = Object.fromEntries(
      Object.entries(recordingOf('healthy')).map(([host, entries]) => [
        host,
        entries.map((entry) =>
          entry.asked === commandKey(changedFiles.ask)
            ? { ...entry, stdout: said('totem {\n version: 2\n}\n') }
            : entry,
        ),
      ]),
    );
    expect((await statusOf(again)).findings).toEqual([]);
  });
});

test('an upgrade that was cut off is told with the command that goes on, and not the standby by itself', async () => {
  const cutOff = (name: string, begun: string): Recordings =>
    Object.fromEntries(
      Object.entries(recordingOf(name)).map(([host, entries]) => [
        host,
        entries.map((entry) =>
          entry.asked === commandKey(upgradeBegun.ask) && host === 'lan-master' ? { ...entry, stdout: begun } : entry,
        ),
      ]),
    );
  const packages = await statusOf(cutOff('standby', 'packages'), servedBy('lan-slave'));
  expect(codes(packages)).toEqual(['status/upgrade-cut-off']);
  expect(packages.findings[0]).toMatchObject({
    host: 'lan-master',
    remedy: 'To continue: relais upgrade\nTo go back: relais upgrade --undo',
  });
  expect(packages.findings[0]?.message).toBe(
    'The upgrade of lan-master did not finish: its packages are incomplete. It is in standby and serves nothing until then.',
  );
  expect((await statusOf(cutOff('healthy', 'standby'))).findings[0]?.message).toContain('It still serves.');
  const closed = await statusOf(cutOff('healthy', 'closed'), { ...servedBy('lan-master'), status: 503 } as PageAnswer);
  expect([closed.verdict, codes(closed)]).toEqual(['red', ['status/upgrade-cut-off']]);
});

describe('a Pacemaker that does nothing more', () => {
  const broken = (changed: (said: string) => string): Recordings =>
    JSON.parse(changed(JSON.stringify(recordingOf('apache-broken')))) as Recordings;
  const noPage: PageAnswer = { kind: 'failed', reason: 'no answer', askedFrom: 'this machine' };
  const stuckIn = async (recordings: Recordings) =>
    (await statusOf(recordings, noPage)).findings.filter(({ code }) => code === 'status/stuck');

  test('though something failed and runs nowhere is told, with the command that has it begin anew', async () => {
    const [found] = await stuckIn(recordingOf('apache-broken'));
    expect(found?.message).toContain('Pacemaker has given up on web-ip, apache2');
    expect(found?.remedy).toMatch(/tries again: relais recover$/);
  });

  test('is not one that has an operation under way, or was told to leave all alone', async () => {
    const pending = broken((said) => said.replaceAll('<resource id=\\"apache2\\"', '$& pending=\\"Starting\\"'));
    expect(await stuckIn(pending)).toEqual([]);
    const off = broken((said) => said.replaceAll('maintenance-mode=\\"false\\"', 'maintenance-mode=\\"true\\"'));
    expect(await stuckIn(off)).toEqual([]);
  });
});

describe('what a move by hand left behind', () => {
  const moved = (...constraints: readonly string[]): Recordings =>
    Object.fromEntries(
      Object.entries(recordingOf('healthy')).map(([host, entries]) => [
        host,
        entries.map((entry) =>
          entry.asked === 'left-over-moves' ? { ...entry, stdout: `${constraints.join('\n')}\n` } : entry,
        ),
      ]),
    );

  test('is yellow, named, with the way out of it: one for each resource', async () => {
    const status = await statusOf(
      moved(
        '<rsc_location id="cli-ban-web-ip-on-lan-master" rsc="web-ip" role="Started" node="lan-master" score="-INFINITY"/>',
        '<rsc_location rsc="web-ip" id="cli-prefer-web-ip" node="lan-slave" score="INFINITY"/>',
        '<rsc_location id="cli-ban-apache2-clone-on-lan-slave" rsc="apache2-clone">',
      ),
    );
    expect(status.verdict).toBe('yellow');
    expect(status.findings).toMatchObject([
      {
        code: 'status/left-over-move',
        message:
          'A move by hand has left the constraints cli-ban-web-ip-on-lan-master, cli-prefer-web-ip: web-ip can’t run on lan-master any more, always returns to lan-slave.',
        remedy: 'To remove them, type on a node: crm_resource --clear --resource web-ip',
      },
      { code: 'status/left-over-move', message: expect.stringContaining('apache2-clone is bound by a rule') },
    ]);
  });

  test('is nothing where other constraints stand', async () => {
    expect((await statusOf(moved('<rsc_location id="client-a" rsc="web-ip"/>'))).findings).toEqual([]);
  });
});

describe('a resource that the file does not have', () => {
  /** Beside the address, in what crm_mon says on both nodes. */
  const withUnmanaged = (element: string): Recordings =>
    JSON.parse(
      JSON.stringify(recordingOf('healthy')).replaceAll(
        '</resources>',
        JSON.stringify(`${element}</resources>`).slice(1, -1),
      ),
    ) as Recordings;
  const unmanaged = (attributes: string, nodes = ''): string =>
    `<resource id="db" resource_agent="ocf:pacemaker:Dummy" managed="true" ${attributes}>${nodes}</resource>`;

  test('is told as such, and nothing is wrong with it', async () => {
    const status = await statusOf(withUnmanaged(unmanaged('role="Started"', '<node name="lan-slave" id="2"/>')));
    expect(status.verdict).toBe('green');
    expect(status.resources.filter(({ owner }) => owner === 'unmanaged').map(({ id }) => id)).toEqual(['db']);
  });

  test.each([
    ['role="Stopped"', 'status/stopped'],
    ['role="Started" failed="true"', 'status/failed'],
    ['role="Stopped" target_role="Stopped"', 'status/disabled'],
  ])('is noted when it is %s, and the cluster stays green', async (attributes, code) => {
    const status = await statusOf(withUnmanaged(unmanaged(attributes)));
    expect(status.verdict).toBe('green');
    expect(status.findings).toMatchObject([{ code, severity: 'note' }]);
    expect(status.findings[0]?.message).toContain('db, which is not in the file,');
    expect(status.findings[0]?.remedy).not.toContain('relais apply');
  });
});

describe('what a visitor gets', () => {
  test.each<[string, PageAnswer, string]>([
    ['an error page', { ...servedBy('lan-master'), status: 503 } as PageAnswer, 'status/error-page'],
    ['a page of the node without the address', servedBy('lan-slave'), 'status/served-elsewhere'],
    ['another site’s page', { ...servedBy('lan-master'), servedSite: 'other.test' } as PageAnswer, 'status/other-site'],
    ['no page', { kind: 'failed', reason: 'connection refused', askedFrom: 'lan-slave' }, 'status/no-page'],
    [
      'a page that names no node',
      { kind: 'answered', status: 200, bytes: 1, elapsedMs: 1, askedFrom: 'lan-slave' },
      'status/unknown-server',
    ],
  ])('%s is never green', async (_, answer, code) => {
    const recordings = recordingOf('healthy');
    const status = await statusOf(
      // The node that is asked where this machine gets no page can't say either.
      Object.fromEntries(Object.entries(recordings).map(([node, entries]) => [node, [...entries, noCurl]])),
      answer,
    );
    expect(status.verdict).toBe('red');
    expect(codes(status)).toEqual([code]);
  });

  test('is late, not missing: the time is named, and the way to the cause', async () => {
    const status = await statusOf(recordingOf('healthy'), { ...servedBy('lan-master'), elapsedMs: 3240 } as PageAnswer);
    expect([status.verdict, codes(status)]).toEqual(['yellow', ['status/late-page']]);
    expect(status.findings[0]?.message).toContain('visitors wait 3.2 s for the page (lan-master)');
  });

  test('of an empty page is a warning, unless the file names that page for checks', async () => {
    const status = await statusOf(recordingOf('healthy'), { ...servedBy('lan-master'), bytes: 0 } as PageAnswer);
    expect([status.verdict, codes(status)]).toEqual(['yellow', ['status/empty-page']]);
  });

  test('has a remedy that leads to no other problem where there is none', async () => {
    const recordings = Object.entries(recordingOf('healthy')).map(([node, entries]) => [node, [...entries, noCurl]]);
    const noPage: PageAnswer = { kind: 'failed', reason: 'no answer', askedFrom: 'this machine' };
    const { findings } = await statusOf(Object.fromEntries(recordings), noPage);
    expect(findings.map(({ remedy }) => remedy)).toEqual([
      'To see the reason, check /var/log/apache2/inform.test-error.log on lan-master.',
    ]);
  });

  test('of an error page says no holder’s log where no node was reached', async () => {
    const error: PageAnswer = { kind: 'answered', status: 503, bytes: 1, elapsedMs: 1, askedFrom: 'this machine' };
    const remedyOf = (status: Awaited<ReturnType<typeof statusOf>>) =>
      status.findings.find(({ code }) => code === 'status/error-page')?.remedy;
    const healthy = recordingOf('healthy');
    expect(remedyOf(await statusOf(healthy, error))).toBe(
      'To see the reason, check /var/log/apache2/inform.test-error.log on lan-master.',
    );
    const unreached = Object.fromEntries(
      Object.entries(healthy).map(([node, entries]) => [
        node,
        entries.map(({ asked }) => ({ asked, error: { reason: 'unreachable' as const, detail: '' } })),
      ]),
    );
    expect(remedyOf(await statusOf(unreached, error))).toMatch(/^No node has the address/);
  });

  const noCurl: RecordedEntry = {
    asked:
      "login: curl --silent --show-error --connect-timeout 2 --max-time 10 --insecure --connect-to ::10.213.2.100:80 --output /dev/null --write-out '%{http_code} %{size_download} %{time_total} %header{relais-node} %header{relais-site}' -- http://inform.test/",
    exitCode: 127,
  };
});

describe('views that do not fit together', () => {
  const changed = (name: string, node: string, change: (stdout: string) => string): Recordings => {
    const recordings = recordingOf(name);
    const entries = (recordings[node] ?? []).map((entry) => ({ ...entry, stdout: change(entry.stdout ?? '') }));
    return { ...recordings, [node]: entries };
  };

  test('Pacemaker believes the address where no interface carries it: red', async () => {
    const status = await statusOf(
      changed('healthy', 'lan-master', (text) => text.replace('"10.213.2.100"', '"10.213.2.9"')),
    );
    expect(status.verdict).toBe('red');
    expect(codes(status)).toContain('status/address-not-there');
  });

  test('Pacemaker is just starting it there: not served, and nothing to mend', async () => {
    const starting = (node: string): Recordings =>
      changed('healthy', node, (text) =>
        text
          .replace('"10.213.2.100"', '"10.213.2.9"')
          .replace(/(<resource id="web-ip"[^>]* role=")Started/, '$1Starting'),
      );
    const { verdict, findings } = await statusOf({
      ...starting('lan-master'),
      'lan-slave': starting('lan-slave')['lan-slave'] ?? [],
    });
    expect(verdict).toBe('red');
    expect(findings).toMatchObject([
      {
        code: 'status/address-under-way',
        message: 'web is down for a moment: web-ip is starting on lan-master.',
        remedy: expect.stringContaining('Check again'),
      },
    ]);
  });

  test('a node that joins again and does not see the other yet is no reason to wake anybody', async () => {
    const joining = changed('healthy', 'lan-slave', (text) =>
      text.replace(/(<node name="lan-master"[^>]* online=")true/, '$1false'),
    );
    const { verdict, findings } = await statusOf(joining);
    expect(verdict).toBe('yellow');
    expect(findings).toMatchObject([
      {
        code: 'status/apart',
        message: expect.stringMatching(/^lan-master sees lan-slave as a member, but not the reverse/),
      },
    ]);
  });

  test('nodes that have just lost each other and the quorum: RED only when visitors are no longer served', async () => {
    const alone = (node: string, other: string): Recordings =>
      changed('healthy', node, (text) =>
        text
          .replace(new RegExp(`(<node name="${other}"[^>]* online=")true`), '$1false')
          .replaceAll('with_quorum="true"', 'with_quorum="false"')
          .replace(/^Quorate: .*$/m, 'Quorate:          No'),
      );
    const parted = {
      ...alone('lan-master', 'lan-slave'),
      'lan-slave': alone('lan-slave', 'lan-master')['lan-slave'] ?? [],
    };
    const served = await statusOf(parted);
    expect(served.verdict).toBe('yellow');
    expect(served.findings.find(({ code }) => code === 'status/apart')?.message).toContain('will stop soon');
    const unserved = await statusOf(parted, { ...servedBy('lan-master'), status: 503 } as PageAnswer);
    expect(unserved.findings.find(({ code }) => code === 'status/apart')).toMatchObject({ severity: 'error' });
  });

  test('a cluster that ignores quorum has a split brain, even if the arbiter has decided for one node', async () => {
    const cib =
      '<cib><configuration><crm_config><cluster_property_set id="o"><nvpair id="p" name="no-quorum-policy" value="ignore"/></cluster_property_set></crm_config><nodes/><resources/><constraints/></configuration><status/></cib>';
    const alone = (node: string, other: string, quorate: string): readonly RecordedEntry[] =>
      changed('healthy', node, (text) =>
        text
          .replace(new RegExp(`(<node name="${other}"[^>]* online=")true`), '$1false')
          .replaceAll('with_quorum="true"', `with_quorum="${quorate}"`)
          .replace(/^view 0.*/s, (view) => `${view}\0${clusterXmlAnswer({ cib })}`),
      )[node] ?? [];
    const { findings } = await statusOf({
      'lan-master': alone('lan-master', 'lan-slave', 'true'),
      'lan-slave': alone('lan-slave', 'lan-master', 'false'),
    });
    expect(findings.find(({ code }) => code === 'status/split-brain')?.remedy).toContain('no-quorum-policy: stop');
  });

  test('Pacemaker was started again beside the address and has yet to look for it: served, and nothing to fix', async () => {
    const carried = (opStatus: number) => (text: string) =>
      text.includes('<resource id="web-ip"')
        ? `${text.replace(/(<resource id="web-ip"[^>]* role=")Started("[^>]*>)\s*<node [^>]*>/, '$1Stopped$2')}\0cib 0
           <cib><status><node_state id="1" in_ccm="1" uname="lan-master" join="member"><lrm><lrm_resources>
             <lrm_resource id="web-ip" class="ocf"><lrm_rsc_op operation="monitor" op-status="${opStatus}"/></lrm_resource></lrm_resources></lrm></node_state></status></cib>`
        : text;
    const looking = await statusOf(everywhere(carried(-1)));
    expect(looking.verdict).toBe('yellow');
    expect(codes(looking)).toEqual(['status/address-under-way']);
    expect(codes(await statusOf(everywhere(carried(0))))).toContain('status/foreign-holder');
  });

  test.each(['Migrating', 'Stopping'])('a live move is told as that while both have the address: %s', async (role) => {
    const both = (text: string): string =>
      text.replace(
        /(<resource id="web-ip"[^>]* role=")Started("[^>]*>)/,
        `$1${role}$2<node name="lan-slave" id="2" cached="true"/>`,
      );
    const status = await statusOf(everywhere(both));
    expect(status.verdict).toBe('green');
    expect(status.findings).toMatchObject([{ code: 'status/moving', severity: 'note' }]);
    expect(status.findings[0]?.message).toMatch(/^web is moving between lan-slave and lan-master/);
    const twice = await statusOf(everywhere((text) => both(text).replaceAll(`role="${role}"`, 'role="Started"')));
    expect(codes(twice)).toEqual(['status/active-twice']);
    expect(twice.verdict).toBe('yellow');
  });

  test('what is wrong with one instance of a clone is told, though the other one comes first', async () => {
    const sick = (text: string): string =>
      text.replace(
        /(<resource id="apache2"[^>]*)blocked="false"([^>]*)managed="true"([^>]*>\s*<node name="lan-slave")/,
        '$1blocked="true"$2managed="false"$3',
      );
    const { findings } = await statusOf(everywhere(sick));
    expect(findings).toMatchObject([
      {
        code: 'status/blocked',
        severity: 'warning',
        message: expect.stringMatching(/^apache2 is blocked on lan-slave: /),
        remedy: expect.stringMatching(/relais recover$/),
      },
    ]);
  });

  test('a live move that failed is of the address, by its own name', async () => {
    const failure =
      '</resources><failures><failure op_key="web-ip_migrate_from_0" node="lan-slave" exitstatus="Error occurred" exitreason="" exitcode="1" call="9" status="Done" last-rc-change="2026-12-17 15:17:35Z" queued="0" exec="0" interval="0" task="migrate_from"/></failures>';
    const { verdict, findings } = await statusOf(everywhere((text) => text.replace('</resources>', failure)));
    expect(verdict).toBe('yellow');
    expect(findings[0]?.message).toMatch(/^web-ip could not migrate live to lan-slave/);
  });

  const nobodyHolds = (text: string): string =>
    text
      .replaceAll('"10.213.2.100"', '"10.213.2.9"')
      .replace(
        /(<resource id="web-ip"[^>]*?) role="Started" active="true"([^>]*)>[\s\S]*?<\/resource>/,
        '$1 role="Stopped" active="false"$2/>',
      );
  const everywhere = (change: (text: string) => string): Recordings => ({
    ...changed('healthy', 'lan-master', change),
    'lan-slave': changed('healthy', 'lan-slave', change)['lan-slave'] ?? [],
  });

  test('nobody serves since somebody keeps Pacemaker from it: the hand that helps is named, and it is no apply', async () => {
    const noHolder = async (change: (text: string) => string) =>
      (await statusOf(everywhere((text) => change(nobodyHolds(text))))).findings.find(({ message }) =>
        message.includes('no node has the address'),
      );
    expect(await noHolder((text) => text)).toMatchObject({ code: 'status/no-holder' });
    expect(
      await noHolder((text) => text.replaceAll('maintenance-mode="false"', 'maintenance-mode="true"')),
    ).toMatchObject({
      code: 'status/kept-from-serving',
      message: expect.stringContaining('because the cluster is in maintenance mode'),
      remedy: expect.stringContaining('relais maintenance off'),
    });
    expect(await noHolder((text) => text.replaceAll('standby="false"', 'standby="true"'))).toMatchObject({
      code: 'status/kept-from-serving',
      message: expect.stringContaining('because lan-master and lan-slave are in standby'),
      remedy: expect.stringContaining('relais resume lan-master'),
    });
  });

  test('a node that the file does not name is said', async () => {
    const stranger = '<node name="old" id="3" online="false" standby="false" type="member"/></nodes>';
    const recordings = changed('healthy', 'lan-master', (text) => text.replace('</nodes>', stranger));
    const status = await statusOf({ ...recordings, ...slaveUnreached(recordings) });
    expect(codes(status)).toContain('status/unknown-node');
  });

  const slaveUnreached = (recordings: Recordings): Recordings => ({
    'lan-slave': (recordings['lan-master'] ?? []).map(({ asked }) => ({
      asked,
      error: { reason: 'auth-refused' as const, detail: 'Permission denied (publickey).' },
    })),
  });

  test('a node that runs but refuses ssh is yellow: part of the status is hearsay', async () => {
    const recordings = recordingOf('healthy');
    const status = await statusOf({ ...recordings, ...slaveUnreached(recordings) });
    expect(status.verdict).toBe('yellow');
    expect(codes(status)).toEqual(['status/not-reached']);
  });

  test('nobody reached: red, and nothing is claimed', async () => {
    const unreached = slaveUnreached(recordingOf('healthy'))['lan-slave'] ?? [];
    const status = await statusOf({ 'lan-master': unreached, 'lan-slave': unreached });
    expect(status.verdict).toBe('red');
    expect(codes(status)[0]).toBe('status/no-node-reached');
    expect(status.nodes.every(({ state }) => state === 'unknown')).toBe(true);
  });
});

describe('hostile answers', () => {
  test('whatever the tools print, a status comes out, and it is not green', async () => {
    const base = recordingOf('healthy');
    const nasty = fc.oneof(
      fc.string(),
      fc.constant('<!DOCTYPE x [<!ENTITY a "aaaa">]><pacemaker-result>&a;</pacemaker-result>'),
      fc.constant('<pacemaker-result><resources><clone><clone><clone/></clone></clone></resources></pacemaker-result>'),
      fc.constant('[{"addr_info":7}]'),
      fc.constant('[[[['),
      fc.nat(2000).map((length) => (base['lan-master']?.[0]?.stdout ?? '').slice(0, length)),
    );
    await fc.assert(
      fc.property(fc.array(nasty, { minLength: 5, maxLength: 5 }), fc.nat(255), async (outputs, exitCode) => {
        const entries = (base['lan-master'] ?? []).map((entry, at) => ({
          ...entry,
          exitCode,
          stdout: outputs[at] ?? '',
        }));
        const status = await statusOf({ 'lan-master': entries, 'lan-slave': entries });
        expect(status.verdict).not.toBe('green');
      }),
      { numRuns: runs(40) },
    );
  });

  test('names from a node can not steer the terminal', async () => {
    const recordings = recordingOf('healthy');
    const entries = (recordings['lan-master'] ?? []).map((entry) => ({
      ...entry,
      stdout: (entry.stdout ?? '').replaceAll('web-ip', 'web&#x202E;-ip'),
    }));
    const status = await statusOf({ 'lan-master': entries, 'lan-slave': entries });
    expect(JSON.stringify(status)).not.toContain('\u202E');
  });
});
