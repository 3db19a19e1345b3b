/** Reads the keys of printed-json.ts, with what each may be, from the compiler's types: a line for each key and each fixed word. */
import { API, type Checker, type Type } from 'typescript/sync';
import type { PrintedJson } from './printed-json.ts';

/** `relais.status/1.nodes[].name: string`; `?` marks keys that may be absent. @param root a checkout of relais. */
export const jsonKeys = (root: string): readonly string[] => {
  const api = new API({ cwd: root });
  try {
    const file = `${root}/test/release/printed-json.ts`;
    const [project] = api
      .createSnapshot({ openProjects: [`${root}/test/release/printed-json.tsconfig.json`] })
      .getProjects();
    const source = project?.program.getSourceFile(file);
    const types = source && project?.checker.getSymbolAtLocation(source);
    if (project === undefined || types === undefined) throw new Error(`The compiler can't read ${file}.`);
    const { checker } = project;
    const printed = checker.getExportsOfModule(types).find(({ name }) => name === 'PrintedJson');
    if (printed === undefined) throw new Error(`${file} has no PrintedJson.`);
    const lines = new Set<string>();
    const entries = new Map<number, keyof PrintedJson>();
    for (const entry of checker.getPropertiesOfType(checker.getDeclaredTypeOfSymbol(printed))) {
      const type = checker.getTypeOfSymbol(entry);
      if (type === undefined) continue;
      collectObject(type, { path: entry.name, within: [type.id], entries, checker, lines });
      entries.set(type.id, entry.name as keyof PrintedJson);
    }
    return [...lines].toSorted();
  } finally {
    api.close();
  }
};

interface Walk {
  readonly path: string;
  /** Ids of the types around: none is entered twice. */
  readonly within: readonly number[];
  /** Names of the entries so far, by the ids of their types: each is written once. */
  readonly entries: ReadonlyMap<number, string>;
  readonly checker: Checker;
  readonly lines: Set<string>;
}

/** What a step does is relais's own affair: saved plans are held by saved.test.ts. */
const opaque = /\.steps\[\]\.(action|wave)$/;

const collect = (type: Type, walk: Walk): void => {
  const { path, within, entries, checker, lines } = walk;
  const says = (what: string): unknown => lines.add(`${path}: ${what}`);
  if (opaque.test(path)) return;
  const entry = entries.get(type.id);
  if (entry !== undefined) says(`as ${entry}`);
  else if (type.isUnionType()) {
    for (const each of type.getTypes()) collect(each, walk);
  } else if (type.isLiteralType()) says(JSON.stringify(type.value));
  else if (type.isIntrinsicType()) {
    if (type.intrinsicName !== 'undefined') says(type.intrinsicName);
  } else if (checker.isArrayLikeType(type)) {
    says('array');
    if (within.includes(type.id)) return;
    const items = type.isTypeReference() ? checker.getTypeArguments(type) : [];
    for (const item of items) collect(item, { ...walk, path: `${path}[]`, within: [...within, type.id] });
  } else if (!within.includes(type.id)) collectObject(type, { ...walk, within: [...within, type.id] });
};

/** Of a union's objects each has the keys of its own `kind`. */
const collectObject = (type: Type, walk: Walk): void => {
  const { checker, path } = walk;
  const kind = checker.getPropertyOfType(type, 'kind');
  const kindType = kind && checker.getTypeOfSymbol(kind);
  const of = kindType?.isLiteralType() ? `${path}<${String(kindType.value)}>` : path;
  for (const key of checker.getPropertiesOfType(type)) {
    const value = checker.getTypeOfSymbol(key);
    if (value === undefined) continue;
    const optional = value.isUnionType() && value.getTypes().some(isUndefined) ? '?' : '';
    collect(value, { ...walk, path: `${of}.${key.name}${optional}` });
  }
  for (const { valueType } of checker.getIndexInfosOfType(type)) collect(valueType, { ...walk, path: `${of}.*` });
};

const isUndefined = (type: Type): boolean => type.isIntrinsicType() && type.intrinsicName === 'undefined';
