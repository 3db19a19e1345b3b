/** Every `relais …` in the README, the manual and the examples is accepted by the real command line. Nothing is run. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { type Command, CommanderError } from 'commander';
import { expect, it } from 'vitest';
import { makeProgram } from '../src/cli/make-program.ts';
import { printedBy } from './printed-by.ts';

const root = path.join(import.meta.dirname, '..');
const documents = ['docs', 'examples']
  .flatMap((folder) =>
    readdirSync(path.join(root, folder), { recursive: true, encoding: 'utf8' }).map((name) => `${folder}/${name}`),
  )
  .concat('README.md', 'README.fr.md', 'CONTRIBUTING.md')
  .filter((name) => /\.(?:md|ya?ml)$/.test(name))
  .toSorted();

interface Written {
  readonly words: readonly string[];
  /** `text`: a sentence may name a command without its arguments, or with a placeholder such as MODE. */
  readonly place: 'block' | 'text';
}

/** At the start of a line, or after a shell's operator, variables, sudo, or the five times of a crontab. */
const call = /(?:^|[|;&(] *|^(?:[\d*/,-]+ ){5}|run: )(?:sudo |\$ |\w+=\S+ )*(?:\S*bin\/)?relais +(.*)/;

const commandsIn = (text: string): readonly Written[] => {
  const blocks = [...text.matchAll(/```(?:sh|yaml)\n(.*?)```/gs)].flatMap(([, block = '']) =>
    block.replaceAll('\\\n', ' ').split('\n'),
  );
  // In a table, `on\|off` stands for two commands.
  const spans = [...text.replaceAll(/```(?:\w*)\n(.*?)```/gs, (_, block: string) => block).matchAll(/`([^`\n]+)`/g)]
    .map(([, span = '']) => span)
    .flatMap(spellOut);
  return [
    ...blocks.flatMap(callsIn).map((words) => ({ words, place: 'block' as const })),
    ...spans.flatMap(callsIn).map((words) => ({ words, place: 'text' as const })),
  ];
};

const spellOut = (span: string): readonly string[] => {
  const [choice] = /[\w-]+(?:\\?\|[\w-]+)+/.exec(span) ?? [];
  if (choice === undefined) return [span.replaceAll('\\|', '|')];
  return choice.split(/\\?\|/).flatMap((word) => spellOut(span.replace(choice, word)));
};

const callsIn = (line: string): readonly (readonly string[])[] => {
  const rest = call.exec(line.trim())?.[1];
  if (rest === undefined) return [];
  const tokens = [...rest.matchAll(/(?:'[^']*'|"[^"]*"|[^\s'"|;&<>()])+|[|;&<>()]/g)];
  const end = tokens.find(([token]) => /^(?:[#|;&<>()]|…$)/.test(token));
  const words = tokens
    .filter(({ index }) => end === undefined || index < end.index)
    .map(([token]) => token.replaceAll(/['"[\]]/g, ''));
  const further = end === undefined || end[0].startsWith('#') ? [] : callsIn(rest.slice(end.index));
  return words.length === 0 ? further : [words, ...further];
};

/** Replaces what each verb does. Any word would pass as its optional file, so this one must look like a file. */
const disarm = (command: Command): void => {
  command.commands.forEach(disarm);
  if (command.commands.length > 0 && command.registeredArguments.length === 0) {
    if (command.parent !== null) command.action(() => {});
    return;
  }
  command.action(() => {
    const file = command.args[command.registeredArguments.findIndex((argument) => argument.name() === 'file')];
    if (file !== undefined && !/[./]|^-$|^[A-Z]+$/.test(file)) command.error(`'${file}' would be read as a file`);
  });
};

const incomplete = ['missingArgument', 'optionMissingArgument', 'missingMandatoryOptionValue', 'help'];

/** @returns the command line's complaint */
const findMistake = async ({ words, place }: Written): Promise<string | undefined> => {
  let mistake: string | undefined;
  await printedBy('/', async (cliContext) => {
    const program = makeProgram(cliContext);
    disarm(program);
    await program.parseAsync(words, { from: 'user' }).catch((error: unknown) => {
      if (!(error instanceof CommanderError)) throw error;
      const isIncomplete = incomplete.some((code) => error.code === `commander.${code}`);
      const isNamed = place === 'text' && (isIncomplete || /'[A-Z]+' is invalid/.test(error.message));
      if (error.exitCode !== 0 && !isNamed) mistake = `relais ${words.join(' ')}: ${error.message}`;
    });
  });
  return mistake;
};

const mistakesIn = async (text: string): Promise<readonly string[]> => {
  const distinct = new Map(commandsIn(text).map((written) => [JSON.stringify(written), written]));
  const mistakes: (string | undefined)[] = [];
  for (const written of distinct.values()) mistakes.push(await findMistake(written));
  return mistakes.filter((mistake) => mistake !== undefined);
};

it('finds commands in blocks, pipes, sentences and tables', () => {
  const page =
    "```sh\nA=1 bin/relais ca >x # relais no\nrelais why | relais lab run a 'b; c'\n```\n`relais maintenance on\\|off`";
  expect(commandsIn(page).map(({ words }) => words)).toEqual([
    ['ca'],
    ['why'],
    ['lab', 'run', 'a', 'b; c'],
    ['maintenance', 'on'],
    ['maintenance', 'off'],
  ]);
});

it.each([
  '`relais statuss`',
  '`relais apply --force`',
  '`relais drill power-cut`',
  '`relais lab start`',
  '`relais status web1`',
  '`relais status --output yaml`',
  '```sh\nrelais drill fence\n```',
])('notices the mistake in %j', async (text) => {
  expect(await mistakesIn(text)).toHaveLength(1);
});

it('reads hundreds of commands', () => {
  expect(documents.flatMap((name) => commandsIn(readFileSync(path.join(root, name), 'utf8'))).length).toBeGreaterThan(
    400,
  );
});

it.each(documents)('%s has only commands that relais accepts', async (name) => {
  expect(await mistakesIn(readFileSync(path.join(root, name), 'utf8'))).toEqual([]);
});
