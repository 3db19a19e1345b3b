/** Finds the passwords of fence devices, the secrets for providers and the recipients of notices: in the environment or a file, from the admin, or on the nodes. */
import { readFile } from 'node:fs/promises';
import { secret } from '../command/secret.ts';
import type { ClusterConfig, FenceDeviceConfig, PasswordConfig, ProviderConfig } from '../config/cluster-config.ts';
import { type Diagnostic, fault, isFault } from '../diagnostic/diagnostic.ts';
import type { Host } from '../hosts/host.ts';
import type { Observed } from '../plan/observed.ts';
import { passwordFile } from '../subjects/fencing/devices-in-file.ts';
import { notifyTargets } from '../subjects/notify/program.ts';
import { secretsFile } from '../subjects/provider/provider-elements.ts';
import { providerKind } from '../subjects/provider-kinds.ts';
import type { ActionContext, ActionEnvironment } from './action-context.ts';
import { completeOffsite, howToTell, whyUnknown, withOffsiteSecrets } from './offsite-password.ts';

/** Fills in the secrets that can be read now. The others stay references. */
export const withPasswords = async (
  config: ClusterConfig,
  { env }: Pick<ActionEnvironment, 'env'>,
): Promise<ClusterConfig> => {
  const devices = await Promise.all(
    config.fencing.devices.map(async (device) => ({ ...device, password: await readPassword(device.password, env) })),
  );
  const notify = await Promise.all(
    config.notify.map(async (one) => ({ ...one, target: (await readPassword(one.target, env)) ?? one.target })),
  );
  const providers = await Promise.all(
    (config.providers ?? []).map(async (provider) => ({ ...provider, secrets: await readSecrets(provider, env) })),
  );
  const backups = config.backups && (await withOffsiteSecrets(config.backups, (each) => readPassword(each, env)));
  return {
    ...{ ...config, ...(backups && { backups }), notify, fencing: { ...config.fencing, devices } },
    ...(config.providers !== undefined && { providers }),
  };
};

const readSecrets = async (
  { secrets }: ProviderConfig,
  env: ActionEnvironment['env'],
): Promise<ProviderConfig['secrets']> => {
  const read = Object.entries(secrets).map(
    async ([key, secret]) => [key, (await readPassword(secret, env)) ?? secret] as const,
  );
  return Object.fromEntries(await Promise.all(read));
};

const readPassword = async (
  password: PasswordConfig | undefined,
  env: ActionEnvironment['env'],
): Promise<PasswordConfig | undefined> => {
  if (password === undefined || password.kind === 'secret') return password;
  const text = password.kind === 'env' ? env[password.name] : await readFile(password.path, 'utf8').catch(() => '');
  const value = text?.replace(/\r?\n$/, '') ?? '';
  return value === '' ? password : secret(value);
};

/** Earlier versions stored the name of the cluster there, and then a line `KIND<TAB>TARGET` for each recipient. */
const formerTargets = '/etc/relais/notify';

/** Takes recipients that are unknown here from a node that has them only in the former file. */
export const withFormerTargets = async (
  config: ClusterConfig,
  observed: Observed,
  hosts: ReadonlyMap<string, Host>,
): Promise<ClusterConfig> => {
  if (config.notify.every(({ target }) => target.kind === 'secret') || !lacksTargets(config, observed)) return config;
  for (const host of hosts.values()) {
    const lines = [
      ...Buffer.from((await host.read(formerTargets)) ?? [])
        .toString()
        .matchAll(/^(\w+)\t(.+)$/gm),
    ];
    if (lines.map(([, kind]) => kind).join() !== config.notify.map(({ kind }) => kind).join()) continue;
    const notify = config.notify.map((one, at) =>
      one.target.kind === 'secret' ? one : { ...one, target: secret(lines[at]?.[2] ?? '') },
    );
    return { ...config, notify };
  }
  return config;
};

const lacksTargets = ({ nodes }: ClusterConfig, observed: Observed): boolean =>
  nodes.some(({ name }) => observed.get(name)?.elements.has(`file ${notifyTargets}`) === false);

