/** The program that sends notices, and the files that it uses. */
import { programText } from '../../command/program-text.ts';
import { quote } from '../../command/quote.ts';
import { showServedCertificates } from '../../command/served-certificates.ts';

/** Only Pacemaker can read it, because some addresses contain tokens. */
export const notifyTargets = '/etc/relais/notify.env';

interface Recipient {
  readonly kind: string;
  readonly target: string;
}

/**
 * Assignments for sh, which can't read JSON. Python is no way out: the program also sends a test from the controller, and
 * must send alerts after a rollback has removed the package.
 */
export const notifyTargetsText = (cluster: string, recipients: readonly Recipient[]): string =>
  [
    `cluster=${quote(cluster)}\ncount=${recipients.length}\n`,
    // A file with a secret may end with empty lines.
    ...recipients.map(
      ({ kind, target }, at) => `kind_${at + 1}=${quote(kind)}\ntarget_${at + 1}=${quote(target.trimEnd())}\n`,
    ),
  ].join('');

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
