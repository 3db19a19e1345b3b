/** git, SFTP and rsync at a service address find the same host key on each node. See docs/ssh.md */
import { script } from '../../command/command.ts';
import { entryPoint, programsFolder } from '../../command/node-package.ts';
import type { ClusterConfig, NodeConfig } from '../../config/cluster-config.ts';
import { asksForDoor } from '../../config/door.ts';
import type { Rule } from '../../config/draft.ts';
import { isYes } from '../../config/schema/fields.ts';
import { valueAt } from '../../config/yaml-path.ts';
import { fault } from '../../diagnostic/diagnostic.ts';
import type { Element, FileElement } from '../../plan/element.ts';
import { emptyInventory, type Inventory } from '../lifecycle.ts';
import { programFiles } from '../programs.ts';
import type { Subject } from '../subject.ts';
import { innerPort, servicesWithSsh } from './rules.ts';

const [folder, plainFolder] = ['/etc/relais/ssh', '/etc/site/ssh'];
const keys = ['ecdsa', 'ed25519', 'rsa'].map((type) => `ssh_host_${type}_key`);
const [socket, service] = ['relais-ssh.socket', 'relais-ssh@.service'];

/** In two places, the address of a node is that of its visitors. */
const onlyInOnePlace: Rule = ({ services }, yaml) =>
  services.flatMap(({ path }) =>
    !isYes(valueAt(yaml.value, [...path, 'ssh'])) || !asksForDoor(valueAt(yaml.value, [...path, 'address']))
      ? []
      : fault('config/ssh-in-two-places', {
          place: yaml.keyPlace([...path, 'ssh']),
          message: 'ssh: needs an address that moves between the nodes. In two places, each node has its own.',
          remedy: 'Delete this line.',
        }),
  );

const whenUsed = (config: ClusterConfig, text: string): readonly string[] =>
  servicesWithSsh(config).length === 0 ? [] : [text];

export const ssh: Subject = {
  name: 'ssh',
  title: '[ssh at the address](ssh.md)',
  rules: [onlyInOnePlace],
  packages: (config) => [...whenUsed(config, 'nftables'), ...whenUsed(config, 'python3')],
  elements: (config, node) => elementsOf(config, node),
  inventory: (config) => inventoryOf(config),
  beforeMove: 'nothing',
  // Each client would have to learn it.
  newKeys: 'nothing',
  standalone: {
    summary: 'the node’s own sshd answers there',
    parts: (config) => whenUsed(config, 'ssh at the address'),
    ends: (config) => whenUsed(config, `the host key of the address. To keep it: cp ${plainFolder}/* /etc/ssh/`),
    files: (config) =>
      servicesWithSsh(config).length === 0
        ? []
        : keys.map((key) => ({ kind: 'copy', path: `${plainFolder}/${key}`, from: `${folder}/${key}` })),
  },
  status: 'nothing',
};

const inventoryOf = (config: ClusterConfig): Inventory => {
  const used = servicesWithSsh(config);
  return {
    ...emptyInventory,
    secrets: [{ what: 'the host key of the address', path: folder }],
    data: used.slice(0, 1).map(() => ({ what: 'its host key', path: folder, kind: 'if there' })),
    units: used.slice(0, 1).map(() => ({ name: socket, role: 'assists' })),
    logs: used.map(({ name }) => ({ of: `${name}:ssh`, units: ['relais-ssh@*.service'], identifiers: [], files: [] })),
  };
};

/** The clients of a server that `relais twin` has copied know those of the first node. */
const takeKeys = script(
  `set -e; umask 077; mkdir -p "$1"; cd "$1"; shift
for key; do
  type=\${key#ssh_host_}
  rm -f "$key"
  if [ -s "/etc/ssh/$key" ]; then cp "/etc/ssh/$key" .; else ssh-keygen -q -N '' -t "\${type%_key}" -f "$key"; fi
done
rm -f ./*.pub; echo ssh >purpose; sync -- . ./*`,
  folder,
  ...keys,
);

/** Scanners must not use up the connections, nor make the socket fail. */
const socketText = `# Made by relais: see docs/ssh.md
[Unit]
Description=ssh at the service addresses

[Socket]
ListenStream=${innerPort}
Accept=yes
MaxConnections=256
MaxConnectionsPerSource=64
TriggerLimitIntervalSec=0

[Install]
WantedBy=sockets.target
`;

const serviceText = `# Made by relais: see docs/ssh.md
[Unit]
Description=A login by ssh at a service address
CollectMode=inactive-or-failed

[Service]
ExecStart=-${programsFolder}/ssh-login /usr/sbin/sshd -i ${keys.map((key) => `-h ${folder}/${key}`).join(' ')}
StandardInput=socket
StandardError=journal
RuntimeDirectory=sshd
RuntimeDirectoryPreserve=yes
KillMode=process
`;

const elementsOf = (config: ClusterConfig, node: NodeConfig): readonly Element[] => {
  const origin = servicesWithSsh(config)[0]?.ssh;
  if (origin === undefined) return [];
  const about = { node: node.name, origin };
  const unitFile = (name: string, content: string): FileElement => {
    const path = `/etc/systemd/system/${name}`;
    return { kind: 'file', ...about, path, content, mode: 0o644, owner: 'root:root', of: 'systemd' };
  };
  return [
    {
      ...{ kind: 'shared', ...about, folder, files: [...keys, 'purpose'], purpose: 'ssh', sha256: '', make: takeKeys },
      title: 'the host key of the address, as a copy of the first node’s',
    },
    ...programFiles(config, node, { 'ssh-login': entryPoint('ssh.login') }),
    unitFile(socket, socketText),
    unitFile(service, serviceText),
    { kind: 'unit', ...about, unit: socket, enabled: true, active: true },
  ];
};
