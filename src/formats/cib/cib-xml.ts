/** Converts between XML and the model of the CIB. */
import { type Diagnostic, fault, note, warning } from '../../diagnostic/diagnostic.ts';
import { placeOfAttribute, placeOfElement, type XmlElement, type XmlNode } from '../xml/element.ts';
import { parseXml } from '../xml/parse-xml.ts';
import { printDocument } from '../xml/print-xml.ts';
import { cibCodec } from './codec/cib.ts';
import type { Finding } from './codec/codec.ts';
import type { Cib } from './model/cib.ts';
import type { FromXml } from './objects/tables.ts';

interface CibOutcome {
  /** Missing if the text is not a CIB. */
  readonly cib?: Cib;
  /** Errors if there is no Cib, otherwise warnings about unknown parts, which are kept. */
  readonly diagnostics: readonly Diagnostic[];
}

/** Tells whether the caller leaves a finding out of its result. */
export type Loses = (cib: Cib) => (finding: Finding) => boolean;

/** `file` is the name for diagnostics. */
export const parseCib = (text: string, file = 'cib.xml', loses: Loses = () => () => false): CibOutcome => {
  const { root, diagnostics } = parseXml(text, file);
  if (root === undefined) return { diagnostics };
  const place = placeOfElement(root, file);
  if (root.name !== 'cib') {
    const message = `The root element is <${root.name}>, not <cib>.`;
    return { diagnostics: [fault('cib/not-a-cib', { message, remedy: 'Use the output of cibadmin --query.', place })] };
  }
  if (!root.children.some((child) => child.kind === 'element' && child.name === 'configuration')) {
    const message = 'The <cib> has no <configuration>.';
    return {
      diagnostics: [fault('cib/no-configuration', { message, remedy: 'Use the output of cibadmin --query.', place })],
    };
  }
  const found: Finding[] = [];
  const cib = cibCodec.decode(root, (finding) => {
    found.push(finding);
  }) as Cib;
  const isLost = loses(cib);
  const lost = found.filter(isLost);
  // Lost parts are more important than unknown ones.
  const told = new Set([...lost, ...found].slice(0, MAX_TOLD));
  const inOrder = found.filter((finding) => told.has(finding));
  return {
    cib,
    diagnostics: [
      ...inOrder.map((finding) => say(finding, file, isLost(finding) ? 'left-out' : 'kept')),
      ...untold(found.length - MAX_TOLD, lost.length - MAX_TOLD),
    ],
  };
};

/** The highest number of reported findings. */
const MAX_TOLD = 50;

const untold = (more: number, lost: number): readonly Diagnostic[] => {
  if (more <= 0) return [];
  const message = `There are ${more} more unknown elements, attributes and texts.`;
  const remedy =
    lost <= 0
      ? 'Check the first ones. The others are kept without changes.'
      : `Check the first ones. ${lost} of the others are left out, too.`;
  return [note('cib/more-unknown', { message, remedy })];
};

const say = ({ kind, element, name }: Finding, file: string, fate: 'kept' | 'left-out'): Diagnostic => {
  const remedy =
    fate === 'kept' ? 'Check the spelling. It is kept without changes.' : 'Check the spelling. It is left out.';
  const at = placeOfElement(element, file);
  switch (kind) {
    case 'unknown-attribute': {
      const place = placeOfAttribute(element, name, file);
      return warning('cib/unknown-attribute', {
        message: `<${element.name}> has no attribute "${name}".`,
        remedy,
        place,
      });
    }
    case 'unknown-element':
      return warning('cib/unknown-element', { message: `<${name}> is unknown here.`, remedy, place: at });
    case 'repeated-element':
      return warning('cib/repeated-element', { message: `<${name}> is repeated here.`, remedy, place: at });
    case 'text':
      return warning('cib/unexpected-text', { message: `<${element.name}> contains text.`, remedy, place: at });
  }
};

/** Prints a CIB as XML. Unchanged parts stay identical, byte by byte. */
export const printCib = (cib: Cib): string => printDocument(cibCodec.encode(cib, 'cib'));

/** Returns an object without references to its original text, for comparisons and new layouts. */
export const withoutSource = <T extends FromXml>(object: T): T => free(object) as T;

const free = (value: unknown): unknown => {
  if (Array.isArray(value)) return value.map(free);
  if (typeof value !== 'object' || value === null) return value;
  if ((value as { kind?: string }).kind === 'element') return freeElement(value as XmlElement);
  return Object.fromEntries(
    Object.entries(value)
      .filter(([name]) => name !== 'source')
      .map(([name, inner]) => [name, free(inner)]),
  );
};

const freeElement = ({ kind, name, attributes, children }: XmlElement): XmlElement => ({
  kind,
  name,
  attributes: attributes.map((attribute) => ({ name: attribute.name, value: attribute.value })),
  children: children.filter((child) => child.kind !== 'text' || child.text.trim() !== '').map(freeNode),
});

const freeNode = (node: XmlNode): XmlNode =>
  node.kind === 'element' ? freeElement(node) : { kind: node.kind, text: node.text };
