/** Gives a node what another one has beyond relais.yaml. Nothing is deleted, and no package is removed. */

import { command, script, withTimeout } from '../../command/command.ts';
import { exemptOf } from '../../config/exempt.ts';
import type { Diagnostic } from '../../diagnostic/diagnostic.ts';
import { guardFile, isJobFile } from '../../facts/setup/job-conditions.ts';
import { readOrigin } from '../../facts/setup/origin.ts';
import {
  isForEachMachine,
  isNamedIn,
  mainCf,
  readSetupDetails,
  reloadText,
  type SetupDetails,
  setupDetails,
} from '../../facts/setup/setup.ts';
import { StepFailed } from '../../progress/run-step.ts';
import { emptyNewFolders, rememberSecond, settleSecond } from '../twin/copy/copy-commands.ts';
import { timedServices, withoutNetwork } from '../twin/copy/copy-plan.ts';
import { makePoolFolders } from '../twin/copy/empty-folders.ts';
import { copyFirewall, exchanged } from '../twin/copy/firewall.ts';
import { whyNoRoom } from '../twin/copy/room.ts';
import { askServer } from '../twin/look-at-server.ts';
import { foldersOfSites } from '../twin/moved-folders.ts';
import { guardOf } from '../twin/only-once.ts';
import { findOrigin, lackedOf, leftWithMachine, withoutOwn } from '../twin/own-files.ts';
import type { RunningServer } from '../twin/server.ts';
import { type Steps, stepFailed, stepsOn } from '../twin/steps.ts';
import { carry, lookAtFiles, makeRoom } from './carry.ts';
import { type CheckedPlan, checkFiles } from './data-files.ts';
import { addConditions, type Job, jobsWithoutCondition } from './jobs.ts';
import { filesLeft, jobsLeft, otherRelease, tooLarge } from './left-out.ts';
import { bringPackages } from './level-packages.ts';
import { levelPlan } from './level-plan.ts';
import type { Levelling, OpenNode } from './levelling.ts';
import { bringRelay } from './mail-relay.ts';

export interface Compared extends CheckedPlan {
  readonly source: SetupDetails;
  readonly target: SetupDetails;
  /** They would run twice if they were copied as they are. */
  readonly jobs: readonly Job[];
}

