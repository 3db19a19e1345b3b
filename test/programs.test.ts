/** Programs for the nodes are files of their own, which editors highlight and `npm run lint` checks. Short ones may stand in TypeScript. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { parseAst } from 'vitest/node';

const src = path.join(import.meta.dirname, '../src');

const mostLines = 30;

/** Settings are not programs. A systemd unit begins with a section, a ruleset of nftables with a table, and those of stunnel with a semicolon. */
const isSettings = (text: string): boolean => /^\s*(?:#.*\n)*(?:\[\w+\]\n|table \w+ |; )/.test(text);

/**
 * To parse every file takes seconds. A template string of several lines begins and ends on a line with an odd number of backticks. One within another,
 * which begins after `\${`, would hide how long that is.
 */
const mayHaveLong = (source: string): boolean => {
  const ends = source.split('\n').flatMap((line, at) => (line.split('`').length % 2 === 0 ? [{ line, at }] : []));
  return ends.some(
    ({ line, at }, index) => at - (ends[index - 1]?.at ?? at) >= mostLines || /\$\{[^}`]*`[^`]*$/.test(line),
  );
};

/** Finds template strings with longer programs: the line of each, and how many it has. */
const longPrograms = (source: string): readonly { readonly line: number; readonly lines: number }[] => {
  const found: { readonly line: number; readonly lines: number }[] = [];
  const visit = (node: unknown): void => {
    if (node === null || typeof node !== 'object') return;
    const { type, start, end } = node as { readonly type?: string; readonly start: number; readonly end: number };
    const text = type === 'TemplateLiteral' ? source.slice(start + 1, end - 1) : '';
    const lines = text.trim().split('\n').length;
    if (lines > mostLines && !isSettings(text)) found.push({ line: source.slice(0, start).split('\n').length, lines });
    else for (const part of Object.values(node)) visit(part);
  };
  if (mayHaveLong(source)) visit(parseAst(source, { lang: 'ts' }));
  return found;
};

it('finds a long program in a template string, and passes over short ones and settings', () => {
  const program = 'echo "$(date)"\n'.repeat(mostLines);
  const source = (text: string): string => `const name: string = 'x';\nexport const text = \`${text}\`;\n`;
  expect(longPrograms(source(`${program}echo \${name ? \`a\` : ''}`))).toEqual([{ line: 2, lines: mostLines + 1 }]);
  expect(longPrograms(source(program))).toEqual([]);
  expect(longPrograms(source(`# Made by relais\n[Unit]\n${program}`))).toEqual([]);
  expect(longPrograms(source(`\ntable inet x {\n${program}}`))).toEqual([]);
});

it(`no template string in src/ has a program of more than ${mostLines} lines`, () => {
  const files = readdirSync(src, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts') && !file.endsWith('.test.ts'))
    .toSorted();
  expect(files.length).toBeGreaterThan(100);
  const found = files.flatMap((file) =>
    longPrograms(readFileSync(path.join(src, file), 'utf8')).map(
      ({ line, lines }) => `src/${file}:${line} has a program of ${lines} lines`,
    ),
  );
  expect(
    found,
    `${found.join('\n')}\nMake each a file beside its source, NAME.sh or NAME.pl, and read it with programText(import.meta.url, './NAME.sh'). Its values are parameters, or assignments before it.\n`,
  ).toEqual([]);
});

describe('the files of programs, which an admin opens on a node', () => {
  const mostColumns = 120;
  /** Any change of its text restarts the arbiter's vote, with seconds without writes. Wrap it with its next real change. */
  const unwrapped = 'subjects/database/mariadb/garbd.pl';
  const programs = readdirSync(src, { recursive: true, encoding: 'utf8' })
    .filter((file) => /\.(?:sh|pl|py)$/.test(file))
    .toSorted()
    .map((file) => ({ file, lines: readFileSync(path.join(src, file), 'utf8').split('\n') }));

  it(`have lines of ${mostColumns} columns at most`, () => {
    expect(programs.length).toBeGreaterThan(100);
    const found = programs
      .filter(({ file }) => file !== unwrapped)
      .flatMap(({ file, lines }) =>
        lines.flatMap((line, at) => ([...line].length > mostColumns ? [`src/${file}:${at + 1}`] : [])),
      );
    expect(found, `Wrap these lines:\n${found.join('\n')}\n`).toEqual([]);
  });

  it('begin with a comment on what they do', () => {
    const isExplained = (lines: readonly string[]): boolean =>
      /^(?:# |""")/.test(lines.find((line) => !line.startsWith('#!')) ?? '');
    expect(programs.filter(({ lines }) => !isExplained(lines)).map(({ file }) => file)).toEqual([]);
  });
});
