/** Moves that are half done: some sites are served on the new node, and others wait. */
import { expect, vi } from 'vitest';
import { powerOffAll } from '../../../src/extras/lab/power.ts';
import { visit } from '../../support/crowd.ts';
import { stackSite } from '../../support/probes/stack.ts';
import { siteName } from '../../support/probes/work/work-probe.ts';
import { endStall, stallPart, untilStalled } from '../../support/stall-part.ts';
import type { Scene } from '../scene.ts';
import type { StoryEvent } from '../story.ts';
import { untilTakenOver } from './faults.ts';

const standby = 'crm_standby --update on';
const resume = 'until crm_standby --node "$1" --delete; do sleep 1; done';

/** The image of the stack is made with it. On the nodes, it would let PHP wait for PostgreSQL. */
export const withoutPostgresqlDriver = ({ name, happen }: StoryEvent): StoryEvent => ({
  name,
  happen: async (scene) => {
    await happen(scene);
    await Promise.all(scene.nodes.map((node) => scene.admin.on(node, 'phpdismod pgsql pdo_pgsql')));
  },
});

const stall = ({ admin }: Scene, node: string, part: string): Promise<string> =>
  admin.on(node, `rm -f /run/stalled; ${stallPart}; ${standby}; ${untilStalled}`, part);

const statusOf = async ({ addresses: [ip = ''] }: Scene, site: string): Promise<number> =>
  (await visit({ ip, site, path: '/', patienceMs: 60_000 })).status;

export const independentSites: StoryEvent = {
  name: 'each site waits for its own parts',
  isPlanned: true,
  happen: async (scene) => {
    for (const [part, waiting, served] of [
      ['stack app', stackSite, siteName],
      ['files', siteName, stackSite],
    ] as const) {
      const { active } = await scene.roles();
      await stall(scene, active, part);
      const held = statusOf(scene, waiting);
      expect([await statusOf(scene, 'static.test'), await statusOf(scene, served)]).toEqual([200, 200]);
      expect(await Promise.race([held, Promise.resolve('waits')])).toBe('waits');
      await scene.admin.on(active, `${endStall}; crm_resource --wait --timeout 280; ${resume}`, active);
      expect(await held).toBe(200);
      await scene.expectAllWell();
    }
  },
};

interface Stage {
  readonly after?: string;
  readonly without?: string;
}

/** Its own file may be gone before a look finds the part in it. */
const untilReleased = `since=$(date +%s); ${standby}
timeout 120 journalctl --follow --since=@$since --identifier=relais-move --output=cat | grep -qm1 "release $1 "`;

export const cutInMove = (which: 'old' | 'new' | 'both', { after = '', without }: Stage): StoryEvent => ({
  name: `power cut of ${which}, ${without === undefined ? `after ${after}` : `without ${without}`}`,
  happen: async (scene) => {
    const { active, spare } = await scene.roles();
    const lost = { old: [active], new: [spare], both: [active, spare] }[which];
    await scene.untilStored(2);
    if (without === undefined) await scene.admin.on(active, untilReleased, after);
    else await writeHalfway(scene, active, spare, without);
    await scene.failNow(lost, () => powerOffAll(scene.lab, lost));
    if (which === 'both') await scene.powerOn(...lost);
    await scene.admin.on(which === 'old' ? spare : active, `${endStall}; ${resume}`, active);
    if (which === 'both') return;
    await untilTakenOver(scene, lost[0] ?? '');
    await scene.powerOn(...lost);
  },
});

/** Returns when the new node has acknowledged writes that are too old to be lost. */
const writeHalfway = async (scene: Scene, from: string, to: string, part: string): Promise<void> => {
  await stall(scene, from, part);
  await scene.admin.on(to, 'test -e /run/relais-arriving-"$1"', scene.addresses[0] ?? '');
  if (part === 'visitors') return;
  const sinceMs = Date.now();
  const counts = (): readonly number[] =>
    (scene.site.services[0] ?? []).map(
      (probe) =>
        scene.visitors[0]?.writes(probe).filter((each) => each.acknowledged && each.sentMs > sinceMs).length ?? 0,
    );
  await vi.waitFor(() => expect(Math.max(...counts())).toBeGreaterThan(3), { timeout: 50_000, interval: 200 });
};
