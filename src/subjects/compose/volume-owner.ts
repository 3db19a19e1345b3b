/** Finds the user who owns the copied volumes of a stack. */
import type { ComposeConfig } from './compose-schema.ts';
import { userOf } from './images.ts';
import type { Reading, ServiceRead } from './reading.ts';

export const writes = ({ volumes }: ServiceRead, { volumes: answers }: ComposeConfig): boolean =>
  volumes.some(({ key, isReadOnly }) => answers[key] === 'sync' && !isReadOnly);

export const writerOf = (
  { name, reference, fields, environment }: ServiceRead,
  { writesAs }: ComposeConfig,
): string | undefined =>
  Object.hasOwn(writesAs, name)
    ? writesAs[name]
    : userOf(reference, typeof fields.user === 'string' ? fields.user : '', environment);

/** For stacks that would write only as root. No account of a person has it. */
const spareOwner = 60_900;

/** Syncthing runs as one user, and never as root. */
export const ownerOf = (programs: readonly ServiceRead[], { wishes, refuse }: Reading): number | undefined => {
  if (!Object.values(wishes.volumes).includes('sync')) return undefined;
  const writers = programs
    .filter((each) => writes(each, wishes))
    .map((each) => [each.name, writerOf(each, wishes)] as const);
  for (const [name] of writers.filter(([, user]) => user === undefined))
    refuse(
      'writer-unknown',
      `relais has to know as which user the service ${name} writes into its copied volumes.`,
      `Write under compose: writes-as: { ${name}: root }\nIf its image has another user, write that number instead.`,
    );
  const numbered = writers.filter(([, user]) => user !== undefined && user !== 'root');
  if (new Set(numbered.map(([, user]) => user)).size > 1)
    refuse(
      'two-writers',
      `Copied volumes have one owner, but ${numbered.map(([name, user]) => `${name} writes as ${user}`).join(', and ')}.`,
      'Give these services the same user, by user: or PUID in compose.yaml.',
    );
  return Number(numbered[0]?.[1] ?? spareOwner);
};
