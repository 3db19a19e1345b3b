/** The quick part of the comparison with a plain server: test/real/differential. The site needs its `shopPages`, MariaDB, and a stack. */
import { expect, vi } from 'vitest';
import { patiently } from '../../real/admin.ts';
import { enterNames, expectSame, expectStackBack, visitorHost } from '../../real/differential/compare.ts';
import { startPlainShop } from '../../real/differential/plain-server.ts';
import { expectSameRows, insertIntoMyisam, playRandomStatements } from '../../real/differential/sql.ts';
import { quickVisits } from '../../real/differential/visits.ts';
import { stackSite } from '../../support/probes/stack.ts';
import { limitMs, type Scene } from '../scene.ts';
import type { StoryEvent } from '../story.ts';

export const liveOrdinaryDay = async (scene: Scene): Promise<void> => {
  const { lab, admin, network } = scene;
  await Promise.all([startPlainShop(lab), enterNames(lab, visitorHost, network.addresses[0])]);
  for (const visit of quickVisits) await expectSame(lab, visit);

  await awaitFirstBackups(scene);
  const { active } = await scene.roles();
  await playRandomStatements(scene, active);
  await insertIntoMyisam(scene, active);
  await admin.relais('tables', 'convert', '--yes', '--dry-run');
  await admin.relais('tables', 'convert', '--yes');
  await expectSameRows(scene);

  // What `systemctl reload nftables` runs. Debian's file deletes all rules, podman's included.
  await admin.on(active, 'nft -f /etc/nftables.conf');
  await expectStackBack(lab, stackSite);
};

/** Each node makes one after the first apply, and MariaDB refuses DDL for a moment of it: docs/backups.md. */
const awaitFirstBackups = ({ admin, nodes }: Scene): Promise<void> =>
  vi.waitFor(async () => {
    const list = await admin.relais('backup', 'list');
    for (const node of nodes) expect(list).toContain(` ${node}  mariadb `);
  }, patiently(limitMs));

/** After the event, each node still has the rows of that day. */
export const withSameRows = (event: StoryEvent): StoryEvent => ({
  ...event,
  happen: async (scene) => {
    await event.happen(scene);
    await expectSameRows(scene);
  },
});
