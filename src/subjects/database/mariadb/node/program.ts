/** The program `database` that looks after MariaDB on each node. Its parts are files, which plans and checks have in common with it. */
import { programText } from '../../../../command/program-text.ts';
import { isHereText } from '../../../address/hold-visitors.ts';

/** Perl functions: where the data are, whose they are, and which databases there are. */
export const dataFolder = programText(import.meta.url, './data-folder.pl');

/** Perl functions by which relais logs in to MariaDB. */
export const logIn = programText(import.meta.url, './log-in.pl');

/** Perl functions that find the tables which are not InnoDB. */
export const unsafeTables = programText(import.meta.url, './unsafe-tables.pl');

export const nodeProgram = [
  programText(import.meta.url, './database.pl'),
  isHereText,
  dataFolder,
  logIn,
  unsafeTables,
  programText(import.meta.url, './server.pl'),
  programText(import.meta.url, './entries.pl'),
  programText(import.meta.url, './causes.pl'),
  programText(import.meta.url, './upgrade.pl'),
  programText(import.meta.url, './events.pl'),
  programText(import.meta.url, './join-group.pl'),
  programText(import.meta.url, './own-data.pl'),
  programText(import.meta.url, './aria.pl'),
  programText(import.meta.url, './resume.pl'),
  programText(import.meta.url, './watch.pl'),
  programText(import.meta.url, './apply.pl'),
  programText(import.meta.url, './missing.pl'),
  programText(import.meta.url, './verbs.pl'),
].join('\n');
