/** Writes a relais.yaml from a configuration and other facts about its cluster. */
import * as z from 'zod';
import { type Diagnostic, note, warning } from '../../diagnostic/diagnostic.ts';
import { configuration as emptyConfiguration } from '../../formats/cib/build.ts';
import type { Finding } from '../../formats/cib/codec/codec.ts';
import { canonicalConfiguration } from '../../formats/cib/diff/canonical.ts';
import { diffConfiguration } from '../../formats/cib/diff/diff-configuration.ts';
import type { Cib, Configuration } from '../../formats/cib/model/cib.ts';
import { isSecretValue } from '../../formats/cib/secret-names.ts';
import { nodeShape, withNodeids } from '../../pacemaker/nodes.ts';
import { type FileComment, printFile } from '../../pacemaker/print-file.ts';
import { readSections, sectionShape } from '../../pacemaker/read-sections.ts';
import {
  fencingWords,
  omitted,
  ownSettings,
  propertyPair,
  type SettingsSection,
  settingsField,
  settingsSections,
} from '../../pacemaker/settings.ts';
import { asYaml, type Writing, writingFor } from '../../pacemaker/word.ts';
import { type WrittenSections, writeSections } from '../../pacemaker/write-sections.ts';

export interface FileParts {
  /** The source, for comments and messages: `the CIB of cib.xml`. */
  readonly from: string;
  readonly cluster?: string;
  /** The remedy if the cluster has no name. The default names corosync.conf. */
  readonly nameless?: string;
  /** Settings of each node outside of Pacemaker's part, by name, with the address first. */
  readonly nodes?: ReadonlyMap<string, Readonly<Record<string, unknown>>>;
  /** The address of the arbiter. */
  readonly arbiter?: string | undefined;
  /** Set if Pacemaker’s part is unknown. `configuration` is then empty, and relais’s own settings are used. */
  readonly fencing?: 'none';
  /** The configuration was not made by relais. relais will manage all of it. */
  readonly adopt?: 'all';
  /** Keeps the update settings of a running cluster. */
  readonly updates?: 'unattended';
  readonly failover?: unknown;
  /** Recipients of notifications. */
  readonly notify?: readonly object[];
  readonly services?: Readonly<Record<string, object>>;
  readonly corosync?: object;
  readonly configuration: Configuration;
  readonly ids: Writing['ids'];
  readonly comments?: readonly FileComment[];
}

const nothing = { properties: [], rsc_defaults: [], op_defaults: [] };

const whyAdopt =
  'The cluster’s configuration was not made by relais. With the first change, relais starts to manage everything in this file.';

const whyUpdates =
  'As it is now: Debian’s automatic updates can restart the cluster on all nodes at the same time. Without this line, the updates wait for relais upgrade.';

const schemaLine = 'yaml-language-server: $schema=./relais.schema.json';

export const fileOf = (parts: FileParts): Imported => {
  const { ids } = parts;
  const configuration = withNodeids(parts.configuration);
  const writing = writingFor(configuration, ids);
  const plain = writeSections(configuration, nothing, writing);
  const unset = parts.fencing === undefined ? unsetOf(configuration, plain) : nothing;
  const written = writeSections(configuration, unset, writing);
  const { name, comments: ofName } = clusterName(parts);
  const { nodes, comments: ofNodes } = nodesOf(parts, written.nodes ?? {});
  const text = printFile(
    {
      cluster: name,
      nodes,
      ...(parts.arbiter !== undefined && { arbiter: parts.arbiter }),
      ...(parts.adopt !== undefined && { adopt: parts.adopt }),
      ...(parts.updates !== undefined && { updates: parts.updates }),
      ...(parts.fencing !== undefined && { fencing: parts.fencing }),
      ...(parts.failover !== undefined && { failover: parts.failover }),
      ...(parts.notify !== undefined && parts.notify.length > 0 && { notify: parts.notify }),
      ...(parts.services !== undefined && Object.keys(parts.services).length > 0 && { services: parts.services }),
      ...(parts.corosync !== undefined && { corosync: bare(parts.corosync) }),
      ...Object.fromEntries(Object.entries(written).filter(([key]) => key !== 'nodes')),
    },
    [
      { path: [], text: schemaLine },
      { path: [], text: `Written by relais import from ${parts.from}.` },
      ...ofName,
      ...ofNodes,
      ...ofUnset(written, unset),
      ...(parts.adopt === undefined ? [] : [{ path: ['adopt'], text: whyAdopt }]),
      ...(parts.updates === undefined ? [] : [{ path: ['updates'], text: whyUpdates }]),
      ...(parts.comments ?? []),
    ],
  );
  return { text, diagnostics: [...readBack(configuration, plain, ids), ...secrets(configuration)] };
};

