/** Converts the file's sections for Pacemaker to a configuration. */
import { type Diagnostic, fault, type Place } from '../diagnostic/diagnostic.ts';
import { configuration as configurationOf } from '../formats/cib/build.ts';
import type { Configuration } from '../formats/cib/model/cib.ts';
import { checkCorosyncConf } from '../formats/corosync/check-corosync-conf.ts';
import { type CorosyncConf, corosyncConf, section } from '../formats/corosync/conf.ts';
import { acls } from './acls.ts';
import { alerts } from './alerts.ts';
import type { SetsValue } from './attribute-sets.ts';
import { constraints } from './constraints.ts';
import { type CorosyncMap, type CorosyncPart, corosyncSchema, withOwnWords } from './corosync.ts';
import { fencingTopology, type TopologyValue } from './fencing-topology.ts';
import { type Given, shapeOf } from './file-object.ts';
import { isNodeid, type NodeValue, nodeIds, readNode, remoteNodesSchema } from './nodes.ts';
import { readResources, readTemplates } from './read-resources.ts';
import {
  type ResourceValue,
  resourcesSchema,
  type TemplateValue,
  templatesSchema,
  unstatedOperations,
} from './resources.ts';
import { readSettings, type SettingsSection, settingsSchemas } from './settings.ts';
import { tags } from './tags.ts';
import type { Path, Reading } from './word.ts';

/** The parts of the file with Pacemaker's own settings. */
export interface PacemakerPart {
  readonly configuration: Configuration;
  /** Names without a value, for which relais must not set its own one. */
  readonly unset: Readonly<Record<SettingsSection, readonly string[]>>;
  /** Ids of all `resources`, including those that are missing in the configuration because of an error. */
  readonly resourceIds: readonly string[];
  /** Ids of primitives that get the operations their agents recommend. */
  readonly unstated: ReadonlySet<string>;
  /** The `corosync` parts of the file. */
  readonly corosync?: CorosyncPart;
  /** Returns the place of an object in the file, or of one of its keys. Undefined if it is not from the file. */
  readonly placeOf: (object: object, key?: string) => Place | undefined;
}

export interface ReadSections extends PacemakerPart {
  readonly diagnostics: readonly Diagnostic[];
}

/** `placeOf` returns the place of the last key of a path. */
export const readSections = (value: SectionsValue, placeOf: (path: Path) => Place): ReadSections => {
  const paths = new WeakMap<object, Path>();
  const diagnostics: Diagnostic[] = [];
  const reading: Reading = {
    note: (object, path) => {
      paths.set(object, path);
      return object;
    },
    report: (diagnostic) => {
      diagnostics.push(diagnostic);
    },
  };
  const read = (section: keyof typeof objects) =>
    objects[section].read(value[section] as never, '', [section], reading);
  const properties = readSettings('properties', value.properties, reading);
  const resourceDefaults = readSettings('rsc_defaults', value.rsc_defaults, reading);
  const operationDefaults = readSettings('op_defaults', value.op_defaults, reading);
  const nodes = Object.entries(value.nodes ?? {}).map(
    ([name, node]) => [name, typeof node === 'string' ? {} : node] as const,
  );
  const ids = nodeIds(
    nodes.map(([name, { nodeid }]) => ({ name, nodeid: isNodeid(nodeid) ? Number(nodeid) : undefined })),
  );
  const corosync = readCorosync(value, placeOf);
  const ofCorosync = corosync === undefined ? [] : checkCorosyncConf(alone(corosync), placeOf([]).file);
  return {
    configuration: configurationOf({
      crmConfig: properties.sets,
      nodes: [
        ...nodes.map(([name, node]) => readNode(name, node, String(ids.get(name)), 'nodes', reading)),
        ...Object.entries(value.remote_nodes ?? {}).map(([name, node]) =>
          readNode(name, node, name, 'remote_nodes', reading),
        ),
      ],
      resources: [...readTemplates(value.templates, reading), ...readResources(value.resources, reading, placeOf)],
      constraints: read('constraints'),
      fencingTopology: read('fencing_topology'),
      tags: read('tags'),
      acls: read('acls'),
      alerts: read('alerts'),
      rscDefaults: resourceDefaults.sets,
      opDefaults: operationDefaults.sets,
    }),
    unset: {
      properties: properties.unset,
      rsc_defaults: resourceDefaults.unset,
      op_defaults: operationDefaults.unset,
    },
    resourceIds: Object.keys(value.resources ?? {}),
    unstated: unstatedOperations(value.resources),
    ...(corosync !== undefined && { corosync }),
    placeOf: (object, key) => {
      const path = paths.get(object);
      if (path === undefined) return undefined;
      return placeOf(key === undefined ? path : [...path, key]);
    },
    diagnostics: [...diagnostics, ...ofCorosync, ...(corosync === undefined ? [] : withoutNodeids(corosync, placeOf))],
  };
};

