/** The program restore.sh, with what it has to know. */

import { programText } from '../../command/program-text.ts';
import { quote } from '../../command/quote.ts';
import { sbdUnit } from '../../facts/cluster-units.ts';
import { siteContentProgram } from '../../plan/elements/site-content.ts';
import { configurationFile } from '../../subjects/database/mariadb/configuration.ts';
import { configuredKinds } from '../../subjects/service-kinds.ts';

const serverLines = configuredKinds
  .map(({ title, unit, configuration: { folder, test } }) => `  rereads ${title} ${folder} ${unit} '${test}'`)
  .join('\n');

/** Reads the saved things on stdin (see `entryLines`), and what restore.sh and compare-with-backup.sh both need. */
export const keptEntries = programText(import.meta.url, './kept-entries.sh');

/** Runs in the folder of the history. Its parameters are phases. */
export const restoreProgram = `sbd_unit=${sbdUnit} database_conf=${configurationFile}
site_content() { ${siteContentProgram().map(quote).join(' ')} "$@"; }
servers_reread() {
${serverLines}
}
${keptEntries}
${programText(import.meta.url, './restore.sh')}`;

export type RestorePhase = 'stop' | 'files' | 'firewall' | 'enable' | 'start' | 'servers' | 'corosync';
