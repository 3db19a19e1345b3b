/** Perl for the queries of plans and checks, which may find a machine without Python. The program `database` is src/node/relais/mariadb/. */
import { programText } from '../../../../command/program-text.ts';

/** Perl functions: where the data are, whose they are, and which databases there are. */
export const dataFolder = programText(import.meta.url, './data-folder.pl');

/** Perl functions by which relais logs in to MariaDB. */
export const logIn = programText(import.meta.url, './log-in.pl');

/** Perl functions that find the tables which are not InnoDB. */
export const unsafeTables = programText(import.meta.url, './unsafe-tables.pl');
