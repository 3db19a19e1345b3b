/** Describes the end of a cluster: what stays, what ends, and what visitors notice. */
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { joinNames } from '../../plan/impact/impact.ts';
import { arbiterHost } from '../../subjects/arbiter/arbiter-names.ts';
import { backupsOf } from '../../subjects/database/backups/backups.ts';
import { engineOf } from '../../subjects/database/engines.ts';
import { kindNamed, serversOf } from '../../subjects/websites/servers.ts';
import { databaseStep } from './leave-steps.ts';
import type { LeavePlan } from './plan-leave.ts';

interface LeaveText {
  /** On the kept node. */
  readonly stays: readonly string[];
  readonly ends: readonly string[];
  readonly visitors: readonly string[];
}

export const describeLeave = (plan: LeavePlan, config: ClusterConfig): LeaveText => ({
  stays: [...addressLines(plan), ...serviceLines(config), ...dataLines(config)],
  ends: endLines(plan, config),
  visitors: visitorLines(plan, config),
});

export const leaveLines = (plan: LeavePlan, config: ClusterConfig): readonly string[] => {
  if (plan.hasLeft) return ['relais has left these machines. The packages that only a cluster needs are removed.'];
  const { stays, ends, visitors } = describeLeave(plan, config);
  const indented = (lines: readonly string[]): readonly string[] => lines.map((line) => `  ${line}`);
  return [
    `The cluster ${config.cluster} ends. ${plan.keep} continues as a plain server, without relais.`,
    ...['', `Stays on ${plan.keep}:`, ...indented(stays)],
    ...['', 'Ends:', ...indented(ends)],
    ...['', 'Visitors notice:', ...indented(visitors)],
    ...(plan.packages === 'keep'
      ? ['', 'Packages stay. To remove those that only a cluster needs, add --packages.']
      : []),
    ...(plan.missing.length === 0
      ? []
      : ['', `Nothing changes yet on ${joinNames(plan.missing)}. Run relais leave again when it can be reached.`]),
  ];
};

const addressLines = ({ addresses }: LeavePlan): readonly string[] =>
  addresses.map(({ address, nic, program, file }) => `${address} on ${nic}, set at boot by ${program} (${file})`);

const serviceLines = (config: ClusterConfig): readonly string[] => [
  ...serversOf(config).map(({ kind, unit, services }) => {
    const sites = services.flatMap(({ server }) => (server?.sites ?? []).map(({ serverName }) => serverName));
    const title = kindNamed(kind.name)?.unit === '' ? unit : kind.title;
    return `${title}, started by systemd at boot${sites.length === 0 ? '' : `, with ${joinNames(sites)}`}`;
  }),
  ...config.services.flatMap(({ name, jobs = [] }) =>
    jobs.map((job) => `the job ${job.name}, started by site-job-${name}:${job.name}.timer`),
  ),
  ...config.services.flatMap(({ workers = [] }) =>
    workers.map(({ name, unit }) => `the worker ${name}, started by systemd at boot as ${unit}`),
  ),
  ...config.services.flatMap(({ name, tls }) => {
    if (tls === undefined) return [];
    const renewal = tls.issuer === 'files' ? 'renew it yourself' : 'renewed by site-certificates.timer';
    return [`the certificate of ${name}, ${renewal}`];
  }),
];

const dataLines = (config: ClusterConfig): readonly string[] => {
  const engine = engineOf(config);
  const backups = backupsOf(config);
  const folders = config.services.flatMap(({ sync = [] }) => sync);
  return [
    ...(engine === undefined ? [] : [`${engine.title} with all its data, as a single server`]),
    ...(backups === undefined ? [] : [`nightly backups in ${backups.settings.folder}, as plain SQL`]),
    ...(folders.length === 0 ? [] : [`${joinNames(folders)}, as plain folders`]),
  ];
};

const endLines = ({ others, unmanaged, packages }: LeavePlan, config: ClusterConfig): readonly string[] => {
  const nodes = others.filter((name) => name !== arbiterHost);
  return [
    ...(nodes.length === 0 ? [] : [`the services on ${joinNames(nodes)}. Copies of the data stay there`]),
    ...(others.includes(arbiterHost) ? ['the vote of the arbiter'] : []),
    ...(config.arbiter !== undefined && config.arbiter.ssh === undefined
      ? ['nothing on the arbiter: somebody else manages it']
      : []),
    ...(config.notify.length === 0 ? [] : ['notices (notify:)']),
    ...(config.backups === undefined ? [] : ['backups off the site (backups:). For new ones: relais backup start']),
    ...(config.metrics === undefined ? [] : ['metrics (metrics:)']),
    ...unmanaged.map((id) => `the start of ${id} at boot: Pacemaker runs it, and relais did not make it`),
    ...(packages === 'remove' ? ['packages that only a cluster needs'] : []),
  ];
};

const moveText = (config: ClusterConfig): string => {
  const engine = engineOf(config);
  return engine?.handOverMs === undefined
    ? 'some hundredths of a second if the address has to move'
    : `a wait of some seconds if ${engine.title} has to move`;
};

const visitorLines = ({ standby, phases, keep }: LeavePlan, config: ClusterConfig): readonly string[] => {
  const restarts = phases.some((steps) => steps.some(({ id }) => id === databaseStep(keep)));
  const engine = restarts ? engineOf(config) : undefined;
  return [
    ...(standby.length === 0 ? [] : [`nothing, or ${moveText(config)} first`]),
    ...(engine === undefined
      ? standby.length === 0
        ? ['nothing']
        : []
      : [`${engine.title} restarts once: new visitors wait for some seconds, and get no error`]),
  ];
};
