/** Converts a CIB's configuration to the crm language. */
import { type Diagnostic, note, type Place } from '../../../../diagnostic/diagnostic.ts';
import { draftOf } from '../../../../formats/cib/codec/cib.ts';
import type { Item } from '../../../../formats/cib/codec/codec.ts';
import type { AttributeSet } from '../../../../formats/cib/model/attributes.ts';
import { BOOTSTRAP_SET, type Configuration } from '../../../../formats/cib/model/cib.ts';
import type { Resource } from '../../../../formats/cib/model/resources.ts';
import type { FromXml } from '../../../../formats/cib/objects/tables.ts';
import { isSecretName } from '../../../../formats/cib/secret-names.ts';
import { escapeValue } from '../../../../formats/xml/characters.ts';
import type { Draft, XmlElement } from '../../../../formats/xml/element.ts';
import { withoutTrailing } from '../parse/logical-line.ts';
import type { Command, CrmConfiguration } from '../syntax/command.ts';
import { tellAcl, tellAlert, tellFencingTopology, tellNode, tellPropertySet, tellTag } from './cluster.ts';
import { type Difference, readBack } from './compare.ts';
import { tellConstraint } from './constraints.ts';
import { defaultsLeftOut, idsMadeAnew, type Lost } from './lost.ts';
import { tellBundle, tellClone, tellGroup, tellPrimitive } from './resources.ts';
import { HIDDEN, hideSecrets, sortAsShown } from './sort-as-shown.ts';
import type { Telling } from './telling.ts';

interface CibToCrmOptions {
  /** `keep` (default): can be read again. `show`: like `crm configure show`, without passwords. */
  readonly purpose?: Telling['purpose'];
  /** Returns the place of an object or of its attribute. */
  readonly placeOf?: PlaceOf;
}

type PlaceOf = (item: FromXml, attribute?: string) => Place | undefined;

interface ToldCib {
  readonly configuration: CrmConfiguration;
  /** Reports objects that are only possible as `xml`, and ids that will change. */
  readonly diagnostics: readonly Diagnostic[];
  /** Number of XML comments that are now before commands. Comments of `xml` objects stay inside. */
  readonly comments: number;
}

/** A command and its object. */
interface Told {
  readonly command: Command;
  /** The object, or all levels of a fencing topology. */
  readonly object: Item | readonly Item[];
  /** The field of the configuration that contains it. */
  readonly section: string;
  /** The element with its comments, if they are not in the object. */
  readonly comments?: FromXml;
  /** `primitive web`. */
  readonly title: string;
}

/**
 * Objects that the language cannot describe become `xml`, which the crm shell accepts. Elements outside of objects, such as the ACLs of
 * Pacemaker before 1.1.12, are left out. They were reported when the CIB was read.
 */
export const cibToCrm = (configuration: Configuration, options: CibToCrmOptions = {}): ToldCib => {
  const telling: Telling = { purpose: options.purpose ?? 'keep', referred: referredIds(configuration) };
  const { placeOf = () => undefined } = options;
  const nodes = configuration.nodes.flatMap((node) => node.uname ?? []);
  const diagnostics: Diagnostic[] = [];
  const lostIds: Lost[] = [];
  const lostDefaults: Lost[] = [];
  // An object in the form of XML already contains its members.
  const inside = new Set<unknown>();
  let comments = 0;
  const tell = (told: Told): Command => {
    const { difference, ...lost } = readBack(told.command, told.object, nodes);
    if (difference === undefined) {
      const where = { title: told.title, place: placeOfTold(told, placeOf) };
      lostIds.push({ ...where, what: lost.lostIds });
      lostDefaults.push({ ...where, what: lost.lostDefaults });
      const holder = told.comments ?? told.object;
      comments += commentsIn(holder).length;
      const command = { ...told.command, ...commentsOf(holder) };
      return telling.purpose === 'show' ? hideSecrets(command) : command;
    }
    diagnostics.push(notTold(told, difference, placeOf));
    for (const member of membersOf(told.object)) inside.add(member);
    return { kind: 'xml', text: { text: xmlOf(told, telling.purpose === 'show' ? 'hidden' : 'plain') } };
  };
  const containersFirst = objectsOf(telling, configuration, nodes);
  const commands = new Map<Told, Command>();
  for (const told of containersFirst.toReversed()) if (!inside.has(told.object)) commands.set(told, tell(told));
  const ordered = containersFirst.flatMap((told) => {
    const command = commands.get(told);
    return command === undefined ? [] : [{ command, kind: told.command }];
  });
  if (telling.purpose === 'keep') diagnostics.push(...idsMadeAnew(lostIds), ...defaultsLeftOut(lostDefaults));
  const sorted = telling.purpose === 'show' ? sortAsShown(ordered) : ordered;
  return {
    configuration: { kind: 'crm-configuration', commands: sorted.map(({ command }) => command) },
    diagnostics,
    comments,
  };
};

