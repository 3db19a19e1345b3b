/** Rewrites apt's sources for the next release: sources.list(5), in both of its styles. */
import type { ReleaseStep } from '../../facts/releases.ts';

export interface NextSources {
  /** The text of each file, by path. */
  readonly files: ReadonlyMap<string, string>;
  /** Addresses of the sources that are switched off, without passwords. */
  readonly disabled: readonly string[];
  /** Whether one of them is the new release itself. */
  readonly hasRelease: boolean;
}

/** @param debians addresses whose Release file has Debian as its origin. Mirrors have any name. */
export const nextSources = (
  files: ReadonlyMap<string, string>,
  debians: readonly string[],
  { codename: [from, to] }: Pick<ReleaseStep, 'codename'>,
): NextSources => {
  const own = new Set(debians.map(plainAddress));
  const disabled = new Set<string>();
  let hasRelease = false;
  const suite = new RegExp(`^(?:${from}|${to}|stable|oldstable)(|-updates|-security|-backports|-proposed-updates)$`);
  const rewrite: Rewrite = (addresses, suites) => {
    const isDebian = addresses.every((each) => own.has(plainAddress(each)));
    const next = isDebian ? suites.flatMap((each) => (suite.test(each) ? [each.replace(suite, `${to}$1`)] : [])) : [];
    hasRelease ||= next.includes(to);
    if (next.length < suites.length)
      disabled.add(
        [...addresses.map(plainAddress), ...suites.filter((each) => !(isDebian && suite.test(each)))].join(' '),
      );
    return [...new Set(next)];
  };
  const texts = [...files].map(
    ([path, text]) => [path, (path.endsWith('.sources') ? inStanzas : inLines)(text, rewrite)] as const,
  );
  return { files: new Map(texts), disabled: [...disabled].toSorted(), hasRelease };
};

/** Returns the new suites; none if the source is switched off. */
type Rewrite = (addresses: readonly string[], suites: readonly string[]) => readonly string[];

/** As apt prints it. */
const plainAddress = (address: string): string =>
  address
    .replace(/\/\/[^/]*@/, '//')
    .replace(/:\/\/\//, ':/')
    .replace(/\/+$/, '');

const why = '# Switched off by relais upgrade --release';

/** An address may have spaces between brackets: `cdrom:[Debian 12]/`. */
const entry = /^([ \t]*deb(?:-src)?[ \t]+(?:\[[^\]\n]*\][ \t]+)?)((?:\[[^\]\n]*\]|[^\s[])+)([ \t]+)([^\s#]+)(.*)$/gm;

const inLines = (text: string, rewrite: Rewrite): string =>
  text.replace(entry, (line: string, start: string, address: string, space: string, old: string, rest: string) => {
    const [next] = rewrite([address], [old]);
    return next === undefined ? `${why}\n# ${line}` : `${start}${address}${space}${next}${rest}`;
  });

/** A value continues on lines that begin with a space. */
const field = (name: string): RegExp => new RegExp(`^${name}:(.*(?:\\r?\\n(?:#.*\\r?\\n)*[ \\t]+\\S.*)*)`, 'im');

const inStanzas = (text: string, rewrite: Rewrite): string =>
  text
    .split(/(\n(?:\r?\n)+)/)
    .map((stanza) => {
      const wordsOf = (name: string): readonly string[] =>
        (field(name).exec(stanza)?.[1] ?? '').replaceAll(/^#.*/gm, '').split(/\s+/).filter(Boolean);
      const [addresses, suites] = [wordsOf('URIs'), wordsOf('Suites')];
      if (suites.length === 0 || /^(no|false|off|0|disable|without)$/i.test(wordsOf('Enabled')[0] ?? '')) return stanza;
      const next = rewrite(addresses, suites);
      if (next.length > 0) return stanza.replace(field('Suites'), `Suites: ${next.join(' ')}`);
      return field('Enabled').test(stanza)
        ? stanza.replace(field('Enabled'), `${why}\nEnabled: no`)
        : stanza.replace(/^Suites:/im, `${why}\nEnabled: no\nSuites:`);
    })
    .join('');
