/** Runs `relais import`, `convert` and `render`: prints the text that an action returns, or its diagnostics. */

import { unreadable } from '../actions/read-source.ts';
import { type Diagnostic, fault, isFault } from '../diagnostic/diagnostic.ts';
import type { ConvertOptions } from '../extras/import/convert.ts';
import type { RenderOptions } from '../extras/import/render.ts';
import type { CliContext } from './cli-context.ts';
import { printBriefly, printDiagnostics } from './print-diagnostics.ts';

export interface ImportFlags {
  readonly from: 'cib' | 'crm' | 'corosync' | 'keepalived' | 'live';
  /** Folder with Pacemaker's schemas, for a CIB. */
  readonly schemas?: string;
  /** For a keepalived.conf: the id of the machine. */
  readonly configId?: string;
  /** For a live cluster: how an address with its server is written. */
  readonly as?: 'services' | 'resources';
}

export const runImport = async (
  sources: readonly string[],
  { from, as, ...wishes }: ImportFlags,
  cliContext: CliContext,
): Promise<void> => {
  const [file = '-', ...more] = sources;
  if (from !== 'live' && more.length > 0) {
    printDiagnostics([oneFile(more)], cliContext);
    cliContext.exit(2);
    return;
  }
  const { importFile, importLive } = await import('../extras/import/import.ts');
  const imported =
    from === 'live'
      ? await importLive(sources, cliContext, as)
      : await importFile(file, { from, ...wishes }, cliContext);
  printMade(imported, cliContext);
};

const oneFile = (more: readonly string[]): Diagnostic =>
  fault('import/one-file', {
    message: `relais import reads one file at a time; ${more.join(', ')} ${more.length === 1 ? 'is' : 'are'} too many.`,
    remedy: 'Pass only one file.',
  });

export const runConvert = async (file: string, wishes: ConvertOptions, cliContext: CliContext): Promise<void> => {
  const { convertFile } = await import('../extras/import/convert.ts');
  printMade(await convertFile(file, wishes, cliContext), cliContext);
};

export const runRender = async (file: string, wishes: RenderOptions, cliContext: CliContext): Promise<void> => {
  const { renderFile } = await import('../extras/import/render.ts');
  const { risks, ...rendered } = await renderFile(file, wishes, cliContext);
  printBriefly(risks, cliContext);
  printMade(rendered, cliContext);
};

interface Made {
  readonly text?: string;
  readonly diagnostics: readonly Diagnostic[];
}

/** Exit codes: 0 printed, 1 faults, 2 file not found. */
const printMade = ({ text, diagnostics }: Made, cliContext: CliContext): void => {
  printDiagnostics(diagnostics, cliContext);
  if (text !== undefined) cliContext.out(text);
  const isUnread = diagnostics.some(({ code }) => code === unreadable);
  cliContext.exit(isUnread ? 2 : text === undefined || diagnostics.some(isFault) ? 1 : 0);
};
