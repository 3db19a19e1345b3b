import { beforeEach, expect, it } from 'vitest';
import { recordedConfig, recordingOf } from '../../../test/status-of-recording.ts';
import { commandKey, recordedHost } from '../../../test/support/recorded-host.ts';
import { skipWaits } from '../../../test/support/skip-waits.ts';
import { readConfig } from '../../config/read-config.ts';
import type { SiteConfig } from '../../config/site-config.ts';
import type { Diagnostic } from '../../diagnostic/diagnostic.ts';
import { clusterXmlAnswer } from '../../facts/cib.ts';
import type { SettleAction, Step } from '../../plan/step.ts';
import type { PageAnswer } from '../status/cluster-status.ts';
import { clusterView } from '../status/queries/cluster-view.ts';

import { answeringAddresses, silentAddresses } from './answering-addresses.ts';
import { firstLookMs, nextLookMs, settle } from './settle.ts';
import type { StepContext } from './step-context.ts';

beforeEach(skipWaits);

const file = `cluster: hand
nodes:
  lan-master: 10.213.2.11
  lan-slave: 10.213.2.12
fencing: none
failover: balanced
services: {}
resources:
  sd: { agent: systemd:sd }
`;

const healthy = recordingOf('healthy');

const nodes = ['lan-master', 'lan-slave'];

/** As Pacemaker has it after a probe that could not be made: failed on each node, and active there for all it knows. */
const failedOn = (...failing: readonly string[]): string =>
  `<pacemaker-result><summary><current_dc name="lan-slave" with_quorum="true"/></summary>
   <nodes>${nodes.map((name) => `<node name="${name}" online="true"/>`).join('')}</nodes>
   <resources><resource id="sd" resource_agent="systemd:sd" role="Started" managed="true" failed="true">
     ${failing.map((name) => `<node name="${name}" id="1"/>`).join('')}</resource></resources>
   <failures>${failing
     .map(
       (node) =>
         `<failure op_key="sd_monitor_0" node="${node}" exitstatus="not installed" status="complete" task="monitor"/>`,
     )
     .join('')}</failures></pacemaker-result>`;

const simulated = (operations: string): string =>
  `<pacemaker-result><actions/><transition>${operations}</transition><status code="0"/></pacemaker-result>`;

const settled = async (
  view: string,
  operations = '',
  more: Partial<SettleAction> = {},
  told: Diagnostic[] = [],
  mostWaitMs = 600,
  lines: string[] = [],
) => {
  const { config, diagnostics } = readConfig(file, 'relais.yaml');
  if (config === undefined) throw new Error(diagnostics.map(({ message }) => message).join());
  const answers = new Map([[commandKey(clusterView.ask), clusterXmlAnswer({ view })]]);
  const hosts = Object.entries(healthy).map(([name, entries]) => {
    const told = entries.map((entry) => ({ ...entry, stdout: answers.get(entry.asked) ?? entry.stdout ?? '' }));
    const asked = 'crm_simulate --live-check --simulate --output-as=xml';
    const more = [
      { asked, stdout: simulated(operations) },
      { asked: 'crm_resource --cleanup --resource sd --node lan-slave' },
    ];
    return [name, recordedHost(name, [...told, ...more])] as const;
  });
  const step: Step = {
    id: 'settle',
    node: 'cluster',
    wave: 'settle',
    title: 'wait',
    action: { kind: 'settle' },
    origin: config.place,
  };
  const context = {
    config,
    hosts: new Map(hosts),
    signal: new AbortController().signal,
    mostWaitMs,
    onLine: (line: string) => lines.push(line),
    onNotice: (notice: Diagnostic) => told.push(notice),
  } as unknown as StepContext;
  return await settle(step, { kind: 'settle', ...more }, context);
};

it('ends at once where every node has failed for good, at the line of what failed', async () => {
  expect(await settled(failedOn(...nodes), '', {}, [], 60_000)).toMatchObject({
    code: 'apply/not-settled',
    message: expect.stringMatching(
      /^The cluster will not be whole, however long one waits: sd was found failed on lan-\w+ \(not installed\)/,
    ),
    place: { line: 9 },
  });
});

