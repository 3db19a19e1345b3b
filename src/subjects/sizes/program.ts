/** The files of the program `sizes` on each node, and the query of a plan. */
import { look } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import { runPaths } from '../../command/run-paths.ts';
import { Unclear } from '../../facts/answer.ts';
import type { ElementKind } from '../../plan/element-kind.ts';
import type { SizesElement } from './sizes-element.ts';

/** Those of Debian 12 and 13. The program copies the drop-in of 8.4 for any other. */
export const phpVersions = ['8.2', '8.4'] as const;

/** All files that the program writes. @param php the node's version */
export const writtenFiles = (php: string | undefined): readonly string[] => [
  '/var/lib/relais/sizes',
  '/etc/mysql/conf.d/relais-sizes.cnf',
  ...[15, 17].map((version) => `/etc/postgresql/${version}/main/conf.d/relais-sizes.conf`),
  ...phpVersions.map((version) => `/etc/php/${version}/fpm/pool.d/zz-relais.conf`),
  ...(php === undefined || phpVersions.some((version) => version === php)
    ? []
    : [`/etc/php/${php}/fpm/pool.d/zz-relais.conf`, `/etc/systemd/system/php${php}-fpm.service.d/relais-sizes.conf`]),
];

const query = { ...look(programText(import.meta.url, './look.pl'), runPaths.sizesUnfinished), name: 'sizes' };

export const sizesKind: ElementKind<SizesElement> = {
  kind: 'sizes',
  question: () => 'how much memory it has',
  id: () => 'sizes',
  query: () => query,
  read: ({ exitCode, stdout, stderr }, desired) => {
    if (exitCode !== 0) throw new Unclear(`The query ended with exit code ${exitCode}. ${stderr}`);
    const lines = stdout.split('\n');
    const after = (word: string): readonly string[] =>
      lines.flatMap((line) => (line.startsWith(`${word} `) ? [line.slice(word.length + 1)] : []));
    const [memoryMb, processors] = [Number(after('memory')[0]), Number(after('processors')[0])];
    if (!(memoryMb > 0 && processors > 0)) return undefined;
    const pool = lines.includes('pool') ? 'there' : lines.includes('no-pool') ? 'removed' : 'unknown';
    const own = Object.fromEntries(after('own').map((line) => [line.replace(/ .*/, ''), line.replace(/^\S+ /, '')]));
    const isUnfinished = lines.includes('unfinished');
    const php = after('php').find((version) => /^\d+\.\d$/.test(version));
    return { ...desired, seen: { memoryMb, processors, stored: after('stored'), isUnfinished, php, pool, own } };
  },
  change: () => undefined,
};
