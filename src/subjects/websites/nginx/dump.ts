/** Reads what `nginx -T` prints: each file of the configuration once, behind a line with its path. */
import { posix } from 'node:path';
import { blocksNamed, readBlocks, type Statement } from '../../../formats/nginx-blocks.ts';
import type { ConfigurationDump } from '../../service-kind.ts';

export const dump: ConfigurationDump = {
  command: 'nginx -qT',
  virtualHostsIn: (output) => {
    const files = output
      .split(/^# configuration file (?=\/.*:$)/m)
      .slice(1)
      .map((text) => ({ path: text.slice(0, text.search(/:$/m)), statements: readBlocks(`#${text}`) }));
    const matching = new Map<string, typeof files>();
    const filesOf = (written: string): typeof files => {
      const pattern = posix.resolve('/etc/nginx', written);
      const found = matching.get(pattern) ?? files.filter(({ path }) => posix.matchesGlob(path, pattern));
      matching.set(pattern, found);
      return found;
    };
    const expand = (statements: readonly Statement[], seen: Set<string>): readonly (readonly string[])[] =>
      statements.flatMap(({ words }) =>
        words[0] === 'include'
          ? filesOf(words[1] ?? '').flatMap((file) =>
              seen.has(file.path) ? [] : expand(file.statements, seen.add(file.path)),
            )
          : [words],
      );
    return files
      .flatMap(({ statements }) => blocksNamed('server', statements))
      .map(({ statements }) => expand(statements, new Set()));
  },
};
