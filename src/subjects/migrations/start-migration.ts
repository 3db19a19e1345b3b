/** Chooses the node for a migration, and starts it there in a unit, which continues without the apply. */
import { setTimeout as pause } from 'node:timers/promises';
import type * as z from 'zod';
import { type Command, command, script, withStdin, withTimeout } from '../../command/command.ts';
import { stackProgram } from '../../config/stack-names.ts';
import type { jobSchema } from '../../contracts/migration.ts';
import type { Host } from '../../hosts/host.ts';
import { startDeadline } from '../../hosts/slowness.ts';
import type { StepContext } from '../../work/steps/step-context.ts';
import { programOf } from '../database/names.ts';
import { scriptOf } from '../jobs/command-line.ts';
import { environmentFile } from '../websites/unit/unit.ts';
import { hasAddress } from './application.ts';
import { enginesFor } from './backups.ts';
import { containerOf, type Migration, migrateProgram, nextFile } from './migration.ts';
import { foldersOf } from './sqlite-backups.ts';
import { hasDynamicUser, propertyWords, readUnitSettings, type Setting } from './unit-settings.ts';

/** Returns the node with the address, once its databases accept writes. A site without its tables may have no such node. */
export const findPrimary = async (
  migration: Migration,
  nodes: readonly Host[],
  { config, signal, onLine }: StepContext,
): Promise<Host | undefined> => {
  const ip = migration.service?.address.ip;
  if (ip === undefined) return nodes[0];
  const states = enginesFor(migration, config).map((engine) => command(programOf(engine), 'state'));
  const lookAt = async (host: Host) => {
    const [address, ...databases] = await host.ask([hasAddress(ip), ...states], { signal });
    const writes = databases.every(({ stdout }) => /"state":\s*"ready"/.test(stdout));
    return { host, serves: address?.exitCode === 0, writes };
  };
  const [hasWaited, isOver] = [startDeadline(45_000, nodes), startDeadline(120_000, nodes)];
  for (; !isOver(); await pause(2000)) {
    const seen = await Promise.all(nodes.map(lookAt));
    const serving = seen.filter(({ serves }) => serves);
    const isNowhere = serving.length === 0 && nodes.length === config.nodes.length && hasWaited();
    const found = (isNowhere ? seen : serving).find(({ writes }) => writes);
    if (found !== undefined && serving.length < 2) return found.host;
    onLine(`waits until one node has ${ip}, and accepts writes`);
  }
  return undefined;
};

/** Returns the command that starts it, or why it can't run. */
export const prepareStart = async (
  migration: Migration,
  code: 'next' | 'in place',
  host: Host,
  { config, signal, archiveOf }: StepContext,
): Promise<Command | string> => {
  const { id, name, root, folder, user, service } = migration;
  const run = scriptOf(migration.run);
  const start = (job: z.output<typeof jobSchema>, settings: readonly Setting[] = []): Command =>
    withStdin(
      command(migrateProgram, 'start', id, ...propertyWords(settings)),
      JSON.stringify({ address: service?.address.ip, data_folders: foldersOf(migration, config), ...job }),
    );
  if (root === undefined) return start({ words: [stackProgram, 'migrate', name, containerOf(migration) ?? '', run] });
  const settings = await readNextUnit(migration, host);
  if (typeof settings === 'string') return settings;
  const valuesOf = (wanted: string): readonly string[] => settings.flatMap(([key, one]) => (key === wanted ? one : []));
  if (hasDynamicUser(settings)) return `${migration.unit} has DynamicUser=. migrate needs a fixed account in User=.`;
  if (code === 'next') {
    const stage = withTimeout(command(migrateProgram, 'stage', id), 30 * 60_000);
    const staged = await host.run(stage, { signal, input: archiveOf(root) });
    if (staged.exitCode !== 0) return staged.stderr;
  }
  const job = {
    ...{ words: ['/bin/sh', '-c', run], is_staged: code === 'next' },
    ...{ folder: valuesOf('WorkingDirectory')[0]?.replace(/^-/, '') ?? folder, user: valuesOf('User')[0] ?? user },
    ...{ group: valuesOf('Group')[0], groups: valuesOf('SupplementaryGroups').flatMap((each) => each.split(/\s+/)) },
    state_folders: valuesOf('StateDirectory').flatMap((each) => each.split(/\s+/)),
  };
  return start(
    job,
    settings.filter(([key]) => /^(Environment|UMask)/.test(key)),
  );
};

const printUnit = `[ -n "$2" ] || exec systemctl cat -- "$1"
for file in "$2" "/etc/systemd/system/$1.d"/*.conf; do [ ! -e "$file" ] || cat -- "$file" || exit; echo; done`;

const readNextUnit = async ({ id, name, unit, files }: Migration, host: Host): Promise<readonly Setting[] | string> => {
  if (unit === undefined) return [];
  const answer = await host.run(script(printUnit, unit, files?.unit === undefined ? '' : nextFile(id, 'service')));
  if (answer.exitCode !== 0) return answer.stderr;
  return [
    ...readUnitSettings(unit, answer.stdout).filter(([, value]) => value !== environmentFile(name)),
    ...(files?.environment === undefined ? [] : [['EnvironmentFile', nextFile(id, 'env')] as const]),
  ];
};
