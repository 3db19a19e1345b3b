/** Describes changes of a new version of relais by subject, because admins do not know the single files. */
import type { Difference } from '../difference.ts';

export const recordOfCurrentNodes = 'the record of current nodes';

export const closedPorts = 'the cluster’s ports, closed for other machines';

/** The first pattern that matches gives the subject of a file. */
const subjects: readonly (readonly [path: RegExp, subject: string])[] = [
  [/\/resource\.d\/relais\/|\/relais\/health$/, 'the health checks of servers and addresses'],
  [/^\/usr\/sbin\/fence_/, 'the agents for fencing'],
  [/relais[-/]notify/, 'alerts (notify:)'],
  [/relais[-/](offsite|store)/, 'off-site backups (backups:)'],
  [/relais[-/](ports|close-cluster-ports)/, closedPorts],
  [/relais[-/_](site-)?users|^users of sites/, 'the own account of each site (user:)'],
  [/relais[-/]metrics/, 'metrics (metrics:)'],
  [/relais[-/](certificates|acme)/, 'certificates (tls:)'],
  [/relais[-/_](move|handover)|hand-over-stacks/, 'the hand-over of a service to another node'],
  [/relais[-/](sync|files|hand-over|databases)|copied to and from/, 'the copies of folders (sync:)'],
  [/relais[-/_]current/, recordOfCurrentNodes],
  [/relais[-/](sessions|node-key)/, 'PHP’s sessions, which are on every node'],
  [/relais[-/_](visitors|busy)/, 'a count of what visitors get, and a quick answer in a traffic spike (busy:)'],
  [/^\/etc\/(apache2|nginx|haproxy)\//, 'the configuration of the web server'],
  [/^\/etc\/corosync\/corosync\.conf/, 'the settings of Corosync'],
  [/^\/etc\/systemd\/system\/.+\.d\//, 'when services start and stop'],
  [/^\/etc\/(apt|needrestart)\//, 'Debian’s upgrades'],
  [
    /\/usr\/local\/lib\/relais\b|^\/etc\/relais\/|\brelais-[\w@-]+\.(service|timer|path)\b/,
    'relais’s own programs on the nodes',
  ],
  [/^\/etc\/systemd\//, 'when services start and stop'],
];

/** Returns each subject once. `packages: syncthing` and differences without a subject stay as in the plan. */
export const subjectsOf = (differences: readonly Difference[]): readonly string[] => [
  ...new Set(
    differences.map(({ title }) =>
      title === 'CIB' ? 'Pacemaker’s settings' : (subjects.find(([path]) => path.test(title))?.[1] ?? title),
    ),
  ),
];

/** Separates differences that come from relais from the others. */
export const apartFromRelais = (
  differences: readonly Difference[],
): { readonly ofRelais: readonly Difference[]; readonly others: readonly Difference[] } => ({
  ofRelais: differences.filter(({ cause }) => cause === 'new-in-relais'),
  others: differences.filter(({ cause }) => cause !== 'new-in-relais'),
});
