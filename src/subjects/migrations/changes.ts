/** Plans each migration for all nodes together. See docs/decisions/new-versions.md */
import { addressId } from '../../config/address-id.ts';
import type { Change } from '../../plan/element-kind.ts';
import { elementDigest } from '../../plan/record/made.ts';
import type { Step, Wave } from '../../plan/step.ts';
import type { Compared } from '../compared.ts';
import { definitionFile } from '../compose/compose.ts';
import { backedUpFor } from './backups.ts';
import { type Migration, migrationsOf } from './migration.ts';
import type { MigrationRecord } from './migration-element.ts';
import { copyRecord, newestOf } from './record.ts';

export const migrationChanges = (compared: Compared): readonly Change[] =>
  migrationsOf(compared.config).flatMap((migration) => {
    const key = `migration ${migration.id}`;
    const wanted = [...compared.desired.values()][0]?.get(key);
    if (wanted?.kind !== 'migration' || isInDocker(migration, compared)) return [];
    const records = [...compared.desired.keys()].map((node) => {
      const seen = compared.actual.get(node)?.get(key);
      return { node, record: seen?.kind === 'migration' ? seen.record : undefined };
    });
    const newest = newestOf(records.map(({ record }) => record));
    if (!newest.done.includes(wanted.version)) return [runChange(migration, wanted.version, newest, compared)];
    const behind = records.filter(({ record }) => record?.serial !== newest.serial);
    return [
      ...(replacesCode(migration, compared) ? [doneChange(migration)] : []),
      ...behind.map(({ node }) => copyChange(migration, node, newest)),
    ];
  });

/** Its data come with `relais adopt`. */
const isInDocker = ({ name }: Migration, { actual }: Compared): boolean =>
  [...actual.values()].some((elements) => {
    const seen = elements.get(`stack ${name}`);
    const { mark, project } = (seen?.kind === 'stack' && seen.docker) || {};
    return mark === 'docker' || (mark === 'none' && project !== 'absent');
  });

const codeKey = ({ name, root, folder }: Migration): string =>
  root === undefined ? `file ${definitionFile(name)}` : `tree ${folder}`;

const replacesCode = (migration: Migration, { desired, actual }: Compared): boolean =>
  [...desired.keys()].some((node) => {
    const [wanted, seen] = [desired, actual].map((nodes) => nodes.get(node)?.get(codeKey(migration)));
    return wanted !== undefined && seen !== undefined && elementDigest(wanted) !== elementDigest(seen);
  });

/** A first version has no visitors to protect, and its database is made late in the apply. */
const waveOf = (migration: Migration, { serial }: MigrationRecord, compared: Compared): Wave => {
  const running = [...compared.observed.values()].filter(({ units }) => units.pacemaker);
  if (running.length === 0) return 'first-migrate';
  const isSetUp = serial > 0 || running.some(({ applied }) => applied?.elements[codeKey(migration)] !== undefined);
  if (isSetUp && replacesCode(migration, compared)) return 'migrate';
  const { service } = migration;
  // A new address has its node only after the wave `configure`.
  return service && !running.some(({ cib }) => cib.includes(`id="${addressId(service)}"`)) ? 'settle' : 'first-migrate';
};

const runChange = (migration: Migration, version: string, record: MigrationRecord, compared: Compared): Change => {
  const { id, name, folder: link, place: origin } = migration;
  const backup = backedUpFor(migration, compared.config).length > 0 ? 'after a backup' : 'without a backup';
  const how = {
    begun: `after the one that began on ${record.last?.node}`,
    failed: `again, ${backup}`,
    done: backup,
  }[record.last?.state ?? 'done'];
  const step: Step = {
    ...{ id: `cluster/migrate ${id}`, node: 'cluster', wave: waveOf(migration, record, compared), origin },
    title: `migrate ${name} on the primary`,
    action: { kind: 'migrate', id, version, link },
  };
  return {
    difference: { node: 'cluster', change: 'add', title: `migration of ${name} (${how})`, origin },
    steps: [step],
  };
};

const doneChange = ({ name, place: origin }: Migration): Change => ({
  difference: {
    ...{ node: 'cluster', change: 'change', origin },
    title: `${name} is already migrated for this version (to repeat it: relais migration again ${name})`,
  },
  steps: [],
});

const copyChange = ({ id, name, place: origin }: Migration, node: string, record: MigrationRecord): Change => ({
  difference: { node, change: 'change', title: `record of the migrations of ${name}`, origin },
  steps: [
    {
      ...{ id: `${node}/migrations of ${id}`, node, wave: 'note', origin },
      title: `copy the record of the migrations of ${name}`,
      // A rollback would undo an action of the kind `write`.
      action: { kind: 'run', commands: [copyRecord(id, record)] },
    },
  ],
});