it.each([
  ['a node is left to try', failedOn('lan-master'), ''],
  ['Pacemaker has yet to try', failedOn(...nodes), '<rsc_action resource="sd" op="start" node="lan-slave"/>'],
])('waits as long as %s', async (_, view, operations) => {
  expect((await settled(view, operations))?.message).toMatch(/^The cluster is not whole after 1 s: /);
});

/** @param status of the page. @returns after how many seconds it ended, and with what */
const settledWith = async (status: number, site: Partial<SiteConfig> = {}) => {
  const recorded = recordedConfig();
  const services = recorded.services.map((service) => ({
    ...service,
    server: service.server && { ...service.server, sites: service.server.sites.map((each) => ({ ...each, ...site })) },
  }));
  const config = { ...recorded, services };
  const log = `[Tue Dec 22 15:00:01.1 2026] [proxy_fcgi:error] AH01071: Got error 'PHP message: PHP Fatal error:  Uncaught Exception: no database in /srv/index.php:3\\nStack trace:\\n#0 {main}'\n`;
  const hosts = Object.entries(healthy).map(([name, entries]) => {
    const more = [
      { asked: 'crm_simulate --live-check --simulate --output-as=xml', stdout: simulated('') },
      { asked: 'tail -n 20 -- /var/log/apache2/inform.test-error.log', stdout: log.repeat(3) },
    ];
    return [name, recordedHost(name, [...entries, ...more])] as const;
  });
  const context = {
    ...{ config, hosts: new Map(hosts), signal: new AbortController().signal, onLine: () => {}, onNotice: () => {} },
    mostWaitMs: 6_500,
    // A slow page, so that there are fewer looks.
    askPage: async (): Promise<PageAnswer> => {
      await new Promise((resolve) => setTimeout(resolve, 300));
      return { ...page(status), node: 'lan-master' } as PageAnswer;
    },
  } as unknown as StepContext;
  const began = performance.now();
  const diagnostic = await settle({ ...settling, origin: config.place }, { kind: 'settle' }, context);
  return { diagnostic, seconds: (performance.now() - began) / 1000 };
};

it('asks mostly Pacemaker while that works, and ends soon after it', async () => {
  const config = recordedConfig();
  const asked = 'crm_simulate --live-check --simulate --output-as=xml';
  const began = performance.now();
  const starting = `<rsc_action resource="web-ip" op="start" node="lan-master"/>`;
  const pacemaker = {
    asked,
    get stdout() {
      return simulated(performance.now() - began < 20_000 ? starting : '');
    },
  };
  const looksAtMs = new Set<number>();
  const context = {
    ...{ config, signal: new AbortController().signal, onLine: () => {}, onNotice: () => {} },
    hosts: new Map(Object.entries(healthy).map(([name, all]) => [name, recordedHost(name, [...all, pacemaker])])),
    askPage: async (): Promise<PageAnswer> => {
      looksAtMs.add(performance.now());
      await new Promise((resolve) => setTimeout(resolve, 2000));
      return { ...page(200), node: 'lan-master' } as PageAnswer;
    },
  } as unknown as StepContext;
  expect(await settle({ ...settling, origin: config.place }, { kind: 'settle' }, context)).toBeUndefined();
  expect([looksAtMs.size, performance.now() - began]).toEqual([3, 22_000]);
});

it('ends soon where a PHP page is an error that stays, and says which', async () => {
  const { seconds, diagnostic } = await settledWith(500);
  expect(seconds).toBeLessThan(6);
  expect(diagnostic).toMatchObject({
    code: 'apply/not-settled',
    message:
      'inform.test at 10.213.2.100 answers with an error, HTTP 500 (lan-master): Uncaught Exception: no database in /srv/index.php:3.',
    detail: expect.stringMatching(/^lan-master, \S+-error.log:\n.*PHP Fatal error/),
  });
});

