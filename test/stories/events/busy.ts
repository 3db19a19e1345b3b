/** Ordinary bad days: too many visitors, a script that blocks, and a lock. `status` names them, and nothing moves. */
import { expect, vi } from 'vitest';
import { patiently } from '../../real/admin.ts';
import { startCrowd, type Visit } from '../../support/crowd.ts';
import { databaseName } from '../../support/probes/tables.ts';
import { siteName } from '../../support/probes/work/work-probe.ts';
import { limitMs, type Scene } from '../scene.ts';
import type { StoryEvent } from '../story.ts';

/** For the folder of the PHP site. They sleep, because the lab's hosts share their processors. */
export const busyPages = (folder: string): Readonly<Record<string, string>> => ({
  'busy.html': '<meta charset="utf-8"><p>Trop de visiteurs à la fois.</p>\n',
  [`${folder}/failing.php`]: '<?php http_response_code(500);',
  // The site has half of 16 workers, so it answers 20 a second. The 120 that may wait before a crowd is known then take 6 s.
  [`${folder}/slow.php`]: "<?php usleep(400000); echo 'ok';",
  [`${folder}/stuck.php`]:
    "<?php for ($turn = 0; $turn < 100 && file_exists('/run/stuck'); $turn++) { usleep(200000); clearstatcache(); }",
});

/** Busy hosts leave this process little time. Hundreds of visitors in one moment would all pass before a queue counts as full. */
const crowdAt = ({ addresses }: Scene, path: string, perS: number) =>
  startCrowd({ ip: addresses[0] ?? '', site: siteName, path, perS, mostAtOnce: 16 });

const untilNamed = ({ admin }: Scene, code: string, words: string): Promise<string> =>
  vi.waitFor(async () => {
    const { verdict, findings } = await admin.status();
    const found = findings.find((each) => each.code === code && each.message.includes(words));
    expect([verdict, found?.code], JSON.stringify(findings)).toEqual(['red', code]);
    return found?.remedy ?? '';
  }, patiently(limitMs));

const signs = [
  'Actions: ',
  'Stopping (apache2|nginx|php|mariadb|patroni|compose)',
  '(apache2|nginx|mariadb|patroni).service: .* to another node',
  'A processor failed',
];

const withoutMoves = async (scene: Scene, work: () => Promise<void>): Promise<void> => {
  await scene.untilStored(1);
  const since = String(Math.floor(Date.now() / 1000));
  await work();
  await scene.untilStored(3);
  const search = 'journalctl -q --since "@$1" | grep -E "$2" || :';
  for (const node of scene.nodes) expect(await scene.admin.on(node, search, since, signs.join('|')), node).toBe('');
};

const count = (visits: readonly Visit[], wanted: number): number =>
  visits.filter(({ status }) => status === wanted).length;

/** For each second of their arrival: how many were served, refused, and got no answer. */
const bySecond = (visits: readonly Visit[]): string =>
  [...Map.groupBy(visits, ({ sentMs }) => Math.floor(sentMs / 1000))]
    .toSorted(([one], [other]) => one - other)
    .map(([, some]) => [200, 503, 0].map((status) => count(some, status)).join('/'))
    .join(' ');

export const rush: StoryEvent = {
  name: 'rush',
  happen: (scene) =>
    withoutMoves(scene, async () => {
      const crowd = crowdAt(scene, '/slow.php', 80);
      try {
        await untilNamed(scene, 'status/rush', 'slow.php');
      } finally {
        await crowd.end();
      }
      const refused = crowd.visits.find(({ status }) => status === 503);
      expect([refused?.retryAfter, refused?.body]).toEqual([
        '10',
        expect.stringContaining('Trop de visiteurs à la fois'),
      ]);
      expect(count(crowd.visits, 200), `visitors who were served, of these: ${bySecond(crowd.visits)}`).toBeGreaterThan(
        10 * count(crowd.visits, 0),
      );
    }),
};

export const blockedQueue: StoryEvent = {
  name: 'blocked queue',
  happen: (scene) =>
    withoutMoves(scene, async () => {
      const onNodes = (script: string) => Promise.all(scene.nodes.map((node) => scene.admin.on(node, script)));
      await onNodes(': >/run/stuck');
      const crowd = crowdAt(scene, '/stuck.php', 8);
      try {
        await untilNamed(scene, 'status/queue-blocked', 'stuck.php');
      } finally {
        await Promise.all([onNodes('rm /run/stuck'), crowd.end()]);
      }
    }),
};

/** Somebody has begun a transaction on the table of the probe, and has gone to lunch. */
const holdLock = {
  mariadb: `(echo 'BEGIN; SELECT COUNT(*) FROM entries FOR UPDATE;'; sleep 300) | mariadb ${databaseName}`,
  postgresql: `(echo 'BEGIN; LOCK TABLE entries;'; sleep 300) | runuser -u postgres -- psql ${databaseName}`,
} as const;

export const lock: StoryEvent = {
  name: 'lock',
  happen: (scene) =>
    withoutMoves(scene, async () => {
      const { active } = await scene.roles();
      await scene.admin.on(
        active,
        'systemd-run --quiet --unit lunch sh -c "$1"',
        holdLock[scene.site.engines[0] ?? 'mariadb'],
      );
      const remedy = await untilNamed(scene, 'status/database-lock', 'entries');
      await scene.admin.on(active, `cd /; ${remedy.split(`type on ${active}: `)[1]}`);
      await scene.untilStored(2);
      await scene.admin.on(active, 'systemctl stop lunch');
    }),
};
