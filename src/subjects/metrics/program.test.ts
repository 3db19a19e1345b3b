import { execFileSync } from 'node:child_process';
import { chmodSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { faultsOfMetrics, noPromtool } from '../../../test/promtool.ts';
import { recordingOf, statusOf } from '../../../test/status-of-recording.ts';
import { prometheusText } from '../../cli/status-for-monitoring.ts';
import { metricsProgram } from './program.ts';

/** What the program writes where the tools of a node answer so. */
const writtenWhere = (answers: Readonly<Record<string, string>>): readonly string[] => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-metrics-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const at = (name: string): string => path.join(folder, name);
  for (const [name, answer] of Object.entries({ openssl: '', ...answers })) {
    writeFileSync(at(`${name}.txt`), answer);
    writeFileSync(at(name), `#!/bin/sh\nexec cat '${at(name)}.txt'\n`);
    chmodSync(at(name), 0o755);
  }
  writeFileSync(at('program'), metricsProgram);
  writeFileSync(at('list'), 'service web 10.213.2.100\npage web 10.213.2.100 inform.test 80 http://inform.test/\n');
  execFileSync('perl', [at('program'), at('list'), at('relais.prom')], {
    env: { PATH: `${folder}:${process.env.PATH}`, RELAIS_FIGURES: at('figures.txt') },
  });
  expect(readdirSync(folder)).not.toContain('relais.prom.new');
  return readFileSync(at('relais.prom'), 'utf8').trimEnd().split('\n');
};

const said = (recording: string, node: string, query: string): string =>
  (recordingOf(recording)[node] ?? []).find(({ asked }) => asked === query)?.stdout ?? '';

test.each(['healthy', 'standby', 'node-off'])('a node alone says what relais status says of it: %s', async (name) => {
  const of = (query: string): string => said(name, 'lan-master', query);
  const lines = writtenWhere({
    crm_mon: of('cluster-xml'),
    'corosync-quorumtool': of('quorum'),
    'corosync-cfgtool': of('corosync-links'),
    uname: 'lan-master\n',
    ip: '2: eth0    inet 10.213.2.100/24 brd 10.213.2.255 scope global secondary eth0\n',
    curl: '200 0.004000',
  });
  const all = prometheusText(await statusOf(recordingOf(name)))
    .trimEnd()
    .split('\n');
  const others = all.filter((line) => !/relais_verdict|node="lan-slave"|relais_service_node/.test(line));
  expect(lines).toEqual(expect.arrayContaining(others));
  expect(lines).toContain('relais_service_node{service="web",address="10.213.2.100",node="lan-master"} 1');
  expect(lines.filter((line) => line.startsWith('ha_cluster') && !all.includes(line))).toEqual([]);
});

test('a node and relais status give the same figures of its visitors', async () => {
  const visitors = [{ node: 'one', requests: 100, errors: 1, refused: 2, abandoned: 3, late: 4, p90Ms: 250 }];
  const ofVisitors = (lines: readonly string[]) => lines.filter((line) => line.startsWith('relais_visitor'));
  const ofNode = ofVisitors(writtenWhere({ uname: 'one\n', figures: '100 1 2 3 4 250\n' }));
  const status = { ...(await statusOf(recordingOf('healthy'))), visitors };
  expect(ofNode).toContain('relais_visitor_requests{node="one",outcome="served"} 90');
  expect(ofNode).toEqual(ofVisitors(prometheusText(status).split('\n')));
});

test('Prometheus finds nothing wrong in what a node writes', (context) => {
  if (noPromtool !== undefined) return context.skip(noPromtool);
  const lines = writtenWhere({
    crm_mon: said('healthy', 'lan-master', 'cluster-xml'),
    uname: 'lan-master\n',
    curl: '200 0.004',
  });
  expect(faultsOfMetrics(`${lines.join('\n')}\n`)).toBe('');
});

test('names are written as Prometheus reads them, whatever the CIB holds', () => {
  const mon = `<pacemaker-result><resources><group id="a&amp;b"><resource id="x" resource_agent="ocf:a:b&quot;\\" role="Stopped" managed="true" blocked="true"/></group></resources></pacemaker-result>`;
  expect(writtenWhere({ crm_mon: mon })).toContain(
    'ha_cluster_pacemaker_resources{agent="ocf:a:b\\"\\\\",managed="true",node="",resource="x",role="stopped",status="blocked",within="a&b",group="a&b",clone=""} 1',
  );
});

test('a node whose cluster is stopped is in no state', () => {
  const lines = writtenWhere({ crm_mon: 'crm_mon: Connection refused\n', uname: 'one\n', 'corosync-quorumtool': '' });
  expect(lines).toContain('ha_cluster_pacemaker_nodes{node="one",status="online",type="member"} 0');
  expect(lines.join()).not.toContain('quorate');
});
