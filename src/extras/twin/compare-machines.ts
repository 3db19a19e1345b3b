/** Requests the pages of a running server from both machines, and compares the answers. */
import { type Diagnostic, warning } from '../../diagnostic/diagnostic.ts';
import { printableLine } from '../../hosts/printable.ts';
import {
  type Answer,
  askPages,
  askVisited,
  awaitPrograms,
  type DifferentPage,
  findDifferent,
  logsOf,
  type Pace,
  type Page,
  pagesOf,
  readAnswers,
} from './compare/compare-pages.ts';
import type { Machine, Machines } from './open-machines.ts';

export interface Comparison {
  /** How many pages both machines were asked for. */
  readonly pages: number;
  readonly different: readonly DifferentPage[];
  readonly diagnostics: readonly Diagnostic[];
}

export const compareMachines = async ({ first, second }: Machines, signal: AbortSignal): Promise<Comparison> => {
  const programs = first.server.units.added.flatMap(({ name, isRunning, isEnabled, starts }) =>
    isRunning && isEnabled && starts === undefined ? [name] : [],
  );
  const { stdout } = await second.host.run(awaitPrograms(programs), { signal });
  const valuesOf = (kind: string): readonly string[] =>
    stdout.split('\n').flatMap((line) => (line.startsWith(`${kind} `) ? [line.slice(kind.length + 1)] : []));
  const [silent, [missing]] = [valuesOf('unit'), valuesOf('files')];
  const logs = logsOf(first.server);
  const visited = await first.host.run(askVisited(logs), { signal });
  const pages = pagesOf(logs, visited.stdout);
  const ask = async ({ host }: Machine, some: readonly Page[], pace: Pace): Promise<ReadonlyMap<number, Answer>> =>
    readAnswers((await host.run(askPages(some, pace), { signal })).stdout);
  const answers = await ask(first, pages, 'gently');
  // On a slow server, time is up before the last ones.
  const asked = answers.size === 0 ? pages : pages.slice(0, Math.max(...answers.keys()) + 1);
  let different = findDifferent(asked, answers, await ask(second, asked, 'quickly'));
  // Somebody may have written something between the two requests, and the spare's copy of a volume is a minute old.
  for (let turn = 0; turn < 30 && different.length > 0 && different.length <= 20; turn += 1) {
    await new Promise((resolve) => setTimeout(resolve, 3000));
    const urls = new Set(different.map(({ url }) => url));
    const some = pages.filter(({ url }) => urls.has(url));
    const [one, other] = await Promise.all([ask(first, some, 'gently'), ask(second, some, 'gently')]);
    different = findDifferent(some, one, other);
  }
  return {
    pages: asked.length,
    different,
    diagnostics: [
      ...(missing === undefined ? [] : [filesMissing(second.host.name, missing)]),
      ...(silent.length === 0 ? [] : [notStarted(second.host.name, silent)]),
    ],
  };
};

const filesMissing = (host: string, count: string): Diagnostic =>
  warning('twin/files-missing', {
    host,
    message: `${host} still lacks ${printableLine(count)} files.`,
    remedy: 'Compare again when relais status no longer reports it.',
  });

const notStarted = (host: string, units: readonly string[]): Diagnostic =>
  warning('twin/not-started', {
    host,
    message: `${printableLine(units.join(', '))} does not run on ${host}.`,
    remedy: `Read why: journalctl -u ${printableLine(units[0] ?? '')}`,
  });
