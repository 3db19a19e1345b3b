/** Reads where this machine gets Debian's packages. Lab hosts get theirs from the same servers. */

import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { ImageRecipe } from './image-recipe.ts';
import { codenames, type DebianRelease } from './lab.ts';
import { askTool } from './tool.ts';

/** Settings of apt that may be necessary to reach this machine's sources. Others are ignored. */
const carried =
  /^Acquire::(Check-Date|Check-Valid-Until|https?::Proxy(::\S+)?|https?::Proxy-Auto-Detect|Retries) "[^"']*";$/i;

/** Makes the recipe with this machine's own apt sources and settings. */
export const machineRecipe = async (release: DebianRelease): Promise<ImageRecipe> => {
  const dump = await askTool(['apt-config', 'dump']);
  const settings = dump.stdout.split('\n').filter((line) => carried.test(line) && !line.endsWith(' "";'));
  return {
    release,
    sources: debianSources(await sourceTexts(), release),
    aptConf: settings.map((line) => `${line}\n`).join(''),
  };
};

/** The names or addresses of the sources and proxies in a recipe. */
export const packageServers = ({ sources, aptConf }: Pick<ImageRecipe, 'sources' | 'aptConf'>): readonly string[] => {
  const urls = `${sources}\n${aptConf}`.match(/\bhttps?:\/\/[^\s"]+/g) ?? [];
  return [...new Set(urls.flatMap((url) => URL.parse(url)?.hostname ?? []))].sort();
};

const sourceTexts = async (): Promise<readonly string[]> => {
  const folder = '/etc/apt/sources.list.d';
  const names = await readdir(folder).catch(() => []);
  const paths = names.filter((name) => /\.(list|sources)$/.test(name)).sort();
  const texts = await Promise.all(
    ['/etc/apt/sources.list', ...paths.map((name) => join(folder, name))].map((path) =>
      readFile(path, 'utf8').catch(() => ''),
    ),
  );
  return texts;
};

interface Entry {
  readonly options: string;
  readonly uri: string;
  readonly suite: string;
  readonly components: readonly string[];
}

const suitePattern =
  /^(bullseye|bookworm|trixie|forky|sid|stable|oldstable|testing)(-updates|-security|-proposed-updates)?$/;

/**
 * One-line sources (sources.list(5)) for the release, from the texts of the machine's own `.list` and `.sources` files.
 * Uses only archives with Debian itself. Without any, uses Debian's official ones.
 */
export const debianSources = (texts: readonly string[], release: DebianRelease): string => {
  const entries = texts.flatMap((text) => (/^\s*Types:/m.test(text) ? deb822(text) : oneLine(text)));
  const lines = entries.flatMap(({ options, uri, suite, components }) => {
    const match = suitePattern.exec(suite);
    if (match === null || !components.includes('main')) return [];
    return [`deb ${options}${uri} ${codenames[release]}${match[2] ?? ''} main`];
  });
  const unique = [...new Set(lines)];
  return `${(unique.some((line) => line.includes(` ${codenames[release]} `)) ? unique : debianOwn(release)).join('\n')}\n`;
};

const debianOwn = (release: DebianRelease): readonly string[] => {
  const name = codenames[release];
  return [
    `deb http://deb.debian.org/debian ${name} main`,
    `deb http://deb.debian.org/debian ${name}-updates main`,
    `deb http://security.debian.org/debian-security ${name}-security main`,
  ];
};

const oneLine = (text: string): readonly Entry[] =>
  text.split('\n').flatMap((line) => {
    const match = /^\s*deb\s+(\[[^\]]*\]\s+)?(\S+)\s+(\S+)\s+([^#]+)/.exec(line);
    if (match === null) return [];
    const [, options = '', uri = '', suite = '', components = ''] = match;
    return [{ options: keepOptions(options), uri, suite, components: words(components) }];
  });

const deb822 = (text: string): readonly Entry[] =>
  text.split(/\n\s*\n/).flatMap((stanza) => {
    const fields = new Map<string, string>();
    let last = '';
    for (const line of stanza.split('\n')) {
      if (line.startsWith('#')) continue;
      const match = /^([A-Za-z-]+):\s*(.*)$/.exec(line);
      if (match !== null) {
        last = (match[1] ?? '').toLowerCase();
        fields.set(last, match[2] ?? '');
      } else if (/^\s/.test(line)) fields.set(last, `${fields.get(last) ?? ''} ${line.trim()}`);
    }
    if (!words(fields.get('types') ?? '').includes('deb') || /^(no|false)$/i.test(fields.get('enabled') ?? ''))
      return [];
    const components = words(fields.get('components') ?? '');
    const trusted = /^yes$/i.test(fields.get('trusted') ?? '') ? '[trusted=yes] ' : '';
    return words(fields.get('uris') ?? '').flatMap((uri) =>
      words(fields.get('suites') ?? '').map((suite) => ({ options: trusted, uri, suite, components })),
    );
  });

/** Drops paths to keyrings, which exist only on this machine. Every host trusts Debian's keys anyway. */
const keepOptions = (options: string): string => (/trusted=yes/.test(options) ? '[trusted=yes] ' : '');

const words = (text: string): readonly string[] => text.split(/\s+/).filter((word) => word !== '');
