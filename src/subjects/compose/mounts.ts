/** Decides what becomes of the volumes and secrets of a service in compose.yaml. */

import path from 'node:path';
import { folderOf } from '../../config/stack-names.ts';
import type { ComposeConfig } from './compose-schema.ts';
import { BadLine } from './compose-text.ts';
import type { Disk } from './disk.ts';
import { type Fields, fieldsOf, isFields, isYes, listOf, scalar } from './fields.ts';
import type { ComposeFile } from './read-compose.ts';
import type { Mount } from './stack.ts';
import { BadText } from './variables.ts';

export interface Volume {
  /** Its key under `volumes:` of relais.yaml: `media`, `./data`, or `web:/tmp` for one without a name. */
  readonly key: string;
  /** The container gets only this folder of it. */
  readonly below?: string;
  readonly to: string;
  readonly isReadOnly: boolean;
  /** It does not begin with what the image has there. */
  readonly staysEmpty?: true;
}

const mostVolumes = 200;

type Answers = Pick<ComposeConfig, 'volumes'>;

/** Those of the file, those that relais.yaml adds for the image, and those of `volumes_from`. @throws BadText */
export const volumesOf = (name: string, compose: ComposeFile, wishes: Answers, depth = 0): readonly Volume[] => {
  const service = compose.services.get(name);
  if (service === undefined || depth > 5)
    throw new BadText(
      `has volumes_from with ${name}, which is no other service`,
      'Write the volumes themselves under its volumes: instead.',
    );
  if (listOf(service.volumes).length > mostVolumes)
    throw new BadText(`has more than ${mostVolumes} volumes`, 'Put them into one folder, and mount that.');
  const written = listOf(service.volumes).flatMap((entry) => readVolume(entry, name, compose, wishes));
  const added = Object.keys(wishes.volumes)
    .filter((key) => key.startsWith(`${name}:/`) && !written.some((each) => each.key === key))
    .map((key) => ({ key, to: key.slice(name.length + 1), isReadOnly: false }));
  const inherited = listOf(service.volumes_from).flatMap((entry) => {
    const [other = '', mode] = scalar(entry).split(':');
    return volumesOf(other, compose, wishes, depth + 1).map((each) =>
      mode === 'ro' ? { ...each, isReadOnly: true } : each,
    );
  });
  return [...new Map([...inherited, ...written, ...added].map((each) => [each.to, each])).values()];
};

const readVolume = (entry: unknown, service: string, compose: ComposeFile, wishes: Answers): readonly Volume[] => {
  const { type = 'volume', source, target, read_only, volume } = fieldsOf(entry);
  if (type === 'tmpfs') return [];
  if (type !== 'volume' && type !== 'bind')
    throw new BadText(
      `has a volume of the type ${scalar(type)}, which relais does not know`,
      'Use the type volume, bind or tmpfs.',
    );
  const { subpath, nocopy } = fieldsOf(volume);
  const parts = isFields(entry)
    ? [scalar(source), scalar(target), [isYes(read_only) && 'ro', isYes(nocopy) && 'nocopy'].filter(Boolean).join()]
    : scalar(entry).split(':');
  const [from = '', inner = '', mode = ''] = parts.length === 1 ? ['', ...parts] : parts;
  const below = path.posix.join(scalar(subpath)).replace(/^\.$|\/$/, '');
  if (!/^\/[^:,]*$/.test(inner) || /[:,]/.test(from))
    throw new BadText(
      `has the volume “${parts.join(':')}”, which is not SOURCE:/FOLDER`,
      'Write a name or a path, a colon, and the whole path in the container: ./data:/data',
    );
  if (/^\/|^\.\.(\/|$)|[:,]/.test(below))
    throw new BadText(
      `has the subpath “${below}”, which is not inside its volume`,
      'Write a path without / or .. at its start: subpath: public',
    );
  const to = path.posix.resolve(inner);
  const key = from === '' ? `${service}:${to}` : keyOf(from.replace(/(?<=.)\/+$/, ''), compose, wishes);
  const modes = mode.split(',');
  return [
    {
      key,
      to,
      isReadOnly: modes.includes('ro'),
      ...(below && { below }),
      ...(modes.includes('nocopy') && { staysEmpty: true }),
    },
  ];
};

/** `$PWD/data` is `./data`, unless relais.yaml has a line for its full path, or for `/data`, as when PWD had no value. */
const keyOf = (source: string, { folder }: ComposeFile, { volumes }: Answers): string => {
  if (!`${source}/`.startsWith(`${folder}/`)) return source;
  const inside = source.slice(folder.length);
  return [source, inside].find((key) => Object.hasOwn(volumes, key)) ?? `.${inside}`;
};

