/** `build:` of a service: what its image is made from. */
import { createHash } from 'node:crypto';
import path from 'node:path';
import type { BuildFolder } from './disk.ts';
import { type Fields, fieldsOf, pairsOf, scalar } from './fields.ts';
import { pinnedImage } from './images.ts';
import type { Reading } from './reading.ts';
import type { Build, ImageRead } from './stack.ts';
import { BadText } from './variables.ts';

/**
 * The backups have the images, and not the folders from which they were built. So they have this file next to compose.yaml, with the digest of that folder.
 */
export const builtMark = (service: string): string => `.relais-built-${service}`;

/** Whether a volume is the folder from which the image of the service is built. A developer edits the program there. */
export const isBuiltFrom = ({ build }: Fields, key: string, folder: string): boolean => {
  const { context = '.' } = fieldsOf(build);
  return (
    build != null &&
    typeof context === 'string' &&
    key.startsWith('.') &&
    path.resolve(folder, context) === path.resolve(folder, key)
  );
};

/** With `image:`, it is built only if no registry and no node has that one, as with `docker compose up`. @throws BadText */
export const imageOf = (service: string, fields: Fields, reading: Reading): ImageRead => {
  const { name: stack, wishes, compose, disk } = reading;
  if (fields.image !== undefined) {
    const image = pinnedImage(stack, scalar(fields.image), wishes.pulled);
    const recipe = recipeOf(fields, reading);
    return recipe instanceof BadText
      ? image
      : { ...image, build: buildOf(recipe, 'if missing', () => readFolder(recipe, reading)) };
  }
  const name = `localhost/${stack}-${service}`.toLowerCase();
  const named = (digest: string): ImageRead => ({
    ...pinnedImage(stack, `${name}:${digest.slice(0, 12)}`, wishes.pulled),
    builtFrom: digest,
  });
  const mark = disk.textOf(path.join(compose.folder, builtMark(service)))?.trim();
  if (mark !== undefined && /^[0-9a-f]{64}$/.test(mark)) return named(mark);
  const recipe = recipeOf(fields, reading);
  if (recipe instanceof BadText) throw recipe;
  const folder = readFolder(recipe, reading);
  const digest = createHash('sha256')
    .update(JSON.stringify([recipe.texts, folder.digest]))
    .digest('hex');
  return { ...named(digest), build: buildOf(recipe, 'always', () => folder) };
};

interface Recipe {
  readonly folder: string;
  /** The text of .dockerignore. */
  readonly ignored: string;
  /** Files for images.sh, by their names in the archive. */
  readonly texts: Readonly<Record<string, string>>;
}

/** @returns the reason, if it can't be built. @throws BadText */
const recipeOf = ({ build }: Fields, { compose, disk, wishes }: Reading): Recipe | BadText => {
  if (build == null)
    return new BadText(
      'has neither image nor build',
      'Add image: NAME. If this file only adds to another one, name that one in relais.yaml.',
    );
  const { context = '.', dockerfile = 'Dockerfile', dockerfile_inline: inline, args, target } = fieldsOf(build);
  if (/^(\w+:\/\/|git@|github\.com\/)/.test(scalar(context)))
    return new BadText(
      `is built from ${scalar(context)}, and relais builds only from a folder`,
      'Clone it, and name that folder.',
    );
  const folder = path.resolve(compose.folder, scalar(context));
  const file = path.resolve(folder, scalar(dockerfile));
  const text = inline === undefined ? disk.textOf(file) : scalar(inline);
  if (text === undefined)
    return new BadText(
      `is built from ${path.relative(compose.folder, file)}, which is not there`,
      'Put the sources of the program there, or write image: NAME in place of build.',
    );
  const values = pairsOf(args).flatMap(([name, value = compose.lookUp(name)]) => {
    if (!/^[A-Za-z_]\w*$/.test(name))
      throw new BadText(
        `has “${name}” under args, which is not the name of a variable`,
        'Use letters, digits and _, as after ARG in the Dockerfile.',
      );
    return value === undefined ? [] : [[`args/${name}`, value] as const];
  });
  return {
    folder,
    ignored: disk.textOf(`${file}.dockerignore`) ?? disk.textOf(path.join(folder, '.dockerignore')) ?? '',
    texts: {
      ...Object.fromEntries(values.toSorted(([one], [other]) => (one < other ? -1 : 1))),
      ...{ Dockerfile: text, target: scalar(target), pull: wishes.pulled === '' ? 'missing' : 'newer' },
    },
  };
};

const readFolder = ({ folder, ignored }: Recipe, { disk }: Reading): BuildFolder =>
  disk.buildFolder?.(folder, ignored) ?? { digest: '', archive: async function* () {} };

const buildOf = ({ texts }: Recipe, when: Build['when'], folder: () => BuildFolder): Build => ({
  when,
  archive: () => folder().archive(texts),
});
