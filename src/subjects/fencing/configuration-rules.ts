/** Rules about fencing in Pacemaker's configuration: whether it is on, its devices, and settings that need it. */
import {
  type ConfigurationRule,
  pairIn,
  primitivesIn,
  templatesIn,
} from '../../config/configuration-rules/configuration-rule.ts';
import { otherNodes } from '../../config/configuration-rules/placement.ts';
import type { Draft } from '../../config/draft.ts';
import { shown } from '../../config/grammar/grammar.ts';
import { valueAt } from '../../config/yaml-path.ts';
import type { YamlText } from '../../config/yaml-text.ts';
import { type Diagnostic, fault, type Place, warning } from '../../diagnostic/diagnostic.ts';
import { nearest } from '../../diagnostic/nearest.ts';
import { intervalMs } from '../../formats/cib/edit/interval.ts';
import type { NvPair } from '../../formats/cib/model/attributes.ts';
import type { Configuration } from '../../formats/cib/model/cib.ts';
import type { Primitive } from '../../formats/cib/model/resources.ts';
import { canonicalProperty } from '../../formats/cib/version/pacemaker-version.ts';
import { rewrite } from '../../formats/cib/version/rewrite.ts';
import type { ReadSections } from '../../pacemaker/read-sections.ts';
import { isFalse, propertyPair } from '../../pacemaker/settings.ts';
import { gradeOf, tieOf } from '../../plan/impact/fencing-grade.ts';

/** Fencing can also be switched off by a property of Pacemaker. */
export const fencingOff: ConfigurationRule = ({ configuration, placeOf }, draft, yaml) => {
  const given = propertyPair(configuration.crmConfig, 'fencing-enabled');
  if (given === undefined || !isFalse(given.value)) return [];
  const { means } = gradeOf({ fenced: 'not all', watchdog: 'off', tie: tieOf(draft, yaml) });
  return [
    warning('pacemaker/fencing-off', {
      place: placeOf(given),
      message: `Fencing is off: ${means}.`,
      remedy: 'Add a device for each node under `fencing:`, and remove this line.',
    }),
  ];
};

/** lib/pengine/unpack.c: "Resource start-up disabled since no fencing resources have been defined". */
export const fencingWithoutDevice: ConfigurationRule = (pacemaker, _draft, yaml) => {
  const { configuration } = pacemaker;
  const on = whereOn(pacemaker, yaml);
  if (on === undefined || devicesIn(configuration).length > 0 || fencesItself(configuration)) return [];
  if (valueAt(yaml.value, ['fencing']) === 'watchdog') return [];
  return [
    fault('pacemaker/no-fence-device', {
      place: on.place,
      message: `Fencing is ${on.why}, but there is no fence device, so Pacemaker starts no resource.`,
      remedy: `Add a fence device for each node under resources (agent: stonith:…), or write ${on.name}: false.`,
    }),
  ];
};

interface FencingOn {
  readonly name: string;
  readonly why: string;
  readonly place: Place | undefined;
}

/** Returns where the file switches fencing on, or leaves it to Pacemaker, whose default is on. `fencing: none` is off unless a property switches it on. */
const whereOn = ({ configuration, unset, placeOf }: ReadSections, yaml: YamlText): FencingOn | undefined => {
  const given = propertyPair(configuration.crmConfig, 'fencing-enabled');
  if (given !== undefined)
    return isFalse(given.value) ? undefined : { name: given.name ?? '', why: 'on', place: placeOf(given) };
  const name = unset.properties.find((each) => canonicalProperty(each) === 'fencing-enabled');
  if (name === undefined) return undefined;
  const { properties } = yaml.value as { readonly properties?: unknown };
  const index = Array.isArray(properties)
    ? properties.findIndex((_, at) => valueAt(properties, [at, 'nvpairs', name]) === null)
    : -1;
  const path = index === -1 ? [name] : [index, 'nvpairs', name];
  return { name, why: 'on by default', place: yaml.keyPlace(['properties', ...path]) };
};

