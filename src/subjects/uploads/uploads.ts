/** The subject `sync:`: folders that programs write into, with the same content on every node. */

import { script } from '../../command/command.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import type { Rule } from '../../config/draft.ts';
import { valueAt } from '../../config/yaml-path.ts';
import { fault } from '../../diagnostic/diagnostic.ts';
import type { Change } from '../../plan/element-kind.ts';
import { joinNames } from '../../plan/impact/impact.ts';
import type { Compared } from '../compared.ts';
import { assistants, emptyInventory, type Inventory, leaveCommand, type Standalone } from '../lifecycle.ts';
import type { Subject } from '../subject.ts';
import { beforeMove } from './before-move.ts';
import { databasesNotCopied, foldersToCopy } from './checks.ts';
import { copiedFolders } from './copied-folder.ts';
import { copiedFoldersKind } from './copied-folders-kind.ts';
import { copyChanges } from './copy-changes.ts';
import { copyElements, copyOpenings, copyPackages } from './copy-unit.ts';
import { handDeviceIds } from './hand-device-ids.ts';
import { filesParts, handOverElements } from './hand-over.ts';
import { conflictCopies, doubtfulFiles, formerBranches } from './kept-files.ts';
import { newKeys } from './new-keys.ts';
import { pathsHaveEffect } from './option-rules.ts';
import { status } from './status.ts';

/** A folder belongs to one service, because with two addresses it would have two writers. No folder may be inside another one. */
const syncedOnce: Rule = ({ services, isSound }, yaml) => {
  const before: { readonly folder: string; readonly service: string }[] = [];
  return services.flatMap(({ name, path }) => {
    const folders = valueAt(yaml.value, [...path, 'sync']);
    if (!Array.isArray(folders) || !isSound([...path, 'sync'])) return [];
    return folders.flatMap((written: unknown, index) => {
      const folder = typeof written === 'object' ? (written as { readonly folder?: unknown } | null)?.folder : written;
      if (typeof folder !== 'string' || !isSound([...path, 'sync', index])) return [];
      const other = before.find(
        (each) => `${each.folder}/`.startsWith(`${folder}/`) || `${folder}/`.startsWith(`${each.folder}/`),
      );
      before.push({ folder, service: name });
      if (other === undefined) return [];
      return [
        fault('config/synced-twice', {
          place: yaml.valuePlace([...path, 'sync', index]),
          message: `${folder} is replicated with ${other.folder} of ${other.service} already.`,
          remedy: 'Write it only once, at the service whose program writes into it.',
        }),
      ];
    });
  });
};

const inventory = (config: ClusterConfig): Inventory => {
  const folders = copiedFolders(config);
  return {
    ...emptyInventory,
    data: folders.map(({ path, except }) => ({
      what: 'the folders, with SQLite databases as snapshots',
      path,
      kind: 'copied',
      except,
    })),
    units: folders.length === 0 ? [] : assistants('relais-files*', 'relais-hand-over.service'),
    parts: filesParts(config),
  };
};

const pathsOf = (config: ClusterConfig): readonly string[] => copiedFolders(config).map(({ path }) => path);

/** The other nodes then delete the content of their sites. The kept node must not get these deletions, also not after a boot. */
const endCopies = `wanted=/etc/systemd/system/multi-user.target.wants
rm -f "$wanted"/relais-files@*.service && sync "$wanted" && systemctl stop 'relais-files@*.service'`;

const standalone: Standalone = {
  summary: 'plain folders at the same place',
  parts: (config) => pathsOf(config).map((folder) => `the copies of ${folder}`),
  stays: (config) => (pathsOf(config).length === 0 ? [] : [`${joinNames(pathsOf(config))}, as plain folders`]),
  onOthers: (config) => (pathsOf(config).length === 0 ? [] : [leaveCommand('copies', script(endCopies), 300_000)]),
};

export const uploads: Subject = {
  name: 'uploads',
  title: '[file replication](file-replication.md)',
  kinds: [copiedFoldersKind],
  runners: { 'device-ids': handDeviceIds },
  rules: [syncedOnce, pathsHaveEffect],
  kept: [doubtfulFiles, conflictCopies, formerBranches],
  packages: copyPackages,
  elements: (config, node, content) => [...copyElements(config, node, content), ...handOverElements(config, node)],
  openings: copyOpenings,
  checks: [foldersToCopy, databasesNotCopied],
  changes: (compared) => copyChanges(compared.desired, compared.actual).map((change) => withCause(change, compared)),
  inventory,
  beforeMove,
  newKeys,
  standalone,
  status,
};

/** Later differences come from the nodes: a new disk, a new key, a stopped process. */
const withCause = (change: Change, { appliedOn }: Compared): Change => {
  const applied = appliedOn(change.difference.node);
  return applied === undefined || 'copied-folders' in applied.elements
    ? change
    : { ...change, difference: { ...change.difference, cause: 'new-in-file' } };
};
