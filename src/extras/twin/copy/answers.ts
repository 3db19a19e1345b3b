/** Gives a machine the answers that somebody gave to debconf on another one, so that its packages set themselves up in the same way. */
import { type Command, script, withStdin } from '../../../command/command.ts';
import type { Host } from '../../../hosts/host.ts';

/** Passwords are in another file, and stay. What a package has made of them is copied later, like all generated settings. */
const database = '/var/cache/debconf/config.dat';

/** @param ofMachine the name and addresses of `source` */
export const copyAnswers = async (
  source: Host,
  packages: readonly string[],
  ofMachine: readonly string[],
): Promise<Command> => {
  const lines = selectAnswers(new TextDecoder().decode(await source.read(database)), packages, ofMachine);
  return withStdin(script('debconf-set-selections'), lines.map((line) => `${line}\n`).join(''));
};

/**
 * Returns lines for debconf-set-selections(1). A question gets its real type with its package. One that nobody has seen has a default, which may
 * depend on the machine.
 */
export const selectAnswers = (
  text: string,
  packages: readonly string[],
  ofMachine: readonly string[],
): readonly string[] => {
  const wanted = new Set(packages);
  return text.split('\n\n').flatMap((stanza) => {
    const field = (name: string): string => new RegExp(`^${name}: (.*)$`, 'm').exec(stanza)?.[1] ?? '';
    const [name, value] = [field('Name'), field('Value')];
    const owner = field('Owners')
      .split(', ')
      .find((each) => wanted.has(each));
    const isChosen = field('Flags').split(', ').includes('seen') && value !== '';
    // A backslash is an escape here, and would join two lines there.
    const fits =
      !value.includes('\\') &&
      !ofMachine.some((each) => value.split(/[\s,.@/]+/).includes(each) || (/[.:]/.test(each) && value.includes(each)));
    return owner !== undefined && isChosen && fits ? [`${owner} ${name} string ${value}`] : [];
  });
};
