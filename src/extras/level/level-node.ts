/** Gives a node what another one has beyond relais.yaml. Nothing is deleted, and no package is removed. */

import { script, withTimeout } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import type { ClusterConfig, NodeConfig } from '../../config/cluster-config.ts';
import { exemptOf } from '../../config/exempt.ts';
import type { Diagnostic } from '../../diagnostic/diagnostic.ts';
import { isForEachMachine, isNamedIn, readSetup, type SetupDetails, setupDetails } from '../../facts/setup/setup.ts';
import type { Host } from '../../hosts/host.ts';
import type { Report } from '../../progress/progress.ts';
import { StepFailed } from '../../progress/run-step.ts';
import {
  findPackages,
  installPackages,
  makeAccounts,
  rememberSecond,
  settleSecond,
} from '../twin/copy/copy-commands.ts';
import { accountLines, timedServices, withoutNetwork } from '../twin/copy/copy-plan.ts';
import { guardFile } from '../twin/copy/cron-guard.ts';
import { copyFirewall, exchanged } from '../twin/copy/firewall.ts';
import { keyFolders } from '../twin/copy-server.ts';
import { askServer } from '../twin/look-at-server.ts';
import { guardOf } from '../twin/only-once.ts';
import type { RunningServer } from '../twin/server.ts';
import { type Steps, stepFailed, stepsOn } from '../twin/steps.ts';
import { carry, makeRoom } from './carry.ts';
import { addConditions, isJobFile, type Job, jobsWithoutCondition } from './jobs.ts';
import { emptiedOnSource, jobsLeft, noSuchPackages, otherRelease, tooLarge } from './left-out.ts';
import { type LevelPlan, levelPlan } from './level-plan.ts';

export interface OpenNode extends NodeConfig {
  readonly host: Host;
}

export interface Levelling {
  readonly config: ClusterConfig;
  readonly source: OpenNode;
  readonly target: OpenNode;
  /** Paths, packages and the word `firewall`. Empty: everything. */
  readonly only: readonly string[];
  /** The target is not in the cluster yet. */
  readonly isNew: boolean;
  /** Opens a new connection to the target. @throws HostError */
  readonly logInAgain: () => Promise<Host>;
  readonly report: Report;
  readonly signal: AbortSignal;
}

export interface Compared extends LevelPlan {
  readonly source: SetupDetails;
  readonly target: SetupDetails;
  /** They would run twice if they were copied as they are. */
  readonly jobs: readonly Job[];
}

/** @throws StepFailed */
export const compareSetups = async (work: Levelling, server: RunningServer): Promise<Compared> => {
  const { config, only, report, signal } = work;
  const exempt = exemptOf(config);
  const title = 'read packages, settings and pages';
  const look = ({ host }: OpenNode): Promise<SetupDetails> =>
    stepsOn(host, report, signal).step(title, async () => {
      const { stdout, stderr } = await host.run(setupDetails(exempt), { signal });
      const found = readSetup<SetupDetails>(stdout);
      if (found === undefined) throw new StepFailed(stepFailed(host.name, title, stderr));
      return found;
    });
  const [source, target] = await Promise.all([look(work.source), look(work.target)]);
  const plan = levelPlan(source, target, { mayDiffer: exempt.mayDiffer, only });
  const address = config.services[0]?.address.ip;
  const timed = {
    files: plan.copied.filter(isJobFile),
    services: timedServices(withNewUnits(server, work, { ...plan, source, target })),
  };
  const hosts = [work.source.host, work.target.host] as const;
  return {
    ...plan,
    source,
    target,
    jobs: address === undefined ? [] : await jobsWithoutCondition(hosts, timed, address),
  };
};

/** The server with only those of its units that the target has to start. A run that was cut off may have copied them to a new one. */
const withNewUnits = (
  server: RunningServer,
  { isNew }: Levelling,
  { copied, source, target }: Omit<Compared, 'jobs'>,
): RunningServer => {
  const { units } = withoutNetwork(server);
  const added = units.added.filter(({ file }) =>
    isNew ? file in source.own : copied.includes(file) && !(file in target.own),
  );
  return { ...server, units: { ...units, added } };
};

