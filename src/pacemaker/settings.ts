/** `properties`, `rsc_defaults` and `op_defaults`: settings of the whole cluster. */

import { attributeSet, type Values } from '../formats/cib/build.ts';
import type { AttributeSet, NvPair } from '../formats/cib/model/attributes.ts';
import { BOOTSTRAP_SET, type Configuration } from '../formats/cib/model/cib.ts';
import { canonicalProperty } from '../formats/cib/version/pacemaker-version.ts';
import { attributeSets, type SetsValue, settingsSchema, unsetNames, withoutNames } from './attribute-sets.ts';
import { described, type Reading, type Writing } from './word.ts';

export type SettingsSection = 'properties' | 'rsc_defaults' | 'op_defaults';

export const settingsSections = ['properties', 'rsc_defaults', 'op_defaults'] as const;

/** Default ids of the first sets. Pacemaker's tools use the same. */
export const usualSetId: Readonly<Record<SettingsSection, string>> = {
  properties: BOOTSTRAP_SET,
  rsc_defaults: 'rsc-options',
  op_defaults: 'op-options',
};

/** The field of the configuration. */
export const settingsField = {
  properties: 'crmConfig',
  rsc_defaults: 'rscDefaults',
  op_defaults: 'opDefaults',
} as const satisfies Readonly<Record<SettingsSection, string>>;

const note = 'null removes a value that relais would set.';

export const settingsSchemas = {
  properties: described(settingsSchema, `Cluster properties (crm_config), with Pacemaker’s names. ${note}`, {
    'no-quorum-policy': 'stop',
  }),
  rsc_defaults: described(settingsSchema, `Default meta-attributes of all resources. ${note}`, {
    'resource-stickiness': 100,
  }),
  op_defaults: described(settingsSchema, `Default settings of all operations, for example a timeout. ${note}`, {
    timeout: '60s',
  }),
};

const settingsForm = (section: SettingsSection) => attributeSets(() => usualSetId[section]);

interface Settings {
  readonly sets: readonly AttributeSet[];
  /** Names without a value. */
  readonly unset: readonly string[];
}

export const readSettings = (section: SettingsSection, value: SetsValue | undefined, reading: Reading): Settings => ({
  sets: settingsForm(section).read(value as never, '', [section], reading),
  unset: unsetNames(value),
});

/** Writes the names of `unset` with null in the first set, or in a new set if there is none for them. */
export const writeSettings = (
  section: SettingsSection,
  { sets, unset }: Settings,
  writing: Writing,
): object | undefined => {
  // Sets with a rule are identified by their id.
  const ids = sets.some((set) => set.rules.length > 0 || set.idRef !== undefined) ? 'exact' : writing.ids;
  const value = settingsForm(section).write(sets, '', { ...writing, ids }) as object | undefined;
  const nulls = Object.fromEntries(unset.map((name) => [name, null]));
  if (unset.length === 0) return value;
  if (value === undefined) return nulls;
  if (!Array.isArray(value)) return { ...value, ...nulls };
  const list = value as readonly { readonly nvpairs?: object }[];
  const home = list.find(({ nvpairs }) => nvpairs !== undefined && !Array.isArray(nvpairs));
  if (home === undefined) return [...list, { nvpairs: nulls }];
  return list.map((set) => (set === home ? { ...set, nvpairs: { ...set.nvpairs, ...nulls } } : set));
};

/** Returns a property from the first set without a rule that has it, by its new or old name. */
export const propertyPair = (sets: readonly AttributeSet[], name: string): NvPair | undefined =>
  sets
    .filter((set) => set.rules.length === 0)
    .flatMap((set) => set.pairs)
    .find((pair) => pair.name !== undefined && canonicalProperty(pair.name) === canonicalProperty(name));

/** Reads a boolean like Pacemaker: crm_str_to_boolean(). */
export const isFalse = (value: string | undefined): boolean =>
  value !== undefined && ['false', 'off', 'no', 'n', '0'].includes(value.toLowerCase());

/** Properties that Pacemaker sets by itself. An apply does not change them. */
export const ofPacemaker: ReadonlySet<string> = new Set([
  'have-watchdog',
  'dc-version',
  'cluster-infrastructure',
  'cluster-name',
  'expected-quorum-votes',
  'last-lrm-refresh',
]);

export const withoutOfPacemaker = (configuration: Configuration): Configuration => ({
  ...configuration,
  crmConfig: withoutNames(configuration.crmConfig, ofPacemaker),
});