it.each<[string, number, Partial<SiteConfig>]>([
  ['what PHP needs may still start', 503, {}],
  ['a program behind the site may still start', 500, { proxy: 'http://127.0.0.1:3000' }],
])('waits as long as %s, and says then what the log has', async (_, status, site) => {
  const { seconds, diagnostic } = await settledWith(status, site);
  expect(seconds).toBeGreaterThan(6.5);
  expect(diagnostic?.message).toMatch(/^The cluster is not whole after 7 s: .*: Uncaught Exception: no database/);
});

it('has Pacemaker try once again what had failed before, and runs on that node no more', async () => {
  const view = `<pacemaker-result><summary><current_dc name="lan-slave" with_quorum="true"/></summary>
    <nodes>${nodes.map((name) => `<node name="${name}" online="true"/>`).join('')}</nodes>
    <resources><resource id="sd" resource_agent="systemd:sd" role="Started" managed="true">
      <node name="lan-master" id="1"/></resource></resources>
    <failures><failure op_key="sd_start_0" node="lan-slave" exitstatus="error" status="complete" task="start"/></failures>
    </pacemaker-result>`;
  const lines: string[] = [];
  await settled(view, '', {}, [], 600, lines);
  expect(lines.filter((line) => line.includes('try again'))).toEqual(['have Pacemaker try again: sd on lan-slave']);
});

it('tells of a node that the file does not name, unless the cluster is about to forget it', async () => {
  const view = `<pacemaker-result><summary><current_dc name="lan-slave" with_quorum="true"/></summary>
    <nodes>${nodes.map((name) => `<node name="${name}" online="true"/>`).join('')}<node name="gone" online="false"/></nodes>
    <resources><resource id="sd" resource_agent="systemd:sd" role="Started" managed="true">
      <node name="lan-master" id="1"/></resource></resources></pacemaker-result>`;
  const codes = async (leaving: readonly string[]): Promise<readonly string[]> => {
    const told: Diagnostic[] = [];
    expect(await settled(view, '', { leaving }, told)).toBeUndefined();
    return told.map(({ code }) => code);
  };
  expect(await codes([])).toContain('status/unknown-node');
  expect(await codes(['gone'])).not.toContain('status/unknown-node');
});

it('gives nodes that were too slow twice the time, and never more than 20 s', () => {
  const limits = [firstLookMs];
  for (let look = 0; look < 4; look += 1) limits.push(nextLookMs(limits.at(-1) ?? 0, 60_000));
  expect(limits).toEqual([5_000, 10_000, 20_000, 20_000, 20_000]);
});

it('stays where a look was in time', () => {
  expect(nextLookMs(10_000, 9_000)).toBe(10_000);
});

const page = (status: number): PageAnswer => ({
  ...{ kind: 'answered', status, bytes: 1, elapsedMs: 1, askedFrom: 'this machine' },
});

const none: PageAnswer = { kind: 'failed', reason: 'refused', askedFrom: 'this machine' };

const asking =
  (answers: Readonly<Record<string, PageAnswer>>) =>
  async ({ ip }: { readonly ip: string }) =>
    answers[ip] ?? none;

const settling: Step = {
  ...{ id: 'cluster/settle', node: 'cluster', wave: 'settle', title: 'wait' },
  action: { kind: 'settle', addresses: ['192.0.2.1', '192.0.2.2', '192.0.2.3'] },
};

it('watches those addresses of the plan that have a page before', async () => {
  const asked = asking({ '192.0.2.1': page(200), '192.0.2.2': page(503) });
  expect(await answeringAddresses([settling], asked)).toEqual(['192.0.2.1']);
});

it('says which of them have none any more', async () => {
  const gone = await silentAddresses(
    ['192.0.2.1', '192.0.2.2', '192.0.2.3'],
    asking({ '192.0.2.1': page(200), '192.0.2.2': page(404) }),
  );
  expect(gone).toMatchObject([{ code: 'apply/page-gone' }, { code: 'apply/page-gone' }]);
  expect(gone.map(({ message }) => message)).toEqual([
    '192.0.2.2 gave a page before this apply and does not any more: HTTP 404.',
    '192.0.2.3 gave a page before this apply and does not any more: refused.',
  ]);
});
