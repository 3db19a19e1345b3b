/** Finds all objects of a CIB that its schema refuses. libxml2 only reports the first one, so the list is divided in halves. */
import { attributeOf, elementOf, elementsOf, placeOfElement, type XmlElement } from '../../xml/element.ts';

/** An outermost object of a section. */
export interface CibPart {
  readonly element: XmlElement;
  readonly section: string;
}

/** Returns a CIB with only these objects, on their original lines. */
export type Only = (parts: readonly CibPart[]) => string;

/** Stops after this number of objects. */
const mostFound = 20;

/** Returns the refused objects of `all`. */
export const refusedObjects = (
  all: readonly CibPart[],
  areValid: (parts: readonly CibPart[]) => boolean,
): CibPart[] => {
  const parts: CibPart[] = [];
  const look = (some: readonly CibPart[]): void => {
    const [one, ...others] = some;
    if (one === undefined || parts.length === mostFound || areValid(some)) return;
    if (others.length === 0) {
      parts.push(one);
      return;
    }
    const middle = some.length >> 1;
    look(some.slice(0, middle));
    look(some.slice(middle));
  };
  look(all);
  return parts;
};

export const partsIn = (root: XmlElement): readonly CibPart[] =>
  elementsOf(elementOf(root, 'configuration')).flatMap((section) =>
    elementsOf(section).flatMap((element) => (element.span === undefined ? [] : [{ element, section: section.name }])),
  );

/** Keeps the line breaks of removed objects, so that line numbers stay the same. */
export const onlyOf = (text: string, all: readonly CibPart[]): Only => {
  const pieces: { readonly before: string; readonly own: string; readonly blank: string; readonly part: CibPart }[] =
    [];
  let at = 0;
  for (const part of all) {
    const { start = at, end = at } = part.element.span ?? {};
    const own = text.slice(start, end);
    pieces.push({ before: text.slice(at, start), own, blank: own.replaceAll(/[^\n]/g, ''), part });
    at = end;
  }
  const tail = text.slice(at);
  return (parts) => {
    const kept = new Set(parts);
    return pieces.map(({ before, own, blank, part }) => before + (kept.has(part) ? own : blank)).join('') + tail;
  };
};

export interface SchemaComplaint {
  readonly message: string;
  /** Line of the CIB, or 0 if libxml2 does not know it. */
  readonly line: number;
  /** The wrong attribute, if known, or the element if it has no such attribute. */
  readonly at?: { readonly element: XmlElement; readonly attribute: string };
}

/**
 * Returns at least one error. libxml2 reports the innermost element first. Errors about the section around the object are only
 * consequences.
 */
export const complaintsAbout = (
  { element, section }: CibPart,
  all: readonly SchemaComplaint[],
): readonly SchemaComplaint[] => {
  const around = new RegExp(`\\b[Ee]lement (?:configuration|${section})\\b`);
  const own = all.filter(({ message }) => !around.test(message));
  const first = own.find((each) => each.line > 0);
  if (first !== undefined) return own.filter((each) => each.line === first.line);
  const id = attributeOf(element, 'id');
  const name = `<${element.name}${id === undefined ? '' : ` id="${id}"`}>`;
  return [{ message: own[0]?.message ?? `${name} is not valid`, line: placeOfElement(element, '')?.line ?? 0 }];
};