export const pairsOfPacemaker = ({ crmConfig }: Configuration): readonly NvPair[] =>
  crmConfig.flatMap(({ pairs }) => pairs).filter(({ name = '' }) => ofPacemaker.has(name));

/** Delay for fencing by the idle node if there are two nodes without an arbiter. It is longer than a real BMC needs to cut the power. */
export const fencingDelayMs = 5000;

/**
 * Returns relais's own settings. @param tie `open`: if two nodes lose contact, both have quorum and would switch each other off at the same
 * moment. @param lostNodeS for `watchdog`: see watchdogTimings
 */
export const ownSettings = (
  fencing: 'none' | 'devices' | 'watchdog' | 'pacemaker',
  tie: 'open' | 'broken' | 'by an arbiter' = 'broken',
  lostNodeS = 0,
  serviceCount = 0,
): Readonly<Record<SettingsSection, Values>> => {
  const hasDelay = fencing === 'devices' && tie === 'open';
  return {
    properties: {
      ...(fencing === 'none' && { 'stonith-enabled': 'false' }),
      ...((fencing === 'devices' || fencing === 'watchdog') && { 'stonith-enabled': 'true' }),
      ...(fencing === 'watchdog' && { 'stonith-watchdog-timeout': `${lostNodeS}s` }),
      ...(hasDelay && { 'priority-fencing-delay': `${fencingDelayMs / 1000}s` }),
      // How long a starting node waits for a DC. Pacemaker's default is 20 s.
      'dc-deadtime': '500ms',
      // A lost node causes two events, the second one after the arbiter's vote. A scheduler run between them would cost a second.
      'transition-delay': tie === 'by an arbiter' ? '500ms' : '100ms',
      // A busy node would do one thing at a time, so one address would wait for the start of another one's program.
      ...(serviceCount > 1 && { 'load-threshold': '0%' }),
    },
    rsc_defaults: {
      // Services stay on their node unless another one is preferred.
      'resource-stickiness': '1',
      // The node with the higher sum of priorities serves visitors, so fencing it is delayed.
      ...(hasDelay && { priority: '1' }),
    },
    op_defaults: {},
  };
};

/** Returns the values of `own` that are not in the settings, not even as null. */
export const omitted = ({ sets, unset }: Settings, own: Values): Values => {
  const given = new Set(
    [...unset, ...sets.flatMap((set) => set.pairs.flatMap(({ name }) => name ?? []))].map(canonicalProperty),
  );
  return Object.fromEntries(Object.entries(own).filter(([name]) => !given.has(canonicalProperty(name))));
};

/** Adds relais's own values to the settings of the file. */
export const withOwnSettings = (section: SettingsSection, settings: Settings, own: Values): readonly AttributeSet[] => {
  const added = omitted(settings, own);
  if (Object.keys(added).length === 0) return settings.sets;
  const id = usualSetId[section];
  const more = attributeSet(id, added);
  const home = settings.sets.find((set) => set.id === id && set.rules.length === 0);
  if (home === undefined) return [...settings.sets, more];
  return settings.sets.map((set) => (set === home ? { ...set, pairs: [...set.pairs, ...more.pairs] } : set));
};

/** Tells whether the file has a fence device or sets stonith-enabled. `value` is unchecked. */
export const fencingWords = (value: Readonly<Record<string, unknown>>): boolean =>
  [value.resources, value.templates].some((entries) => valuesOf(entries).some(isFenceDevice)) ||
  mentions(value.properties);

const isFenceDevice = (entry: unknown): boolean =>
  isMap(entry) &&
  (entry.class === 'stonith' || (typeof entry.agent === 'string' && entry.agent.startsWith('stonith:')));

const mentions = (properties: unknown): boolean => {
  if (Array.isArray(properties)) return properties.some(mentionsInList);
  return isMap(properties) && Object.keys(properties).some(isFencingEnabled);
};

/** Checks a set, or a pair of a set with repeated names. */
const mentionsInList = (item: unknown): boolean =>
  isMap(item) && (mentions(item.nvpairs) || (typeof item.name === 'string' && isFencingEnabled(item.name)));

const isFencingEnabled = (name: string): boolean => canonicalProperty(name) === 'fencing-enabled';

const valuesOf = (entries: unknown): readonly unknown[] => (isMap(entries) ? Object.values(entries) : []);

const isMap = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Returns undefined if the property is not set. Rules are ignored. */
export const propertyOf = ({ crmConfig }: Configuration, wanted: string): string | undefined =>
  crmConfig
    .flatMap(({ pairs }) => pairs)
    .find(({ name }) => name !== undefined && canonicalProperty(name) === canonicalProperty(wanted))?.value;