const readCorosync = (value: SectionsValue, placeOf: (path: Path) => Place): CorosyncPart | undefined => {
  const nodes = new Map(
    Object.entries(value.nodes ?? {}).flatMap(([name, node]): [string, CorosyncMap][] =>
      typeof node === 'object' && node.corosync !== undefined ? [[name, node.corosync]] : [],
    ),
  );
  if (value.corosync === undefined && nodes.size === 0) return undefined;
  return { whole: value.corosync ?? {}, nodes, lineOf: (path) => placeOf(path).line };
};

/** Reports nodes without a nodeid. Only the old transports allow that: see nodeid in corosync.conf(5). */
const withoutNodeids = ({ whole, nodes }: CorosyncPart, placeOf: (path: Path) => Place): readonly Diagnostic[] => {
  const { totem } = whole;
  const transport = typeof totem === 'object' && totem !== null && 'transport' in totem ? totem.transport : undefined;
  if (transport === 'udp' || transport === 'udpu') return [];
  return [...nodes].flatMap(([name, { nodeid }]) =>
    nodeid !== null
      ? []
      : [
          fault('corosync/no-nodeid', {
            message: `This line removes the nodeid of ${name}, but Corosync 3 does not start without it.`,
            remedy: 'Remove the line. relais then sets a nodeid.',
            place: placeOf(['nodes', name, 'corosync', 'nodeid']),
          }),
        ],
  );
};

/** Contains only the settings of the file, because relais's own ones need no check. */
const alone = (part: CorosyncPart): CorosyncConf => {
  const nodes = [...part.nodes.keys()].map((name) => section('node', { name }));
  return withOwnWords(corosyncConf(...(nodes.length === 0 ? [] : [section('nodelist', {}, ...nodes)])), part);
};

/** Sections with objects that the file names by their ids. */
export const objects = { constraints, fencing_topology: fencingTopology, tags, alerts, acls };

/** The schema of the file's sections for Pacemaker. */
export const sectionShape = {
  corosync: corosyncSchema.optional(),
  remote_nodes: remoteNodesSchema.optional(),
  templates: templatesSchema.optional(),
  resources: resourcesSchema.optional(),
  ...shapeOf({ constraints, fencing_topology: fencingTopology, tags }),
  properties: settingsSchemas.properties.optional(),
  rsc_defaults: settingsSchemas.rsc_defaults.optional(),
  op_defaults: settingsSchemas.op_defaults.optional(),
  ...shapeOf({ alerts, acls }),
};

/** Constraints by their kind and id. */
export type ConstraintsValue = Readonly<Record<string, Readonly<Record<string, Given>> | undefined>>;

/** The values of these sections. */
export interface SectionsValue {
  readonly nodes?: Readonly<Record<string, string | NodeValue>> | undefined;
  readonly corosync?: CorosyncMap | undefined;
  readonly remote_nodes?: Readonly<Record<string, NodeValue>> | undefined;
  readonly templates?: Readonly<Record<string, TemplateValue>> | undefined;
  readonly resources?: Readonly<Record<string, ResourceValue>> | undefined;
  readonly constraints?: ConstraintsValue | undefined;
  readonly fencing_topology?: TopologyValue | undefined;
  readonly tags?: Given | undefined;
  readonly properties?: SetsValue | undefined;
  readonly rsc_defaults?: SetsValue | undefined;
  readonly op_defaults?: SetsValue | undefined;
  readonly alerts?: Given | undefined;
  readonly acls?: Given | undefined;
}
