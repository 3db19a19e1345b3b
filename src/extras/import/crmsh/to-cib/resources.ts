/** Moves the resources of a text into their groups, clones and bundles. */
import { fault } from '../../../../diagnostic/diagnostic.ts';
import type { Configuration } from '../../../../formats/cib/model/cib.ts';
import type {
  Group as CibGroup,
  Primitive as CibPrimitive,
  Resource,
} from '../../../../formats/cib/model/resources.ts';
import type { Command, Monitor } from '../syntax/command.ts';
import type { Bundle, Clone, Group } from '../syntax/resources.ts';
import type { Word } from '../syntax/words.ts';
import type { Build } from './build.ts';
import { buildBundle, buildClone, buildGroup } from './containers.ts';
import { buildPrimitive } from './primitives.ts';

interface Resources {
  /** All resources, also those inside others. */
  readonly resources: ReadonlyMap<string, Resource>;
  readonly topLevel: readonly Resource[];
}

/** `raw` are the `xml` objects of the text. */
export const buildResources = (
  build: Build,
  commands: readonly Command[],
  raw: ReadonlyMap<Command, Configuration>,
): Resources => {
  const resources = new Map<string, Resource>(
    [...raw.values()].flatMap((read) => read.resources.map((resource) => [resource.id ?? '', resource] as const)),
  );
  const parentOf = new Map<string, string>();
  const monitors = monitorsOf(build, commands);
  for (const command of commands) {
    if (command.kind !== 'primitive') continue;
    resources.set(command.id.text, buildPrimitive(build, command, monitors.get(command.id.text) ?? []));
  }
  const claim = <T extends Resource>(
    owner: Word,
    members: readonly Word[],
    fits: (resource: Resource) => resource is T,
  ): T[] =>
    members.flatMap((member) => {
      const found = resources.get(member.text);
      const problem = claimProblem(member.text, found, parentOf.get(member.text), fits);
      if (problem !== undefined || found === undefined || !fits(found)) {
        if (found === undefined && build.broken.has(member.text)) return [];
        const remedy = 'Use a resource that the text defines and that is not in another one.';
        build.report(
          fault('crmsh/bad-child', { message: `${owner.text}: ${problem ?? ''}`, remedy, place: member.place }),
        );
        return [];
      }
      parentOf.set(member.text, owner.text);
      return [found];
    });
  // Groups come first, because a clone can contain a group.
  for (const command of commands) {
    if (command.kind === 'group')
      resources.set(command.id.text, buildGroup(build, command, claim(command.id, command.members, isPrimitive)));
  }
  for (const command of commands) {
    if (command.kind === 'clone')
      resources.set(command.id.text, buildClone(build, command, claim(command.id, [command.member], isMember)));
    if (command.kind === 'bundle')
      resources.set(
        command.id.text,
        buildBundle(build, command, claim(command.id, membersOf(command), isPrimitive)[0]),
      );
  }
  const order = commands.flatMap((command) =>
    isResourceCommand(command) ? [command.id.text] : (raw.get(command)?.resources ?? []).map((each) => each.id ?? ''),
  );
  const topLevel = order.flatMap((id) => (parentOf.has(id) ? [] : (resources.get(id) ?? [])));
  return { resources, topLevel };
};

const isResourceCommand = (
  command: Command,
): command is Group | Clone | Bundle | Extract<Command, { kind: 'primitive' }> =>
  command.kind === 'primitive' || command.kind === 'group' || command.kind === 'clone' || command.kind === 'bundle';

const isPrimitive = (resource: Resource): resource is CibPrimitive => resource.kind === 'primitive';
const isMember = (resource: Resource): resource is CibPrimitive | CibGroup =>
  resource.kind === 'primitive' || resource.kind === 'group';

const membersOf = (bundle: Bundle): Word[] =>
  bundle.parts.flatMap((part) => (part.kind === 'bundle-member' ? [part.primitive] : []));

const claimProblem = (
  id: string,
  found: Resource | undefined,
  parent: string | undefined,
  fits: (resource: Resource) => boolean,
): string | undefined => {
  if (found === undefined) return `${id} is not defined.`;
  if (parent !== undefined) return `${id} is already in ${parent}.`;
  return fits(found) ? undefined : `${id} is a ${found.kind}, which is not allowed there.`;
};

const monitorsOf = (build: Build, commands: readonly Command[]): ReadonlyMap<string, Monitor[]> => {
  const primitives = new Set(commands.flatMap((command) => (command.kind === 'primitive' ? [command.id.text] : [])));
  const monitors = new Map<string, Monitor[]>();
  for (const command of commands) {
    if (command.kind !== 'monitor') continue;
    const owner = command.resource.text;
    if (!primitives.has(owner)) {
      const remedy = 'Use a primitive that the text defines.';
      build.report(
        fault('crmsh/missing-reference', {
          message: `monitor: ${owner} is not defined.`,
          remedy,
          place: command.resource.place,
        }),
      );
      continue;
    }
    monitors.getOrInsert(owner, []).push(command);
  }
  return monitors;
};