/** Returns the objects in the order of the crm shell. Members come directly before their group, clone or bundle. */
const objectsOf = (telling: Telling, configuration: Configuration, nodes: readonly string[]): Told[] => {
  const of = <T extends Item>(section: string, objects: readonly T[], make: (object: T) => Command): Told[] =>
    objects.map((object) => toldAs(make(object), object, section));
  const resources = configuration.resources.flatMap((resource) =>
    withMembers(resource).map((object) => toldAs(tellResource(telling, object), object, 'resources')),
  );
  const topology = configuration.fencingTopology;
  return [
    ...of('nodes', configuration.nodes, (node) => tellNode(telling, node)),
    ...resources,
    ...of('tags', configuration.tags, tellTag),
    ...of('constraints', configuration.constraints, (constraint) => tellConstraint(telling, constraint)),
    ...(topology.length === 0
      ? []
      : [
          {
            command: tellFencingTopology(topology, nodes),
            object: topology,
            section: 'fencingTopology',
            title: 'fencing_topology',
            ...topologyComments(configuration),
          },
        ]),
    ...of('crmConfig', bootstrapFirst(configuration.crmConfig), (set) => tellPropertySet(telling, set, 'property')),
    ...of('rscDefaults', configuration.rscDefaults, (set) => tellPropertySet(telling, set, 'rsc_defaults')),
    ...of('opDefaults', configuration.opDefaults, (set) => tellPropertySet(telling, set, 'op_defaults')),
    ...of('acls', configuration.acls, (acl) => tellAcl(telling, acl)),
    ...of('alerts', configuration.alerts, (alert) => tellAlert(telling, alert)),
  ];
};

/** This set comes first, because crmsh 5 would otherwise add its values to the set before it. */
const bootstrapFirst = (sets: readonly AttributeSet[]): AttributeSet[] =>
  sets.toSorted((one, other) => Number(other.id === BOOTSTRAP_SET) - Number(one.id === BOOTSTRAP_SET));

const topologyComments = (configuration: Configuration): { readonly comments?: FromXml } => {
  const section = configuration.sections?.['fencing-topology'];
  return section === undefined ? {} : { comments: section };
};

const toldAs = (command: Command, object: Item, section: string): Told => ({
  command,
  object,
  section,
  title: titleOf(object, command),
});

/** Returns for example `primitive web`. */
const titleOf = (object: Item, command: Command): string =>
  `${'keyword' in command ? command.keyword : command.kind} ${'id' in object && typeof object.id === 'string' ? object.id : ''}`.trim();

const tellResource = (telling: Telling, resource: Resource): Command => {
  switch (resource.kind) {
    case 'primitive':
    case 'template':
      return tellPrimitive(telling, resource);
    case 'group':
      return tellGroup(telling, resource);
    case 'clone':
      return tellClone(telling, resource);
    case 'bundle':
      return tellBundle(telling, resource);
  }
};

const directMembers = (resource: Resource): readonly Resource[] => {
  if (resource.kind === 'group' || resource.kind === 'clone') return resource.members;
  return resource.kind === 'bundle' && resource.member !== undefined ? [resource.member] : [];
};

const withMembers = (resource: Resource): Resource[] => [...directMembers(resource).flatMap(withMembers), resource];

const membersOf = (object: Item | readonly Item[]): readonly Resource[] =>
  Array.isArray(object) ? [] : directMembers(object as Resource).flatMap((member) => withMembers(member));

