/** Drill: restarts the network service of the node, as a package upgrade may do. This can delete the address. */
import { command, script } from '../../command/command.ts';
import { fault } from '../../diagnostic/diagnostic.ts';
import { faultBudgets } from '../../plan/impact/fault-budget.ts';
import type { Drill } from './drill.ts';
import { hostOf, inItsOwnUnit, onNode } from './run-on-node.ts';

const services = ['systemd-networkd.service', 'NetworkManager.service', 'networking.service'];

const restart = `for unit; do
  if systemctl is-active --quiet "$unit"; then set -- "$@" "$unit"; fi
  shift
done
exec systemctl restart "$@"`;

export const networkRestart: Drill = {
  name: 'network-restart',
  title: 'Network restarted',
  summary: 'restart the network service of the node that has the address',
  action: (node) => `restart the network service of ${node}`,
  budget: faultBudgets['network-restart'],
  loss: 'services',
  successor: 'any node',
  cleanupHint: 'The network service of the node that had the address may still be starting.',
  check: async (context, holder) => {
    if (holder === undefined) return [];
    // systemctl is-active exits with 0 when at least one unit is active.
    const { exitCode } = await hostOf(context, holder.name).run(
      command('systemctl', 'is-active', '--quiet', ...services),
    );
    if (exitCode === 0) return [];
    return [
      fault('drill/no-network-service', {
        host: holder.name,
        message: `${holder.name} runs none of systemd-networkd, NetworkManager and ifupdown, so there is nothing to restart.`,
        remedy: 'You need not do anything: no such restart can remove the address there.',
      }),
    ];
  },
  // Runs in its own unit, because the restart may break the connection.
  ...onNode(() => ({ inject: [inItsOwnUnit('relais-drill-network', script(restart, ...services))] })),
};
