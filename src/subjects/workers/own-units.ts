/** Workers that are units of the admin's own: each is named once, and exists on every node. */
import type { Check } from '../../checks/check.ts';
import type { Rule } from '../../config/draft.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { missingUnits } from '../../facts/units.ts';
import { programSitesOf } from '../packaged/program-sites.ts';
import { serviceKinds } from '../service-kinds.ts';
import { hasPackages, packagesOf } from '../websites/checks/servers.ts';
import { unitsOf } from '../websites/unit/rules.ts';

/** Two resources would start and stop it against each other. */
export const unitsOnce: Rule = (draft, yaml) => {
  const all = unitsOf(draft, yaml);
  return all.flatMap(({ unit, at, role }, index): readonly Diagnostic[] => {
    const isTaken =
      serviceKinds.some((kind) => kind.unit === `${unit}.service`) ||
      all.some((other, before) => other.unit === unit && (other.role === 'service' || before < index));
    if (role !== 'worker' || !isTaken) return [];
    return [
      fault('config/worker-unit-twice', {
        place: yaml.valuePlace(at),
        message: `${unit} is already the program of a service or of another worker.`,
        remedy: 'Remove this worker, or write its own command: run: php artisan queue:work.',
      }),
    ];
  });
};

export const unitsExist: Check = {
  id: 'worker-units',
  title: 'units of workers exist',
  run: async ({ config, nodes, options }) => {
    // The unit of a `program:` comes with its package.
    const ofPrograms = config.services
      .flatMap(({ server }) => programSitesOf(server))
      .map(({ program }) => program.worker);
    const own = config.services
      .flatMap(({ workers = [] }) => workers)
      .filter(({ command, unit }) => command === undefined && !ofPrograms.includes(unit));
    if (own.length === 0) return [];
    const { ask, read } = missingUnits(own.map(({ unit }) => unit));
    const found = nodes.map(async (checked) => {
      const missing = read(await checked.host.run(ask, options));
      // A unit may still come with a package.
      if (missing.size === 0 || !(await hasPackages(checked, packagesOf(config), options))) return [];
      const host = checked.node.name;
      return own
        .filter(({ unit }) => missing.has(unit))
        .map(({ name, unit, place }) =>
          fault('check/worker-unit', {
            ...{ host, place },
            message: `${host} has no ${unit}, so the worker ${name} could not run there.`,
            remedy: `Copy its file to /etc/systemd/system/${unit} on ${host}. Or write its command instead of unit: run: php artisan queue:work.`,
          }),
        );
    });
    return (await Promise.all(found)).flat();
  },
};
