/** Decides who owns the copied volumes of a stack. */
import type { Check } from '../../checks/check.ts';
import { fault } from '../../diagnostic/diagnostic.ts';
import { stacksOf } from './compose.ts';
import type { ComposeConfig } from './compose-schema.ts';
import { userOf } from './images.ts';
import type { ServiceRead } from './reading.ts';

export const writes = ({ volumes }: ServiceRead, { volumes: answers }: ComposeConfig): boolean =>
  volumes.some(({ key, isReadOnly }) => answers[key] === 'sync' && !isReadOnly);

/** Returns a number, `root` or `any`. */
const writerOf = ({ name, reference, fields, environment }: ServiceRead, { writesAs }: ComposeConfig): string =>
  (Object.hasOwn(writesAs, name)
    ? writesAs[name]
    : userOf(reference, typeof fields.user === 'string' ? fields.user : '', environment)) ?? 'any';

/** For stacks that name no user. No account of a person has it. */
const spareOwner = 60_900;

export interface Owners {
  /** Syncthing runs as this user, and never as root. Absent without a copied volume. */
  readonly owner?: number;
  /** The services that write as any user, or as different ones. Absent if all files belong to `owner`. */
  readonly keepsOwners?: readonly string[];
  /** They would write as root, and run as `owner`. */
  readonly demoted: readonly string[];
}

export const ownersOf = (programs: readonly ServiceRead[], wishes: ComposeConfig): Owners => {
  if (!Object.values(wishes.volumes).includes('sync')) return { demoted: [] };
  const writers = programs.filter((each) => writes(each, wishes)).map((each) => [each.name, writerOf(each, wishes)]);
  const namesOf = (user: RegExp): readonly string[] =>
    writers.flatMap(([name = '', writer = '']) => (user.test(writer) ? [name] : []));
  const [owner = spareOwner, ...others] = new Set(writers.map(([, user]) => Number(user)).filter((user) => user > 0));
  const free = [...namesOf(/^any$/), ...(others.length > 0 ? namesOf(/^\d/) : [])];
  if (free.length === 0) return { owner, demoted: namesOf(/^root$/) };
  return { owner, keepsOwners: free, demoted: namesOf(/^root$/).filter((name) => wishes.writesAs[name] === 'root') };
};

/** The mount(8) of Debian 12 can't translate owners: see ../uploads/as-owner.sh. */
export const ownersNeedDebian13: Check = {
  id: 'volume-owners',
  title: 'The owners of files in volumes can be replicated',
  run: ({ config, nodes }) => {
    const old = nodes.find(({ facts: { osRelease } }) => ['12', '22.04'].includes(osRelease.versionId));
    return stacksOf(config).flatMap(({ name, place, stack }) =>
      old === undefined || stack?.keepsOwners === undefined || !stack.isCopied
        ? []
        : fault('compose/writer-unknown', {
            ...{ host: old.node.name, place },
            message: `The volumes of ${name} may have files of several users. Copying these needs Debian 13, which ${old.node.name} does not have.`,
            remedy: `Name the one user who writes there, by the number that id -u prints in the container. Write under compose: writes-as: { ${stack.keepsOwners.map((each) => `${each}: 1000`).join(', ')} }\nFor 0, write root. That container then runs as an ordinary user.`,
          }),
    );
  },
};
