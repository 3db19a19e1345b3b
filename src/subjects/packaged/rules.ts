/** Rules that `program:` has to keep together with other fields. */
import type { Draft, Rule } from '../../config/draft.ts';
import { valueAt } from '../../config/yaml-path.ts';
import type { YamlText } from '../../config/yaml-text.ts';
import { fault } from '../../diagnostic/diagnostic.ts';
import { writtenDatabases } from '../database/database-config.ts';
import { programNamed } from './program-list.ts';
import { foldersOf } from './program-sites.ts';

const programsIn = ({ services }: Draft, yaml: YamlText) =>
  services.flatMap((service) =>
    service.sites.flatMap((site) => {
      const path = [...site.path, 'program'];
      const program = programNamed(valueAt(yaml.value, path));
      return program === undefined ? [] : [{ service, site, program, place: yaml.valuePlace(path) }];
    }),
  );

/** Debian's package has one set of settings on a machine. */
const programOnce: Rule = (draft, yaml) =>
  programsIn(draft, yaml).flatMap(({ site, program, place }, _, all) => {
    const first = all.find((each) => each.program === program)?.site ?? site;
    if (first === site) return [];
    return [
      fault('config/program-twice', {
        place,
        message: `${first.name} already has ${program.title}, and Debian's package serves one site.`,
        remedy: `For another name of the same site, add to ${first.name}: aliases: [${site.name}]. For a second ${program.title}, put its files in a folder: root: ./${program.name}, php: yes, writable: yes.`,
      }),
    ];
  });

const databaseForProgram: Rule = (draft, yaml) =>
  programsIn(draft, yaml).flatMap(({ service, program, place }) => {
    const path = [...service.path, 'database'];
    const engines = writtenDatabases(yaml.value, service.path).map(({ engine }) => engine);
    if (program.database === undefined || engines.includes(program.database) || !draft.isSound(path)) return [];
    return [
      fault('config/program-without-database', {
        place,
        message: `${program.title} needs MariaDB, and ${service.name} has ${engines[0] ?? 'no database'}.`,
        remedy: `Write next to the address of ${service.name}: database: ${engines.length === 0 ? 'mariadb' : `[${engines[0]}, mariadb]`}`,
      }),
    ];
  });

/** The same folder at the same service is allowed, for its options. */
const copiedOnce: Rule = (draft, yaml) =>
  draft.services.flatMap((service) => {
    const written = valueAt(yaml.value, [...service.path, 'sync']);
    return (Array.isArray(written) ? written : []).flatMap((each: unknown, index) => {
      const folder = valueAt(each, ['folder']) ?? each;
      return programsIn(draft, yaml).flatMap(({ program, service: owner }) =>
        foldersOf(program)
          .filter((own) => `${own}/`.startsWith(`${folder}/`) || `${folder}/`.startsWith(`${own}/`))
          .filter((own) => own !== folder || owner !== service)
          .map((own) =>
            fault('config/synced-twice', {
              place: yaml.valuePlace([...service.path, 'sync', index]),
              message: `${String(folder)} is replicated with ${own} of ${program.title} already.`,
              remedy: 'Remove it from sync, or name only the folders of other programs.',
            }),
          ),
      );
    });
  });

export const programRules: readonly Rule[] = [programOnce, databaseForProgram, copiedOnce];
