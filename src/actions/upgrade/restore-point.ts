/** What `relais upgrade --undo` goes back to: the packages of each node, and backups of the data. Each node has its record. */
import * as z from 'zod';
import { type Command, command, script, withTimeout } from '../../command/command.ts';
import { sentProgram } from '../../command/node-package.ts';
import { fault } from '../../diagnostic/diagnostic.ts';
import { parsed } from '../../facts/json-answer.ts';
import type { Host } from '../../hosts/host.ts';
import { runStep, StepFailed } from '../../progress/run-step.ts';
import type { ActionContext } from '../action-context.ts';
import { backedUpIn } from '../backed-up.ts';
import { backUpOne } from '../backup.ts';
import type { WorkContext } from '../planned-work/work-step.ts';

export const pointFolder = '/var/backups/relais-upgrade';
export const packagesFolder = `${pointFolder}/packages`;
export const sqliteFolder = `${pointFolder}/sqlite`;
/** What the scripts of packages have changed in this node's copies, and not yet in the real data. */
export const changesFile = `${pointFolder}/changes`;
const recordFile = `${pointFolder}/point.json`;

const pointSchema = z.object({
  format: z.literal(1),
  /** Its time in UTC. */
  name: z.string(),
  /** Grows with each change. The highest one of all nodes counts. */
  serial: z.int(),
  /** The names of the backups, by engine. */
  backups: z.record(z.string(), z.string()),
  /** Present once the scripts may have changed the real data. */
  migrated: z
    .object({
      node: z.string(),
      databases: z.array(z.object({ engine: z.string(), name: z.string() })),
      sqlite: z.array(z.string()),
    })
    .optional(),
  /** The next upgrade makes a new one, unless this one is `open`. */
  state: z.enum(['open', 'finished', 'undoing', 'undone']),
});

export type RestorePoint = Readonly<z.output<typeof pointSchema>>;

type Nodes = Pick<WorkContext, 'hosts'>;

export const readPoint = async ({ hosts }: Nodes): Promise<RestorePoint | undefined> => {
  const files = await Promise.all([...hosts.values()].map((host) => host.read(recordFile)));
  const points = files.flatMap(
    (each) => (each && pointSchema.safeParse(parsed(Buffer.from(each).toString())).data) ?? [],
  );
  return points.toSorted((a, b) => b.serial - a.serial)[0];
};

export const writePoint = async ({ hosts }: Nodes, former: RestorePoint): Promise<RestorePoint> => {
  const point = { ...former, serial: former.serial + 1 };
  const write = (host: Host) => host.write(recordFile, JSON.stringify(point), { mode: 0o600, owner: 'root:root' });
  await Promise.all([...hosts.values()].map(write));
  return point;
};

/** What an undo has replaced of SQLite stays. The owner of such a database has to reach its copy. */
const begin = script(
  `! ls "$2"/*/replaced.db >/dev/null 2>&1 || mv "$2" "$1.replaced-$(date +%F-%H%M%S)" || exit
rm -rf "$1" && install -d -m 711 "$1"`,
  ...[pointFolder, sqliteFolder],
);

/** An upgrade that continues keeps its restore point. @param packages by node. @throws StepFailed */
export const makePoint = async (
  packages: ReadonlyMap<Host, readonly string[]>,
  on: WorkContext,
  context: ActionContext,
): Promise<RestorePoint> => {
  const last = await readPoint(on);
  const name =
    last?.state === 'open' ? last.name : new Date().toISOString().slice(0, 16).replace('T', '-').replace(':', '');
  return await runStep(on.report, { id: 'restore point', title: `make the restore point ${name}` }, async () => {
    const point = last?.state === 'open' ? last : await beginPoint(name, last?.serial ?? 0, on, context);
    await Promise.all(
      [...packages].map(async ([host, names]) => {
        await mustKeep(host, script('install -d -m 711 "$1"', pointFolder));
        await mustKeep(host, command('nice', ...sentProgram('system.repack'), packagesFolder, ...names));
      }),
    );
    return point;
  });
};

const beginPoint = async (name: string, serial: number, on: WorkContext, context: ActionContext) => {
  const backups = await backUpDatabases(on, context);
  await Promise.all([...on.hosts.values()].map((host) => mustKeep(host, begin)));
  return await writePoint(on, { format: 1, name, serial, backups, state: 'open' });
};

/** @throws StepFailed */
export const backUpDatabases = async (on: WorkContext, context: ActionContext): Promise<RestorePoint['backups']> => {
  const names: Record<string, string> = {};
  for (const { engine } of backedUpIn(on.config).databases) {
    const made = await backUpOne(engine, on.hosts, context, () => {});
    if ('code' in made) throw new StepFailed(made);
    names[engine.name] = made.name;
  }
  return names;
};

/** @returns its output. @throws StepFailed */
export const mustKeep = async (host: Host, what: Command): Promise<string> => {
  const { exitCode, stdout, stderr } = await host.run(withTimeout(what, 3_600_000));
  if (exitCode === 0) return stdout;
  throw new StepFailed(
    fault('upgrade/no-restore-point', {
      host: host.name,
      message: `${host.name} can't use its restore point in ${pointFolder}.`,
      remedy: `Check the room on that disk: df -h ${pointFolder}. Then type the same command again.`,
      detail: stderr.trim(),
    }),
  );
};

/** Prints the file and the name of each kept package of which another version is installed, or none completely. */
export const listReplaced = script(
  `cd "$1" 2>/dev/null || exit 0
for file in *.deb; do
  [ -e "$file" ] || continue
  name=$(dpkg-deb --show --showformat '\${Package}:\${Architecture}' "$file") || exit
  now=$(dpkg-query --show --showformat '\${db:Status-Status} \${Version}' "$name")
  [ "$now" = "installed $(dpkg-deb --field "$file" Version)" ] || echo "$file \${name%:*}"
done`,
  packagesFolder,
);
