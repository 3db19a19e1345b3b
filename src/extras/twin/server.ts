/** Everything that `relais twin` wants to know about a running server. All of it is asked in one round trip, and nothing is changed. */
import type { FactValues } from '../../facts/fact.ts';
import { sockets } from '../../facts/network.ts';
import { accounts, logins, mail, sharedSettings } from './look/accounts.ts';
import { backups } from './look/backups.ts';
import { certificates } from './look/certificates.ts';
import { containers, databases, folders } from './look/data.ts';
import { firewall } from './look/firewall.ts';
import { jobs, possibleJobs } from './look/jobs.ts';
import { machine } from './look/machine.ts';
import { configuration, packages } from './look/packages.ts';
import { units } from './look/units.ts';
import { php, web } from './look/web.ts';

/** The slowest first, since they run side by side. */
export const serverLooks = {
  ...{ folders, databases, firewall, web, certificates, units, packages, configuration },
  ...{ php, jobs, possibleJobs, accounts, logins, sharedSettings, mail, containers, sockets, backups, machine },
};

export type RunningServer = FactValues<typeof serverLooks>;
