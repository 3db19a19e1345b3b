/** Checks the units that an admin's own unit file requires. Without them, systemd does not start the unit, and writes no journal for it. */

import type { Check } from '../../../checks/check.ts';
import { serversOf } from '../../../config/servers.ts';
import { type Diagnostic, fault } from '../../../diagnostic/diagnostic.ts';
import { missingUnits } from '../../../facts/units.ts';
import { textOf } from '../../../plan/element.ts';
import { hasPackages, packagesOf } from './servers.ts';

export const requiredUnits: Check = {
  id: 'required-units',
  title: 'units required by your unit files exist',
  run: async ({ config, desired, nodes, options }) => {
    const missing = await Promise.all(
      serversOf(config).flatMap((server) =>
        nodes.map(async (checked) => {
          const brought = desired?.nodes.get(checked.node.name);
          const file = brought?.get(`file /etc/systemd/system/${server.unit}`);
          const required = requirementsOf(textOf(file)).filter(
            ({ unit }) => brought?.has(`file /etc/systemd/system/${unit}`) !== true,
          );
          if (file?.kind !== 'file' || required.length === 0) return [];
          const { ask, read } = missingUnits(required.map(({ unit }) => unit));
          const names = read(await checked.host.run(ask, options));
          const lacking = required.filter(({ unit }) => names.has(unit));
          // Missing units may still come with a package.
          if (lacking.length === 0 || !(await hasPackages(checked, packagesOf(config), options))) return [];
          return lacking.map((each) => ({
            ...each,
            file: file.source ?? '',
            of: server.unit,
            node: checked.node.name,
          }));
        }),
      ),
    );
    return [...Map.groupBy(missing.flat(), ({ of, unit }) => `${of} ${unit}`).values()].flatMap((same) =>
      same[0] === undefined
        ? []
        : [
            notThere(
              same[0],
              same.map(({ node }) => node),
            ),
          ],
    );
  },
};

interface Requirement {
  readonly unit: string;
  /** Line in the file, from 1. */
  readonly line: number;
}

/** systemd.unit(5): without these units, the unit does not start. Skips names with specifiers, which only systemd can resolve. */
export const requirementsOf = (unitFile: string): readonly Requirement[] =>
  unitFile.split('\n').flatMap((text, at) => {
    const units = /^\s*(?:Requires|Requisite|BindsTo)\s*=\s*(.*)$/.exec(text)?.[1] ?? '';
    return units
      .split(/\s+/)
      .filter((unit) => /^[\w:@.\\-]+\.\w+$/.test(unit))
      .map((unit) => ({ unit, line: at + 1 }));
  });

const notThere = (
  { unit, line, file, of }: Requirement & { readonly file: string; readonly of: string },
  nodes: readonly string[],
): Diagnostic =>
  fault('check/required-unit', {
    host: nodes[0],
    place: { file, line, column: 1 },
    message: `${of} requires ${unit}, which does not exist on ${nodes.join(' and ')}. systemd would not start ${of}.`,
    remedy: unit.endsWith('.socket')
      ? 'Remove this line, and let the program itself listen, for example: ExecStart=/usr/bin/gunicorn --bind 127.0.0.1:8000 …'
      : `Remove this line. Or add the package that contains ${unit}, next to file: packages: [NAME]`,
  });
