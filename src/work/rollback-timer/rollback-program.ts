/** The program with which a node undoes an apply, without ssh or the controller. */
import { programText } from '../../command/program-text.ts';
import { quote } from '../../command/quote.ts';
import { saveToDiskInShell } from '../../command/save-to-disk.ts';
import { cibFile } from '../../facts/cib.ts';
import { sbdSettings, sbdUnit } from '../../facts/cluster-units.ts';
import { historyFolder, lockFile } from '../../facts/last-apply.ts';
import { maintenanceModeId } from '../../plan/maintenance-mode.ts';
import { restartProgram } from '../../plan/servers/restart-program.ts';
import type { Step } from '../../plan/step.ts';
import { withoutStatus } from '../complaints.ts';
import { forgetKeys } from '../history/begin-history.ts';

export const timerOf = (id: string): string => `relais-rollback-${id}`;

/** A later apply that continues this one reads these lines, too. */
const restartLines = (steps: readonly Step[]): string => {
  const lines = steps.flatMap(({ action }) =>
    action.kind !== 'restart'
      ? []
      : action.servers
          .filter(({ how }) => how !== 'reload' && how !== 'await')
          .map(({ unit, ready, resource }) => `# restarts: ${unit} ${ready} ${resource} ${action.meanwhile}\n`),
  );
  return [...new Set(lines)].join('');
};

/** Returns the program for one apply: rollback.sh, after what it has to know. */
export const rollbackProgram = (id: string, steps: readonly Step[]): string => `#!/bin/sh
# Made by relais: undoes the apply ${id} on this node.
# To run it by hand: sh ${historyFolder}/${id}/rollback now '"the reason"'
${restartLines(steps)}id=${id} timer=${timerOf(id)} lock=${lockFile} history=${historyFolder} cib=${cibFile}
sbd_unit=${sbdUnit} sbd_settings=${sbdSettings} maintenance_id=${maintenanceModeId}
without_status='${withoutStatus}'
forget_keys() {
${forgetKeys}
}
restart_servers() { sh -c ${quote(restartProgram)} relais "$@"; }
save_to_disk() { ${saveToDiskInShell}; }
${programText(import.meta.url, './rollback.sh')}`;
