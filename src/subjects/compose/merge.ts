/** Lays one file of Compose over another, or a service over the one that it extends: the Compose Specification, "Merge and override". */
import path from 'node:path';
import { type Fields, fieldsOf, isFields, listOf, mapFields, pairsOf, scalar } from './fields.ts';
import type { Lookup } from './variables.ts';

/** `!reset` removes the earlier value. `!override` replaces it as a whole. */
export const tags: readonly string[] = ['!reset', '!override'];

export const withoutTag = (key: string): string => key.replace(/^!(reset|override) /, '');

// ---- One form for each key, so that two files can be compared ----
const namesOf = (value: unknown): unknown =>
  Array.isArray(value) ? Object.fromEntries(value.map((name) => [scalar(name), {}])) : value;

const pairs = (value: unknown): Fields => Object.fromEntries(pairsOf(value).map(([name, set]) => [name, set ?? null]));

/** @param lookUp gives a value to a variable of `environment` that has none. @throws BadText */
export const inLongForm = (service: Fields, lookUp: Lookup): Fields => {
  const forms: Readonly<Record<string, (value: unknown) => unknown>> = {
    environment: (value) => mapFields(pairs(value), (set, name) => set ?? lookUp(name) ?? null),
    env_file: (value) => listOf(value).map((each) => (isFields(each) ? each : { path: each })),
    build: (value) => {
      if (value === null) return value;
      const long = isFields(value) ? value : { context: value };
      return mapFields(long, (inner, key) => (key === 'args' ? pairs(inner) : inner));
    },
    extra_hosts: (value) => pairsOf(value, /[=:]/).map(([name, ip]) => `${name}=${ip}`),
    ...{ sysctls: pairs, labels: pairs, depends_on: namesOf, networks: namesOf },
    ...{ dns: listOf, dns_search: listOf, dns_opt: listOf, tmpfs: listOf },
  };
  return mapFields(service, (value, key) =>
    key.startsWith('!reset ') || !Object.hasOwn(forms, withoutTag(key)) ? value : forms[withoutTag(key)]?.(value),
  );
};

// ---- Paths of a file in another folder ----
/** @param folder of that file, relative to the folder of the project */
export const rebase = (file: unknown, folder: string): string => {
  const text = scalar(file);
  if (folder === '' || /^[/~]/.test(text)) return text;
  const joined = path.join(folder, text);
  return /^\.\.?(\/|$)/.test(joined) ? joined : `./${joined}`;
};

export const withPathsFrom = (folder: string, service: Fields): Fields => {
  const volume = (entry: unknown): unknown => {
    if (!isFields(entry)) return scalar(entry).replace(/^\.[^:]*(?=:)/, (source) => rebase(source, folder));
    return entry.type === 'bind' ? { ...entry, source: rebase(entry.source, folder) } : entry;
  };
  const envFile = (entry: unknown): unknown => ({ ...fieldsOf(entry), path: rebase(fieldsOf(entry).path, folder) });
  return mapFields(service, (value, key) => {
    if (withoutTag(key) === 'volumes') return listOf(value).map(volume);
    if (withoutTag(key) === 'build' && isFields(value) && folder !== '' && !/:\/\/|^git@/.test(scalar(value.context)))
      return { ...value, context: rebase(value.context ?? '.', folder) };
    return withoutTag(key) === 'env_file' ? listOf(value).map(envFile) : value;
  });
};

// ---- Merging ----
const replacedLists = new Set(['command', 'entrypoint', 'test']);

const targetOf = (entry: unknown): string => {
  const [source = '', target = source] = isFields(entry) ? [scalar(entry.target)] : scalar(entry).split(':');
  return path.posix.resolve('/', target);
};

const fileIn =
  (folder: string) =>
  (entry: unknown): string => {
    const { source = entry, target = source } = fieldsOf(entry);
    return path.posix.resolve(folder, scalar(target));
  };

/** A later entry replaces the one with the same identity. Other lists lose only repetitions. */
const identities: Readonly<Record<string, (entry: unknown) => string>> = {
  volumes: targetOf,
  devices: targetOf,
  secrets: fileIn('/run/secrets'),
  configs: fileIn('/'),
  env_file: (entry) => scalar(fieldsOf(entry).path),
};

/** The result has no tags. Lay the first file over an empty one. @throws BadText */
export const merge = (base: Fields, over: Fields, within = ''): Fields => {
  const merged = new Map(Object.entries(base));
  for (const [written, value] of Object.entries(over)) {
    const key = withoutTag(written);
    const earlier = key === written ? merged.get(key) : undefined;
    if (written.startsWith('!reset ')) merged.delete(key);
    else
      merged.set(
        key,
        value === null && within !== 'environment' ? (earlier ?? null) : mergeValues(earlier, value, key),
      );
  }
  return Object.fromEntries(merged);
};

const mergeValues = (earlier: unknown, value: unknown, key: string): unknown => {
  if (isFields(value)) return merge(fieldsOf(earlier), value, key);
  if (!Array.isArray(value) || replacedLists.has(key)) return value;
  const identityOf = (Object.hasOwn(identities, key) && identities[key]) || JSON.stringify;
  const all = [...(Array.isArray(earlier) ? earlier : []), ...value];
  return [...new Map(all.map((entry) => [identityOf(entry), entry])).values()];
};
