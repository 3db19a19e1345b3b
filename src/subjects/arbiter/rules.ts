/** Rules about the arbiter: it needs an even number of nodes, and there can be only one. */

import { arbiterHost } from '../../config/cluster-config.ts';
import type { Rule } from '../../config/draft.ts';
import { valueAt } from '../../config/yaml-path.ts';
import { fault, warning } from '../../diagnostic/diagnostic.ts';

/** corosync-qdevice(8): ffsplit is useful only for an even number of nodes. A cluster of one node would stop with its arbiter. */
export const arbiterForHalves: Rule = ({ nodes, arbiter }, yaml) => {
  if (arbiter === undefined || nodes.length === 0 || nodes.length % 2 === 0) return [];
  const place = yaml.keyPlace(['arbiter']);
  if (nodes.length === 1) {
    return [
      fault('config/arbiter-for-one', {
        place,
        message:
          'With only one node, an arbiter is useless, and the services would stop whenever it cannot be reached.',
        remedy: 'Add a second machine under nodes, or remove arbiter.',
      }),
    ];
  }
  return [
    warning('config/arbiter-needless', {
      place,
      message: `${nodes.length} nodes need no arbiter, because they cannot split into equal halves. With an arbiter, the cluster does not survive the loss of more nodes.`,
      remedy: 'Remove arbiter.',
    }),
  ];
};

export const arbiterName: Rule = ({ nodes, arbiter }, yaml) => {
  const node = arbiter && nodes.find(({ name }) => name === arbiterHost);
  return node === undefined
    ? []
    : [
        fault('config/arbiter-name', {
          place: yaml.keyPlace(node.path),
          message: `A node has the name ${arbiterHost}, but relais uses this name for the machine with the third vote.`,
          remedy: 'Change the host name of that node.',
        }),
      ];
};

/** With `arbiter`, the file may still set timings of Corosync, but no second device. */
export const oneQuorumDevice: Rule = ({ arbiter }, yaml) => {
  const device = ['corosync', 'quorum', 'device'];
  const path = [
    [...device, 'model'],
    [...device, 'net', 'host'],
  ].find((each) => (valueAt(yaml.value, each) ?? undefined) !== undefined);
  return arbiter === undefined || path === undefined
    ? []
    : [
        fault('config/two-quorum-devices', {
          place: yaml.keyPlace(path),
          message: 'The file has two quorum devices: under arbiter, and under corosync.',
          remedy: `Remove ${path.slice(3).join(': ')} from corosync: quorum: device, or remove arbiter.`,
        }),
      ];
};