/** With sbd, the watchdog resets a lost node. Pacemaker then sets have-watchdog. */
const fencesItself = ({ crmConfig }: Configuration): boolean => {
  const timeout = propertyPair(crmConfig, 'fencing-watchdog-timeout')?.value;
  const watchdog = propertyPair(crmConfig, 'have-watchdog')?.value;
  return (timeout !== undefined && intervalMs(timeout) !== 0) || (watchdog !== undefined && !isFalse(watchdog));
};

export interface Device {
  readonly primitive: Primitive;
  /** Returns its own parameter, or that of its template. */
  readonly param: (name: string) => NvPair | undefined;
}

export const devicesIn = (configuration: Configuration): readonly Device[] => {
  const templates = templatesIn(configuration);
  return primitivesIn(configuration).flatMap(({ primitive }) => {
    const template = templates.get(primitive.template ?? '');
    if ((primitive.class ?? template?.class) !== 'stonith') return [];
    const sets = [...primitive.instanceAttributes, ...(template?.instanceAttributes ?? [])];
    return [{ primitive, param: (name: string) => pairIn(sets, name) }];
  });
};

/** pacemaker-fenced(7): a device fences the nodes of its list or map. Without them, Pacemaker asks the device, or assumes that it fences any node. */
export const fencedNodes: ConfigurationRule = ({ configuration, placeOf }, { nodes }, yaml) => {
  const devices = devicesIn(configuration);
  if (nodes.length === 0 || devices.length === 0) return [];
  const known = [...new Set([...nodes.map(({ name }) => name), ...otherNodes(configuration)])];
  const isKnown = (name: string): boolean => known.some((each) => each.toLowerCase() === name.toLowerCase());
  const named = devices.map(({ param }) => hostsOf(param));
  const unknown = named.flatMap((hosts) =>
    (hosts ?? []).flatMap(({ name, pair }) => {
      if (isKnown(name)) return [];
      const meant = nearest(name, known);
      return [
        warning('pacemaker/fences-nobody', {
          place: placeOf(pair),
          message: `${pair.name} has ${shown(name)}, which is not a node of this cluster${meant === undefined ? '.' : `; did you mean “${meant}”?`}`,
          remedy: meant === undefined ? `Use one of ${known.join(', ')}.` : `Write ${meant}.`,
        }),
      ];
    }),
  );
  // Report a misspelt node only once.
  if (unknown.length > 0 || named.includes(undefined)) return unknown;
  const fenced = new Set(named.flatMap((hosts) => (hosts ?? []).map(({ name }) => name.toLowerCase())));
  return nodes
    .filter(({ name }) => !fenced.has(name.toLowerCase()))
    .map(({ name, path }) =>
      warning('pacemaker/never-fenced', {
        place: yaml.keyPlace(path),
        message: `There is no fence device for ${name}. If it hangs, no other node takes over its services.`,
        remedy: `Add a device for it, with pcmk_host_list: ${name}.`,
      }),
    );
};

interface Host {
  readonly name: string;
  readonly pair: NvPair;
}

/** Reads `n1,n2` and `n1:1;n2:2,3`. Undefined if the device may also fence other nodes. */
export const hostsOf = (param: Device['param']): readonly Host[] | undefined => {
  const check = param('pcmk_host_check')?.value;
  const [list, map] = [param('pcmk_host_list'), param('pcmk_host_map')];
  if ((check !== undefined && check !== 'static-list') || (list?.value ?? map?.value) === undefined) return undefined;
  const listed = (list?.value ?? '').split(/[\s,;]+/).map((name) => ({ name, pair: list }));
  const mapped = (map?.value ?? '')
    .split(/[\s;]+/)
    .map((entry) => ({ name: entry.split(/[:=]/, 1)[0] ?? '', pair: map }));
  return [...listed, ...mapped].flatMap(({ name, pair }) =>
    name === '' || pair === undefined ? [] : [{ name, pair }],
  );
};

