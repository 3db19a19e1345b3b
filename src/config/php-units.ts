/** The units of php-fpm that the packages of a file bring. */
import type { ClusterConfig } from './cluster-config.ts';

/** The units in Debian 12 and 13, the oldest first, then those of versions that the file names. */
export const phpUnitsOf = (packages: readonly string[]): readonly string[] =>
  [...new Set(['php8.2-fpm', 'php8.4-fpm', ...packages.filter((each) => /^php[\d.]+-fpm$/.test(each))])].map(
    (name) => `${name}.service`,
  );

export const phpUnitsIn = ({ services }: Pick<ClusterConfig, 'services'>): readonly string[] =>
  phpUnitsOf(services.flatMap(({ server }) => server?.packages ?? []));
