/** Starts the host of a lab that answers as the providers of the file do, and sets how each of them behaves. */
import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { setTimeout as pass } from 'node:timers/promises';
import { parseSubnet, printSubnet, type Subnet } from '../../net/ip.ts';
import { type BackgroundProgram, endProgram, isRunning, startProgram } from './background-program.ts';
import { openEngine } from './choose-engine.ts';
import { refuseTaken, takenSubnets } from './choose-subnets.ts';
import { type Lab, LabError } from './lab.ts';
import { labFolder } from './lab-folder.ts';
import { type ProviderKind, type ProviderMode, providerHostVerb, providerModes } from './providers/provider-api.ts';
import { apiNames, providerApis } from './providers/provider-list.ts';
import { pathOf } from './providers/provider-server.ts';
import { relaisCommand } from './relais-command.ts';
import { movingAddresses, networkOfProvider } from './route-address.ts';
import { askTool } from './tool.ts';

/** This machine's port in the lab's network. BMCs have those after it, by UDP. */
export const providerPort = 6230;

const startMs = 30_000;

/** Where the hosts of a lab reach the API instead of its real address. Nothing is there if the lab can't answer for this provider. */
export const providerUrl = ({ networks }: Pick<Lab, 'networks'>, kind: string): string => {
  const api = Object.values(providerApis).find((one) => one.kind === kind) ?? { kind, basePath: '' };
  return `http://${networks[0]?.gateway}:${providerPort}${pathOf(api)}`;
};

/** Starts the host again, so that it knows the lab's nodes and addresses. Modes and holders stay. @throws LabError lab/no-provider-host */
export const ensureProviders = async (lab: Lab): Promise<void> => {
  await endProviders(lab.name);
  if (lab.providers === undefined) return;
  await prepareHosts(lab);
  await mkdir(providerFolder(lab.name), { recursive: true, mode: 0o700 });
  await startProgram(
    programOf(lab.name),
    [...relaisCommand, 'lab', providerHostVerb, '--name', lab.name],
    'output.log',
  );
  const until = performance.now() + startMs;
  while (performance.now() < until) {
    if (await answers(lab)) return;
    if (!(await isRunning(programOf(lab.name)))) break;
    await pass(100);
  }
  const log = path.join(providerFolder(lab.name), 'output.log');
  throw new LabError('lab/no-provider-host', {
    message: `The lab can't answer for ${lab.providers.map(({ kind }) => kind).join(', ')}: its host did not start.`,
    remedy: 'See its output below, then type: relais lab up',
    detail: await readFile(log, 'utf8').catch(() => ''),
  });
};

const answers = async (lab: Lab): Promise<boolean> => {
  const url = `http://${lab.networks[0]?.gateway}:${providerPort}/`;
  return fetch(url, { signal: AbortSignal.timeout(1000) }).then(
    () => true,
    () => false,
  );
};

/** Stops the host, even without lab.json. */
export const endProviders = async (lab: string): Promise<void> => {
  if (existsSync(providerFolder(lab))) await endProgram(programOf(lab));
};

export const providerFolder = (lab: string): string => path.join(labFolder(lab), 'providers');

const programOf = (lab: string): BackgroundProgram => ({
  folder: providerFolder(lab),
  isIt: (words) => words.includes(`\0${providerHostVerb}\0`),
});

const modeFile = (lab: string, kind: ProviderKind): string => path.join(providerFolder(lab), `${kind}.mode`);

export const providerMode = async (lab: string, kind: ProviderKind): Promise<ProviderMode> => {
  const text = await readFile(modeFile(lab, kind), 'utf8').catch(() => 'ok');
  return providerModes.find((mode) => mode === text.trim()) ?? 'ok';
};

/** Has an effect from the next request on. @throws LabError lab/no-provider */
export const setProviderMode = async (lab: Lab, kind: ProviderKind, mode: ProviderMode): Promise<void> => {
  if (!(lab.providers ?? []).some((one) => one.kind === kind)) throw noProvider(lab, kind);
  await writeFile(modeFile(lab.name, kind), `${mode}\n`, { mode: 0o600 });
};

export const noProvider = (lab: Lab, kind?: ProviderKind): LabError =>
  new LabError('lab/no-provider', {
    message: `The lab ${lab.name} has no provider${kind === undefined ? '' : ` ${kind}`}.`,
    remedy: `Add it to the file under providers:, then type: relais lab up${lab.file === undefined ? '' : ` ${lab.file}`}`,
  });

/** Server names by address, as the provider has assigned them. */
export const readHolders = async (lab: string): Promise<ReadonlyMap<string, string>> => {
  const text = await readFile(holdersFile(lab), 'utf8').catch(() => '{}');
  return new Map(Object.entries(JSON.parse(text) as Readonly<Record<string, string>>));
};

export const holdersFile = (lab: string): string => path.join(providerFolder(lab), 'holders.json');

/** @throws LabError lab/subnet-taken, if this machine itself needs an address that the lab would route */
export const refuseMovingAddresses = async (lab: Lab): Promise<void> => {
  const { networks } = lab;
  const addresses = movingAddresses(lab);
  if (addresses.length === 0) return;
  const taken = await takenSubnets();
  for (const ip of addresses) {
    const { stdout } = await askTool(['ip', '-o', 'route', 'show', `${ip}/32`]);
    const isOurs = networks.some(({ bridge }) => stdout.split(/\s+/).includes(bridge));
    const others = taken.filter(({ subnet }) => !networks.some((one) => one.subnet === printSubnet(subnet)));
    if (!isOurs) refuseTaken(parseSubnet(`${ip}/32`) as Subnet, others);
  }
};

/**
 * Gives the nodes the hardware vendor of their provider, as hostnamed(8) reads it: containers have no DMI. Hosts of labs from an
 * earlier relais also get the names of the real APIs.
 */
const prepareHosts = async (lab: Lab): Promise<void> => {
  const engine = await openEngine(lab.engine);
  const [vendor = ''] = (lab.providers ?? []).flatMap(({ kind }) => providerApis[kind].vendor ?? []);
  const text = [
    'grep -q "$2" /etc/hosts || printf "%s\\t%s\\n" "$1" "$3" >>/etc/hosts',
    '[ -z "$4" ] || printf "HARDWARE_VENDOR=%s\\n" "$4" >/etc/machine-info',
  ].join('\n');
  const names = [apiNames[0] ?? '', apiNames.join(' ')];
  const words = ['sh', '-ec', text, 'relais', lab.networks[0]?.gateway ?? '', ...names, vendor];
  await Promise.all(lab.hosts.map(({ container }) => engine.exec(container, words)));
  for (const host of [...lab.hosts, lab.client]) {
    const stdin = networkOfProvider(lab, host).join('\n');
    if (stdin !== '') await engine.exec(host.container, ['ip', '-batch', '-'], { stdin });
  }
};
