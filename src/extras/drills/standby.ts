/** The least severe drill: Pacemaker moves everything away from the node, which stays a member of the cluster. */
import { command } from '../../command/command.ts';
import { faultBudgets } from '../../plan/impact/fault-budget.ts';
import type { Drill } from './drill.ts';
import { onNode, undoneWithin } from './run-on-node.ts';

// crm_standby(8): `reboot` does not change the configuration, so the standby ends if the node reboots.
const standbyOf = (node: string, ...change: readonly string[]) =>
  command('crm_standby', '--node', node, '--lifetime', 'reboot', ...change);

export const standby: Drill = {
  name: 'standby',
  title: 'Planned move',
  summary: 'put the node that has the address into standby',
  action: (node) => `put ${node} into standby`,
  budget: faultBudgets.standby,
  loss: 'services',
  successor: 'another node',
  cleanupHint: `The node that had the address may be in standby. This ends ${undoneWithin}.`,
  ...onNode((_, node) => ({ inject: [standbyOf(node, '--update', 'on')], undo: [standbyOf(node, '--delete')] })),
};