/** @throws StepFailed */
export const compareSetups = async (work: Levelling, server: RunningServer, before?: Compared): Promise<Compared> => {
  const { config, only, isNew, report, signal } = work;
  const exempt = { ...exemptOf(config), wanted: only };
  const title = 'read packages, settings and pages';
  const look = ({ host }: OpenNode): Promise<SetupDetails> =>
    stepsOn(host, report, signal).step(title, async () => {
      const { stdout, stderr } = await host.run(setupDetails(exempt), { signal });
      const found = readSetupDetails(stdout);
      if (found === undefined) throw new StepFailed(stepFailed(host.name, title, stderr));
      return found;
    });
  const [source, target] = await Promise.all([look(work.source), look(work.target)]);
  const whole = levelPlan(source, target, { mayDiffer: exempt.mayDiffer, only, isNew, edited: before?.newer });
  const filesOn = ({ host }: OpenNode) => lookAtFiles(host, [...whole.copied, ...whole.removed], signal);
  // A new machine has written no data.
  const wish = { also: isNew ? [] : (config.backups?.also ?? []), served: foldersOfSites(server), only };
  const plan = checkFiles(whole, ...(await Promise.all([filesOn(work.source), filesOn(work.target)])), wish);
  const full = whyNoRoom(work.target.name, plan.needs, `list what it does not need under mayDiffer: in ${config.file}`);
  if (full !== undefined) throw new StepFailed(full);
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
  { copied, bound, source, target }: Omit<Compared, 'jobs'>,
): RunningServer => {
  const { units } = withoutNetwork(server);
  const added = units.added.filter(({ file }) =>
    isNew ? file in source.own && !bound.includes(file) : copied.includes(file) && !(file in target.own),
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
  const now = await compareSetups(work, server, packages.length > 0 ? shown : undefined);
  const left = await bringFiles(
    work,
    server,
    now,
    { whole: jobs.length > 0 ? [guardFile] : [], isKept: () => true },
    steps,
  );
  const changed = [...now.copied, ...now.removed].flatMap((path) => /^\/etc\/([\w-]+)\//.exec(path)?.[1] ?? []);
  await steps.run('reload PHP and the web server', reload([...new Set(changed)]));
  // A program of the source's image counts as the admin's from now on: origin.pl.
  const programs = work.only.filter((name) => /^\/(opt|usr\/local\/[^/]+)\/[^/]+$/.test(name));
  if (programs.length > 0)
    await work.source.host.run(command('find', ...programs, '-exec', 'touch', '-ch', '{}', '+'), {
      signal: work.signal,
    });
  await work.source.host.run(reload([]), { signal: work.signal });
  return [...notes, ...left, ...(await bringFirewall(work, now, steps))];
};

/** They are not compared, because each node changes them for itself. */
const forNewNodes = [
  '/etc/letsencrypt',
  '/etc/timezone',
  mainCf,
  '/etc/exim4/update-exim4.conf.conf',
  '/etc/systemd/system/certbot.service.d/relais.conf',
];

/** For a machine that is not in the cluster yet. The source is only read. @returns what was not copied. @throws StepFailed */
export const levelNewNode = async (work: Levelling): Promise<readonly Diagnostic[]> => {
  const { config, source, target, signal } = work;
  const steps = stepsOn(target.host, work.report, signal);
  const [running, bare] = await steps.step(`compare it with ${source.name}`, () =>
    Promise.all([askServer(source.host, signal), askServer(target.host, signal)]),
  );
  if (running.machine.versionId !== bare.machine.versionId) return [otherRelease(work, running)];
  const own = readOrigin(await findOrigin({ host: source.host, server: running }, exemptOf(config).shared, signal));
  const server = withoutOwn(running, own);
  // The condition of cron jobs knows by its folder that they must not run here yet.
  await target.host.run(rememberSecond, { signal });
  const there = new Set(bare.packages.installed);
  const packages = server.packages.installed.filter(
    (name) =>
      !there.has(name) && !isForEachMachine(name) && !isNamedIn(config.mayDiffer ?? [], { kind: 'package', name }),
  );
  const notes = await bringPackages(work, server, packages, steps);
  const synced = config.services.flatMap(({ sync = [] }) => sync);
  if (synced.length > 0) await steps.run('make room for the replicated folders', emptyNewFolders(synced));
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
  const ofMachine = leftWithMachine(source.name, target.name, { machine: lackedOf(own, bare), bound: [] });
  return [...notes, ...ofMachine, ...left, ...(await bringFirewall(work, now, steps))];
};

const reload = (folders: readonly string[]) => withTimeout(script(reloadText, ...folders), 3_600_000);

const bringFiles = async (
  work: Levelling,
  server: RunningServer,
  compared: Compared,
  { whole, isKept }: { readonly whole: readonly string[]; readonly isKept: (path: string) => boolean },
  steps: Steps,
): Promise<readonly Diagnostic[]> => {
  const [{ source, target, isNew, signal }, { step, run }] = [work, steps];
  const held = new Set(compared.jobs.map(({ path }) => path));
  const added = withNewUnits(server, work, compared);
  const conditions = timedServices(added).map(guardOf);
  const paths = [...compared.copied, ...conditions].filter((path) => !held.has(path));
  const removed = compared.removed.filter((path) => !isKept(path));
  const room = {
    replaced: [...new Set([...paths, ...whole])].filter(isKept),
    removed: compared.removed.filter(isKept),
  };
  if (removed.length > 0) await run('disable sites and modules', script('rm -f -- "$@"', ...removed));
  await run('keep what will be replaced', makeRoom(room));
  await step(`copy settings, programs and pages from ${source.name}`, async () => {
    const files = paths.filter((path) => path !== mainCf);
    await carry(source, target.host, { paths: files, whole, existing: 'are replaced' }, signal);
    if (compared.acls.length > 0)
      await carry(source, target.host, { paths: compared.acls, whole: [], existing: 'get their ACLs' }, signal);
  });
  if (!isNew && paths.includes(mainCf)) await bringRelay(source.host, steps, signal);
  const units = added.units.added.flatMap(({ name, isEnabled, starts }) =>
    isEnabled && !(starts !== undefined && held.has(guardOf(starts))) ? [name] : [],
  );
  // The lost machine may have been the one that renewed.
  const isRenewed =
    isNew && (await source.host.run(command('systemctl', 'is-enabled', 'certbot.timer'), { signal })).exitCode === 0;
  await run('make the folders of PHP’s pools', makePoolFolders());
  await run(
    'prepare the start of programs',
    settleSecond(isNew ? target.name : '', isRenewed ? 'off' : 'stays', units),
  );
  return [
    ...(held.size === 0 ? [] : [jobsLeft(work, compared.jobs)]),
    ...filesLeft(work, compared),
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
