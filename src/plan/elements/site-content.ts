/** Replaces the content of a site or program on a node without losing files that others wrote there: src/node/relais/site_content/. */
import { type Command, command } from '../../command/command.ts';
import { sentProgram } from '../../command/node-package.ts';

/** It brings its modules along, because it also runs when a rollback or `relais leave` has removed the package. */
export const siteContentProgram = (): readonly string[] => sentProgram('site_content.commands');

/** Others that write into the folder. */
export interface Writers {
  /** The owner of the folder and its content, such as www-data. Default: root. */
  readonly owner?: string | undefined;
  /** A unit runs from this folder. Its changes are kept, whatever its user is. */
  readonly program?: true | undefined;
}

/** Returns the parameters for site_content/commands.py. */
export const writersWords = ({ owner = '', program }: Writers): readonly [string, string] => [
  owner,
  program === true ? 'program' : '',
];

/** Replaces the served version by the tar archive on stdin. */
export const placeContent = (link: string, digest: string, writers: Writers): Command =>
  siteContent('place', link, digest, ...writersWords(writers));

/** Removes a site, except for files that others wrote there. */
export const removeContent = (link: string): Command => siteContent('away', link);

/** Relais leaves: the content that is served stays, as a plain folder. */
export const keepContent = (link: string): Command => siteContent('keep', link);

const siteContent = (...words: readonly string[]): Command => ({
  ...command(...siteContentProgram(), ...words),
  name: `site-content ${words[0]}`,
});
