/** The etcd on the arbiter that has the record of current nodes, and its key. */
import { type Command, script, withTimeout } from '../../command/command.ts';
import { arbiterHost, type ClusterConfig } from '../../config/cluster-config.ts';
import type { Place } from '../../diagnostic/diagnostic.ts';
import { type Element, type SharedElement, textOf } from '../../plan/element.ts';
import type { Change } from '../../plan/element-kind.ts';
import { replaceKeys } from '../../plan/replace-keys.ts';
import type { Step } from '../../plan/step.ts';
import type { Compared } from '../compared.ts';
import type { NewKeys } from '../lifecycle.ts';
import { keyFiles, makeKey, makeKeyText } from '../node-key/key-files.ts';
import type { ArbiterPart } from '../subject.ts';
import { keysFolder, storeAddress, storePort, storeUnit } from './names.ts';

const title = 'the key for the record of current nodes';

/** `id` is a part of the names in etcd. A new key leaves it as it is. */
export const keyOn = (config: ClusterConfig, node: string, origin: Place): SharedElement => ({
  ...{ kind: 'shared', node, origin, title, folder: keysFolder(config), sha256: '' },
  files: [...keyFiles, 'id'],
  purpose: 'nodes',
  make: script(`${makeKeyText}\nopenssl rand -hex 8 >id\nsync id .`, keysFolder(config)),
});

const unitFile = (config: ClusterConfig): string => `/etc/systemd/system/${storeUnit(config)}`;

/** A single member has nobody to send heartbeats to, and elects itself after one of them. */
const unitText = (config: ClusterConfig): string => {
  const [keys, name] = [keysFolder(config), `relais-current/${config.cluster}`];
  const url = `https://0.0.0.0:${storePort(config)}`;
  return `# Made by relais: remembers which nodes of ${config.cluster} have all files. See docs/uploads.md
[Unit]
Description=Record of the current nodes of ${config.cluster}
After=network.target
StartLimitIntervalSec=0

[Service]
Type=notify
User=etcd
StateDirectory=${name}
StateDirectoryMode=0700
RuntimeDirectory=${name}
WorkingDirectory=/run/${name}
Environment=ETCD_NAME=arbiter ETCD_DATA_DIR=/var/lib/${name} ETCD_AUTO_COMPACTION_RETENTION=1
Environment=ETCD_LOGGER=zap ETCD_LOG_LEVEL=error ETCD_HEARTBEAT_INTERVAL=500 ETCD_ELECTION_TIMEOUT=2500 ETCD_SNAPSHOT_COUNT=5000
Environment=ETCD_LISTEN_CLIENT_URLS=${url} ETCD_ADVERTISE_CLIENT_URLS=${url}
Environment=ETCD_LISTEN_PEER_URLS=unix://peer:0 ETCD_INITIAL_ADVERTISE_PEER_URLS=unix://peer:0 ETCD_INITIAL_CLUSTER=arbiter=unix://peer:0
Environment=ETCD_CLIENT_CERT_AUTH=true ETCD_TRUSTED_CA_FILE=node.pem ETCD_CERT_FILE=node.pem ETCD_KEY_FILE=node.key
ExecStartPre=+/usr/bin/install -o etcd -m 400 ${keys}/node.pem ${keys}/node.key /run/${name}
ExecStart=/usr/bin/etcd
# It has each change on its disk before it answers, and would wait for the connections of the nodes.
KillSignal=SIGKILL
SuccessExitStatus=SIGKILL
Restart=always
RestartSec=1

[Install]
WantedBy=multi-user.target
`;
};

export const storePart: ArbiterPart = {
  packages: (config) => (storeAddress(config) === undefined ? [] : ['etcd-server']),
  openings: (config) => {
    const from = [...new Set(config.nodes.flatMap(({ address, links }) => [address, ...links]))];
    return storeAddress(config) === undefined ? [] : [{ protocol: 'tcp', ports: String(storePort(config)), from }];
  },
  elements: (config): readonly Element[] => {
    if (config.arbiter === undefined || storeAddress(config) === undefined) return [];
    const about = { node: arbiterHost, origin: config.arbiter.place };
    const file = { path: unitFile(config), content: unitText(config), mode: 0o644, owner: 'root:root', of: 'systemd' };
    return [
      keyOn(config, arbiterHost, about.origin),
      { ...about, kind: 'file', ...file },
      { ...about, kind: 'unit', unit: storeUnit(config), enabled: true, active: true, start: 'before databases' },
    ];
  },
};

const restartStore = (config: ClusterConfig): Command =>
  withTimeout(
    script(
      '! systemctl --quiet is-active "$1" || { systemctl daemon-reload && systemctl restart "$1"; }',
      storeUnit(config),
    ),
    90_000,
  );

/** The arbiter gets the key when all nodes have the same. etcd reads key and unit only at its start. */
export const storeChanges = ({ config, actual, arbiter }: Compared): readonly Change[] => {
  const [source, origin] = [[...actual.keys()][0], config.arbiter?.place];
  if (storeAddress(config) === undefined || !arbiter || source === undefined || origin === undefined) return [];
  const { folder, files } = keyOn(config, source, origin);
  const digestOf = (key: Element | undefined) => (key?.kind === 'shared' ? key.sha256 : undefined);
  const own = digestOf(arbiter.elements.get(`shared ${folder}`));
  const ofNodes = new Set([...actual.values()].flatMap((elements) => digestOf(elements.get(`shared ${folder}`)) ?? []));
  const hasKey = own !== undefined && ofNodes.size === 1 && ofNodes.has(own);
  const unit = textOf(arbiter.elements.get(`file ${unitFile(config)}`));
  if (hasKey && (unit === '' || unit === unitText(config))) return [];
  const copy: Step = {
    ...{ id: `${source}/shared ${folder} to the arbiter`, node: source, wave: 'certificates', origin },
    title: `copy ${title} to the arbiter`,
    action: { kind: 'share', folder, files, to: [arbiterHost] },
  };
  const restart: Step = {
    ...{ id: `${arbiterHost}/restart ${storeUnit(config)}`, node: arbiterHost, wave: 'reload', origin },
    title: `restart ${storeUnit(config)}`,
    action: { kind: 'run', commands: [restartStore(config)] },
  };
  return [
    {
      difference: {
        ...{ node: arbiterHost, change: own === undefined ? 'add' : 'change', origin },
        title: hasKey ? `${storeUnit(config)}: restarted` : title,
      },
      steps: [...(hasKey ? [] : [copy]), ...(unit === '' ? [] : [restart])],
    },
  ];
};

export const newKeys: NewKeys = {
  what: 'its key',
  changes: ({ config }) => {
    if (config.arbiter === undefined || storeAddress(config) === undefined) return [];
    return [
      replaceKeys({
        ...{ title, origin: config.arbiter.place, folder: keysFolder(config), trusted: 'node.pem', make: makeKey },
        machines: [
          ...config.nodes.map(({ name }) => ({ node: name, files: keyFiles, reload: [] })),
          { node: arbiterHost, files: keyFiles, reload: [restartStore(config)] },
        ],
        effect: 'the record of current nodes on the arbiter restarts three times',
      }),
    ];
  },
};