/** Returns the outermost folder among `all` that has this one, if that is another one. */
export const outerOf = ({ key }: Volume, all: readonly Volume[]): string | undefined =>
  all
    .map((each) => each.key)
    .filter((other) => isPath(other) && /[^./]/.test(other) && key.startsWith(`${other}/`))
    .toSorted()[0];

/** A folder inside another one is a part of that one, unless it has its own line in relais.yaml or is a file of this machine. */
export const withinOuter = (
  volume: Volume,
  all: readonly Volume[],
  wishes: Answers,
  files: Omit<Files, 'texts'>,
): Volume => {
  const outer = outerOf(volume, all);
  if (outer === undefined || Object.hasOwn(wishes.volumes, volume.key) || isEngineSocket(volume)) return volume;
  const below = path.posix.relative(outer, volume.key);
  return needsAnswer(volume, files) && !below.startsWith('..') ? { ...volume, key: outer, below } : volume;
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
  !(volume.key.startsWith('.') && disk.textOf(path.resolve(compose.folder, volume.key), 'bytes') !== undefined);

const mostFiles = 500;

/** @returns nothing for a volume that is left out. @throws BadText */
export const mountOf = (volume: Volume, wishes: ComposeConfig, files: Files): readonly Mount[] => {
  const { key, below, to, isReadOnly, staysEmpty } = volume;
  const { compose, disk, texts } = files;
  const answer = wishes.volumes[key];
  if (isEngineSocket(volume)) return [];
  if (isOfNode(volume) || (answer === 'no' && key.startsWith('/')))
    return [{ kind: 'node', from: path.posix.join(key, below ?? ''), to, isReadOnly }];
  const [from, source] = [folderOf(key, wishes), path.resolve(compose.folder, key)];
  if (needsAnswer(volume, files) && answer !== 'copy')
    return [
      {
        kind: answer === 'sync' ? 'copied' : 'cache',
        from,
        to,
        isReadOnly,
        ...(below ? { below } : !isPath(key) && !staysEmpty && { isFilled: true }),
      },
    ];
  const single = disk.textOf(source, 'bytes');
  // It may be a database.
  if (single?.isWellFormed() === false && !isReadOnly && answer !== 'copy')
    throw new BadText(
      `may write ${key}, but a single file is read-only on the nodes`,
      `If it only reads it, add to volumes in relais.yaml: ${key}: copy. Otherwise give it a folder`,
    );
  const inside = disk.filesIn(source) ?? (single === undefined ? undefined : ['']);
  if (!isPath(key) || inside === undefined || inside.length === 0 || inside.length > mostFiles)
    throw new BadText(
      `has the volume ${key}, which can't be “copy”: that is for a folder with 1 to ${mostFiles} files on this machine`,
      `For data, write ${key}: sync. Put a large folder of settings into the image.`,
    );
  for (const file of inside) texts.set(path.join(from, file), disk.textOf(path.join(source, file), 'bytes') ?? '');
  return [{ kind: 'file', from: path.join(from, below ?? ''), to, isReadOnly: true }];
};

/** Returns the texts by their paths in the container. @throws BadText */
export const filesOf = (
  section: 'secrets' | 'configs',
  service: Fields,
  { compose, disk }: Omit<Files, 'texts'>,
  or?: 'bytes',
): ReadonlyMap<string, string> =>
  new Map(
    listOf(service[section]).map((entry) => {
      const { source = entry, target = source } = fieldsOf(entry);
      const { file, environment, content, external } = fieldsOf(fieldsOf(compose.top[section])[scalar(source)]);
      const inFile = file === undefined ? undefined : disk.textOf(path.resolve(compose.folder, scalar(file)), or);
      const text = content === undefined ? (inFile ?? compose.lookUp(scalar(environment))) : scalar(content);
      const name = scalar(source);
      const asFile = `Put its value into a file, and write under ${section}: ${name}: { file: ./${name}.txt }`;
      if (text === undefined && external)
        throw new BadLine(
          `${name} of ${section} is external, and only Docker Swarm has its value`,
          asFile,
          compose.placeOf(section, name, 'external'),
        );
      if (text === undefined)
        throw new BadText(
          `needs ${name} of ${section}, whose file or variable is not there`,
          file === undefined ? asFile : `Put its value into ${scalar(file)}.`,
        );
      if (/[:,]/.test(scalar(target)))
        throw new BadText(`has the target “${scalar(target)}” under ${section}`, 'Use a path without colon and comma.');
      return [path.posix.resolve(section === 'secrets' ? '/run/secrets' : '/', scalar(target)), text];
    }),
  );
