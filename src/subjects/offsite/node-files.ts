/** The files with which one machine sends backups to the store, whether it is a node or a single server. */
import { entryPoint, programsFolder } from '../../command/node-package.ts';
import { type Secret, secret } from '../../command/secret.ts';
import type { OffsiteConfig } from '../../config/cluster-config.ts';
import type { OffsiteSettings } from '../../contracts/offsite.ts';
import type { FileElement } from '../../plan/element.ts';
import { storeKey } from './store-key.ts';

export const offsiteProgram = `${programsFolder}/offsite`;
export const offsiteFolder = '/etc/relais/offsite';
export const passwordOnNode = `${offsiteFolder}/password`;
export const s3KeysOnNode = `${offsiteFolder}/s3.json`;
/** Has the file `id`, by which the store knows the machines that it belongs to. */
export const siteFolder = '/etc/relais/offsite-site';
export const offsiteState = '/var/lib/relais-offsite/state.json';

export const offsiteUnit = 'relais-offsite.service';
export const testUnit = 'relais-offsite-test.service';
export const walUnit = 'relais-offsite-wal.service';

export type NodeFile = Pick<FileElement, 'path' | 'content' | 'mode'>;

export const offsitePackages = ({ store }: Pick<OffsiteConfig, 'store'>): readonly string[] => [
  ...['restic', 'python3'],
  store.kind === 's3' ? 'ca-certificates' : 'openssh-client',
];

const asJson = (value: object): string => `${JSON.stringify(value, undefined, 2)}\n`;

/** A secret that is unknown here stays as the machine has it. */
const asItIs = { kind: 'digest', sha256: '' } as const;

/** The address, the password and the keys of the store. */
export const accessFiles = ({ store, password, s3 }: Pick<OffsiteConfig, 'store' | 'password' | 's3'>): NodeFile[] => {
  const isKnown = password.kind === 'secret';
  const hidden = (path: string, content: Secret | false): NodeFile => ({
    path,
    content: content || asItIs,
    mode: 0o600,
  });
  return [
    { path: `${offsiteFolder}/store.json`, content: asJson(store), mode: 0o644 },
    hidden(passwordOnNode, isKnown && passwordText(password)),
    s3 === undefined
      ? hidden(`${offsiteFolder}/key`, isKnown && storeKey(password, store).privateKey)
      : hidden(s3KeysOnNode, s3Text(s3)),
  ];
};

/** restic ignores blanks around it. */
export const passwordText = (password: Secret): Secret => secret(`${password.reveal().trim()}\n`);

const s3Text = ({ id, key, region }: NonNullable<OffsiteConfig['s3']>): Secret | false =>
  id.kind === 'secret' &&
  key.kind === 'secret' &&
  secret(asJson({ AWS_ACCESS_KEY_ID: id.reveal(), AWS_SECRET_ACCESS_KEY: key.reveal(), AWS_DEFAULT_REGION: region }));

export const hasWal = ({ engine, secondEngine }: OffsiteSettings): boolean =>
  [engine, secondEngine].includes('postgresql');

export const senderFiles = (settings: OffsiteSettings): readonly NodeFile[] => {
  const unit = (name: string, content: string): NodeFile => ({
    path: `/etc/systemd/system/${name}`,
    content,
    mode: 0o644,
  });
  return [
    { path: offsiteProgram, content: entryPoint('offsite.main'), mode: 0o755 },
    { path: `${offsiteFolder}/settings.json`, content: asJson(settings), mode: 0o644 },
    { path: `${offsiteProgram}-sqlite`, content: entryPoint('sqlite.copy'), mode: 0o755 },
    unit(offsiteUnit, senderText),
    unit(testUnit, testText),
    ...(hasWal(settings) ? [unit(walUnit, walText)] : []),
  ];
};

const senderText = `# Made by relais. See docs/backups.md
[Unit]
Description=Sends backups to the store off the site
After=network-online.target
Wants=network-online.target
StartLimitIntervalSec=0

[Service]
ExecStart=${offsiteProgram} run
ExecStopPost=-/usr/sbin/attrd_updater --private --name relais-offsite --update no
Restart=always
RestartSec=5
TimeoutStopSec=20
Nice=15
CPUWeight=30
IOSchedulingPriority=7

[Install]
WantedBy=multi-user.target
`;

const testText = `# Made by relais. See docs/backups.md
[Unit]
Description=Restores the backups from the store next to what is in use, and compares them

[Service]
Type=oneshot
ExecStart=${offsiteProgram} test
SuccessExitStatus=143
Nice=15
CPUWeight=30
IOSchedulingClass=idle
`;

/** It has no slot, so that it can't keep the server from deleting its log. It is not nice: a server that stops waits for it. */
const walText = `# Made by relais. See docs/backups.md
[Unit]
Description=Copies the log of PostgreSQL, for the backups off the site
StartLimitIntervalSec=0

[Service]
User=postgres
StateDirectory=relais-wal
StateDirectoryMode=0700
ExecStart=/usr/bin/pg_receivewal --directory=/var/lib/relais-wal --no-password --status-interval=2 \\
  "--dbname=host=/run/postgresql user=relais_replication application_name=relais-wal"
KillSignal=SIGINT
TimeoutStopSec=10
Restart=always
RestartSec=5

[Install]
WantedBy=multi-user.target
`;
