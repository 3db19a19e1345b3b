/** `notify`: whom the cluster tells, as an alert of Pacemaker's, timers for what that has no alert for, and a program on every node. */
import { secret } from '../../command/secret.ts';
import type { ClusterConfig, NodeConfig } from '../../config/cluster-config.ts';
import { oneSet } from '../../formats/cib/build.ts';
import type { Alert } from '../../formats/cib/model/cib.ts';
import type { Element, FileElement } from '../../plan/element.ts';
import {
  notifyProgram,
  notifyProgramFile,
  notifyTargets,
  notifyTargetsText,
  notifyTimeout,
  waitingNotices,
} from './program.ts';

const alertId = 'relais-notify';

export const notifyAlerts = ({ notify }: ClusterConfig): readonly Alert[] =>
  notify.length === 0
    ? []
    : [
        {
          kind: 'alert',
          id: alertId,
          path: notifyProgramFile,
          instanceAttributes: [],
          metaAttributes: oneSet(alertId, 'meta_attributes', { timeout: notifyTimeout }),
          recipients: [],
        },
      ];

/** Those that post are done by curl(1), which only recommends the authorities that it trusts. */
export const notifyPackages = ({ notify }: ClusterConfig): readonly string[] =>
  notify.some(({ kind }) => kind !== 'mail' && kind !== 'command') ? ['curl', 'ca-certificates'] : [];

export const notifyElements = (config: ClusterConfig, node: NodeConfig): readonly Element[] => {
  const { notify, cluster } = config;
  const [first] = notify;
  if (first === undefined) return [];
  const about = { kind: 'file', node: node.name, of: 'systemd', origin: first.place } as const;
  const known = notify.flatMap(({ kind, target }) =>
    target.kind === 'secret' ? { kind, target: target.reveal() } : [],
  );
  // With a secret that is not at hand, the file is left as the nodes have it.
  const isKnown = known.length === notify.length;
  return [
    {
      ...about,
      path: notifyTargets,
      content: isKnown ? secret(notifyTargetsText(cluster, known)) : { kind: 'digest', sha256: '' },
      mode: 0o400,
      // Pacemaker calls alerts as this user.
      owner: 'hacluster:haclient',
    },
    // After its settings, because an alert may come at any moment.
    { ...about, path: notifyProgramFile, content: notifyProgram, mode: 0o755, owner: 'root:root' },
    ...sendAgainElements(about),
    ...watchesOf(config).flatMap((watch) => timerElements(watch, about)),
  ];
};

type About = Pick<FileElement, 'kind' | 'node' | 'of' | 'origin'>;

const unitFile = (about: About, unit: string, content: string): FileElement => {
  return { ...about, path: `/etc/systemd/system/${unit}`, content, mode: 0o644, owner: 'root:root' };
};

/** Costs nothing while no notice waits: systemd.path(5). */
const sendAgainElements = (about: About): readonly Element[] => {
  const name = 'relais-notify-waiting';
  return [
    unitFile(
      about,
      `${name}.service`,
      `[Unit]
Description=Sends notices that could not be sent at once

[Service]
Type=oneshot
User=hacluster
ExecStartPre=/bin/sleep 30
ExecStart=${notifyProgramFile} waiting
TimeoutStartSec=1h
LogLevelMax=notice
`,
    ),
    unitFile(
      about,
      `${name}.path`,
      `[Unit]
Description=Looks whether a notice waits to be sent

[Path]
DirectoryNotEmpty=${waitingNotices}

[Install]
WantedBy=paths.target
`,
    ),
    { kind: 'unit', node: about.node, unit: `${name}.path`, enabled: true, active: true, origin: about.origin },
  ];
};

interface Watch {
  /** As the program takes them: the first also names the units. */
  readonly words: readonly [string, ...string[]];
  readonly title: string;
  /** systemd.time(7), "CALENDAR EVENTS" */
  readonly calendar: string;
}

const watchesOf = ({ arbiter, services }: ClusterConfig): readonly Watch[] => [
  ...(arbiter === undefined
    ? []
    : [{ words: ['arbiter', arbiter.address], title: 'whether the arbiter is there', calendar: '*:*:0/15' } as const]),
  ...(services.every(({ tls }) => tls === undefined)
    ? []
    : [{ words: ['certificates'], title: 'whether a certificate is near its end', calendar: 'hourly' } as const]),
];

const timerElements = ({ words, title, calendar }: Watch, about: About): readonly Element[] => {
  const name = `relais-notify-${words[0]}`;
  return [
    unitFile(
      about,
      `${name}.service`,
      `[Unit]
Description=Looks ${title}, and tells people

[Service]
Type=oneshot
ExecStart=${notifyProgramFile} ${words.join(' ')}
TimeoutStartSec=300
LogLevelMax=notice
`,
    ),
    unitFile(
      about,
      `${name}.timer`,
      `[Unit]
Description=Looks ${title}

[Timer]
OnCalendar=${calendar}
AccuracySec=1s

[Install]
WantedBy=timers.target
`,
    ),
    { kind: 'unit', node: about.node, unit: `${name}.timer`, enabled: true, active: true, origin: about.origin },
  ];
};
