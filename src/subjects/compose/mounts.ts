/** Decides what becomes of the volumes and secrets of a service in compose.yaml. */
import path from 'node:path';
import type { ComposeConfig } from './compose-schema.ts';
import { type ComposeFile, type Disk, type Fields, fieldsOf, listOf, scalar } from './read-compose.ts';
import type { Mount } from './stack.ts';
import { BadText } from './variables.ts';

export interface Volume {
  /** Its key under `volumes:` of relais.yaml: `media`, `./data`, or `web:/tmp` for one without a name. */
  readonly key: string;
  readonly to: string;
  readonly isReadOnly: boolean;
}

/** Those of the file, and those that relais.yaml adds for the image. @throws BadText */
export const volumesOf = (
  name: string,
  service: Fields,
  { volumes }: Pick<ComposeConfig, 'volumes'>,
): readonly Volume[] => {
  const written = listOf(service.volumes).flatMap((entry): readonly Volume[] => {
    const { type, source, target, read_only } = fieldsOf(entry);
    if (type === 'tmpfs') return [];
    const parts =
      typeof entry === 'object'
        ? [scalar(source), scalar(target), read_only === true ? 'ro' : '']
        : scalar(entry).split(':');
    const [from = '', inner = '', mode = ''] = parts.length === 1 ? ['', ...parts] : parts;
    if (!/^\/[^:,]*$/.test(inner) || /[:,]/.test(from))
      throw new BadText(`has the volume “${parts.join(':')}”, which is not SOURCE:/FOLDER`);
    const to = path.posix.resolve(inner);
    const key = from === '' ? `${name}:${to}` : from.replace(/(?<=.)\/+$/, '');
    return [{ key, to, isReadOnly: mode.split(',').includes('ro') }];
  });
  const added = Object.keys(volumes).filter(
    (key) => key.startsWith(`${name}:/`) && !written.some((each) => each.key === key),
  );
  return [...written, ...added.map((key) => ({ key, to: key.slice(name.length + 1), isReadOnly: false }))];
};

export const isEngineSocket = ({ key }: Volume): boolean => /(docker|podman)\.sock$/.test(key);

const isOfNode = ({ key }: Volume): boolean => /^\/etc\/(localtime|timezone|ssl\/certs.*)$/.test(key);

const isPath = (key: string): boolean => /^[./~]/.test(key);

export interface Files {
  readonly compose: ComposeFile;
  readonly disk: Disk;
  /** Gets the texts that go to the nodes. */
  readonly texts: Map<string, string>;
}

/** A file next to compose.yaml needs no answer: an apply copies it. @throws BadText */
export const needsAnswer = (volume: Volume, { compose, disk }: Omit<Files, 'texts'>): boolean =>
  !isOfNode(volume) &&
  !(volume.key.startsWith('.') && disk.textOf(path.resolve(compose.folder, volume.key)) !== undefined);

export const folderOf = (key: string): string => key.replaceAll(/[^\w-]+/g, '-').replaceAll(/^-|-$/g, '') || 'top';

const mostFiles = 500;

/** @returns nothing for a volume that is left out. @throws BadText */
export const mountOf = (
  volume: Volume,
  answer: ComposeConfig['volumes'][string] | undefined,
  files: Files,
): readonly Mount[] => {
  const { key, to, isReadOnly } = volume;
  const { compose, disk, texts } = files;
  if (isEngineSocket(volume)) return [];
  if (isOfNode(volume) || (answer === 'no' && key.startsWith('/')))
    return [{ kind: 'node', from: key, to, isReadOnly }];
  const [from, source] = [folderOf(key), path.resolve(compose.folder, key)];
  if (needsAnswer(volume, files) && answer !== 'copy')
    return [
      { kind: answer === 'sync' ? 'copied' : 'cache', from, to, isReadOnly, ...(!isPath(key) && { isFilled: true }) },
    ];
  const inside = disk.filesIn(source) ?? (disk.textOf(source) === undefined ? undefined : ['']);
  if (!isPath(key) || inside === undefined || inside.length === 0 || inside.length > mostFiles)
    throw new BadText(
      `has the volume ${key}, which can't be “copy”: that is for a folder with 1 to ${mostFiles} files on this machine`,
    );
  for (const file of inside) texts.set(path.join(from, file), disk.textOf(path.join(source, file)) ?? '');
  return [{ kind: 'file', from, to, isReadOnly: true }];
};

/** Returns the texts by their paths in the container. @throws BadText */
export const secretsOf = (service: Fields, { compose, disk }: Omit<Files, 'texts'>): ReadonlyMap<string, string> =>
  new Map(
    listOf(service.secrets).map((entry) => {
      const { source = entry, target = source } = fieldsOf(entry);
      const { file, environment } = fieldsOf(fieldsOf(compose.top.secrets)[scalar(source)]);
      const text =
        file === undefined
          ? compose.lookUp(scalar(environment))
          : disk.textOf(path.resolve(compose.folder, scalar(file)));
      if (text === undefined || /[:,]/.test(scalar(target)))
        throw new BadText(`needs the secret ${scalar(source)}, whose file or variable is not there`);
      return [path.posix.resolve('/run/secrets', scalar(target)), text];
    }),
  );