/** Returns the settings that relais would add, but this configuration does not have. */
const unsetOf = (
  configuration: Configuration,
  written: Readonly<Record<string, unknown>>,
): Readonly<Record<SettingsSection, readonly string[]>> => {
  const own = ownSettings(fencingWords(written) ? 'pacemaker' : 'none');
  const of = (section: SettingsSection): readonly string[] =>
    Object.keys(omitted({ sets: configuration[settingsField[section]], unset: [] }, own[section]));
  return { properties: of('properties'), rsc_defaults: of('rsc_defaults'), op_defaults: of('op_defaults') };
};

const whyNull: Readonly<Record<string, string>> = {
  'dc-deadtime': 'Not set, so 20s. It is the time that a starting node waits for the others. relais would set 500ms.',
  'stonith-enabled': 'Not set, so true. But there is no fence device, so Pacemaker starts no services.',
  'resource-stickiness': 'Not set, so 0. relais would set 1, so that resources stay on their node.',
};

const ofUnset = (
  written: Readonly<Record<string, object>>,
  unset: Readonly<Record<SettingsSection, readonly string[]>>,
): readonly FileComment[] =>
  settingsSections.flatMap((section) => {
    const value = written[section];
    const sets: readonly { readonly nvpairs?: object }[] = Array.isArray(value) ? value : [];
    return unset[section].flatMap((name) => {
      const text = whyNull[name];
      const index = sets.findIndex(({ nvpairs }) => nvpairs !== undefined && name in nvpairs);
      const path = index === -1 ? [section, name] : [section, index, 'nvpairs', name];
      return text === undefined ? [] : [{ path, text }];
    });
  });

interface Named {
  readonly name: string;
  readonly comments: readonly FileComment[];
}

/** Valid names of a cluster in relais.yaml. */
const possibleName = /^[A-Za-z][A-Za-z0-9_-]{0,31}$/;

const clusterName = ({ cluster, configuration, from, nameless }: FileParts): Named => {
  const given = cluster ?? propertyPair(configuration.crmConfig, 'cluster-name')?.value;
  if (given !== undefined && possibleName.test(given)) return { name: given, comments: [] };
  const text =
    given === undefined
      ? `The name of the cluster is not in ${from}: ${nameless ?? 'copy it from corosync.conf'}.`
      : `The cluster’s name is ${given}. relais only accepts names with 1 to 32 letters, digits, “-” and “_”.`;
  return { name: 'cluster', comments: [{ path: ['cluster'], text }] };
};

/** Writes numbers without quotes, on all levels. */
const bare = (value: unknown): unknown => {
  if (typeof value === 'string') return asYaml(value);
  if (Array.isArray(value)) return value.map(bare);
  return typeof value === 'object' && value !== null
    ? Object.fromEntries(Object.entries(value).map(([key, each]) => [key, bare(each)]))
    : value;
};

const nodesOf = (
  { nodes, from }: FileParts,
  written: object,
): { readonly nodes: object; readonly comments: readonly FileComment[] } => {
  const known = nodes ?? new Map<string, Readonly<Record<string, unknown>>>();
  const names = new Set([...known.keys(), ...Object.keys(written)]);
  const entries = [...names].map((name) => {
    const own = known.get(name) ?? {};
    const rest = (written as Readonly<Record<string, object>>)[name] ?? {};
    const whole = { ...own, ...('corosync' in own && { corosync: bare(own.corosync) }), ...rest };
    const isShort = Object.keys(whole).join() === 'address';
    return [name, isShort ? own.address : whole] as const;
  });
  const lacking = [...names].filter((name) => known.get(name)?.address === undefined);
  const text =
    names.size === 0
      ? `The nodes are not in ${from}: add the host name and address of each machine, for example lan-master: 192.0.2.11.`
      : `The addresses are not in ${from}: add to each node the address that the other nodes use, for example address: 192.0.2.11.`;
  return {
    nodes: Object.fromEntries(entries),
    comments: lacking.length === 0 && names.size > 0 ? [] : [{ path: ['nodes'], text }],
  };
};

