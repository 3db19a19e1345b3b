/** The quick part of the comparison with a plain server: test/real/differential. The site needs its `shopPages`, and a stack. */
import { enterNames, expectSame, expectStackBack, visitorHost } from '../../real/differential/compare.ts';
import { startPlainShop } from '../../real/differential/plain-server.ts';
import { quickVisits } from '../../real/differential/visits.ts';
import { stackSite } from '../../support/probes/stack.ts';
import type { Scene } from '../scene.ts';

export const liveOrdinaryDay = async (scene: Scene): Promise<void> => {
  const { lab, admin, network } = scene;
  await Promise.all([startPlainShop(lab), enterNames(lab, visitorHost, network.addresses[0])]);
  for (const visit of quickVisits) await expectSame(lab, visit);

  // What `systemctl reload nftables` runs. Debian's file deletes all rules, podman's included.
  await admin.on((await scene.roles()).active, 'nft -f /etc/nftables.conf');
  await expectStackBack(lab, stackSite);
};
