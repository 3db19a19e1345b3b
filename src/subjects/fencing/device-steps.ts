/** The order of steps for fencing: the devices must answer, then run, and then fencing is switched on. It is removed in the reverse order. */

import { script, withTimeout } from '../../command/command.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { cibFile } from '../../facts/cib.ts';
import { devicesPut } from '../../plan/fencing-order.ts';
import { fenceDevicesOf, queryAbout } from '../../plan/impact/fence-devices.ts';
import type { Step } from '../../plan/step.ts';
import type { Planned } from '../compared.ts';
import { proveDevice } from './device-fact.ts';
import { passwordFile } from './devices-in-file.ts';
import { isAskedOn } from './fencing-elements.ts';

/** Also tries devices again that have failed, because the old password may have been the reason. $@ are IDs. */
const awaitDevices = `for id; do crm_resource --cleanup --resource "$id" >/dev/null 2>&1 </dev/null; done
crm_resource --wait --timeout 90 >/dev/null 2>&1 </dev/null
output=$(crm_mon --output-as=xml) || { echo "Pacemaker does not answer." >&2; exit 1; }
code=0
for id; do
  failure=$(printf '%s\\n' "$output" | sed -n "s/.*<failure [^>]*op_key=\\"\${id}_[^>]*node=\\"\\([^\\"]*\\)\\".*exitreason=\\"\\([^\\"]*\\)\\".*/\\1: \\2/p" | head -n 1)
  [ -z "$failure" ] || { echo "$id could not be started on $failure" >&2; code=1; }
done
exit $code`;

export const awaitDevicesStep = (config: ClusterConfig, node: string, ids: readonly string[]): Step => ({
  id: 'cluster/await fence devices',
  node,
  wave: 'configure',
  title: `wait until ${ids.join(', ')} ${ids.length === 1 ? 'runs' : 'run'}`,
  action: { kind: 'run', commands: [withTimeout(script(awaitDevices, ...ids), 120_000)] },
  origin: config.fencing.place,
});

/**
 * Before the cluster is changed, the nodes ask each new or changed device for the state of its node. This finds a wrong password before a node
 * hangs.
 */
export const deviceProofs = ({
  config,
  configuration: desired,
  steps,
}: Pick<Planned, 'config' | 'configuration' | 'steps'>): readonly Step[] => {
  if (desired === undefined || config.fencing.devices.length === 0) return [];
  const written = new Set(
    steps.flatMap(({ action, node }) => (action.kind === 'write' ? [`${node} ${action.path}`] : [])),
  );
  const put = new Set(steps.flatMap(({ action }) => (action.kind === 'commit' ? devicesPut(action.edits) : [])));
  const nodes = [...new Set(steps.map(({ node }) => node))].filter((node) =>
    config.nodes.some(({ name }) => name === node),
  );
  const known = new Map(fenceDevicesOf(desired).map((device) => [device.id, device]));
  return config.fencing.devices.flatMap((device) =>
    nodes.flatMap((node): readonly Step[] => {
      const made = known.get(device.id);
      const [target] = device.nodes.filter((name) => name !== node);
      const isNew =
        put.has(device.id) || written.has(`${node} ${passwordFile(device)}`) || written.has(`${node} ${cibFile}`);
      const query = made && target !== undefined && isNew ? queryAbout(made, target) : undefined;
      if (query === undefined || target === undefined || !isAskedOn(device, node)) return [];
      return [
        {
          id: `${node}/${device.id}`,
          node,
          wave: 'proof',
          title: `test the fence device of ${target}`,
          action: { kind: 'run', commands: [proveDevice(query, nodes.includes(target) ? 'runs' : 'unknown')] },
          origin: device.place,
        },
      ];
    }),
  );
};
