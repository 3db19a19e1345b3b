/** Prints diagnostics on standard error, with the line of the file that each one points at. */
import { nameFile } from '../command/name-file.ts';
import type { Diagnostic } from '../diagnostic/diagnostic.ts';
import { type RenderOptions, renderBriefly, renderDiagnostics } from '../diagnostic/render.ts';
import { rememberedSource } from '../diagnostic/source-texts.ts';
import { hideInSource } from '../formats/hide-in-source.ts';
import type { CliContext } from './cli-context.ts';

const withoutNoted = (all: readonly Diagnostic[], { noted }: CliContext): readonly Diagnostic[] => {
  const found = all.filter(({ severity, message }) => severity !== 'note' || !noted?.has(message));
  for (const { message } of found) noted?.add(message);
  return found;
};

export const printDiagnostics = (all: readonly Diagnostic[], cliContext: CliContext): void => {
  const found = withoutNoted(all, cliContext);
  if (found.length === 0) return;
  const file = cliContext.about?.file ?? 'relais.yaml';
  const diagnostics = found.map((each) => ({ ...each, remedy: nameFile(each.remedy, file) }));
  cliContext.told?.(diagnostics);
  cliContext.err(renderDiagnostics(diagnostics, optionsFor(diagnostics, cliContext)));
};

/** Prints one line for each risk that does not stop the command. */
export const printBriefly = (all: readonly Diagnostic[], cliContext: CliContext): void => {
  const diagnostics = withoutNoted(all, cliContext);
  cliContext.told?.(diagnostics);
  cliContext.err(renderBriefly(diagnostics, optionsFor(diagnostics, cliContext)));
};

const optionsFor = (diagnostics: readonly Diagnostic[], cliContext: CliContext): RenderOptions => {
  const more = new Set(diagnostics.flatMap(({ hides = [] }) => hides));
  const shown = new Map<string, string>();
  return {
    sourceOf: (file) => {
      const text = rememberedSource(file);
      if (text === undefined) return undefined;
      const known = shown.get(file) ?? hideInSource(text, more);
      shown.set(file, known);
      return known;
    },
    colour: cliContext.colour,
  };
};