const xmlOf = ({ object, section }: Told, secrets: 'hidden' | 'plain'): string => {
  const objects: readonly Item[] = Array.isArray(object) ? object : [object as Item];
  const inner = objects.map((each) => objectXml(section, each, secrets)).join('');
  const wrapper = { fencingTopology: 'fencing-topology', rscDefaults: 'rsc_defaults', opDefaults: 'op_defaults' }[
    section
  ];
  return wrapper === undefined ? inner : `<${wrapper}>${inner}</${wrapper}>`;
};

const notTold = (told: Told, { words, item, attribute }: Difference, placeOf: PlaceOf): Diagnostic =>
  note('crmsh/not-in-language', {
    message: `The crm language cannot describe all of ${told.title}, so it is written as xml.`,
    remedy: 'Nothing to do. The crm shell accepts it.',
    detail: words,
    place: (item === undefined ? undefined : placeOf(item, attribute)) ?? placeOfTold(told, placeOf),
  });

const placeOfTold = ({ object }: Told, placeOf: PlaceOf): Place | undefined => {
  const [first] = Array.isArray(object) ? (object as readonly Item[]) : [object as Item];
  return first === undefined ? undefined : placeOf(first);
};

/** Returns the ids that are used by an `id-ref`. */
const referredIds = (value: unknown): ReadonlySet<string> => {
  const ids = new Set<string>();
  const visit = (each: unknown): void => {
    if (Array.isArray(each)) {
      for (const item of each) visit(item);
    } else if (typeof each === 'object' && each !== null) {
      for (const [key, inner] of Object.entries(each)) {
        if (key === 'idRef' && typeof inner === 'string') ids.add(inner);
        else if (key !== 'source' && key !== 'others') visit(inner);
      }
    }
  };
  visit(value);
  return ids;
};

/** Converts XML comments to lines with `#` before the command, like the crm shell. */
const commentsOf = (object: FromXml | readonly FromXml[]): { readonly comments?: readonly string[] } => {
  const comments = commentsIn(object).flatMap(linesOf);
  return comments.length === 0 ? {} : { comments };
};

/** Returns the text of each comment, which can have several lines. */
const commentsIn = (object: FromXml | readonly FromXml[]): readonly string[] => {
  const children = Array.isArray(object) ? [] : ((object as FromXml).source?.children ?? []);
  return children.flatMap((child) => (child.kind === 'comment' ? [child.text] : []));
};

const linesOf = (text: string): string[] =>
  text
    .split('\n')
    .map((line) => withoutTrailing(line.trim(), '\\').trimEnd())
    .filter((line) => line !== '')
    .map((line) => (line.startsWith('#') ? line : `# ${line}`));

/** `section` is the field of the configuration that contains the object. */
const objectXml = (section: string, object: Item, secrets: 'hidden' | 'plain'): string =>
  printDraft(draftOf(section, object), secrets);

/** Keeps the order of the original XML. */
const printDraft = (draft: Draft, secrets: 'hidden' | 'plain'): string => {
  const at = new Map(draft.source?.attributes.map((attribute, index) => [attribute.name, index]));
  const attributes = [...draft.attributes].toSorted(
    ([one], [other]) => (at.get(one) ?? at.size) - (at.get(other) ?? at.size),
  );
  const isHidden = secrets === 'hidden' && draft.name === 'nvpair' && isSecretName(draft.attributes.get('name') ?? '');
  const shown = attributes.map(([name, value]) => [name, isHidden && name === 'value' ? HIDDEN : value] as const);
  const children = draft.slots.flat().toSorted((one, other) => startOf(one) - startOf(other));
  return element(
    draft.name,
    shown,
    children.map((child) => (child.kind === 'element' ? printElement(child) : printDraft(child, secrets))),
  );
};

const startOf = (child: Draft | XmlElement): number =>
  (child.kind === 'element' ? child.span : child.source?.span)?.start ?? Number.MAX_SAFE_INTEGER;

const printElement = (source: XmlElement): string =>
  element(
    source.name,
    source.attributes.map(({ name, value }) => [name, value] as const),
    source.children.flatMap((child) => (child.kind === 'element' ? [printElement(child)] : [])),
  );

const element = (
  name: string,
  attributes: readonly (readonly [string, string])[],
  children: readonly string[],
): string => {
  const open = `<${[name, ...attributes.map(([key, value]) => `${key}="${escapeValue(value)}"`)].join(' ')}`;
  return children.length === 0 ? `${open}/>` : `${open}>${children.join('')}</${name}>`;
};
