/** The relais.yaml of a restore: that of the backup made to fit, or that of an earlier run with the admin's edits. */
import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import type { ActionEnvironment } from '../../actions/action-context.ts';
import { type ClusterConfig, addressesOf as servedAt } from '../../config/cluster-config.ts';
import { readConfig } from '../../config/read-config.ts';
import type { Found } from '../../contracts/restore.ts';
import { type Diagnostic, fault, isFault } from '../../diagnostic/diagnostic.ts';
import { rememberSource } from '../../diagnostic/source-texts.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { sameIp } from '../../net/ip.ts';
import { beginFolder, fileIn, findMissingFiles, stateOfFolder } from './admin-folder.ts';
import { type NewFile, newFile } from './new-file.ts';
import { addressesOf, type NewMachine } from './new-machines.ts';
import { needsAddresses, needsArbiter, whyNotApart } from './rehearsal.ts';
import type { Access } from './restore-program.ts';
import { mirroredIn } from './volumes.ts';

export interface FileOptions {
  readonly access: Access;
  /** See new-file.ts. */
  readonly addresses: ReadonlyMap<string, readonly string[]>;
  readonly arbiter?: string | undefined;
  /** Default: the name of the cluster. */
  readonly folder?: string | undefined;
  /** See rehearsal.ts. */
  readonly rehearse?: boolean | undefined;
}

export interface Filed {
  /** The admin's folder, absolute, and its relais.yaml as commands name it. */
  readonly folder: string;
  readonly file: string;
  readonly rewritten: NewFile;
  /** That of an earlier run, if its file is there. */
  readonly config: ClusterConfig;
  /** The folder's mark has it while the restore is under way. */
  readonly mark: string;
}

export const makeFile = async (
  machines: readonly NewMachine[],
  { file: oldText, about: { settings }, files: { site }, ownFiles }: Found,
  options: FileOptions,
  context: ActionEnvironment,
): Promise<Filed | readonly Diagnostic[]> => {
  const refuse = (code: string, message: string, remedy: string) => [fault(`restore/${code}`, { message, remedy })];
  const suffix = options.rehearse ? '-rehearsal' : '';
  const [named, mark] = [options.folder ?? `${settings.cluster}${suffix}`, `${site}${suffix}`];
  const [folder, file] = [path.resolve(context.cwd, named), fileIn(named)];
  const state = stateOfFolder(folder, mark);
  if (state === 'taken')
    return refuse(
      'folder-taken',
      `relais restore writes relais.yaml and the sites into a new folder, and ${folder} is there already.`,
      `Name another one: --folder ${settings.cluster}-restored`,
    );
  if (oldText === null) return refuse('no-file', 'The backup has no relais.yaml.', 'Name another moment: --to TIME');
  const findHere = (name: string): string | undefined => {
    const whole = name.startsWith('~/') ? name : path.resolve(context.cwd, name);
    return existsSync(whole.replace(/^~/, homedir())) ? whole : undefined;
  };
  const rewritten = newFile(oldText, {
    ...options,
    machines,
    sender: settings.node,
    sharedByDefault: settings.hasSiteDefaults !== true,
    store: options.access.store,
    findHere,
  });
  const { services } = rewritten;
  if ([...options.addresses.keys()].some((name) => (name === '' ? services.length !== 1 : !services.includes(name))))
    return refuse(
      'which-service',
      `--address has to name one of the services: ${visible(services.join(', '))}.`,
      'Write: --address SERVICE=ADDRESS/PREFIX',
    );
  const isKept = state === 'begun' && existsSync(fileIn(folder));
  const text = isKept ? readFileSync(fileIn(folder), 'utf8') : rewritten.text;
  rememberSource(file, text);
  const { config, diagnostics } = readConfig(text, file, undefined, context.cwd);
  const tooNear = options.rehearse ? whyNoRehearsal(config, diagnostics, rewritten, options) : [];
  if (tooNear.length > 0) return tooNear;
  const [volume] = mirroredIn(settings);
  if (options.rehearse && volume !== undefined && config !== undefined && config.arbiter === undefined)
    return [needsArbiter(`The volume ${visible(volume)}`)];
  if (config === undefined) {
    await beginFolder(folder, mark, text);
    const remedy = 'Edit that file as the errors above say, and run the same command again.';
    return [...diagnostics.filter(isFault), ...refuse('file', `${file} does not fit the new machines yet.`, remedy)];
  }
  const differs = whereDiffers(config, machines, options);
  if (differs !== undefined)
    return refuse(
      'other-file',
      `${file} is from an earlier run, and does not have ${differs}.`,
      'Write that into the file, or delete the file. Then run the same command again.',
    );
  const missing = await findMissingFiles(folder, config, ownFiles);
  if (missing.length > 0) {
    await beginFolder(folder, mark, text);
    return missing;
  }
  return { folder, file, mark, rewritten, config: (await context.labs?.addLogins(config)) ?? config };
};

/** Before the folder is begun, so that the next run can write its file with other addresses. */
const whyNoRehearsal = (
  config: ClusterConfig | undefined,
  diagnostics: readonly Diagnostic[],
  rewritten: NewFile,
  { addresses }: FileOptions,
): readonly Diagnostic[] => [
  ...(diagnostics.some(({ code }) => code === 'config/database-without-arbiter') ? [needsArbiter()] : []),
  ...(config === undefined ? needsAddresses(rewritten.services, addresses) : whyNotApart(config, rewritten)),
];

const whereDiffers = (
  config: ClusterConfig,
  machines: readonly NewMachine[],
  options: FileOptions,
): string | undefined => {
  const served = config.services.flatMap(servedAt).map(({ ip }) => ip);
  const isNode = (machine: NewMachine): boolean =>
    config.nodes.some(
      (node) =>
        node.name === machine.name && addressesOf(machine).some(({ ip }) => sameIp(ip, node.private ?? node.address)),
    );
  return [
    ...machines.filter((machine) => !isNode(machine)).map(({ name }) => `the node ${name} with one of its addresses`),
    ...[...options.addresses.values()]
      .flat()
      .filter((wished) => !served.some((ip) => sameIp(ip, wished.replace(/\/.*/, ''))))
      .map((wished) => `the address ${wished}`),
    ...(options.arbiter === undefined || sameIp(options.arbiter, config.arbiter?.address ?? '')
      ? []
      : [`the arbiter ${options.arbiter}`]),
  ][0];
};
