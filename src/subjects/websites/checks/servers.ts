/** Checks what a server needs on a node: its systemd unit, its program, and a valid configuration. */

import type { Check, CheckedNode, CheckInput } from '../../../checks/check.ts';
import type { ClusterConfig } from '../../../config/cluster-config.ts';
import { type Server, serversOf } from '../../../config/servers.ts';
import { type Diagnostic, fault, note } from '../../../diagnostic/diagnostic.ts';
import { packageStates } from '../../../facts/packages.ts';
import { missingUnits } from '../../../facts/units.ts';
import { type Element, textOf } from '../../../plan/element.ts';
import { remedyForRefusal } from '../../../plan/servers/refused-configuration.ts';
import { readerOf } from '../../../plan/servers/server-reload.ts';
import { findProgram, packagesField, startedProgram } from '../../../plan/servers/started-program.ts';
import { sourcesOf, testAsPlanned } from '../../../plan/staged-steps.ts';
import type { State } from '../../../plan/state.ts';
import { type ConfigurationFault, type ConfiguredKind, describeConfigurationFault } from '../../service-kind.ts';
import { configuredKinds } from '../../service-kinds.ts';

/** Units that the file only names exist on every node, or a package in the file may install them. */
export const serverUnits: Check = {
  id: 'server-units',
  title: 'units of the services exist',
  run: async ({ config, nodes, options }) => {
    const servers = serversOf(config).filter(
      ({ kind, services }) =>
        kind.unit === '' && !services.some(({ server }) => (server?.files?.unit ?? server?.compose) !== undefined),
    );
    if (servers.length === 0) return [];
    const units = servers.map(({ unit }) => unit);
    const packages = packagesOf(config);
    const lacking = await Promise.all(
      nodes.map(async (checked) => ({ checked, units: await unitsNotToCome(checked, units, packages, options) })),
    );
    return servers.flatMap((server) =>
      missingUnit(
        server,
        lacking.flatMap(({ checked, units: missing }) => (missing.has(server.unit) ? [checked.node.name] : [])),
      ),
    );
  },
};

/** All packages in the file, because one program may need the packages of another. */
export const packagesOf = (config: ClusterConfig): readonly string[] =>
  serversOf(config).flatMap(({ services }) => services.flatMap(({ server }) => server?.packages ?? []));

/** Returns missing units, but none while a package still has to be installed, because it may contain them. */
const unitsNotToCome = async (
  checked: CheckedNode,
  units: readonly string[],
  packages: readonly string[],
  options: CheckInput['options'],
): Promise<ReadonlySet<string>> => {
  const { ask, read } = missingUnits(units);
  const [[shown], isComplete] = await Promise.all([
    checked.host.ask([ask], options),
    hasPackages(checked, packages, options),
  ]);
  return shown === undefined || !isComplete ? new Set() : read(shown);
};

export const hasPackages = async (
  { host }: CheckedNode,
  names: readonly string[],
  options: CheckInput['options'],
): Promise<boolean> => {
  // Without a name, dpkg-query(1) would list all packages.
  if (names.length === 0) return true;
  const { ask, read } = packageStates(names);
  const [listed] = await host.ask([ask], options);
  const installed = listed === undefined ? new Map() : read(listed);
  return names.every((name) => installed.get(name)?.status === 'installed');
};

const missingUnit = ({ unit, services }: Server, nodes: readonly string[]): readonly Diagnostic[] => {
  const [host] = nodes;
  if (host === undefined) return [];
  const name = unit.replace(/\.service$/, '');
  return [
    fault('check/no-unit', {
      message: `${unit} does not exist on ${nodes.join(' and ')}, so the service can’t start there.`,
      remedy: `Let relais install the package that contains it: unit: { name: ${name}, packages: [PACKAGE] }. Or let relais copy your own program with the packages that it needs: unit: { name: ${name}, file: ./${name}.service, folder: ./app, packages: [nodejs] }`,
      host,
      place: services[0]?.server?.place,
    }),
  ];
};

/** The program that an admin's own unit file starts exists on every node, or a package in the file may install it. */
export const startedPrograms: Check = {
  id: 'started-programs',
  title: 'programs of your unit files exist',
  run: async ({ config, desired, nodes, options }) => {
    const packages = packagesOf(config);
    const missing = await Promise.all(
      serversOf(config).flatMap((server) =>
        nodes.map(async (checked) => {
          const file = desired?.nodes.get(checked.node.name)?.get(`file /etc/systemd/system/${server.unit}`);
          // A unit that relais makes, such as that of a stack, comes with its program.
          const program = file?.kind === 'file' && file.source !== undefined ? startedProgram(textOf(file)) : undefined;
          if (program === undefined || !(await hasPackages(checked, packages, options))) return [];
          const { exitCode } = await checked.host.run(findProgram(program), options);
          return exitCode === 0 ? [] : [{ server, program, node: checked.node.name }];
        }),
      ),
    );
    return [...Map.groupBy(missing.flat(), ({ server }) => server.unit).values()].flatMap((same) => {
      const [first] = same;
      return first === undefined
        ? []
        : [
            missingProgram(
              first,
              same.map(({ node }) => node),
            ),
          ];
    });
  },
};

