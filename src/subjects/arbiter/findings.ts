/** Findings about the arbiter. Without them, nobody would notice that its vote is missing until the next node fails and the services stop. */

import { arbiterHost } from '../../config/cluster-config.ts';
import { type Diagnostic, warning } from '../../diagnostic/diagnostic.ts';
import { qdeviceUnit } from '../../facts/cluster-units.ts';
import type { Find } from '../../work/status/judged.ts';
import { arbiterPort, qnetdUnit } from './arbiter-names.ts';

/** The file has an arbiter that the cluster does not use yet. */
export const arbiterNotSetUp: Find = ({ config }, { arbiter, viewOf }) =>
  config.arbiter === undefined || arbiter?.host === config.arbiter.address || viewOf === undefined
    ? []
    : [
        warning('status/arbiter-not-set-up', {
          message: `The arbiter ${config.arbiter.address} has no vote in this cluster yet.`,
          remedy: 'To set it up: relais apply',
          place: config.arbiter.place,
        }),
      ];

export const arbiterSilent: Find = ({ config }, { arbiter, quorum }) => {
  if (arbiter === undefined) return [];
  const { host, nodes } = arbiter;
  // After a split, only one half has the vote. The other half is connected, but has no vote.
  const silent = nodes.filter(({ state, said }) => state === 'does not vote' && said !== 'Connected');
  const stopped = nodes.filter(({ state }) => state === 'not running');
  const place = config.arbiter?.place;
  const risk = quorum?.votes === quorum?.needed ? ' If a node is lost now, the services stop.' : '';
  return [
    ...stopped.map(
      ({ node }): Diagnostic =>
        warning('status/device-stopped', {
          message: `${node} has no contact with the arbiter ${host}, because corosync-qdevice does not run on ${node}.`,
          remedy: `To start it, type on ${node}: systemctl start ${qdeviceUnit}`,
          host: node,
          place,
        }),
    ),
    ...(silent.length === 0
      ? []
      : [
          warning('status/arbiter-silent', {
            message: `${silent.map(({ node }) => node).join(' and ')} ${silent.length === 1 ? 'has' : 'have'} no vote from the arbiter ${host}: ${whyOf(silent)}.${risk}`,
            remedy: remedyOf(silent, host),
            host: arbiterHost,
            place,
          }),
        ]),
  ];
};

type Silent = readonly { readonly node: string; readonly said?: string }[];

const isRefused = (silent: Silent): boolean => silent.some(({ said }) => said === 'Connect failed');

const whyOf = (silent: Silent): string =>
  isRefused(silent)
    ? `no program listens on its TCP port ${arbiterPort}`
    : `its TCP port ${arbiterPort} does not answer`;

/** Names both causes: a machine that is off and a firewall that drops packets look the same from here. */
const remedyOf = (silent: Silent, host: string): string => {
  const look = `on ${host}: systemctl status ${qnetdUnit}`;
  return isRefused(silent)
    ? `See why, ${look}`
    : `Check that the machine is on, and that its firewall allows TCP ${arbiterPort} from the nodes. Then check ${look}`;
};
