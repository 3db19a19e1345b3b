/** What happens only to nodes in two places. */
import { expect, vi } from 'vitest';
import { hostOfLab } from '../../../src/extras/lab/log-in.ts';
import { runTool } from '../../../src/extras/lab/tool.ts';
import { patiently } from '../../real/admin.ts';
import { siteName } from '../../support/probes/work/work-probe.ts';
import { lookUntil } from '../look-until.ts';
import { limitMs, type Scene } from '../scene.ts';
import type { StoryEvent } from '../story.ts';

const askPage = `timeout 3 bash -c 'exec 3<>/dev/tcp/$0/80 && echo -en "GET / HTTP/1.0\\r\\nHost: ${siteName}\\r\\n\\r\\n" >&3 && cat <&3' "$1"`;

/** A visitor on the lab's client asks at a name or an address. @returns the node that has answered, or '' */
const servedAt = async ({ admin }: Scene, where: string): Promise<string> =>
  /^relais-node: (\S+)/im.exec(await admin.tryOn('client', askPage, where))?.[1] ?? '';

export const addressOf = ({ lab }: Scene, node: string): string => hostOfLab(lab, node).address;

/** Both still reach the arbiter and the visitors. */
export const placesCutApart: StoryEvent = {
  name: 'link between the places cut',
  happen: async (scene) => {
    const { active, spare } = await scene.roles();
    await scene.fail([spare], () => scene.inLab('cable', 'cut', active, '--to', spare));
    await lookUntil(async () => {
      const { nodes, services } = await scene.admin.status();
      expect([nodes.find(({ name }) => name === spare)?.state, services[0]?.carriers]).toEqual(['offline', [active]]);
    }, limitMs);
    await scene.untilStored(3);
    expect(await Promise.all([active, spare].map((node) => servedAt(scene, addressOf(scene, node))))).toEqual([
      active,
      '',
    ]);
    await scene.inLab('cable', 'heal', active, '--to', spare);
  },
};

/** The cluster notices nothing, so the name has to lead them through the other place. */
export const visitorsCutOff: StoryEvent = {
  name: 'a place loses its visitors',
  happen: async (scene) => {
    const { active } = await scene.roles();
    const name = scene.lab.sites?.delegation?.name ?? '';
    // The story's own visitors are on the machine that routes, which no cut concerns.
    const others = `table ip relais_lab_${scene.lab.name} { chain own { type filter hook output priority 0; ip daddr ${addressOf(scene, active)} tcp dport { 80, 443 } tcp flags syn drop; }; }`;
    await scene.inLab('cable', 'cut', active, '--to', 'client');
    await runTool(['nft', others]);
    try {
      expect(await servedAt(scene, addressOf(scene, active))).toBe('');
      await vi.waitFor(async () => expect(await servedAt(scene, name)).toBe(active), patiently(limitMs));
      await scene.untilStored(2);
    } finally {
      await runTool(['nft', 'delete', 'chain', 'ip', `relais_lab_${scene.lab.name}`, 'own']);
      await scene.inLab('cable', 'heal', active, '--to', 'client');
    }
  },
};

const signalWatch = 'systemctl kill --kill-whom=main --signal="$1" relais-door-watch';

const trackingChain = 'chain input { type filter hook input priority 0; ct state established accept; };';

/** As Debian's nftables.service does at a reload. The new firewall forwards nothing, as ufw and Docker have it. */
export const rulesDeleted: StoryEvent = {
  name: 'rules deleted',
  happen: async (scene) => {
    const { on } = scene.admin;
    const { active, spare } = await scene.roles();
    const door = addressOf(scene, spare);
    await on(spare, signalWatch, 'STOP');
    await on(
      spare,
      "nft 'flush ruleset; table inet own { chain forward { type filter hook forward priority 0; policy drop; }; }'",
    );
    expect(await servedAt(scene, door), 'the spare does not serve by itself').toBe('');
    await on(spare, signalWatch, 'CONT');
    await vi.waitFor(async () => expect(await servedAt(scene, door)).toBe(active), patiently(limitMs));
    await scene.unnoticed(() => on(active, 'nft flush ruleset'));
    // This firewall tracks connections, also those that begin before the rules are back.
    await scene.unnoticed(async () => {
      await on(active, signalWatch, 'STOP');
      await on(active, 'nft "$1"; sleep 2', `flush ruleset; table inet own { ${trackingChain} }`);
      await on(active, signalWatch, 'CONT');
    });
    await Promise.all(scene.nodes.map((node) => on(node, 'nft delete table inet own')));
  },
};
