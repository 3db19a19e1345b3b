/** Faults from which the cluster recovers without the admin. */
import { expect } from 'vitest';
import { databaseName } from '../../support/probes/tables.ts';
import { lookUntil } from '../look-until.ts';
import { limitMs, type Scene } from '../scene.ts';
import type { StoryEvent } from '../story.ts';

/** The other node takes over, and `status` names the lost one. */
export const untilTakenOver = async (scene: Scene, lost: string): Promise<void> => {
  await scene.untilStored(3);
  await lookUntil(async () => {
    const { verdict, headline, nodes, services } = await scene.admin.status();
    for (const { holders } of services) expect(holders).toEqual(scene.nodes.filter((node) => node !== lost));
    const missing = nodes.filter(({ state }) => state !== 'online').map(({ name }) => name);
    // The cluster switches a node on again after it has fenced it, and it may be back by now.
    if (scene.lab.bmcs?.length && missing.length === 0) return;
    expect([verdict, missing], headline).toEqual(['yellow', [lost]]);
  }, limitMs);
};

const cutPower = async (scene: Scene, prepare?: () => Promise<void>): Promise<void> => {
  const { active } = await scene.roles();
  await scene.fail([active], async () => {
    await prepare?.();
    await scene.inLab('power', 'off', active);
  });
  await untilTakenOver(scene, active);
  await scene.powerOn(active);
};

export const powerCut: StoryEvent = { name: 'power cut', happen: (scene) => cutPower(scene) };

/** Stops the process that sends the WAL to the standby. Returns when a commit waits for it, or two more rows have come without it. */
const stallReplication = `set -e; cd /
ask() { runuser -u postgres -- psql -XAt ${databaseName} -c "$1"; }
kill -STOP $(ask "SELECT pid FROM pg_stat_replication WHERE application_name = '$1'")
last=$(ask 'SELECT last_value FROM entries_id_seq')
until [ "$(ask "SELECT last_value > $last + 1 OR EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep')
  FROM entries_id_seq")" = t ]; do sleep 0.2; done`;

/** Each probe of CI's story writes once in that time. */
const stallCopies = "systemctl kill --signal=STOP relais-sessions.service 'relais-stack-link-*' && sleep 2.2";

/** An asynchronous copy is usually only a millisecond behind, so a plain power cut would rarely cost it a row, a login or a key. */
export const powerCutWithLag: StoryEvent = {
  name: 'power cut',
  happen: async (scene) => {
    const { active, spare } = await scene.roles();
    // At once, because a member that does not confirm is given up after some seconds: docs/decisions/answers.md
    const stall = `(${stallCopies}) &\n${stallReplication}\nwait $!`;
    await cutPower(scene, async () => void (await scene.admin.on(active, stall, spare)));
    await deleteKeysSetAside(scene, active);
  },
};

export const cutLink: StoryEvent = {
  name: 'cut link',
  happen: async (scene) => {
    const { active } = await scene.roles();
    await scene.fail([active], () => scene.inLab('cable', 'cut', active));
    await untilTakenOver(scene, active);
    await scene.inLab('cable', 'heal', active);
    await deleteKeysSetAside(scene, active);
  },
};

/**
 * A node without a cable, or with a stalled link, accepts writes to Valkey for some seconds, from requests that it had already. They are set aside, and the admin deletes them
 * as `status` says. The probes look only at the keys in use.
 */
const deleteKeysSetAside = ({ admin }: Scene, node: string): Promise<void> =>
  lookUntil(async () => {
    const { verdict, headline, findings } = await admin.status();
    const kept = findings.find(
      ({ code, host, severity }) => code === 'status/valkey-kept' && host === node && severity === 'warning',
    );
    const [deletion] = /rm -r \S+\/dump\.rdb\.kept-\S+$/.exec(kept?.remedy ?? '') ?? [];
    if (deletion !== undefined) await admin.on(node, deletion);
    expect(verdict, headline).toBe('green');
  }, limitMs);

export const allOff: StoryEvent = {
  name: 'all machines off',
  happen: async (scene) => {
    const all = [...scene.nodes, 'arbiter'];
    await scene.fail(all, () => scene.inLab('power', 'off', '--empty-files', ...all));
    await scene.powerOn(...all);
  },
};