const missingProgram = (
  { server, program }: { readonly server: Server; readonly program: string },
  nodes: readonly string[],
): Diagnostic =>
  fault('check/no-program', {
    message: `${server.unit} starts ${program}, which does not exist on ${nodes.join(' and ')}.`,
    remedy: `Add the Debian package that contains it, next to file: ${packagesField(program)}`,
    host: nodes[0],
    place: server.services[0]?.server?.place,
  });

/** The existing configuration of each server is valid. */
export const serverConfigurations: Check = {
  id: 'server-configurations',
  title: 'server configurations are valid',
  run: ({ config, nodes }) =>
    serversOf(config).flatMap((server) => nodes.flatMap((checked) => brokenConfiguration(server, checked))),
};

/** Whether the fault is in a file of relais, which apply replaces after a test. */
const isOwn = ({ at }: ConfigurationFault): boolean => /\/relais-[^/]*$/.test(at?.file ?? '');

const brokenConfiguration = ({ kind, services }: Server, { node, facts }: CheckedNode): readonly Diagnostic[] => {
  const broken = facts.configurationFaults.get(kind.name);
  if (broken === undefined) return [];
  const at = { host: node.name, place: services[0]?.server?.place };
  const message = `The configuration of ${kind.title} on ${node.name} is invalid: ${describeConfigurationFault(broken)}.`;
  return isOwn(broken)
    ? [
        note('check/own-configuration', {
          message,
          remedy: 'You need not do anything: relais apply replaces this file.',
          ...at,
        }),
      ]
    : [
        fault('check/server-configuration', {
          message: `${message} ${kind.title} could not start there, so this node could not serve visitors.`,
          remedy: `Fix this line or remove the file on ${node.name}. To test it, type there: ${kind.configuration?.test}`,
          ...at,
        }),
      ];
};

/**
 * Tests the new configuration with the installed servers, so that a mistake in an admin's own file is reported with its line. The apply
 * itself tests it with servers that it installs first.
 */
export const plannedConfigurations: Check = {
  id: 'planned-configurations',
  title: 'servers accept the new configuration',
  run: async ({ config, desired, nodes, options }) => {
    if (desired === undefined) return [];
    const refusals = await Promise.all(
      configuredKinds.flatMap((kind) => nodes.map((checked) => askServer(kind, checked, { config, desired, options }))),
    );
    const byOutput = Map.groupBy(refusals.flat(), ({ kind, fault: { output, at } }) =>
      JSON.stringify([kind.name, output, at]),
    );
    return [...byOutput.values()].flatMap((same) => refusedConfiguration(same, config));
  },
};

interface Refusal {
  readonly kind: ConfiguredKind;
  readonly node: string;
  readonly fault: ConfigurationFault;
  /** The admin's own file with the fault, and the line. */
  readonly source?: string | undefined;
  readonly line?: number | undefined;
}

const askServer = async (
  kind: ConfiguredKind,
  checked: CheckedNode,
  { config, desired, options }: Pick<CheckInput, 'config' | 'options'> & { readonly desired: State },
): Promise<readonly Refusal[]> => {
  const { node, host, facts } = checked;
  const elements = [...(desired.nodes.get(node.name)?.values() ?? [])].filter((each) => readerOf(each) === kind);
  const asItStands = facts.configurationFaults.get(kind.name);
  // Existing faults have their own finding.
  if (elements.length === 0 || (asItStands !== undefined && !isOwn(asItStands))) return [];
  const ofFile = serversOf(config).flatMap(({ kind: { name }, services }) =>
    name === kind.name ? services.flatMap(({ server }) => server?.packages ?? []) : [],
  );
  if (!(await hasPackages(checked, [...kind.packages, ...ofFile], options))) return [];
  const { exitCode, stdout, stderr } = await host.run(testAsPlanned(kind, elements), options);
  if (exitCode === 0) return [];
  const output = kind.configuration.readFault(`${stdout}\n${stderr}`);
  const source = sourcesOf(elements)[output.at?.file ?? ''];
  const place = source === undefined ? lineNaming(output, elements) : { source, line: output.at?.line };
  return [{ kind, node: node.name, fault: output, ...place }];
};

/** Finds the line for faults in which the server names only a file or a variable. */
const lineNaming = (
  { output, at }: ConfigurationFault,
  elements: readonly Element[],
): Pick<Refusal, 'source' | 'line'> => {
  const [, named = ''] = /["'](\/[^"']+|\w+)["']/.exec(output) ?? [];
  if (at !== undefined || named === '') return {};
  for (const element of elements) {
    if (element.kind !== 'file' || element.source === undefined) continue;
    const line = textOf(element)
      .split('\n')
      .findIndex((text) => text.includes(named) && !/^\s*#/.test(text));
    if (line >= 0) return { source: element.source, line: line + 1 };
  }
  return {};
};

const refusedConfiguration = (same: readonly Refusal[], config: ClusterConfig): readonly Diagnostic[] => {
  const [first] = same;
  if (first === undefined) return [];
  const { kind, node, fault: output, source, line } = first;
  const nodes = same.map((each) => each.node).join(' and ');
  return [
    fault('check/configuration-refused', {
      message: `${kind.title} on ${nodes} rejects ${source === undefined ? 'the configuration for this file' : 'this line'}: ${describeConfigurationFault(source === undefined ? output : { output: output.output })}.`,
      remedy: remedyForRefusal(output, kind, config),
      host: node,
      place:
        source === undefined
          ? config.services.find(({ server }) => server?.kind === kind.name)?.server?.place
          : { file: source, line: line ?? 1, column: 1 },
    }),
  ];
};
