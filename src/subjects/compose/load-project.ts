/** Makes one model of the files of a project: with their variables, `extends` and `include`. */
import path from 'node:path';
import type { Place } from '../../diagnostic/diagnostic.ts';
import { type ComposeText, parseCompose } from './compose-text.ts';
import type { Disk } from './disk.ts';
import { type Fields, fieldsOf, isFields, listOf, mapFields, scalar } from './fields.ts';
import { inLongForm, merge, rebase, withoutTag, withPathsFrom } from './merge.ts';
import { BadText, interpolate, type Lookup, readVariables } from './variables.ts';

/** Keys that the loader adds to a service. They count only if its profile is active. */
export const notes = { failure: 'x-relais-failure', remedy: 'x-relais-remedy', unset: 'x-relais-unset' } as const;

const mostFiles = 50;
const mostDepth = 20;

export type Loader = ReturnType<typeof loaderOf>;

/** Reads each file once, and knows which one a fault is about. @param shown the folder, as messages name it */
export const loaderOf = (folder: string, shown: string, disk: Disk) => {
  const texts = new Map<string, ComposeText>();
  const nameOf = (file: string): string => path.join(shown, path.relative(folder, file));
  const shortened = new Map<string, Set<string>>();
  let [current, includes] = ['', 0];
  const reads = (file: string): void => {
    current = nameOf(file);
  };
  return {
    ...{ folder, shortened, reads, reading: () => current, files: () => [...texts.keys()].map(nameOf) },
    isThere: (file: string): boolean => disk.textOf(file) !== undefined,
    countInclude: (): void => {
      if (++includes > mostFiles)
        throw new BadText(
          `includes itself, or more than ${mostFiles} files`,
          'Remove the include: that points back, or join some of the files.',
        );
    },
    parse: (file: string): Fields => {
      reads(file);
      if (!texts.has(file)) {
        const text = disk.textOf(file);
        if (text === undefined)
          throw new BadText(
            "is not there, or can't be read",
            'Put it there, or change its path under include:, extends: or COMPOSE_FILE.',
          );
        if (texts.size >= mostFiles)
          throw new BadText(
            `is one of more than ${mostFiles} files`,
            'Join them, and name the new file: docker compose config >joined.yaml',
          );
        texts.set(file, parseCompose(text, current));
      }
      return texts.get(file)?.top ?? {};
    },
    /** @param outer its values count more than those of the files */
    variablesIn: (files: readonly string[], outer: Lookup): Lookup => {
      const values = new Map<string, string>();
      for (const file of files) {
        reads(file);
        const names = new Set<string>();
        shortened.set(file, names);
        const read = readVariables(disk.textOf(file, 'bytes') ?? '', (name) => outer(name) ?? values.get(name), names);
        for (const [name, value] of read) values.set(name, value);
      }
      return (name) => outer(name) ?? values.get(name);
    },
    /** Among files that have the same keys, the last one counts. */
    placeOf: (keys: readonly string[]): Place =>
      [...texts.values()]
        .map(({ find }) => find(keys))
        .reduce((best, each) => (each.depth > 0 && each.depth >= best.depth ? each : best)).place,
  };
};

/** @param folder to which the paths in these files are relative. @throws BadText */
export const loadProject = (files: readonly string[], folder: string, lookUp: Lookup, loader: Loader): Fields =>
  files.reduce<Fields>((project, file) => {
    const { include, ...top } = loader.parse(file);
    const own = mapFields(top, (section, key) => {
      if (withoutTag(key) === 'services')
        return mapFields(fieldsOf(section), (_, name) => loadService(name, { file, folder, lookUp }, loader, 0));
      return key.startsWith('x-')
        ? null
        : withFilesFrom(path.relative(loader.folder, folder), withValues(section, lookUp));
    });
    const included = listOf(withValues(include, lookUp)).map((entry) => loadIncluded(entry, folder, lookUp, loader));
    loader.reads(file);
    return merge(
      [...included].reduce((all, each) => merge(all, each), project),
      own,
    );
  }, {});

/** For the sections `secrets` and `configs`. */
const withFilesFrom = (folder: string, section: unknown): unknown =>
  isFields(section)
    ? mapFields(section, (each) =>
        isFields(each) && 'file' in each ? { ...each, file: rebase(each.file, folder) } : each,
      )
    : section;

/** It has its own folder and its own .env. */
const loadIncluded = (entry: unknown, from: string, outer: Lookup, loader: Loader): Fields => {
  loader.countInclude();
  const { path: paths, project_directory, env_file } = isFields(entry) ? entry : fieldsOf({ path: entry });
  const inFolder = (file: unknown): string => path.resolve(from, scalar(file));
  const files = listOf(paths).map(inFolder);
  const folder = project_directory === undefined ? path.dirname(files[0] ?? from) : inFolder(project_directory);
  const variables = env_file === undefined ? [path.join(folder, '.env')] : listOf(env_file).map(inFolder);
  const { name: _, ...project } = loadProject(files, folder, loader.variablesIn(variables, outer), loader);
  return project;
};

interface Source {
  readonly file: string;
  readonly folder: string;
  readonly lookUp: Lookup;
}

const loadService = (name: string, source: Source, loader: Loader, depth: number): Fields => {
  const { file, folder, lookUp } = source;
  const written = fieldsOf(loader.parse(file).services);
  if (depth > mostDepth)
    throw new BadText(`has the service ${name}, which extends itself`, 'Remove the extends: that points back.');
  if (!Object.hasOwn(written, name))
    throw new BadText(
      `has no service ${name}, which another one extends`,
      `Write one of these under extends: ${Object.keys(written).join(', ')}`,
    );
  const { extends: base, ...own } = withNotes(fieldsOf(written[name]), path.relative(loader.folder, folder), lookUp);
  if (base == null) return own;
  const { service = base, file: other } = fieldsOf(base);
  const inOther = other === undefined ? undefined : path.resolve(folder, scalar(other));
  const next = inOther === undefined ? source : { file: inOther, folder: path.dirname(inOther), lookUp };
  return merge(merge({}, loadService(scalar(service), next, loader, depth + 1)), own);
};

const withNotes = (service: Fields, folder: string, lookUp: Lookup): Fields => {
  const unset = new Set<string>();
  try {
    const fields = inLongForm(fieldsOf(withValues(service, lookUp, unset)), lookUp);
    return { ...withPathsFrom(folder, fields), ...(unset.size > 0 && { [notes.unset]: [...unset] }) };
  } catch (error) {
    if (!(error instanceof BadText)) throw error;
    const profiles = listOf(service.profiles).filter((each) => typeof each === 'string');
    return { profiles, [notes.failure]: error.message, [notes.remedy]: error.remedy };
  }
};

/** @param unset gets the names of variables without a value */
const withValues = (value: unknown, lookUp: Lookup, unset?: Set<string>, depth = 0): unknown => {
  if (depth > mostDepth) throw new BadText('contains itself', 'Remove the *NAME inside the value that has &NAME.');
  if (typeof value === 'string') return interpolate(value, lookUp, unset);
  if (Array.isArray(value)) return value.map((each) => withValues(each, lookUp, unset, depth + 1));
  return isFields(value) ? mapFields(value, (each) => withValues(each, lookUp, unset, depth + 1)) : value;
};