/** For `relais level`, after the admin has seen what `compareSetups` has found. @returns what was not copied. @throws StepFailed */
export const levelMember = async (
  work: Levelling,
  server: RunningServer,
  shown: Compared,
): Promise<readonly Diagnostic[]> => {
  const steps = stepsOn(work.target.host, work.report, work.signal);
  const packages = shown.lacks.flatMap(({ kind, name }) => (kind === 'package' ? [name] : []));
  const notes = await bringPackages(work, server, packages, steps);
  const jobs = shown.jobs.filter(({ text }) => text !== undefined);
  if (jobs.length > 0) {
    const onSource = stepsOn(work.source.host, work.report, work.signal);
    await onSource.step('run cron jobs and timers only next to the address', () =>
      addConditions(work.source.host, jobs),
    );
  }
  // Packages bring files, and the admin may have taken long to answer.
  const now = await compareSetups(work, server);
  const left = await bringFiles(
    work,
    server,
    now,
    { whole: jobs.length > 0 ? [guardFile] : [], isKept: () => true },
    steps,
  );
  const changed = new Set(
    [...now.copied, ...now.removed].flatMap((path) => /^\/etc\/([\w-]+)\//.exec(path)?.[1] ?? []),
  );
  await steps.run('reload PHP and the web server', reload([...changed]));
  await work.source.host.run(reload([]), { signal: work.signal });
  return [...notes, ...left, ...(await bringFirewall(work, now, steps))];
};

/** They are not compared, because each node changes them for itself. */
const forNewNodes = ['/etc/letsencrypt', '/etc/timezone', '/etc/postfix/main.cf', '/etc/exim4/update-exim4.conf.conf'];

/** For a machine that is not in the cluster yet. The source is only read. @returns what was not copied. @throws StepFailed */
export const levelNewNode = async (work: Levelling): Promise<readonly Diagnostic[]> => {
  const { config, source, target, signal } = work;
  const steps = stepsOn(target.host, work.report, signal);
  const [server, bare] = await steps.step(`compare it with ${source.name}`, () =>
    Promise.all([askServer(source.host, signal), askServer(target.host, signal)]),
  );
  if (server.machine.versionId !== bare.machine.versionId) return [otherRelease(work, server)];
  // The condition of cron jobs knows by its folder that they must not run here yet.
  await target.host.run(rememberSecond, { signal });
  const there = new Set(bare.packages.installed);
  const packages = server.packages.installed.filter(
    (name) =>
      !there.has(name) && !isForEachMachine(name) && !isNamedIn(config.mayDiffer ?? [], { kind: 'package', name }),
  );
  const notes = await bringPackages(work, server, packages, steps);
  const now = await compareSetups(work, server);
  const hasCertificates = bare.certificates.some(({ file }) => file.startsWith('/etc/letsencrypt/'));
  const whole = forNewNodes
    .filter((name) => !isNamedIn(config.mayDiffer ?? [], { kind: 'setting', name }))
    .filter((name) => !(hasCertificates && name === '/etc/letsencrypt'));
  // The other files in /etc have just come with the packages.
  const before = new Set([...bare.configuration.changed, ...bare.configuration.added.map(({ file }) => file)]);
  const isKept = (path: string): boolean => !path.startsWith('/etc/') || before.has(path);
  const left = await bringFiles(work, server, now, { whole, isKept }, steps);
  await steps.run('reload PHP and the web server', reload(['php']));
  return [...notes, ...left, ...(await bringFirewall(work, now, steps))];
};

const reloadText = programText(import.meta.url, './reload.sh');

const reload = (folders: readonly string[]) => withTimeout(script(reloadText, ...folders), 3_600_000);

/** Prints nothing. Without it, `apt autoremove` would remove other packages on each node. */
const markAutomatic = (names: readonly string[]) => script('[ $# = 0 ] || apt-mark auto "$@" >/dev/null', ...names);

const bringPackages = async (
  { config, source, target, signal }: Levelling,
  server: RunningServer,
  names: readonly string[],
  { step, run }: Steps,
): Promise<readonly Diagnostic[]> => {
  const accounts = makeAccounts(accountLines(server).filter((line) => !/:(compose-|relais)/.test(line)));
  await run('create users and groups', accounts);
  if (names.length === 0) return [];
  const sources = server.packages.foreignSources.map(({ file }) => file);
  if (sources.length > 0)
    await step('copy the sources of packages', () =>
      carry(source, target.host, { paths: sources, whole: keyFolders, existing: 'stay' }, signal),
    );
  const found = new Set((await run('read the lists of packages', findPackages(names))).split('\n'));
  const known = names.filter((name) => found.has(name));
  for (const install of known.length === 0 ? [] : installPackages(target.name, known, config.place))
    await run(known.length > 3 ? `install ${known.length} packages` : `install ${known.join(', ')}`, install);
  const automatic = new Set((await source.host.run(script('apt-mark showauto'), { signal })).stdout.split('\n'));
  await target.host.run(markAutomatic(known.filter((name) => automatic.has(name))), { signal });
  // Some groups came with the packages.
  await run('complete users and groups', accounts);
  const missing = server.packages.chosen.filter((name) => names.includes(name) && !found.has(name));
  return missing.length === 0 ? [] : [noSuchPackages({ config, source, target }, missing)];
};

const bringFiles = async (
  work: Levelling,
  server: RunningServer,
  compared: Compared,
  { whole, isKept }: { readonly whole: readonly string[]; readonly isKept: (path: string) => boolean },
  { step, run }: Steps,
): Promise<readonly Diagnostic[]> => {
  const { source, target, signal } = work;
  const held = new Set(compared.jobs.map(({ path }) => path));
  const added = withNewUnits(server, work, compared);
  const conditions = timedServices(added).map(guardOf);
  const paths = [...compared.copied, ...conditions].filter((path) => !held.has(path));
  const removed = compared.removed.filter((path) => !isKept(path));
  const room = { replaced: [...paths, ...whole].filter(isKept), removed: compared.removed.filter(isKept) };
  if (removed.length > 0) await run('disable sites and modules', script('rm -f -- "$@"', ...removed));
  await run('keep what will be replaced', makeRoom(room));
  await step(`copy settings, programs and pages from ${source.name}`, () =>
    carry(source, target.host, { paths, whole, existing: 'are replaced' }, signal),
  );
  const units = added.units.added.flatMap(({ name, isEnabled, starts }) =>
    isEnabled && !(starts !== undefined && held.has(guardOf(starts))) ? [name] : [],
  );
  await run('prepare the start of programs', settleSecond(work.isNew ? target.name : '', units));
  return [
    ...(held.size === 0 ? [] : [jobsLeft(work, compared.jobs)]),
    ...emptiedOnSource(work, compared),
    ...tooLarge(work, compared.source),
  ];
};

const bringFirewall = async (work: Levelling, { lacks }: Compared, steps: Steps): Promise<readonly Diagnostic[]> => {
  const { source, target, logInAgain } = work;
  const kind = lacks.find((lack) => lack.kind === 'firewall')?.name;
  if (kind === undefined) return [];
  const addresses = exchanged([source.address, ...source.links], [target.address, ...target.links]);
  return await copyFirewall(
    { kind, from: { host: source.host, root: '' }, to: target.host, addresses, logInAgain },
    steps,
  );
};