/** Warns about passwords, which are readable in the CIB and now in the file too. */
const secrets = (configuration: Configuration): readonly Diagnostic[] => {
  const owners = configuration.resources.flatMap((resource) => secretsIn(resource));
  return owners.length === 0
    ? []
    : [
        note('import/secrets', {
          message: `The file contains secrets: ${[...new Set(owners)].slice(0, 8).join(', ')}.`,
          remedy: 'Protect the file from other users: chmod 600 relais.yaml',
        }),
      ];
};

const secretsIn = (value: unknown): readonly string[] => {
  if (Array.isArray(value)) return value.flatMap(secretsIn);
  if (typeof value !== 'object' || value === null) return [];
  const { kind, name, value: text, source: _source, ...rest } = value as Readonly<Record<string, unknown>>;
  if (kind === 'nvpair' && typeof name === 'string' && typeof text === 'string')
    return isSecretValue(name, text) ? [name] : [];
  return Object.values(rest).flatMap(secretsIn);
};

const schema = z.object({ nodes: z.record(z.string(), z.strictObject(nodeShape)), ...sectionShape });

/** Reads the written sections again and reports what was lost. */
const readBack = (
  configuration: Configuration,
  sections: WrittenSections,
  ids: Writing['ids'],
): readonly Diagnostic[] => {
  const parsed = schema.safeParse(sections);
  if (!parsed.success) {
    return parsed.error.issues.map((issue) => {
      const name = issue.path.slice(0, 3).map(String).join(' ');
      return notExpressed(name, `${issue.path.map(String).join('.')}: ${issue.message}`);
    });
  }
  const back = readSections(parsed.data, () => ({ file: '', line: 1, column: 1 }));
  const changes = diffConfiguration(configuration, back.configuration);
  if (changes.length > 0 || ids === 'plain') return changes.map(({ what, id }) => notExpressed(`${what} ${id}`));
  return [
    ...back.diagnostics.map(({ message }) => notExpressed('something', message)),
    ...sectionsUnlike(configuration, back.configuration),
  ];
};

const sections = Object.keys(emptyConfiguration()).filter((name) => name !== 'kind') as (keyof Configuration)[];

const sectionsUnlike = (one: Configuration, other: Configuration): readonly Diagnostic[] => {
  if (canonicalConfiguration(one) === canonicalConfiguration(other)) return [];
  const alone = (whole: Configuration, name: keyof Configuration): string =>
    canonicalConfiguration({ ...emptyConfiguration(), [name]: whole[name] });
  const unlike = sections.filter((name) => alone(one, name) !== alone(other, name));
  return (unlike.length === 0 ? ['text outside of its objects'] : unlike).map((name) => notExpressed(`all of ${name}`));
};

const notExpressed = (what: string, detail?: string): Diagnostic =>
  warning('import/not-said', {
    message: `relais.yaml cannot express ${what} exactly.`,
    remedy: 'Check it in the new file, and correct it by hand if necessary.',
    ...(detail !== undefined && { detail }),
  });

/** The result of an import: the text of a relais.yaml, and diagnostics. */
export interface Imported {
  /** Missing if a diagnostic is an error. */
  readonly text?: string;
  readonly diagnostics: readonly Diagnostic[];
}

/** Returns the name of the source for comments in the new file. */
export const sourceName = (file: string): string => (file === '-' ? 'standard input' : file);

/** Tells whether a finding is about an object that relais.yaml cannot contain. */
export const withoutPlace = (cib: Cib): ((finding: Finding) => boolean) => {
  const { configuration } = cib;
  const owners = [cib, configuration, ...Object.values(configuration.sections ?? {})];
  const sources = new Set(owners.map(({ source }) => source));
  const elements = new Set(owners.flatMap(({ others = [] }) => others));
  return ({ kind, element }) =>
    kind === 'text' || (kind === 'unknown-attribute' ? sources.has(element) : elements.has(element));
};

/** Removes objects that relais.yaml cannot contain. */
export const withPlace = ({
  others: _others,
  extra: _extra,
  sections: _sections,
  ...rest
}: Configuration): Configuration => rest;
