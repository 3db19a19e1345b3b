/**
 * The names under /run that relais uses on a machine. All end with a reboot, and `relais leave` removes all that begin with
 * the prefix. src/node/relais/system/paths.py has those of the Python package, and says what they hold.
 */
export const runPaths = {
  prefix: '/run/relais-',

  // Addresses and moves
  arbiterHere: '/run/relais-arbiter-here',
  deviceVoted: '/run/relais-device-voted',
  elsewhere: '/run/relais-elsewhere',
  fenced: '/run/relais-fenced',
  ingress: '/run/relais-door',
  ingressClosing: '/run/relais-closing',
  moves: '/run/relais-moves',
  pausedSites: '/run/relais-gates',
  workPaused: '/run/relais-work-rests',

  // Servers
  jobs: '/run/relais-jobs',
  setup: '/run/relais-setup',
  stacks: '/run/relais-stacks',
  visitors: '/run/relais-visitors',
  workers: '/run/relais-workers',

  // Data
  answers: '/run/relais-answers',
  behind: '/run/relais-behind',
  current: '/run/relais-current',
  database: '/run/relais-database',
  files: '/run/relais-files',
  garbd: '/run/relais-garbd',
  patroniStarted: '/run/relais-patroni.started',
  sessions: '/run/relais-sessions',
  stackValkeys: '/run/relais-valkeys',
  valkey: '/run/relais-valkey',
  volumes: '/run/relais-volumes',

  // While a command of relais works
  drillDevice: '/run/relais-drill-device',
  firewall: '/run/relais-firewall',
  labSbd: '/run/relais-lab-sbd',
  packagesLog: '/run/relais-packages.log',
  release: '/run/relais-release',
  restore: '/run/relais-restore',
  setUp: '/run/relais-set-up',
  signLock: '/run/relais-sign.lock',
  siteRestoreLock: '/run/relais-site-restore.lock',
  sizesUnfinished: '/run/relais-sizes.unfinished',
} as const;

const byVariable: ReadonlyMap<string, string> = new Map(
  Object.entries(runPaths).map(([name, path]) => [`run_${name.replaceAll(/[A-Z]/g, '_$&').toLowerCase()}`, path]),
);

/** A program in sh reads `runPaths.workPaused` as `$run_work_paused`. Those that it uses are assigned after its first comment. */
export const withRunPaths = (program: string): string => {
  const used = new Set(program.match(/(?<=\$\{?)run_[a-z_]+/g));
  const lines = [...used].toSorted().map((name) => {
    const path = byVariable.get(name);
    if (path === undefined) throw new Error(`$${name} is not in runPaths.`);
    return `${name}=${path}\n`;
  });
  return program.replace(/^(#.*\n)*/, (comment) => comment + lines.join(''));
};
