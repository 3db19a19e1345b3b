/** What is done to the host that serves, and how it is undone: the same for every setup. */
import type { Lab } from '../../src/extras/lab/lab.ts';
import { powerOff, powerOn, waitForLogin } from '../../src/extras/lab/power.ts';
import { onHost, type Setup, siteRoot } from './setups.ts';

export interface Fault {
  readonly name: string;
  /** For the table. */
  readonly title: string;
  /** Title of the row for what visitors notice while it is undone; absent where that belongs to the fault itself. */
  readonly returns?: string;
  readonly inject: (lab: Lab, host: string, setup: Setup) => Promise<void>;
  readonly undo: (lab: Lab, host: string, setup: Setup) => Promise<void>;
}

/** By the site's folder, so that visitors and health checks get the same answer. */
const errorConf = '/etc/apache2/conf-enabled/error-page.conf';
const errorText = ['/srv/relais', siteRoot]
  .map((root) => `<Directory ${root}>\nRedirect 500 /\n</Directory>\n`)
  .join('');
/** As apachectl graceful does, whoever has started Apache. */
const readAgain = 'pkill -USR1 --oldest --exact apache2';

export const powerCut: Fault = {
  name: 'power-off',
  title: 'Its power cut',
  returns: 'its return',
  inject: powerOff,
  undo: async (lab, host) => {
    await powerOn(lab, host);
    await waitForLogin(lab, host, 60_000);
  },
};

const apacheFrozen: Fault = {
  name: 'apache-frozen',
  title: 'Apache frozen (SIGSTOP)',
  inject: (lab, host) => onHost(lab, host, 'pkill -STOP --exact apache2'),
  undo: (lab, host, { afterRepair }) => onHost(lab, host, `pkill -CONT --exact apache2; ${afterRepair}`),
};

export const faults: readonly Fault[] = [
  {
    name: 'planned-stop',
    title: 'Planned stop of the node that serves',
    returns: 'its return',
    inject: (lab, host, { units }) => onHost(lab, host, 'systemctl stop "$@"', ...units),
    undo: (lab, host, { units }) => onHost(lab, host, 'systemctl start "$@"', ...units.toReversed()),
  },
  powerCut,
  {
    name: 'apache-killed',
    title: 'Apache killed (-9)',
    inject: (lab, host) => onHost(lab, host, 'pkill -KILL --exact apache2'),
    undo: (lab, host, { afterRepair }) => onHost(lab, host, afterRepair),
  },
  apacheFrozen,
  {
    name: 'error-page',
    title: 'The site answers 500',
    inject: (lab, host) => onHost(lab, host, `printf %s "$1" >"$2"; ${readAgain}`, errorText, errorConf),
    undo: (lab, host, { afterRepair }) => onHost(lab, host, `rm "$1"; ${readAgain}; ${afterRepair}`, errorConf),
  },
];
