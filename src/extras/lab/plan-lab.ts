/** Plans a lab from a file or a number of nodes. */
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import type { ActionEnvironment } from '../../actions/action-context.ts';
import { aFolder, decodeText } from '../../actions/read-source.ts';
import { withStacks } from '../../actions/read-stacks.ts';
import { fileWord } from '../../command/quote.ts';
import { mirroredFoldersOf } from '../../config/mirrored-folders.ts';
import { readConfig } from '../../config/read-config.ts';
import { type Outline, readOutline } from '../../config/read-outline.ts';
import { type Diagnostic, note } from '../../diagnostic/diagnostic.ts';
import { rememberSource } from '../../diagnostic/source-texts.ts';
import { findLabOfFile } from './find-lab.ts';
import { furnishedTag } from './image-recipe.ts';
import {
  type BmcPlan,
  type DebianRelease,
  defaultRelease,
  type EngineKind,
  isDebianRelease,
  LabError,
  type LabPlan,
} from './lab.ts';
import { readLab } from './lab-folder.ts';
import { isLabName } from './lab-names.ts';
import { planFromOutline } from './lay-out.ts';
import { planVms, type VmOptions } from './vm/choose-vms.ts';

export interface LabOptions extends VmOptions {
  readonly name?: string;
  readonly debian?: string;
  /** Number of plain nodes, instead of those in a file. */
  readonly nodes?: string;
  readonly engine?: EngineKind;
  /** Debian packages for the image, with commas. */
  readonly packages?: string;
}

interface PlannedLab {
  /** Absent when the file has a fault. */
  readonly plan?: LabPlan;
  readonly diagnostics: readonly Diagnostic[];
}

/** @param file default: relais.yaml in the folder, if it exists. @throws LabError */
export const planLab = async (
  file: string | undefined,
  wishes: LabOptions,
  context: ActionEnvironment,
): Promise<PlannedLab> => {
  const { plan, diagnostics } = await planHosts(file, wishes, context);
  if (plan === undefined) return { diagnostics };
  const hosts = planVms(plan.hosts, wishes);
  if (wishes.packages === undefined) return { plan: { ...plan, hosts }, diagnostics };
  return { plan: { ...plan, hosts, packages: await readPackages(wishes.packages, plan.name) }, diagnostics };
};

const readPackages = async (text: string, lab: string): Promise<readonly string[]> => {
  const packages = text.split(',').map((name) => name.trim());
  // Debian Policy, 5.6.1.
  const wrong = packages.find((name) => !/^[a-z0-9][a-z0-9+.-]+$/.test(name));
  if (wrong !== undefined)
    throw new LabError('lab/bad-package', {
      message: `'${wrong}' is not the name of a Debian package.`,
      remedy: 'Separate the names by commas: --packages pacemaker,apache2',
    });
  const known = await readLab(lab);
  if (known === undefined || known.image.endsWith(furnishedTag('', packages))) return packages;
  throw new LabError('lab/other-lab', {
    message: `There is already a lab ${lab}, but with other packages.`,
    remedy: `Leave out --packages, or remove it first: relais lab down --name ${lab}`,
  });
};

