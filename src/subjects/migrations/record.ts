/** The record of migrations on the nodes. src/node/relais/migrations/job.py writes the end of a run into it. */
import { type Command, command, look } from '../../command/command.ts';
import { writeFile } from '../../command/file.ts';
import { migrationRecordSchema } from '../../contracts/migration.ts';
import { Unclear } from '../../facts/answer.ts';
import { type Host, HostError } from '../../hosts/host.ts';
import type { ElementKind } from '../../plan/element-kind.ts';
import { migrationUnit } from './migration.ts';
import type { MigrationElement, MigrationRecord } from './migration-element.ts';

export const recordsFolder = '/var/lib/relais-migrations';

const recordFile = (id: string): string => `${recordsFolder}/${id}.json`;

export const parseRecord = (text: string): MigrationRecord | undefined => {
  try {
    return migrationRecordSchema.parse(JSON.parse(text));
  } catch {
    return undefined;
  }
};

const body = `open my $file, "<", $ARGV[0] or return $code = $! == 2 ? 3 : 1;
print <$file>;`;

export const migrationKind: ElementKind<MigrationElement> = {
  kind: 'migration',
  question: ({ id }) => `which migrations of ${id} have run`,
  id: ({ id }) => `migration ${id}`,
  query: ({ id }) => look(body, recordFile(id)),
  read: ({ exitCode, stdout }, desired) => {
    if (exitCode === 3) return undefined;
    const record = parseRecord(stdout);
    if (record === undefined) throw new Unclear(`${recordFile(desired.id)} is damaged. Copy it from another node.`);
    return { ...desired, record };
  },
  // The records of all nodes are compared together.
  change: () => undefined,
};

export const newestOf = (records: readonly (MigrationRecord | undefined)[]): MigrationRecord =>
  records.reduce<MigrationRecord>((newest, each) => (each && each.serial > newest.serial ? each : newest), {
    ...{ format: 1, serial: 0, done: [] },
  });

/** @throws HostError */
export const readRecord = async (id: string, hosts: readonly Host[]): Promise<MigrationRecord> => {
  const readOn = async (host: Host): Promise<MigrationRecord | undefined> => {
    const bytes = await host.read(recordFile(id));
    const record = bytes && parseRecord(new TextDecoder().decode(bytes));
    if (bytes && !record) throw new HostError(host.name, 'no-answer', `what ${recordFile(id)} means`);
    return record;
  };
  return newestOf(await Promise.all(hosts.map(readOn)));
};

const ofRoot = { mode: 0o600, owner: 'root:root' };

/** @throws HostError */
export const writeRecord = async (id: string, record: MigrationRecord, hosts: readonly Host[]): Promise<void> => {
  await Promise.all(hosts.map((host) => host.write(recordFile(id), JSON.stringify(record), ofRoot)));
};

export const copyRecord = (id: string, record: MigrationRecord): Command =>
  writeFile(recordFile(id), JSON.stringify(record), ofRoot);

/** @throws HostError */
export const isRunningOn = async (host: Host, id: string): Promise<boolean> => {
  const answer = await host.run(command('systemctl', 'show', '--property=ActiveState', '--value', migrationUnit(id)));
  if (answer.exitCode !== 0) throw new HostError(host.name, 'no-answer', `whether a migration runs\n${answer.stderr}`);
  return !['inactive', 'failed'].includes(answer.stdout.trim());
};

/** `again`: the next apply migrates whichever version it has. `done`: the last run counts as a success. */
export const decideRecord = ({ serial, done, last }: MigrationRecord, decision: 'again' | 'done'): MigrationRecord => ({
  format: 1,
  // A node that is down may have added the end of its run.
  serial: serial + 2,
  done: decision === 'again' || last === undefined ? [] : [...done, last.version],
  last: decision === 'again' && last !== undefined && last.state !== 'done' ? { ...last, state: 'failed' } : undefined,
});
