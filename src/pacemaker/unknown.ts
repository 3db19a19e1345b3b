/** XML attributes and elements that relais does not know. The file keeps them under `xml`. */
import * as z from 'zod';
import { withoutSource } from '../formats/cib/cib-xml.ts';
import type { FromXml } from '../formats/cib/objects/tables.ts';
import type { XmlElement } from '../formats/xml/element.ts';
import { parseXml } from '../formats/xml/parse-xml.ts';
import { printElement } from '../formats/xml/print-xml.ts';
import { attributeName, described, word } from './word.ts';

const elementText = z.string().check((context) => {
  if (elementOf(context.value) !== undefined) return;
  context.issues.push({
    code: 'custom',
    input: context.value,
    message: 'this is not an XML element.',
    params: { code: 'pacemaker/bad-xml', remedy: 'Write one complete element: <name key="value"/>.' },
  });
});

export const unknownShape = {
  xml: described(
    z
      .strictObject({
        attributes: described(z.record(attributeName, word), 'XML attributes, by name.').optional(),
        elements: described(z.array(elementText), 'XML elements, each as text.', [
          '<a-new-element id="x"/>',
        ]).optional(),
      })
      .meta({ id: 'xml' }),
    'XML that relais does not know. It is copied to the CIB without changes.',
    { attributes: { 'a-new-attribute': 'value' } },
  ).optional(),
};

export interface UnknownValue {
  readonly xml?:
    | {
        readonly attributes?: Readonly<Record<string, string>> | undefined;
        readonly elements?: readonly string[] | undefined;
      }
    | undefined;
}

export const readUnknown = ({ xml }: UnknownValue): Pick<FromXml, 'extra' | 'others'> => {
  const others = (xml?.elements ?? []).flatMap((text) => elementOf(text) ?? []);
  return {
    ...(xml?.attributes !== undefined && { extra: xml.attributes }),
    ...(others.length > 0 && { others }),
  };
};

export const writeUnknown = ({ extra, others = [] }: FromXml): { readonly xml?: object } => {
  if (extra === undefined && others.length === 0) return {};
  const fresh = withoutSource({ others }).others ?? [];
  return {
    xml: {
      ...(extra !== undefined && { attributes: extra }),
      ...(fresh.length > 0 && { elements: fresh.map((element) => oneLine(element)) }),
    },
  };
};

const oneLine = (element: XmlElement): string => printElement(element, '').replaceAll(/\n\s*/g, '');

const elementOf = (text: string): XmlElement | undefined => {
  const { root } = parseXml(text, 'xml');
  return root === undefined ? undefined : (withoutSource({ others: [root] }).others ?? [])[0];
};
