/** Creates the lab's networks on this machine: a bridge for each switch, and the gateway to other networks. */

import { networkRules } from './cut-cable.ts';
import type { Lab, LabNetwork } from './lab.ts';
import { aliasOf, listInterfaces, macOf, tableName } from './lab-names.ts';
import { settleMachine } from './machine-settings.ts';
import { removeRouteRules } from './sites/routes.ts';
import { askTool, runTool } from './tool.ts';

/** Creates missing networks. Existing ones stay unchanged. */
export const layNetworks = async (lab: Pick<Lab, 'name' | 'networks'>): Promise<void> => {
  for (const [index, network] of lab.networks.entries()) await makeBridge(lab.name, network, index);
  const bridges = lab.networks.map((network) => network.bridge);
  await settleMachine(bridges);
  await passFirewall(bridges);
  await runTool(['nft', '-f', '-'], { stdin: networkRules(lab) });
};

const makeBridge = async (lab: string, { bridge, gateway, subnet }: LabNetwork, index: number): Promise<void> => {
  if ((await askTool(['ip', 'link', 'show', 'dev', bridge])).exitCode === 0) return;
  // Its own address: otherwise it takes the lowest one of its ports, and the hosts' gateway changes.
  const lines = [
    `link add name ${bridge} address ${macOf(lab, 'switch', index)} type bridge mcast_snooping 0`,
    `link set dev ${bridge} alias "${aliasOf(lab, `switch ${subnet}`)}"`,
    `addr add ${gateway}/${subnet.split('/')[1]} dev ${bridge}`,
    `link set dev ${bridge} up`,
  ];
  await runTool(['ip', '-batch', '-'], { stdin: lines.join('\n') });
};

/** Removes every interface and table of the lab, even without its lab.json. */
export const removeNetworks = async (lab: string): Promise<void> => {
  const interfaces = (await listInterfaces()).filter((one) => one.lab === lab);
  const bridges = interfaces.filter((one) => one.kind === 'switch').map((one) => one.name);
  await closeFirewall(bridges);
  await removeRouteRules(bridges);
  for (const { name } of interfaces) await askTool(['ip', 'link', 'delete', 'dev', name]);
  for (const family of ['ip', 'bridge', 'inet']) await askTool(['nft', 'delete', 'table', family, tableName(lab)]);
};

/** The chain in which docker and ufw drop unknown packets, including those between lab hosts. */
const forwardChain = ['ip', 'filter', 'FORWARD'];

/** Allows the bridges in that chain, if it drops packets. */
export const passFirewall = async (bridges: readonly string[]): Promise<void> => {
  const { exitCode, stdout } = await askTool(['nft', 'list', 'chain', ...forwardChain]);
  if (exitCode !== 0 || !stdout.includes('policy drop')) return;
  for (const bridge of bridges) {
    for (const side of ['iifname', 'oifname']) {
      if (stdout.includes(`${side} "${bridge}"`)) continue;
      await runTool(['nft', 'insert', 'rule', ...forwardChain, side, bridge, 'counter', 'accept']);
    }
  }
};

/** Removes the rules for these bridges. */
export const closeFirewall = async (bridges: readonly string[]): Promise<void> => {
  const { exitCode, stdout } = await askTool(['nft', '--handle', 'list', 'chain', ...forwardChain]);
  if (exitCode !== 0) return;
  for (const line of stdout.split('\n')) {
    const handle = /# handle (\d+)/.exec(line)?.[1];
    if (handle === undefined || !bridges.some((bridge) => line.includes(`"${bridge}"`))) continue;
    await askTool(['nft', 'delete', 'rule', ...forwardChain, 'handle', handle]);
  }
};
