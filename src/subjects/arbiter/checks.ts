/** Checks that each node reaches the arbiter, and has the daemon that asks for its vote. */
import { type Check, type CheckedNode, linkWith } from '../../checks/check.ts';
import type { ArbiterConfig } from '../../config/cluster-config.ts';
import { type Diagnostic, fault, warning } from '../../diagnostic/diagnostic.ts';
import { corosyncConfFile } from '../../facts/corosync.ts';
import { isRunning } from '../../facts/units.ts';
import { printableLine } from '../../hosts/printable.ts';
import { deviceHostIn, namesDevice } from '../../plan/corosync-device.ts';
import { desiredCorosync } from '../../plan/desired-corosync.ts';
import { arbiterPort, qnetdUnit } from './arbiter-names.ts';
import { reachArbiter } from './quorum-device.ts';

/** Before the first apply, the arbiter does not listen yet, and its firewall may be closed. This is not reported. */
export const arbiterReached: Check = {
  id: 'arbiter',
  title: 'the nodes reach the arbiter',
  run: async ({ config: { arbiter }, nodes, options, arbiterAway = [] }) => {
    if (arbiter === undefined) return [];
    const { address, place } = arbiter;
    const itself = nodes.flatMap(({ node, facts }) =>
      linkWith(facts.links, address) === undefined
        ? []
        : [
            fault('check/arbiter-is-node', {
              message: `The address of the arbiter, ${address}, belongs to ${node.name}. If ${node.name} fails, the third vote is lost too.`,
              remedy: 'Use a third machine as arbiter.',
              host: node.name,
              place,
            }),
          ],
    );
    const isExpected = ({ facts }: CheckedNode): boolean =>
      arbiter.ssh === undefined || isRunning(facts.units, 'corosync-qdevice');
    const tried = await Promise.all(
      nodes.filter(isExpected).map(async ({ node, host }): Promise<readonly Diagnostic[]> => {
        const { exitCode, stderr } = await host.run(reachArbiter(address), options);
        if (exitCode === 0) return [];
        return [
          warning('check/arbiter-not-reached', {
            message: `${node.name}: ${printableLine(stderr.trim(), 300)}`,
            remedy: `Check there: systemctl status ${qnetdUnit}. Its firewall must allow TCP ${arbiterPort} from the nodes.`,
            host: node.name,
            place,
          }),
        ];
      }),
    );
    return [...(itself.length > 0 ? itself : arbiterAway.map(asGrave(arbiter, nodes))), ...tried.flat()];
  },
};

/** A warning if the cluster already uses the arbiter, because it continues without it for some time. Otherwise an error. */
const asGrave =
  ({ address }: ArbiterConfig, nodes: readonly CheckedNode[]) =>
  (away: Diagnostic): Diagnostic => {
    const isInForce = nodes.some(({ facts }) => {
      const conf = facts.files.get(corosyncConfFile);
      return conf?.kind === 'file' && deviceHostIn(conf.content ?? '') === address;
    });
    return { ...away, severity: isInForce ? 'warning' : 'error' };
  };

/** A quorum device under corosync: needs corosync-qdevice on each node. relais installs it only for `arbiter:`. Without it, its vote is missing. */
export const quorumDevice: Check = {
  id: 'quorum-device',
  title: 'the quorum device can vote',
  run: ({ config, nodes }) => {
    if (config.arbiter !== undefined || config.pacemaker?.corosync === undefined) return [];
    if (!namesDevice(desiredCorosync(config))) return [];
    return nodes.flatMap(({ node, facts }) => {
      const unit = facts.units.get('corosync-qdevice');
      if (isRunning(facts.units, 'corosync-qdevice') || unit?.file === 'enabled') return [];
      const isThere = unit !== undefined && unit.load !== 'not-found';
      return [
        warning('check/no-qdevice', {
          message: `corosync-qdevice ${isThere ? 'does not run' : 'is not installed'} on ${node.name}, so the arbiter has no vote there. If the other nodes fail, ${node.name} stops all services.`,
          remedy: `When the cluster runs, type on ${node.name}: ${isThere ? '' : 'apt install corosync-qdevice && '}systemctl enable --now corosync-qdevice`,
          host: node.name,
          place: {
            file: config.file,
            line: config.pacemaker?.corosync?.lineOf(['corosync', 'quorum', 'device']) ?? 1,
            column: 1,
          },
        }),
      ];
    });
  },
};
