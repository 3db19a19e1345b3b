/** For `relais leave`: closes the ports that only the cluster needed, and keeps those of visitors without relais. */
import { type Command, script } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import { arbiterHost, type ClusterConfig } from '../../config/cluster-config.ts';
import { answerIn } from '../../facts/answer.ts';
import type { Host } from '../../hosts/host.ts';
import type { FirewallElement, Opening } from '../../plan/element.ts';
import type { State } from '../../plan/state.ts';
import { leaveCommand } from '../lifecycle.ts';
import { keepAtBoot } from './at-boot.ts';
import { firewallKind } from './firewall-kind.ts';

/** Visitors' ports stay open on the kept node. On the arbiter, ports of other clusters stay open. @param states of the nodes, and of the arbiter */
export const portsToClose = async (
  config: ClusterConfig,
  states: { readonly nodes: State; readonly arbiter: State },
  keep: string,
  machines: ReadonlyMap<string, Host>,
): Promise<ReadonlyMap<string, readonly Command[]>> => {
  const forVisitors = openingsOf(states.nodes, keep).filter(({ from }) => from.length === 0);
  const own = openingsOf(states.arbiter, arbiterHost);
  const isOwn = ({ protocol, ports, from }: Opening): boolean =>
    own.some(
      (each) => each.protocol === protocol && each.ports === ports && from.every((ip) => each.from.includes(ip)),
    );
  const closing = [...machines].map(async ([name, host]): Promise<[string, readonly Command[]]> => {
    const stays = (opening: Opening): boolean => name === arbiterHost && !isOwn(opening);
    const commands = await closePorts(host, config, name === keep ? forVisitors : [], stays);
    return [name, name === keep ? [...commands, keepRules(), leaveCommand('firewall at boot', keepAtBoot)] : commands];
  });
  return new Map(await Promise.all(closing));
};

/** @param root only for tests */
export const keepRules = (root = ''): Command =>
  leaveCommand('firewall rules', script(programText(import.meta.url, './keep-rules.sh'), root));

const openingsOf = ({ nodes }: State, node: string): readonly Opening[] => {
  const firewall = nodes.get(node)?.get('firewall');
  return firewall?.kind === 'firewall' ? firewall.openings : [];
};

/** @param stays whether another opening of relais stays, too */
const closePorts = async (
  host: Host,
  { place }: ClusterConfig,
  openings: readonly Opening[],
  stays: (opening: Opening) => boolean,
): Promise<readonly Command[]> => {
  const desired: FirewallElement = { kind: 'firewall', node: host.name, openings, beside: 'nothing', origin: place };
  const seen = firewallKind.read(answerIn(await host.run(firewallKind.query(desired))), desired);
  if (seen === undefined) return [];
  const others = seen.openings.filter((opening) => !openings.includes(opening) && stays(opening));
  const change = firewallKind.change({ ...desired, openings: [...openings, ...others] }, seen);
  return (change?.steps ?? []).flatMap(({ action }) => (action.kind === 'run' ? action.commands : []));
};
