/** GREEN means that the next failure and the next reboot will go well, too: what somebody took away since the last apply is named. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { codes, recordedConfig, recordingOf, statusOf } from '../../../test/status-of-recording.ts';
import type { RecordedEntry } from '../../../test/support/recorded-host.ts';
import { desiredState } from '../../plan/desired.ts';
import { withPrograms } from '../../plan/element.ts';
import { nothingApplied, printApplied } from '../../plan/record/applied.ts';
import { elementDigest, madeOf } from '../../plan/record/made.ts';
import type { ClusterStatus } from './cluster-status.ts';

const node = 'lan-slave';
const elements = [...withPrograms(desiredState(recordedConfig()).nodes.get(node) ?? new Map())];
const record = printApplied({
  ...nothingApplied('hand'),
  elements: Object.fromEntries(elements.map(([id, element]) => [id, elementDigest(element)])),
  made: Object.fromEntries(
    elements.flatMap(([id, element]) => {
      const made = madeOf(element);
      return made === undefined ? [] : [[id, made] as const];
    }),
  ),
});

const firewall = (name: string): string =>
  readFileSync(path.join(import.meta.dirname, `../../subjects/firewall/recorded/${name}.txt`), 'utf8');

const unit = (name: string, enabled: string, active: string): string =>
  `Id=${name}\nNames=${name}\nLoadState=loaded\nUnitFileState=${enabled}\nActiveState=${active}\nSubState=x\nResult=success\n\n`;

/** After an apply of the test's file, with these answers of one node. */
const statusWith = async (answers: Readonly<Record<string, (before: string) => string>>): Promise<ClusterStatus> => {
  const recordings = recordingOf('healthy');
  const before = recordings[node] ?? [];
  const all: typeof answers = { 'applied-record': () => record, 'changed-files': () => '', ...answers };
  const changed = Object.entries(all).map(([asked, change]): RecordedEntry => {
    return { asked, exitCode: 0, stdout: change(before.find((entry) => entry.asked === asked)?.stdout ?? '') };
  });
  return await statusOf({ ...recordings, [node]: [...before.filter(({ asked }) => !(asked in all)), ...changed] });
};

/** The digest is that of the record, and the file is another one now, or deleted. */
const file = (name: string, now: string): string => {
  const digest = elementDigest(elements.find(([id]) => id === `file ${name}`)?.[1] ?? expect.fail(name));
  return `${digest} ${now} ${name}\n`;
};

it('is not green where a node could not find out whether something is wrong', async () => {
  const recordings = recordingOf('healthy');
  const failed = ['late-work', 'disk-room'].map((asked) => ({ asked, exitCode: 124 }));
  const others = (recordings[node] ?? []).filter(({ asked }) => asked !== 'disk-room');
  const status = await statusOf({ ...recordings, [node]: [...others, ...failed] });
  expect([status.verdict, codes(status)]).toEqual(['yellow', ['status/not-answered']]);
  expect(status.findings[0]?.message).toMatch(
    /^lan-slave did not say whether its disks are full, whether work is late:/,
  );
});

it('is green while all is as the last apply left it', async () => {
  const asApplied = {
    'firewall-rules': () => firewall('none-debian-13'),
    units: (before: string) => `${before}\n${unit('relais-due.timer', 'enabled', 'active')}`,
  };
  expect((await statusWith(asApplied)).findings).toEqual([]);
});

it.each([
  [
    'firewall rules are gone',
    { 'firewall-rules': () => firewall('nftables-debian-13') },
    /: the firewall no longer allows UDP 5404-5405 from /,
  ],
  [
    'a unit no longer starts at boot',
    { units: (before: string) => `${before}\n${unit('relais-due.timer', 'disabled', 'active')}` },
    /: relais-due\.timer does not start at boot\.$/,
  ],
  [
    'a timer was stopped',
    { units: (before: string) => `${before}\n${unit('relais-due.timer', 'enabled', 'inactive')}` },
    /: relais-due\.timer is stopped\.$/,
  ],
  [
    'the health check was changed',
    { 'changed-files': () => file('/usr/local/lib/relais/health', '755 root:root .abc') },
    /: \/usr\/local\/lib\/relais\/health\.$/,
  ],
  [
    'an agent was deleted',
    { 'changed-files': () => file('/usr/lib/ocf/resource.d/relais/unit', '- - -') },
    /: \/usr\/lib\/ocf\/resource\.d\/relais\/unit \(deleted\)\.$/,
  ],
] as const)('is yellow where %s, with the command that restores it', async (_, answers, words) => {
  const status = await statusWith(answers);
  expect([status.verdict, codes(status)]).toEqual(['yellow', ['status/changed-by-hand']]);
  expect(status.findings[0]?.message).toMatch(words);
  expect(status.findings[0]?.remedy).toMatch(/^To restore it: relais apply\./);
});
