import { beforeEach, expect, test } from 'vitest';
import { recordedConfig } from '../../../test/status-of-recording.ts';
import { skipWaits } from '../../../test/support/skip-waits.ts';
import { clusterXmlAnswer } from '../../facts/cib.ts';
import type { Host } from '../../hosts/host.ts';
import { clusterView } from '../../work/status/queries/cluster-view.ts';
import { reportTo } from '../action-context.ts';
import { awaitMember } from './reboot-node.ts';
import type { WorkContext } from './work-step.ts';

beforeEach(skipWaits);

/** It has no time for any other question. */
const busyHost = (flags: string): Pick<Host, 'run'> => ({
  run: async (asked) => {
    expect(asked).toBe(clusterView.ask);
    const view = `<pacemaker-result><nodes><node name="lan-slave" ${flags}/></nodes></pacemaker-result>`;
    return { exitCode: 0, stdout: clusterXmlAnswer({ view }), stderr: '', elapsedMs: 1 };
  },
});

const join = (own: string, ofOther: string): Promise<void> => {
  const hosts: ReadonlyMap<string, unknown> = new Map([
    ['lan-slave', busyHost(own)],
    ['lan-master', busyHost(ofOther)],
  ]);
  const context = { ...reportTo(), cwd: '/', env: {}, signal: new AbortController().signal };
  const on = { config: recordedConfig(), hosts, report: (_) => {} } as WorkContext;
  return awaitMember('lan-slave', on, context);
};

test('a node is back when both see it online, however busy they are', async () => {
  await expect(join('online="true"', 'online="true"')).resolves.toBeUndefined();
});

test.each([
  ['it is still joining', 'online="true" pending="true"', 'online="true"'],
  ['the other node does not see it', 'online="true"', 'online="false"'],
])('a node is not back while %s', async (_, own, ofOther) => {
  await expect(join(own, ofOther)).rejects.toMatchObject({ diagnostic: { code: 'work/not-back' } });
});
