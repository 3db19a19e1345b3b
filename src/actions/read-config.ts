/** Reads a relais.yaml from a file or a stored text, and adds addresses and logins from a lab on this machine. */

import path from 'node:path';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { withOwnLogs } from '../config/error-log.ts';
import { type ReadConfig, readConfig } from '../config/read-config.ts';
import { inOrder, isFault } from '../diagnostic/diagnostic.ts';
import { rememberSource } from '../diagnostic/source-texts.ts';
import { checkIds } from '../plan/check-ids.ts';
import { expand } from '../subjects/expand.ts';
import type { ActionEnvironment } from './action-context.ts';
import { readSource, wrongFormat } from './read-source.ts';

/** Reads a file. All faults are in the diagnostics, also that it can't be read. */
export const readConfigFile = async (file: string, context: ActionEnvironment): Promise<ReadConfig> => {
  const source = await readSource(file, context);
  if (typeof source !== 'string') return { diagnostics: [source] };
  rememberSource(file, source);
  const { config, faulty, diagnostics } = await readForLab(source, file, context);
  const wrong =
    config === undefined ? wrongFormat({ text: source, file, from: 'relais.yaml', verb: 'other' }) : undefined;
  if (wrong !== undefined) return { diagnostics: [wrong] };
  const whole = config ?? faulty;
  if (whole === undefined) return { diagnostics };
  const ofIds = checkIds(whole, expand(whole));
  const all = inOrder([...diagnostics, ...ofIds]);
  return config === undefined || ofIds.some(isFault)
    ? { faulty: whole, diagnostics: all }
    : {
        config: await addLogins(await addStacks(await addOwnLogs(config, context), context), context),
        diagnostics: all,
      };
};

/** A file that can't be read is reported by the commands that need its text. */
const addOwnLogs = (config: ClusterConfig, context: ActionEnvironment): Promise<ClusterConfig> =>
  withOwnLogs(config, async (file) => {
    const text = await readSource(file, context);
    return typeof text === 'string' ? text : undefined;
  });

/** Reads a stored text as if it were in that file. @returns undefined when it has faults */
export const specOfText = async (
  source: string,
  file: string,
  context: ActionEnvironment,
): Promise<ClusterConfig | undefined> => {
  const { config } = await readForLab(source, file, context);
  return config === undefined ? undefined : await addLogins(await addStacks(config, context), context);
};

const addStacks = async (config: ClusterConfig, { cwd }: ActionEnvironment): Promise<ClusterConfig> =>
  [...config.services, ...config.backends].some(({ server }) => server?.compose !== undefined)
    ? (await import('./read-stacks.ts')).withStacks(config, cwd)
    : config;

const addLogins = async (config: ClusterConfig, { labs }: ActionEnvironment): Promise<ClusterConfig> =>
  labs === undefined ? config : await labs.addLogins(config);

/** A missing address is a fault, unless a lab of this file provides it. */
const readForLab = async (source: string, file: string, context: ActionEnvironment): Promise<ReadConfig> => {
  const read = readConfig(source, file, undefined, context.cwd);
  if (read.config !== undefined || file === '-') return read;
  const given = await context.labs?.addressesFor(path.resolve(context.cwd, file));
  return given === undefined ? read : readConfig(source, file, given, context.cwd);
};
