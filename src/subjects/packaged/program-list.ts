/**
 * All values of `program:`. A new one is a `PackagedProgram` and its shell program in programs/, a line here, a row in
 * docs/websites.md#programs-from-debians-packages, and a visitor in test/real/packaged/.
 */
import type { PackagedProgram } from './packaged-program.ts';
import { cacti } from './programs/cacti.ts';
import { dokuwiki } from './programs/dokuwiki.ts';
import { mediawiki } from './programs/mediawiki.ts';
import { phpmyadmin } from './programs/phpmyadmin.ts';
import { roundcube } from './programs/roundcube.ts';
import { wordpress } from './programs/wordpress.ts';
import { zabbix } from './programs/zabbix.ts';

export const packagedPrograms: readonly PackagedProgram[] = [
  cacti,
  dokuwiki,
  mediawiki,
  phpmyadmin,
  roundcube,
  wordpress,
  zabbix,
];

export const programNamed = (name: unknown): PackagedProgram | undefined =>
  packagedPrograms.find((program) => program.name === name);