const planHosts = async (
  file: string | undefined,
  { name, debian: release, nodes, engine }: LabOptions,
  context: ActionEnvironment,
): Promise<PlannedLab> => {
  if (release !== undefined && !isDebianRelease(release)) {
    throw new LabError('lab/no-such-release', {
      message: `A lab can run Debian 13 or 12, not '${release}'.`,
      remedy: `Omit --debian for the default (${defaultRelease}), or use --debian 12.`,
    });
  }
  // An existing lab keeps its release unless another one is requested.
  const debianOf = async (lab: string): Promise<DebianRelease> =>
    release ?? (await readLab(lab))?.debian ?? defaultRelease;
  const given = path.resolve(context.cwd, file ?? 'relais.yaml');
  if (file === undefined && (nodes !== undefined || !existsSync(given))) {
    const lab = name ?? 'lab';
    const plan = { name: lab, debian: await debianOf(lab), hosts: bareNodes(nodes ?? '2'), engine };
    return { plan, diagnostics: existsSync(given) ? [fileLeftAside(nodes ?? '', lab)] : [] };
  }
  if (nodes !== undefined) {
    throw new LabError('lab/file-and-nodes', {
      message: `--nodes ${nodes} can't be combined with ${file}: the file already defines the nodes.`,
      remedy: `Use only one of them: relais lab up${fileWord(file ?? '')}, or relais lab up --nodes ${nodes}.`,
    });
  }
  const bytes = await readFile(given).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'EISDIR') throw new LabError('lab/no-file', aFolder(file ?? given, context.cwd));
    throw new LabError('lab/no-file', {
      message: `${file ?? given} can't be read (${error.code}).`,
      remedy: 'Create a file with relais init, or name another one. To start without a file: relais lab up --nodes 2.',
    });
  });
  const text = decodeText(bytes, file ?? 'relais.yaml');
  if (typeof text !== 'string') return { diagnostics: [text] };
  rememberSource(file ?? 'relais.yaml', text);
  const { outline, diagnostics } = readOutline(text, file ?? 'relais.yaml');
  if (outline === undefined) return { diagnostics };
  const meant = name ?? (await labNameOf(outline.cluster, given));
  const plan = planFromOutline(outline, { name: meant, debian: await debianOf(meant), file: given });
  const bmcs = outline.bmcs && (await bmcsOf(outline, given, context));
  const volumes = hasVolumes(text, given, outline) || undefined;
  return { plan: { ...plan, bmcs, engine, volumes }, diagnostics };
};

/** Only the compose files show that. Missing addresses do not matter here, so they get some for documentation (RFC 5737). */
const hasVolumes = (text: string, file: string, { nodes, services }: Outline): boolean => {
  const { config, faulty = config } = readConfig(text, file, {
    nodes: new Map(nodes.map(({ name }, at) => [name, `192.0.2.${at + 1}`])),
    arbiter: '192.0.2.99',
    services: new Map(services.map(({ name }, at) => [name, `192.0.2.${at + 100}/24`])),
  });
  return faulty !== undefined && mirroredFoldersOf(withStacks(faulty, path.dirname(file))).length > 0;
};

/** Finds an existing lab of this file, even under another name. */
const labNameOf = async (cluster: string, file: string): Promise<string> =>
  isLabName(cluster) && (await readLab(cluster)) !== undefined
    ? cluster
    : ((await findLabOfFile(file))?.name ?? cluster);

/** Gives the BMCs of the lab the passwords that an apply will use. */
const bmcsOf = async ({ bmcs = [] }: Outline, file: string, { env }: ActionEnvironment): Promise<readonly BmcPlan[]> =>
  await Promise.all(
    bmcs.map(async ({ node: host, password: source, ...bmc }) => {
      if (typeof source === 'string') return { host, ...bmc, password: source };
      const from = 'env' in source ? source.env : path.resolve(path.dirname(file), source.file);
      const text = 'env' in source ? env[source.env] : await readFile(from, 'utf8').catch(() => '');
      const password = text?.trimEnd() ?? '';
      if (password !== '') return { host, ...bmc, password };
      throw new LabError('lab/no-bmc-password', {
        message: `The file takes the password for the BMC of ${host} from ${from}, but there is none.`,
        remedy: 'env' in source ? `Choose one: export ${from}=secret` : 'Write any password into this file.',
      });
    }),
  );

const fileLeftAside = (nodes: string, lab: string): Diagnostic =>
  note('lab/file-left-aside', {
    message: `relais.yaml in this folder is not used: --nodes ${nodes} creates plain nodes in a separate lab (${lab}). For the hosts of the file: relais lab up.`,
    remedy: 'Omit --nodes to create the hosts of the file.',
  });

const bareNodes = (count: string): LabPlan['hosts'] => {
  const number = /^\d{1,2}$/.test(count) ? Number(count) : 0;
  if (number >= 1 && number <= 32) return Array.from({ length: number }, (_, index) => ({ name: `node${index + 1}` }));
  throw new LabError('lab/bad-count', {
    message: `A lab can't have '${count}' nodes.`,
    remedy: 'Use a number from 1 to 32: --nodes 3.',
  });
};
