/** Packages that somebody chose, the sources of packages, and configuration that differs from what packages brought. */
import { programText } from '../../../command/program-text.ts';
import { usualPackages } from '../../../facts/setup/of-machine.ts';
import { lookBy, numberOf } from './rows.ts';

interface Packages {
  readonly installed: readonly string[];
  /** Names, without those that a new Debian has. */
  readonly chosen: readonly string[];
  readonly held: readonly string[];
  /** Sources other than Debian's own. */
  readonly foreignSources: readonly { readonly file: string; readonly uri: string }[];
}

export const packages = lookBy('packages', programText(import.meta.url, './packages.pl'), (rows): Packages => {
  const all = rows('package', 5);
  return {
    installed: rows('installed', 1).map(([name = '']) => name),
    chosen: all
      .filter(
        ([name = '', , priority = '']) =>
          !/^(required|important|standard)$/.test(priority) && !usualPackages.test(name),
      )
      .map(([name = '']) => name)
      .toSorted(),
    held: all.filter(([, , , , state]) => state === 'hold').map(([name = '']) => name),
    foreignSources: rows('source', 2)
      .map(([file = '', uri = '']) => ({ file, uri }))
      .filter(
        ({ uri }) =>
          !/^(mirror\+file|cdrom|https?:\/\/[^/]*debian\.org\/|https?:\/\/[^/]+\/debian(-security)?\/?$)/.test(uri),
      ),
  };
});

interface Configuration {
  /** Files of packages that somebody changed. */
  readonly changed: readonly string[];
  /** Files that no package brought. */
  readonly added: readonly { readonly file: string; readonly bytes: number }[];
  /** Links that no package brought, such as those of enabled sites. */
  readonly links: readonly { readonly file: string; readonly target: string }[];
}

export const configuration = lookBy(
  'configuration',
  programText(import.meta.url, './configuration.pl'),
  (rows): Configuration => ({
    changed: rows('changed', 1)
      .map(([file = '']) => file)
      .toSorted(),
    added: rows('added', 2)
      .map(([file = '', bytes = '']) => ({ file, bytes: numberOf(bytes) }))
      .toSorted((a, b) => (a.file < b.file ? -1 : 1)),
    links: rows('link', 2)
      .map(([file = '', target = '']) => ({ file, target }))
      .toSorted((a, b) => (a.file < b.file ? -1 : 1)),
  }),
);
