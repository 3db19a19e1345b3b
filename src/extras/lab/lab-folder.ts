/** Stores each lab in its own folder, with lab.json, the ssh key and known_hosts. */

import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { stateFolder } from '../../actions/user-folders.ts';
import type { Lab, LabHost } from './lab.ts';
import { checkedHostName, checkedLabName, isLabName } from './lab-names.ts';
import { runTool } from './tool.ts';

const format = 'relais.lab/1';

export const labsFolder = (): string => stateFolder('labs', process.env);

/** The folder is deleted with its lab, so the name is checked first. @throws LabError lab/bad-name */
export const labFolder = (name: string): string => join(labsFolder(), checkedLabName(name));

export const writeLab = async (lab: Lab): Promise<void> => {
  const folder = labFolder(lab.name);
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const path = join(folder, 'lab.json');
  await writeFile(`${path}.new`, `${JSON.stringify({ format, ...lab }, undefined, 2)}\n`, { mode: 0o600 });
  await rename(`${path}.new`, path);
};

/** @returns undefined if there is none, or if another version of relais wrote it */
export const readLab = async (name: string): Promise<Lab | undefined> => {
  const text = await readFile(join(labFolder(name), 'lab.json'), 'utf8').catch(() => undefined);
  if (text === undefined) return undefined;
  const { format: written, ...lab } = JSON.parse(text) as Lab & { readonly format: string };
  return written === format ? lab : undefined;
};

/** Includes incomplete labs, which may have no lab.json. */
export const listLabNames = async (): Promise<readonly string[]> => {
  const entries = await readdir(labsFolder(), { withFileTypes: true }).catch(() => []);
  return entries
    .filter((entry) => entry.isDirectory() && isLabName(entry.name))
    .map((entry) => entry.name)
    .sort();
};

export const listLabs = async (): Promise<readonly Lab[]> => {
  const labs = await Promise.all((await listLabNames()).map((name) => readLab(name)));
  return labs.filter((lab) => lab !== undefined);
};

/** @throws LabError lab/bad-name */
export const removeLabFolder = async (name: string): Promise<void> =>
  rm(labFolder(name), { recursive: true, force: true });

const hostKeyTypes = ['ed25519', 'ecdsa'] as const;

/** The key for logins. Each host also has its own host keys. */
export const clientKeyPath = (lab: string): string => join(labFolder(lab), 'id_ed25519');

export const knownHostsPath = (lab: string): string => join(labFolder(lab), 'known_hosts');

/** Creates missing keys, and known_hosts for all hosts. */
export const ensureKeys = async (lab: string, hosts: readonly LabHost[]): Promise<void> => {
  await mkdir(labFolder(lab), { recursive: true, mode: 0o700 });
  await ensureKey(clientKeyPath(lab), 'ed25519', `relais lab ${lab}`);
  await Promise.all(
    hosts.map(async (host) => {
      await mkdir(hostKeyFolder(lab, host.name), { recursive: true, mode: 0o700 });
      for (const type of hostKeyTypes) await ensureKey(hostKeyPath(lab, host.name, type), type, `root@${host.name}`);
    }),
  );
  const lines = await Promise.all(hosts.flatMap((host) => hostKeyTypes.map((type) => knownHost(lab, host, type))));
  await writeFile(knownHostsPath(lab), lines.join(''), { mode: 0o600 });
};

/** Names and texts of the host's private and public key files. */
export const hostKeyFiles = async (
  lab: string,
  host: string,
): Promise<readonly { readonly name: string; readonly text: string }[]> =>
  Promise.all(
    hostKeyTypes
      .flatMap((type) => [`ssh_host_${type}_key`, `ssh_host_${type}_key.pub`])
      .map(async (name) => ({ name, text: await readFile(join(hostKeyFolder(lab, host), name), 'utf8') })),
  );

const hostKeyFolder = (lab: string, host: string): string => join(labFolder(lab), 'hosts', checkedHostName(host));

const hostKeyPath = (lab: string, host: string, type: string): string =>
  join(hostKeyFolder(lab, host), `ssh_host_${type}_key`);

const knownHost = async (lab: string, host: LabHost, type: string): Promise<string> => {
  const [algorithm, key] = (await readFile(`${hostKeyPath(lab, host.name, type)}.pub`, 'utf8')).split(' ');
  const addresses = host.links.flatMap((link) => link.addresses.map((one) => one.split('/')[0] ?? one));
  const names = [...new Set([host.name, host.address, ...addresses])];
  return `${names.join(',')} ${algorithm} ${key}\n`;
};

/** Creates a key unless both files exist: an interrupted ssh-keygen leaves only the private one. */
const ensureKey = async (path: string, type: string, comment: string): Promise<void> => {
  if (existsSync(path) && existsSync(`${path}.pub`)) return;
  await rm(path, { force: true });
  await runTool(['ssh-keygen', '-q', '-t', type, '-N', '', '-C', comment, '-f', path]);
};