/** Warns about settings that Pacemaker replaces if fencing is off: lib/pengine/unpack.c, pe_actions.c and complex.c. */
export const needsFencing: ConfigurationRule = ({ configuration, unset, placeOf }, _draft, yaml) => {
  const given = propertyPair(configuration.crmConfig, 'fencing-enabled');
  const isUnset = unset.properties.some((name) => canonicalProperty(name) === 'fencing-enabled');
  const isOff = given === undefined ? !isUnset && valueAt(yaml.value, ['fencing']) === 'none' : isFalse(given.value);
  if (!isOff) return [];
  const found: Diagnostic[] = [];
  const tell = (place: Place | undefined, words: string, instead: string, remedy: string): void => {
    const message = `“${words}” needs fencing, but fencing is off: ${instead}.`;
    found.push(warning('pacemaker/needs-fencing', { place, message, remedy }));
  };
  rewrite(configuration, (item) => {
    const { onFail, lossPolicy } = item as { readonly onFail?: string; readonly lossPolicy?: string };
    if (onFail === 'fence')
      tell(
        placeOf(item, 'on-fail'),
        'on-fail: fence',
        'the resource is stopped instead',
        'Write on-fail: stop, or restart.',
      );
    if (lossPolicy === 'fence')
      tell(
        placeOf(item, 'loss-policy'),
        'loss-policy: fence',
        'the resource is stopped instead',
        'Write loss-policy: stop.',
      );
    if (item.kind !== 'nvpair') return item;
    const { name = '', value = '' } = item as NvPair;
    if (name === 'no-quorum-policy' && (value === 'fence' || value === 'suicide'))
      tell(
        placeOf(item),
        `${name}: ${value}`,
        'without quorum, all services are stopped instead',
        'Write no-quorum-policy: stop.',
      );
    if (name === 'on-fail' && value === 'fence')
      tell(placeOf(item), `${name}: ${value}`, 'the resource is stopped instead', 'Write on-fail: stop, or restart.');
    if (name === 'requires' && (value === 'fencing' || value === 'unfencing'))
      tell(placeOf(item), `${name}: ${value}`, 'the resource needs only quorum to start', 'Write requires: quorum.');
    return item;
  });
  return found;
};

/** A cluster that ignores quorum runs everything on both sides of a split. `freeze` is safe only with fencing. */
export const quorumIgnored: ConfigurationRule = ({ configuration, placeOf }, draft, yaml) => {
  const given = propertyPair(configuration.crmConfig, 'no-quorum-policy');
  const isFenced =
    valueAt(yaml.value, ['fencing']) !== 'none' &&
    !isFalse(propertyPair(configuration.crmConfig, 'fencing-enabled')?.value);
  if (given === undefined || !(given.value === 'ignore' || (given.value === 'freeze' && !isFenced))) return [];
  return [
    warning('pacemaker/quorum-ignored', {
      place: placeOf(given),
      message:
        given.value === 'ignore'
          ? 'Quorum is ignored. If the nodes lose their connection, both sides start every resource.'
          : 'Without fencing, a side that has lost quorum keeps its resources running, and the other side starts them too.',
      // Without the line, an apply would leave the value of a cluster that was set up by hand.
      remedy: `Write no-quorum-policy: stop.${isStoppedByTheOther(draft, yaml) ? ' Also remove two_node under corosync:. Otherwise, if one node fails, the other one stops its services, too.' : ''}`,
    }),
  ];
};

/** votequorum(5): without two_node, one of two nodes has no quorum. An import writes `two_node: null` if the cluster was set up without it. */
const isStoppedByTheOther = (draft: Draft, yaml: YamlText): boolean => {
  const two = valueAt(yaml.value, ['corosync', 'quorum', 'two_node']);
  return tieOf(draft, yaml) === 'open' && two !== undefined && Number(two) !== 1;
};
