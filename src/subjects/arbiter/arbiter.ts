/** `arbiter:` gives the third vote. corosync-qnetd runs on a machine that is not a node, and corosync-qdevice on each node asks it. */

import { arbiterHost } from '../../config/cluster-config.ts';
import { qdeviceUnit } from '../../facts/cluster-units.ts';
import { usesTls } from '../../plan/corosync-device.ts';
import { desiredCorosync } from '../../plan/desired-corosync.ts';
import { assistants, emptyInventory } from '../lifecycle.ts';
import type { Subject } from '../subject.ts';
import { arbiterPort, qdevicePackage, qnetdPackage, qnetdUnit } from './arbiter-names.ts';
import { certificateQuery } from './certificate-kind.ts';
import { arbiterReached, quorumDevice } from './checks.ts';
import { handCertificate } from './hand-certificate.ts';
import { deviceRemoval, reachSteps } from './quorum-device.ts';
import { arbiterTls, requiredTls, tlsChange } from './require-tls.ts';
import { arbiterForHalves, arbiterName, oneQuorumDevice } from './rules.ts';
import { status } from './status.ts';

/** Corosync gives itself a high priority, but corosync-qdevice does not. `Nice=` would keep it from starting where that is not allowed. */
const priorityText = `# Made by relais: a node that is alone stops its services if this program is late.
[Service]
CPUWeight=10000
ExecStartPost=-/usr/bin/renice --priority -20 --pid $MAINPID
`;

export const arbiter: Subject = {
  name: 'arbiter',
  title: '[`arbiter:`](safety.md#arbiter)',
  // The certificates themselves are compared for all machines together: see certificateChanges.
  kinds: [{ ...certificateQuery, change: tlsChange }],
  runners: { certificate: handCertificate },
  rules: [arbiterForHalves, arbiterName, oneQuorumDevice],
  packages: (config) => (config.arbiter === undefined ? [] : [qdevicePackage]),
  elements: (config, { name: node }) =>
    config.arbiter === undefined || !usesTls(desiredCorosync(config))
      ? []
      : [
          {
            kind: 'certificate',
            node,
            origin: config.arbiter.place,
            of: 'cluster',
            authority: '',
            cluster: config.cluster,
          },
          {
            ...{ kind: 'file', node, origin: config.arbiter.place, owner: 'root:root', of: 'systemd', mode: 0o644 },
            ...{ path: `/etc/systemd/system/${qdeviceUnit}.d/relais.conf`, content: priorityText },
          },
        ],
  unitsBeforePacemaker: (config, { name: node }) =>
    config.arbiter === undefined
      ? []
      : [
          {
            ...{ kind: 'unit', node, origin: config.arbiter.place },
            ...{ unit: qdeviceUnit, enabled: true, active: true, start: 'patient' },
          },
        ],
  arbiter: {
    packages: () => [qnetdPackage],
    // Nodes connect from the address that is in the arbiter's network.
    openings: ({ nodes }) => [
      {
        protocol: 'tcp',
        ports: String(arbiterPort),
        from: [...new Set(nodes.flatMap(({ address, links }) => [address, ...links]))],
      },
    ],
    elements: (config) => {
      const { arbiter: machine, cluster, place } = config;
      const tls = usesTls(desiredCorosync(config)) ? requiredTls : undefined;
      const about = { node: arbiterHost, origin: machine?.place ?? place };
      return [
        { ...about, kind: 'certificate', of: 'arbiter', authority: '', cluster, tls },
        { ...about, kind: 'unit', unit: qnetdUnit, enabled: true, active: true },
      ];
    },
  },
  checks: [quorumDevice, arbiterReached, arbiterTls],
  changes: deviceRemoval,
  proofs: reachSteps,
  inventory: ({ arbiter: machine }) => ({
    ...emptyInventory,
    units: machine === undefined ? [] : assistants(qdeviceUnit),
  }),
  beforeMove: 'nothing',
  newKeys: 'nothing',
  standalone: {
    summary: 'its vote ends',
    parts: ({ arbiter: machine }) => (machine === undefined ? [] : ['the arbiter']),
    ends: ({ arbiter: machine }) =>
      machine !== undefined && machine.ssh === undefined ? ['nothing on the arbiter: somebody else manages it'] : [],
  },
  status,
};
