/** `backups:` at the top of the file: everything that can't be made again goes to a store off the site, by restic. */
import { command, script, withTimeout } from '../../command/command.ts';
import type { ClusterConfig, NodeConfig, OffsiteConfig } from '../../config/cluster-config.ts';
import { arbiterHost } from '../../config/cluster-config.ts';
import { mirroredFoldersOf } from '../../config/mirrored-folders.ts';
import type { OffsiteSettings } from '../../contracts/offsite.ts';
import type { Element } from '../../plan/element.ts';
import type { Step } from '../../plan/step.ts';
import type { Planned } from '../compared.ts';
import { backupsOf } from '../database/backups/wanted-backups.ts';
import { enginesOf } from '../database-engines.ts';
import { assistants, emptyInventory, type Inventory } from '../lifecycle.ts';
import type { ControllerContent } from '../service-kind.ts';
import type { Subject } from '../subject.ts';
import { arbiterPart, makeStoreAccount, storeHome } from './arbiter-store.ts';
import { furtherPathsExist, storeFarEnough, storeHasRoom } from './checks.ts';
import { firstBackup } from './first-backup.ts';
import { noBackups } from './make-offsite.ts';
import {
  accessFiles,
  hasWal,
  offsitePackages,
  offsiteProgram,
  offsiteUnit,
  senderFiles,
  siteFolder,
  walUnit,
} from './node-files.ts';
import { ownFiles } from './own-files.ts';
import { offsiteRules } from './rules.ts';
import { noSiteHalfRestored } from './site-restores.ts';
import { status } from './status.ts';

const inventory = ({ backups }: ClusterConfig): Inventory =>
  backups === undefined
    ? emptyInventory
    : {
        ...emptyInventory,
        data: backups.also.map((path) => ({ what: 'the paths under `also:`', path, kind: 'also' })),
        units: assistants('relais-offsite*'),
      };

export const offsite: Subject = {
  name: 'offsite',
  title: '[off-site backups](backups.md#off-site-backups)',
  rules: offsiteRules,
  risks: noBackups,
  packages: ({ backups }) => (backups === undefined ? [] : offsitePackages(backups)),
  elements: (config, node, content, site) =>
    config.backups === undefined ? [] : nodeElements(config, config.backups, node, content, site),
  arbiter: arbiterPart,
  checks: [storeFarEnough, storeHasRoom, furtherPathsExist, noSiteHalfRestored],
  proofs: (planned) => (planned.config.backups === undefined ? [] : connectSteps(planned, planned.config.backups)),
  trial: firstBackup,
  inventory,
  beforeMove: 'nothing',
  newKeys: 'nothing',
  standalone: {
    summary: 'they end. `relais backup start` begins new ones',
    parts: () => [],
    ends: ({ backups }) =>
      backups === undefined
        ? []
        : ['off-site backups (backups:). For new ones: relais backup start root@SERVER --to STORE'],
  },
  status,
};

export const makeSiteId = script(
  `set -e; mkdir -p "$1"; cd "$1"
od -An -N8 -tx1 /dev/urandom | tr -d ' ' >id
echo backups >purpose
sync id purpose .`,
  siteFolder,
);

const nodeElements = (
  config: ClusterConfig,
  backups: OffsiteConfig,
  { name: node }: NodeConfig,
  content: ControllerContent,
  { data, inputs }: Inventory,
): Element[] => {
  const about = { node, origin: backups.place };
  const settings = settingsOf(config, backups, node, data);
  const units = [offsiteUnit, ...(hasWal(settings) ? [walUnit] : [])];
  return [
    {
      ...{ kind: 'shared', ...about, folder: siteFolder, sha256: '', make: makeSiteId },
      ...{ title: 'the name by which the store knows these nodes', files: ['id', 'purpose'], purpose: 'backups' },
    },
    ...[...accessFiles(backups), ...senderFiles(settings), ...ownFiles(inputs, content)].map(
      (file): Element => ({ kind: 'file', ...about, ...file, owner: 'root:root', of: 'systemd' }),
    ),
    ...units.map((unit): Element => ({ kind: 'unit', ...about, unit, enabled: true, active: true })),
  ];
};

/** A restore keeps this order, and one of the others may contain a mirrored folder. */
const kinds = ['copied', 'also', 'if there', 'mirrored'] as const;

const settingsOf = (
  config: ClusterConfig,
  { keepDays }: OffsiteConfig,
  node: string,
  data: Inventory['data'],
): OffsiteSettings => {
  const { cluster, nodes, services } = config;
  return {
    ...{ cluster, node, nodes: nodes.map(({ name }) => name), keepDays, hasSiteDefaults: true },
    addresses: services.map(({ address }) => address.ip),
    servicesWithFiles: services.flatMap(({ name, sync = [] }) => (sync.length === 0 ? [] : [name])),
    folders: kinds.flatMap((wanted) =>
      data.flatMap((each) =>
        each.kind === wanted
          ? [{ path: each.path, kind: wanted, volume: each.volume, except: each.except, filledBy: each.filledBy }]
          : [],
      ),
    ),
    volumeOfHomes: mirroredFoldersOf(config).find(({ hasHomes }) => hasHomes)?.name,
    engine: enginesOf(config)[0]?.name,
    secondEngine: enginesOf(config)[1]?.name,
    backupsFolder: backupsOf(config)?.settings.folder,
  };
};

/** Only where the way to the store changes: a store that is away must not keep other changes from being applied. */
const connectSteps = ({ steps, observed }: Planned, backups: OffsiteConfig): readonly Step[] => {
  const paths = accessFiles(backups).map(({ path }) => path);
  const isNewOnArbiter = steps.some(({ id }) => id.startsWith(`${arbiterHost}/block ${storeHome}/`));
  if (!isNewOnArbiter && !steps.some(({ action }) => action.kind === 'write' && paths.includes(action.path))) return [];
  const origin = backups.place;
  const account: Step = {
    ...{ id: `${arbiterHost}/store account`, node: arbiterHost, wave: 'certificates', origin },
    title: 'make the account that keeps backups',
    action: { kind: 'run', commands: [makeStoreAccount] },
  };
  const connections = [...observed.keys()].map((node, index): Step => {
    const connect = command(offsiteProgram, 'connect', ...(index === 0 ? ['first'] : []));
    return {
      // Two nodes that prepare an empty store at once would give it two keys.
      ...{ id: `${node}/store reached`, node, wave: index === 0 ? 'proof' : 'key', origin },
      title: `check that ${backups.store.name} accepts backups`,
      action: { kind: 'run', commands: [withTimeout(connect, 20 * 60_000)] },
    };
  });
  return [...(isNewOnArbiter ? [account] : []), ...connections];
};
