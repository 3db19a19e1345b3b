import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { nextSources } from './apt-sources.ts';

const step = { codename: ['bookworm', 'trixie'] } as const;
const debians = ['http://mirror.example.org/debian/', 'mirror+file:/etc/apt/mirrors/debian.list/'];
const next = (path: string, text: string) => {
  const { files, ...rest } = nextSources(new Map([[path, text]]), debians, step);
  return { text: files.get(path) ?? '', ...rest };
};

it('changes the suites of Debian in lines, and switches off all others without showing a password', () => {
  const lines = [
    'deb [arch=amd64 signed-by=/k] http://mirror.example.org/debian bookworm main # bookworm',
    'deb-src\thttp://anna:secret@mirror.example.org/debian/ oldstable-security main\r',
    '# deb http://mirror.example.org/debian bookworm contrib',
    'deb http://mirror.example.org/debian bookworm-backports-sloppy main',
    'deb https://anna:secret@other.example.org/debian bookworm main',
    'deb cdrom:[Debian GNU/Linux 12]/ bookworm main',
  ];
  const { text, disabled, hasRelease } = next('/etc/apt/sources.list', lines.join('\n'));
  expect(text.split('\n').filter((line) => !line.startsWith('#'))).toEqual([
    'deb [arch=amd64 signed-by=/k] http://mirror.example.org/debian trixie main # bookworm',
    'deb-src\thttp://anna:secret@mirror.example.org/debian/ trixie-security main\r',
  ]);
  expect(disabled).toEqual([
    'cdrom:[Debian GNU/Linux 12] bookworm',
    'http://mirror.example.org/debian bookworm-backports-sloppy',
    'https://other.example.org/debian bookworm',
  ]);
  expect(hasRelease).toBe(true);
});

it('does the same in stanzas, also for a field of several lines', () => {
  const stanzas = [
    'Types: deb\nURIs: mirror+file:///etc/apt/mirrors/debian.list\nsuites: bookworm\n# updates\n bookworm-updates\nComponents: main',
    'Types: deb\nURIs: https://other.example.org\nSuites: bookworm\nEnabled: yes',
    'Types: deb\nURIs: https://off.example.org\nEnabled: no\nSuites: bookworm\n',
  ];
  const { text, disabled } = next('a.sources', stanzas.join('\n\n'));
  const [first, second, third] = text.split('\n\n');
  expect(first).toContain('\nSuites: trixie trixie-updates\nComponents: main');
  expect(second?.match(/^Enabled: .*/gm)).toEqual(['Enabled: no']);
  expect(third).toBe(stanzas[2]);
  expect(disabled).toEqual(['https://other.example.org bookworm']);
});

it('knows when only the updates are left', () => {
  expect(next('a.list', 'deb http://mirror.example.org/debian bookworm-updates main\n').hasRelease).toBe(false);
});

it('leaves no line of the old release in force, and a second run changes nothing', async () => {
  const line = fc
    .tuple(
      fc.constantFrom('deb', ' deb-src', '#deb', 'deb [a=b c=d]'),
      fc.constantFrom('http://mirror.example.org/debian', 'http://other.example.org/'),
      fc.constantFrom('bookworm', 'stable-updates', 'sid', './', 'trixie'),
      fc.constantFrom('main', 'main\r', '# x', ''),
    )
    .map((words) => words.join(' '));
  await fc.assert(
    fc.property(fc.array(line), (lines) => {
      const { text } = next('a.list', lines.join('\n'));
      expect(text).not.toMatch(/^\s*deb.*(bookworm|stable|sid|other)/m);
      expect(next('a.list', text).text).toBe(text);
    }),
    { seed: 39 },
  );
});
