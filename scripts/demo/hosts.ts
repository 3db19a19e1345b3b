/** The demo's lab: the hosts of the example and two more, with Debian's packages in their image. */
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { readConfig } from '../../src/config/read-config.ts';
import { readOutline } from '../../src/config/read-outline.ts';
import { openEngine } from '../../src/extras/lab/choose-engine.ts';
import { downLab } from '../../src/extras/lab/down-lab.ts';
import { defaultRelease, type Lab, LabError } from '../../src/extras/lab/lab.ts';
import { readLab } from '../../src/extras/lab/lab-folder.ts';
import { planFromOutline } from '../../src/extras/lab/lay-out.ts';
import { giveSecondKernels, raiseLab } from '../../src/extras/lab/raise-lab.ts';
import { secondKernelPackages } from '../../src/extras/lab/second-kernel/second-kernel.ts';
import { arbiterState } from '../../src/plan/arbiter-state.ts';
import { desiredState } from '../../src/plan/desired.ts';
import type { Report } from '../../src/progress/progress.ts';
import { DemoFailure, root } from './narrate.ts';
import { tutorialHosts, tutorialPackages } from './tutorial.ts';

export const example = path.join('examples', 'shop');
const exampleFile = path.join(example, 'relais.yaml');

export interface DemoHosts {
  readonly lab: Lab;
  /** The example's file, or a copy with other addresses. */
  readonly file: string;
  readonly relaisIp: string;
  readonly tutorialIp: string;
}

export interface DemoPlace {
  /** Of the lab. */
  readonly name: string;
  /** For a copy of the example, if its network is in use. */
  readonly copy: string;
}

/** Finds a lab of this name that no demo of this folder has created, and that the demo must not remove. */
export const findOtherLab = async ({ name, copy }: DemoPlace): Promise<Lab | undefined> => {
  const lab = await readLab(name);
  const own = [path.join(root, exampleFile), path.join(copy, 'relais.yaml')];
  return own.includes(lab?.file ?? '') ? undefined : lab;
};

/** Replaces the lab of an earlier demo. @throws LabError */
export const createHosts = async (place: DemoPlace, report: Report, signal: AbortSignal): Promise<DemoHosts> => {
  if ((await readLab(place.name)) !== undefined) await downLab(place.name);
  try {
    return await createFrom(exampleFile, place.name, report, signal);
  } catch (error) {
    if (!(error instanceof LabError) || error.diagnostic.code !== 'lab/subnet-taken') throw error;
    return await createFrom(copyWithOtherAddresses(place.copy), place.name, report, signal);
  }
};

const createFrom = async (file: string, name: string, report: Report, signal: AbortSignal): Promise<DemoHosts> => {
  const text = readFileSync(path.resolve(root, file), 'utf8');
  const [{ outline }, { config }] = [readOutline(text, file), readConfig(text, file)];
  const relaisIp = config?.services[0]?.address.ip;
  if (outline === undefined || config === undefined || relaisIp === undefined)
    throw new DemoFailure(`${file} has mistakes. To see them: bin/relais check --offline ${file}`);
  const at = (last: number): string => relaisIp.replace(/\d+$/, String(last));
  const plan = planFromOutline(outline, { name, debian: defaultRelease, file: path.resolve(root, file) });
  const elements = [...desiredState(config).nodes.values(), ...arbiterState(config).nodes.values()].flatMap((each) => [
    ...each.values(),
  ]);
  const ofRelais = elements.flatMap((each) => (each.kind === 'packages' ? each.names : []));
  const packages = [...new Set([...ofRelais, ...secondKernelPackages, ...tutorialPackages])].toSorted();
  const hosts = [...plan.hosts, ...tutorialHosts.map((host, index) => ({ name: host, addresses: [at(33 + index)] }))];
  const lab = await raiseLab({ ...plan, hosts, packages }, report, signal);
  // With `volumes` in the plan, the other three would boot one, too.
  const nodes = lab.hosts.filter((host) => config.nodes.some((node) => node.name === host.name));
  await giveSecondKernels(await openEngine(lab.engine), nodes, report, signal);
  return { lab, file, relaisIp, tutorialIp: at(39) };
};

/** Moves the example to a private network that is seldom used. @returns the file */
const copyWithOtherAddresses = (to: string): string => {
  rmSync(to, { recursive: true, force: true });
  cpSync(path.join(root, example), to, { recursive: true });
  const file = path.join(to, 'relais.yaml');
  writeFileSync(file, readFileSync(file, 'utf8').replaceAll('192.168.', '10.231.'));
  return file;
};
