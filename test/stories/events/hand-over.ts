/** Moves that somebody else than relais begins, and one that is killed. They need the site of CI's story. */
import { expect, vi } from 'vitest';
import { patiently } from '../../real/admin.ts';
import { limitMs, type Scene } from '../scene.ts';
import type { StoryEvent } from '../story.ts';

const untilIdle = 'crm_resource --wait --timeout 280';
const standby = 'crm_standby --node "$1" --update on';
const resume = `crm_standby --node "$1" --delete; ${untilIdle}`;

const journalSince = ({ admin }: Scene, node: string, ms: number, of = 'relais-move'): Promise<string> =>
  admin.on(node, 'journalctl --quiet --output=cat --identifier="$2" --since="@$1"', String(Math.floor(ms / 1000)), of);

/** The stack's first connection is made while PostgreSQL still moves. */
export const withEarlyStart = (event: StoryEvent): StoryEvent => ({
  ...event,
  happen: async (scene) => {
    const [{ spare }, beganMs] = [await scene.roles(), Date.now()];
    await event.happen(scene);
    expect(await journalSince(scene, spare, beganMs, 'app-app')).toContain('starts with a primary');
  },
});

/** Whoever begins it, the containers are created ahead, and PostgreSQL moves while visitors wait. */
const plannedMove = (
  name: string,
  cause: (scene: Scene, from: string, to: string) => Promise<unknown>,
): StoryEvent => ({
  name,
  isPlanned: true,
  happen: async (scene) => {
    const [{ active, spare }, beganMs] = [await scene.roles(), Date.now()];
    await scene.unnoticed(() => cause(scene, active, spare));
    expect((await scene.roles()).active).toBe(spare);
    const [ofOld, ofNew] = [await journalSince(scene, active, beganMs), await journalSince(scene, spare, beganMs)];
    expect(ofOld).toMatch(/release visitors took.*release stack \S+ took.*PostgreSQL says: no writes/s);
    expect(ofNew).toMatch(/expect stack \S+ took.*admit visitors took.*wait site \S+ took/s);
    expect(ofOld + ofNew).not.toMatch(/failed|timed out/);
  },
});

export const moveWithTimes = plannedMove('move', async ({ admin }, _, to) => {
  const table = /expect +prepare +release +take .*PostgreSQL +[\d.]+ +[\d.]+\n/s;
  const output = await admin.readAll('move', 'web', to, '--yes');
  expect(output).toMatch(table);
  expect(output).toContain('The database moved');
  expect(await admin.relais('why')).toMatch(table);
});

export const standbyByHand = plannedMove('standby by hand', ({ admin }, from) =>
  admin.on(from, `${standby}; ${untilIdle}; ${resume}`, from),
);

export const mariadbRestart = plannedMove('restart of MariaDB', ({ admin }, from) =>
  admin.on(from, `systemctl restart mariadb; ${untilIdle}`),
);

/** Freezes the hand-over on the old node once the containers have stopped, so that a fault finds it half done. */
const freezeHalfway = `${standby}
until grep -qs '"stack ' /run/relais-moves/*.json; do sleep 0.02; done
read -r pid _ </run/relais-moves/"$2".lock; kill -STOP "$pid"; echo "$pid"`;

export const killedHalfway: StoryEvent = {
  name: 'hand-over killed',
  happen: async (scene) => {
    const [{ active, spare }, beganMs] = [await scene.roles(), Date.now()];
    await scene.untilStored(2);
    const pid = await scene.admin.on(active, freezeHalfway, active, scene.addresses[0] ?? '');
    await scene.admin.on(active, `kill -KILL "$1"; ${untilIdle}`, pid.trim());
    expect(await journalSince(scene, spare, beganMs)).toContain('hand-over failed');
    // A primary that has stayed follows the address. An earlier resume would draw the address back to it.
    const isStandby = "cd /; runuser -u postgres -- psql -XAtc 'SELECT pg_is_in_recovery()'";
    await vi.waitFor(async () => expect((await scene.admin.on(spare, isStandby)).trim()).toBe('f'), patiently(limitMs));
    await scene.admin.on(active, resume, active);
    await vi.waitFor(async () => expect((await scene.roles()).active).toBe(spare), patiently(limitMs));
  },
};
