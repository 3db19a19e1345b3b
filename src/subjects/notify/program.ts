/** The program that sends notices, and the files that it uses. */
import { programText } from '../../command/program-text.ts';
import { quote } from '../../command/quote.ts';
import { showServedCertificates } from '../../command/served-certificates.ts';

/** The name of the cluster, then a line `KIND<TAB>TARGET` for each target. Only Pacemaker can read it, because some addresses contain tokens. */
export const notifyTargets = '/etc/relais/notify';

export const notifyProgramFile = '/usr/local/lib/relais/notify';

/** Pacemaker ends an alert that takes longer. The one for a lost node waits until another node has taken over. */
export const notifyTimeout = '60s';

/** Attribute that all nodes share: until when a node is away for planned work, `UNTIL NODE`, in seconds since the epoch. NODE is `-` if only services move. */
export const notifyDowntime = 'relais-downtime';

/** Notices that must still be sent. Pacemaker's user may write here. */
export const waitingNotices = '/var/lib/pacemaker/relais-alerts';

/** @param targets the file with these */
export const notifyProgramFor = (targets: string): string => `#!/bin/sh
# Made by relais: sends notices about the cluster. To try it: ${notifyProgramFile} say "some words"
targets=${quote(targets)} waiting=${waitingNotices} downtimes=${notifyDowntime}
certificates() {
${showServedCertificates}
}
${programText(import.meta.url, './notify.sh')}`;

export const notifyProgram = notifyProgramFor(notifyTargets);
