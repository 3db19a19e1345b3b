/** Reads a project as `docker compose up` does in its folder: the Compose Specification. Knows nothing of the cluster. */
import path from 'node:path';
import { type Diagnostic, fault, type Place } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { BadLine } from './compose-text.ts';
import type { Disk } from './disk.ts';
import { type Fields, fieldsOf, listOf, scalar } from './fields.ts';
import { type Loader, loaderOf, loadProject, notes } from './load-project.ts';
import { BadText, interpolate, type Lookup } from './variables.ts';

export interface ComposeFile {
  /** Those of the active profiles, merged from all files, with all variables replaced. */
  readonly services: ReadonlyMap<string, Fields>;
  readonly top: Fields;
  readonly folder: string;
  /** The names of all files in messages, in the order in which they were read. */
  readonly files: readonly string[];
  /** Variables without a value and without a default, with the services that use them. */
  readonly unset: readonly { readonly variable: string; readonly service: string }[];
  /** By the path of each file like .env that was read so far: variables in whose value a `$NAME` became empty. */
  readonly shortened: Map<string, Set<string>>;
  readonly lookUp: Lookup;
  readonly placeOf: (...keys: readonly string[]) => Place;
}

const mostServices = 50;

/** @param file absolute. @param shown its name in messages. @param asked the line of relais.yaml that names it */
export const readCompose = (
  file: string,
  shown: string,
  asked: Place | undefined,
  disk: Disk,
): ComposeFile | Diagnostic => {
  const loader = loaderOf(path.dirname(file), path.dirname(shown), disk);
  try {
    loader.reads(file);
    if (disk.textOf(file) === undefined && disk.hasContent(file))
      throw new BadText(
        'is a folder, and not the compose.yaml in it',
        `Name the file, such as ${path.join(shown, 'compose.yaml')}. If .env lists the files as COMPOSE_FILE, an empty one is enough.`,
      );
    if (disk.textOf(file) === undefined)
      throw new BadText(
        "is not there, or can't be read",
        'Write the path of the compose file, from the folder of relais.yaml.',
      );
    return readProject(file, loader);
  } catch (error) {
    if (!(error instanceof BadText)) throw error;
    return fault('compose/unreadable', {
      place: error instanceof BadLine ? error.place : asked,
      message: visible(`${loader.reading()} ${error.message.replace(/^needs \/.*?, which /, '')}.`),
      remedy: visible(error.remedy),
    });
  }
};

const readProject = (file: string, loader: Loader): ComposeFile => {
  const { folder } = loader;
  const variables = loader.variablesIn([path.join(folder, '.env')], (name) => (name === 'PWD' ? folder : undefined));
  const files = filesOf(file, variables, loader);
  const name = variables('COMPOSE_PROJECT_NAME') || nameOf(files, variables, loader);
  const lookUp: Lookup = (wanted) => (wanted === 'COMPOSE_PROJECT_NAME' ? name : variables(wanted));
  const top = loadProject(files, folder, lookUp, loader);
  const placeOf = (...keys: readonly string[]): Place => loader.placeOf(keys);
  const profiles = (lookUp('COMPOSE_PROFILES') ?? '').split(',').map((each) => each.trim());
  const isActive = ({ profiles: own }: Fields): boolean =>
    listOf(own).length === 0 || profiles.includes('*') || listOf(own).some((each) => profiles.includes(scalar(each)));
  const all = Object.entries(fieldsOf(top.services)).map(([service, fields]) => [service, fieldsOf(fields)] as const);
  const services = new Map(all.filter(([, fields]) => isActive(fields)));
  loader.reads(file);
  if (services.size === 0 && all.length > 0)
    throw new BadText('has only services with profiles', 'Choose yours. Write into .env: COMPOSE_PROFILES=NAME');
  if (services.size === 0 || services.size > mostServices)
    throw new BadText(
      `has ${services.size} services, and 1 to ${mostServices} are possible`,
      services.size === 0 ? 'Name the file that has them under services:' : 'Split it into several stacks.',
    );
  for (const [service, fields] of services)
    if (fields[notes.failure] !== undefined)
      throw new BadLine(
        `has the service ${service}, which ${scalar(fields[notes.failure])}`,
        scalar(fields[notes.remedy]),
        placeOf('services', service),
      );
  const unset = [...services].flatMap(([service, fields]) =>
    listOf(fields[notes.unset]).map((variable) => ({ variable: scalar(variable), service })),
  );
  return { services, top, folder, files: loader.files(), unset, shortened: loader.shortened, lookUp, placeOf };
};

const usualNames = /^(docker-)?compose\.ya?ml$/;
const overrideNames = ['compose', 'docker-compose'].flatMap((name) => [
  `${name}.override.yml`,
  `${name}.override.yaml`,
]);

/** A file with another name is read alone, as with `docker compose -f`. */
const filesOf = (file: string, variables: Lookup, { folder, isThere }: Loader): readonly string[] => {
  if (!usualNames.test(path.basename(file))) return [file];
  const listed = variables('COMPOSE_FILE');
  const inFolder = (name: string): string => path.resolve(folder, name);
  if (listed) return listed.split(variables('COMPOSE_PATH_SEPARATOR') || ':').map(inFolder);
  return [file, ...overrideNames.map(inFolder).filter(isThere).slice(0, 1)];
};

const nameOf = (files: readonly string[], variables: Lookup, loader: Loader): string => {
  const written = files.map((file) => scalar(loader.parse(file).name)).findLast(Boolean);
  const name = interpolate(written ?? '', variables) || path.basename(loader.folder);
  return name
    .toLowerCase()
    .replaceAll(/[^\w-]/g, '')
    .replace(/^[_-]+/, '');
};
