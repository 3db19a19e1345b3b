/** The program with which a node undoes an apply, without ssh or the controller. */
import { programText } from '../../command/program-text.ts';
import { saveToDiskInShell } from '../../command/save-to-disk.ts';
import { cibFile } from '../../facts/cib.ts';
import { historyFolder, lockFile } from '../../facts/last-apply.ts';
import { maintenanceModeId } from '../../plan/maintenance-mode.ts';
import { sbdSettings, sbdUnit } from '../../subjects/fencing/watchdog.ts';
import { withoutStatus } from '../complaints.ts';
import { forgetKeys } from '../history/begin-history.ts';

export const timerOf = (id: string): string => `relais-rollback-${id}`;

/** Returns the program for one apply: rollback.sh, after what it has to know. */
export const rollbackProgram = (id: string): string => `#!/bin/sh
# Made by relais: undoes the apply ${id} on this node.
# To run it by hand: sh ${historyFolder}/${id}/rollback now '"the reason"'
id=${id} timer=${timerOf(id)} lock=${lockFile} history=${historyFolder} cib=${cibFile}
sbd_unit=${sbdUnit} sbd_settings=${sbdSettings} maintenance_id=${maintenanceModeId}
without_status='${withoutStatus}'
forget_keys() {
${forgetKeys}
}
save_to_disk() { ${saveToDiskInShell}; }
${programText(import.meta.url, './rollback.sh')}`;
