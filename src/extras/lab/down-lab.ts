/** Removes a lab: hosts with their disks, networks, rules and keys. */

import { rmdir } from 'node:fs/promises';
import { endBmcs } from './bmc.ts';
import { availableEngines, chooseEngine, needRoot, openEngine } from './choose-engine.ts';
import { closeArchives, removeDebCache } from './deb-cache.ts';
import { listLabsWithDisks, removeDisks } from './disks/own-disk.ts';
import { removePreparedImages } from './disks/prepared-image.ts';
import type { EngineHost, LabEngine } from './engine.ts';
import { codenames, type DebianRelease } from './lab.ts';
import { labsFolder, listLabNames, readLab, removeLabFolder } from './lab-folder.ts';
import { lockLab, lockNetworks } from './lab-lock.ts';
import { listInterfaces, tablePrefix } from './lab-names.ts';
import { restoreMachine } from './machine-settings.ts';
import { removeNetworks } from './networks.ts';
import { endProviders } from './provider-host.ts';
import { endRebootWatcher } from './reboot-watcher.ts';
import { endDelay } from './sites/routes.ts';
import { askTool, runTool } from './tool.ts';

/**
 * Removes everything of a complete or incomplete lab.
 * @returns whether there was anything to remove
 * @throws LabError
 */
export const downLab = async (name: string): Promise<boolean> => {
  const known = await readLab(name);
  const engine = known === undefined ? await chooseEngine(() => {}) : await openEngine(known.engine);
  return takeAway(engine, name);
};

/** Like `downLab`, with an open engine. */
const takeAway = async (engine: LabEngine, name: string): Promise<boolean> => {
  const lock = await lockLab(name, 60_000);
  try {
    const hosts = (await engine.listHosts()).filter((host) => host.lab === name);
    const interfaces = (await listInterfaces()).filter((one) => one.lab === name);
    const found = hosts.length > 0 || interfaces.length > 0 || (await labsWithFolders()).includes(name);
    await Promise.all(hosts.map(({ host }) => endRebootWatcher(name, host)));
    await endBmcs(name);
    await endProviders(name);
    await endDelay(name);
    await removeNetworks(name);
    await Promise.all(hosts.map((host) => removeHost(engine, host)));
    await removeDisks(name);
    // The engine's commands outlive a relais that was killed, so one of them may have made a host since.
    const late = (await engine.listHosts()).filter((host) => host.lab === name);
    await Promise.all(late.map((host) => removeHost(engine, host)));
    await removeLabFolder(name);
    await tidyUp();
    return found;
  } finally {
    await lock.release();
  }
};

const removeHost = async (engine: LabEngine, { container }: EngineHost): Promise<void> => {
  await engine.removeHost(container);
  for (const release of Object.keys(codenames) as DebianRelease[]) await closeArchives(release, container);
};

/** Restores the settings of this machine after the last lab. */
const tidyUp = async (): Promise<void> => {
  const lock = await lockNetworks();
  try {
    if ((await listLabNames()).length > 0) return;
    await restoreMachine();
    await rmdir(labsFolder()).catch(() => {});
  } finally {
    await lock.release();
  }
};

interface Cleaned {
  readonly labs: readonly string[];
  readonly images: readonly string[];
}

/** Removes all labs. Images and downloaded packages stay for the next lab, unless `images-too` is given. @throws LabError */
export const cleanLabs = async (keep: 'keep-images' | 'images-too'): Promise<Cleaned> => {
  needRoot();
  const engines = await availableEngines();
  const labs = await labsWithRemains(engines);
  for (const lab of labs) for (const engine of engines) await takeAway(engine, lab);
  await removeTables();
  if (keep === 'keep-images') return { labs, images: [] };
  await removePreparedImages();
  const images: string[] = [];
  for (const engine of engines) {
    for (const image of await engine.listImages()) {
      await engine.removeImage(image);
      images.push(image);
    }
  }
  await removeDebCache();
  return { labs, images };
};

/** Names of all labs that have left anything on this machine, with or without a lab.json. */
export const labsWithRemains = async (engines: readonly LabEngine[]): Promise<readonly string[]> => {
  const hosts = (await Promise.all(engines.map((engine) => engine.listHosts()))).flat();
  const made = [...hosts, ...(await listInterfaces())].map((one) => one.lab);
  return [...new Set([...made, ...(await labsWithFolders())])].sort();
};

const labsWithFolders = async (): Promise<readonly string[]> => [
  ...(await listLabNames()),
  ...(await listLabsWithDisks()),
];

/** Removes firewall tables of labs that have nothing else left. */
const removeTables = async (): Promise<void> => {
  if ((await askTool(['nft', '--version'])).exitCode !== 0) return;
  const listed = await runTool(['nft', 'list', 'tables']);
  for (const [, family, table] of listed.matchAll(/^table (\S+) (\S+)$/gm)) {
    if (table?.startsWith(tablePrefix)) await runTool(['nft', 'delete', 'table', family ?? '', table]);
  }
};