/** Asks for passwords that a node lacks. Returns a fault for each one that is still unknown. */
export const completePasswords = async (
  config: ClusterConfig,
  observed: Observed,
  { askSecret, notice }: Pick<ActionContext, 'askSecret'> & Partial<Pick<ActionContext, 'notice'>>,
): Promise<{ readonly config: ClusterConfig; readonly diagnostics: readonly Diagnostic[] }> => {
  const told = new Map<string, PasswordConfig>();
  const diagnostics: Diagnostic[] = [];
  const devices: FenceDeviceConfig[] = [];
  for (const device of config.fencing.devices) {
    const { password } = device;
    if (password === undefined || password.kind === 'secret' || !lacksIt(device, config, observed)) {
      devices.push(device);
      continue;
    }
    const source = password.kind === 'env' ? password.name : password.path;
    const known = told.get(source) ?? (await asked(device, password, askSecret));
    if (known === undefined) diagnostics.push(unknownPassword(device, password));
    else told.set(source, known);
    devices.push({ ...device, password: known ?? password });
  }
  if (lacksTargets(config, observed)) {
    diagnostics.push(
      ...config.notify.flatMap(({ target }) => (target.kind === 'secret' ? [] : [unknownTarget(target)])),
    );
  }
  diagnostics.push(...(config.providers ?? []).flatMap((provider) => unknownSecrets(provider, config, observed)));
  const completed = { ...config, fencing: { ...config.fencing, devices } };
  if (config.backups === undefined || diagnostics.length > 0) return { config: completed, diagnostics };
  const { backups, diagnostics: ofBackups } = await completeOffsite(config, config.backups, observed);
  notice?.(ofBackups.filter((each) => !isFault(each)));
  return { config: { ...completed, backups }, diagnostics: ofBackups.filter(isFault) };
};

/** Secrets that are unknown here and that a node lacks. */
const unknownSecrets = (
  provider: ProviderConfig,
  { nodes }: ClusterConfig,
  observed: Observed,
): readonly Diagnostic[] => {
  const isLacking = nodes.some(
    ({ name }) => observed.get(name)?.elements.has(`file ${secretsFile(provider)}`) === false,
  );
  if (!isLacking) return [];
  return Object.entries(provider.secrets).flatMap(([key, value]) =>
    value.kind === 'secret'
      ? []
      : [
          fault('provider/no-secret', {
            place: value.place,
            message: `The ${key} for ${providerKind(provider.kind).title} is unknown: ${whyUnknown(value)}.`,
            remedy: howToTell(value),
          }),
        ],
  );
};

const lacksIt = (device: FenceDeviceConfig, { nodes }: ClusterConfig, observed: Observed): boolean =>
  nodes.some(({ name }) => {
    const seen = observed.get(name);
    const isAsked = device.nodes.some((target) => target !== name);
    return isAsked && seen !== undefined && !seen.elements.has(`file ${passwordFile(device)}`);
  });

/** Asks only for missing variables. A missing file is a mistake. */
const asked = async (
  { nodes }: FenceDeviceConfig,
  password: PasswordConfig,
  askSecret: ActionContext['askSecret'],
): Promise<PasswordConfig | undefined> => {
  if (password.kind !== 'env') return undefined;
  const text = await askSecret?.(`Password of the fence device for ${nodes.join(', ')} (${password.name})`);
  return text === undefined || text === '' ? undefined : secret(text);
};

type UnknownSecret = Exclude<PasswordConfig, { kind: 'secret' }>;

const unknownPassword = ({ nodes }: FenceDeviceConfig, password: UnknownSecret): Diagnostic =>
  fault('fencing/no-password', {
    place: password.place,
    message: `The password of the fence device for ${nodes.join(', ')} is unknown: ${whyUnknown(password)}.`,
    remedy: howToTell(password),
  });

const unknownTarget = (target: UnknownSecret): Diagnostic =>
  fault('notify/no-target', {
    place: target.place,
    message: `The recipient of alerts is unknown: ${whyUnknown(target)}.`,
    remedy: howToTell(target),
  });
