/** `backups: arbiter`: an account there whose keys can add backups, and can't delete them. */
import { script } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import type { ClusterConfig, OffsiteConfig } from '../../config/cluster-config.ts';
import { arbiterHost } from '../../config/cluster-config.ts';
import { type Element, sha256Of } from '../../plan/element.ts';
import type { ArbiterPart } from '../subject.ts';
import { storeUser } from './store-address.ts';
import { storeKey } from './store-key.ts';

const storeProgram = '/usr/local/lib/relais/store';
export const storeHome = `/var/lib/${storeUser}`;

const onArbiter = ({ backups }: ClusterConfig): OffsiteConfig | undefined =>
  backups?.store.kind === 'arbiter' ? backups : undefined;

export const arbiterPart: ArbiterPart = {
  packages: (config) => (onArbiter(config) === undefined ? [] : ['rclone', 'restic', 'perl']),
  openings: (config) => {
    const port = onArbiter(config)?.store.port;
    const from = [...new Set(config.nodes.flatMap(({ address, links }) => [address, ...links]))];
    return port === undefined ? [] : [{ protocol: 'tcp', ports: String(port), from, isShared: true }];
  },
  elements: (config): readonly Element[] => {
    const backups = onArbiter(config);
    if (backups === undefined) return [];
    const about = { node: arbiterHost, origin: backups.place };
    const content = programText(import.meta.url, './store.pl');
    const program = {
      kind: 'file',
      path: storeProgram,
      content,
      mode: 0o755,
      owner: 'root:root',
      of: 'systemd',
    } as const;
    return [{ ...about, ...program }, ...keyLines(backups).map((each) => ({ ...about, ...each }))];
  },
};

/** A block for each key: a file with a wrong password must not lock the nodes out, since nothing is undone on an arbiter. */
const keyLines = ({ password, store, keepDays }: OffsiteConfig) => {
  if (password.kind !== 'secret' || store.kind !== 'arbiter') return [];
  const { cluster } = store;
  const { publicKey } = storeKey(password, store);
  const label = `${cluster}-${sha256Of(publicKey).slice(0, 8)}`;
  const lines = [`restrict,command="${storeProgram} ${cluster} ${keepDays}" ${publicKey}`];
  return [{ kind: 'block', path: `${storeHome}/.ssh/authorized_keys`, label, lines } as const];
};

/** The keys belong to root. Without a password that is `*`, sshd may treat the account as locked. */
export const makeStoreAccount = script(
  `set -e
id "$1" >/dev/null 2>&1 || useradd --system --user-group --home-dir "$2" --shell /bin/sh --password '*' "$1"
install -d -m 755 "$2" "$2/.ssh"
install -d -m 700 -o "$1" -g "$1" "$2/clusters"
[ -e "$2/.ssh/authorized_keys" ] || install -m 644 /dev/null "$2/.ssh/authorized_keys"`,
  storeUser,
  storeHome,
);
