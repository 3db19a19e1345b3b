/** Reads a compose.yaml with its variables: the Compose Specification. Knows nothing of the cluster. */
import path from 'node:path';
import { isNode, isPair, LineCounter, parseDocument, visit, YAMLMap } from 'yaml';
import { type Diagnostic, fault, type Place } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { BadText, interpolate, type Lookup, readVariables } from './variables.ts';

/** Files on the controller, by their absolute paths. */
export interface Disk {
  /** @returns undefined unless it is a file. @throws BadText for one that is large, or no text */
  readonly textOf: (file: string) => string | undefined;
  /** The paths of all files below a folder, relative to it; undefined unless it is a folder. */
  readonly filesIn: (folder: string) => readonly string[] | undefined;
  /** Whether it is a folder that is not empty. */
  readonly hasContent: (folder: string) => boolean;
}

export type Fields = Readonly<Record<string, unknown>>;

export interface ComposeFile {
  /** Those without `profiles`, with all variables replaced. */
  readonly services: ReadonlyMap<string, Fields>;
  readonly top: Fields;
  readonly folder: string;
  readonly lookUp: Lookup;
  readonly placeOf: (...keys: readonly string[]) => Place;
}

export const fieldsOf = (value: unknown): Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Fields) : {};

export const listOf = (value: unknown): readonly unknown[] =>
  Array.isArray(value) ? value : value == null ? [] : [value];

/** @throws BadText for a list or a map */
export const scalar = (value: unknown): string => {
  if (typeof value === 'object' && value !== null) throw new BadText('has a list or a map where a text belongs');
  return String((value as string | number | boolean | null | undefined) ?? '');
};

/** Reads `[A=1, B]` and `{ A: 1, B: }`. A name without a value has undefined. */
export const pairsOf = (value: unknown, sign = /=/): readonly (readonly [string, string | undefined])[] =>
  Array.isArray(value)
    ? value.map(scalar).map((text) => {
        const at = text.search(sign);
        return at < 0 ? [text, undefined] : [text.slice(0, at), text.slice(at + 1)];
      })
    : Object.entries(fieldsOf(value)).map(([name, each]) => [name, each === null ? undefined : scalar(each)]);

/** @param file absolute. @param shown its name in messages. @param asked the line of relais.yaml that names it */
export const readCompose = (
  file: string,
  shown: string,
  asked: Place | undefined,
  disk: Disk,
): ComposeFile | Diagnostic => {
  const refuse = (message: string, remedy: string, place = asked): Diagnostic =>
    fault('compose/unreadable', { place, message: visible(message), remedy });
  const folder = path.dirname(file);
  let what = shown;
  try {
    const text = disk.textOf(file);
    if (text === undefined) return refuse(`${shown} is not there, or can't be read.`, 'Correct the path.');
    what = path.join(path.dirname(shown), '.env');
    const variables = readVariables(disk.textOf(path.join(folder, '.env')) ?? '');
    what = shown;
    const lineCounter = new LineCounter();
    const document = parseDocument(text, { merge: true, lineCounter, prettyErrors: false });
    const placeAt = (offset: number): Place => {
      const { line, col } = lineCounter.linePos(offset);
      return { file: shown, line, column: col };
    };
    const [error] = document.errors;
    if (error !== undefined)
      return refuse(`${shown} is not valid YAML (${error.code}).`, 'Correct this line.', placeAt(error.pos[0]));
    // A password such as 012345 stays as it is written.
    visit(document, {
      Scalar: (_, node) => {
        if (typeof node.value === 'number') node.value = node.source;
      },
    });
    const placeOf = (...keys: readonly string[]): Place => {
      const parent = keys.length > 1 ? document.getIn(keys.slice(0, -1), true) : document.contents;
      const pair =
        parent instanceof YAMLMap
          ? parent.items.find((each) => isPair(each) && String(each.key) === keys.at(-1))
          : undefined;
      if (isNode(pair?.key)) return placeAt(pair.key.range?.[0] ?? 0);
      return keys.length > 1 ? placeOf(...keys.slice(0, -1)) : placeAt(0);
    };
    const lookUp: Lookup = (name) => variables.get(name);
    const top = fieldsOf(document.toJS({ maxAliasCount: 1000 }));
    const services = new Map<string, Fields>();
    for (const [name, service] of Object.entries(fieldsOf(top.services))) {
      what = `The service ${name} of ${shown}`;
      if (listOf(fieldsOf(service).profiles).length === 0) services.set(name, fieldsOf(withValues(service, lookUp, 0)));
    }
    if (services.size === 0 || services.size > mostServices)
      return refuse(
        `${shown} has ${services.size} services, and 1 to ${mostServices} are possible.`,
        'Name the file that docker compose up reads.',
      );
    return { services, top: { ...top, secrets: withValues(top.secrets, lookUp, 0) }, folder, lookUp, placeOf };
  } catch (error) {
    if (error instanceof ReferenceError)
      return refuse(`${shown} has too many aliases, or one without its anchor.`, 'Correct them.');
    if (!(error instanceof BadText)) throw error;
    return refuse(
      `${what} ${error.message}.`,
      `Correct it. Variables come from ${path.join(path.dirname(shown), '.env')} only.`,
    );
  }
};

const mostServices = 50;

const withValues = (value: unknown, lookUp: Lookup, depth: number): unknown => {
  if (depth > 20) throw new BadText('contains itself');
  if (typeof value === 'string') return interpolate(value, lookUp);
  if (Array.isArray(value)) return value.map((each) => withValues(each, lookUp, depth + 1));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, withValues(each, lookUp, depth + 1)]));
};

/** `environment` counts more than `env_file`. @throws BadText */
export const environmentOf = (
  service: Fields,
  { folder, lookUp }: ComposeFile,
  disk: Disk,
): Readonly<Record<string, string>> => {
  const fromFiles = listOf(service.env_file).flatMap((each) => {
    const name = scalar(typeof each === 'object' ? fieldsOf(each).path : each);
    const text = disk.textOf(path.resolve(folder, name));
    if (text === undefined && fieldsOf(each).required !== false)
      throw new BadText(`needs the file ${name}, which is not there`);
    return [...readVariables(text ?? '', lookUp)];
  });
  const own = pairsOf(service.environment).flatMap(([name, value = lookUp(name)]) =>
    value === undefined ? [] : [[name, value] as const],
  );
  const all = [...fromFiles, ...own];
  const odd = all.find(([name, value]) => !/^[\w.:-]+$/.test(name) || value.includes('\0'));
  if (odd !== undefined) throw new BadText(`has the variable “${odd[0]}”, which a program can't get`);
  return Object.fromEntries(all);
};
