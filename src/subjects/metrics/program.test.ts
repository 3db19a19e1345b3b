import { execFileSync } from 'node:child_process';
import { chmodSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { faultsOfMetrics, noPromtool } from '../../../test/promtool.ts';
import { recordingOf, statusOf } from '../../../test/status-of-recording.ts';
import { copyProgram } from '../../../test/support/copied-program.ts';
import { prometheusText } from '../../cli/status-for-monitoring.ts';
import type { MetricsSettings } from '../../contracts/metrics.ts';
import { metricHelp } from './descriptions.ts';

const silentTools = { crm_mon: '', 'corosync-quorumtool': '', 'corosync-cfgtool': '', curl: '', openssl: '' };

/** What the program writes where the tools of a node answer so. */
const writtenWhere = (answers: Readonly<Record<string, string>>): readonly string[] => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-metrics-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const at = (name: string): string => path.join(folder, name);
  for (const [name, answer] of Object.entries({ ...silentTools, ...answers })) {
    writeFileSync(at(`${name}.txt`), answer);
    writeFileSync(at(name), `#!/bin/sh\nexec cat '${at(name)}.txt'\n`);
    chmodSync(at(name), 0o755);
  }
  const settings: MetricsSettings = {
    file: at('relais.prom'),
    services: [{ name: 'web', address: '10.213.2.100' }],
    pages: [{ service: 'web', address: '10.213.2.100', site: 'inform.test', port: 80, url: 'http://inform.test/' }],
    descriptions: metricHelp,
    showCertificates: 'openssl',
  };
  writeFileSync(at('metrics.json'), JSON.stringify(settings));
  copyProgram(at('program'), 'metrics.main', [
    ['/etc/relais/metrics.json', at('metrics.json')],
    ['{VISITORS}/figures', at('figures.txt')],
    ['os.uname().nodename', 'read_output("uname").strip()'],
    ['_ in list_addresses()', '_ in [(ip_address("10.213.2.100").packed, 0, 1)]'],
  ]);
  execFileSync(at('program'), { env: { PATH: `${folder}:${process.env.PATH}` } });
  expect(readdirSync(folder).filter((name) => name.includes('relais.prom'))).toEqual(['relais.prom']);
  return readFileSync(at('relais.prom'), 'utf8').trimEnd().split('\n');
};

const outputOf = (recording: string, node: string, query: string): string =>
  (recordingOf(recording)[node] ?? []).find(({ asked }) => asked === query)?.stdout ?? '';

/** The query prints the CIB first. */
const crmMonOf = (recording: string): string =>
  outputOf(recording, 'lan-master', 'cluster-xml').replace(/^.*\bview 0\n/s, '');

test.each(['healthy', 'standby', 'node-off'])('a node alone says what relais status says of it: %s', async (name) => {
  const of = (query: string): string => outputOf(name, 'lan-master', query);
  const lines = writtenWhere({
    crm_mon: crmMonOf(name),
    'corosync-quorumtool': of('quorum'),
    'corosync-cfgtool': of('corosync-links'),
    uname: 'lan-master\n',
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
    crm_mon: crmMonOf('healthy'),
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

test('a certificate has the time at which it ends', () => {
  const openssl = '== a.test\nnotBefore=Jan  1 00:00:00 2027 GMT\nnotAfter=Apr  1 00:00:00 2027 GMT\n== b.test\n';
  expect(writtenWhere({ uname: 'one\n', openssl }).filter((line) => line.startsWith('relais_cert'))).toEqual([
    `relais_certificate_not_after_timestamp_seconds{site="a.test",node="one"} ${Date.UTC(2027, 3, 1) / 1000}`,
  ]);
});

test('a node whose cluster is stopped is in no state', () => {
  const lines = writtenWhere({ crm_mon: 'crm_mon: Connection refused\n', uname: 'one\n', 'corosync-quorumtool': '' });
  expect(lines).toContain('ha_cluster_pacemaker_nodes{node="one",status="online",type="member"} 0');
  expect(lines.join()).not.toContain('quorate');
});
