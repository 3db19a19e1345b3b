/**
 * The scripts of packages change the real data once, on the node that serves, while its visitors get a maintenance page.
 * A node in standby has shown on copies that they would: apart.sh.
 */
import { setTimeout as pause } from 'node:timers/promises';
import * as z from 'zod';
import { command, script, withStdin } from '../../command/command.ts';
import { sentProgram } from '../../command/node-package.ts';
import { pagesOf } from '../../config/pages.ts';
import { fault } from '../../diagnostic/diagnostic.ts';
import { firstOf } from '../../facts/setup/setup.ts';
import type { Host } from '../../hosts/host.ts';
import { startDeadline } from '../../hosts/slowness.ts';
import { runStep, StepFailed } from '../../progress/run-step.ts';
import { askAsHealthCheck } from '../../work/status/observe-status.ts';
import type { ActionContext } from '../action-context.ts';
import { hostOf, lookAgain, mustRun, type WorkContext } from '../planned-work/work-step.ts';
import { close, mustHavePage, mustShowPage, open } from './maintenance-page.ts';
import { download, runApt, upgradeInPlace } from './packages.ts';
import {
  backUpDatabases,
  changesFile,
  mustKeep,
  type RestorePoint,
  sqliteFolder,
  writePoint,
} from './restore-point.ts';
import { countOf, type DataChange, type Upgradable } from './upgrade-node.ts';

export const forgetChanges = command('rm', '-f', changesFile);

const changeText = ({ kind, name }: DataChange): string =>
  ({ file: name, accounts: `the accounts of ${name}`, unknown: 'perhaps some data' })[kind as string] ??
  `the database ${name}`;

export const changesText = (changes: readonly DataChange[]): string => {
  const sorted = changes.toSorted((a, b) => Number(a.kind === 'file') - Number(b.kind === 'file'));
  return firstOf([...new Set(sorted.map(changeText))], 4);
};

/** Their restart would refuse the visitors, who should get the page. They are upgraded in standby. */
const isWebServer = (name: string): boolean => /^(apache2|nginx|libnginx-mod|haproxy)\b/.test(name);

export const hasWorkInPlace = ({ applications, isClosed }: Upgradable): boolean =>
  isClosed || !applications.every(isWebServer);

/** All other nodes are in standby. Its restore point has the backups from behind the page. @throws StepFailed */
export const changeData = async (
  { node, applications }: Upgradable,
  changes: readonly DataChange[],
  before: RestorePoint,
  on: WorkContext,
  context: ActionContext,
): Promise<{ readonly point: RestorePoint; readonly closedMs: number }> => {
  const [host, names] = [hostOf(on, node), applications.filter((name) => !isWebServer(name))];
  await mustServeAlone(node, on);
  // Data that may be half changed stay behind the page, and only the rest of the upgrade repairs them.
  const isFirstTry = before.migrated === undefined;
  if (isFirstTry) await mustHavePage(host, on, context);
  await runApt(host, `download the packages on ${node}`, download(names), failedOn(node), on);
  context.leaves?.(`Visitors get a maintenance page. To continue: relais upgrade`);
  const beganMs = performance.now();
  await runStep(
    on.report,
    { id: 'close', title: `show a maintenance page, to change ${changesText(changes)}` },
    async () => {
      await mustRun(host, close);
      if (isFirstTry) await mustShowPage(host, on);
    },
  );
  const point = isFirstTry ? await keepData(host, changes, before, on, context) : before;
  const what = names.length === 0 ? 'finish the upgrade' : `upgrade ${countOf(names)}`;
  await runApt(host, `${what} on ${node}, with the data`, upgradeInPlace(names), failedOn(node), on);
  await startApplications([host], on, context);
  await runStep(on.report, { id: 'open', title: 'remove the maintenance page' }, () => mustRun(host, open));
  return { point, closedMs: Math.round(performance.now() - beganMs) };
};

const mustServeAlone = async (node: string, on: WorkContext): Promise<void> => {
  const other = (await lookAgain(on)).services.flatMap(({ carriers }) => carriers).find((each) => each !== node);
  if (other === undefined) return;
  throw new StepFailed(
    fault('upgrade/serves-elsewhere', {
      host: other,
      message: `${other} serves, and the upgrade has to change the data from ${node}.`,
      remedy: `Type: relais standby ${other}. After the upgrade: relais resume ${other}`,
    }),
  );
};

const keepData = (
  host: Host,
  changes: readonly DataChange[],
  point: RestorePoint,
  on: WorkContext,
  context: ActionContext,
): Promise<RestorePoint> =>
  runStep(on.report, { id: 'restore point', title: `add the last entries to the restore point` }, async () => {
    const files = changes.flatMap(({ kind, name }) => (kind === 'file' ? `${name}\n` : []));
    const keep = withStdin(command(...sentProgram('upgrade.sqlite_copies'), 'keep', sqliteFolder), files.join(''));
    const sqlite = z.array(z.string()).parse(JSON.parse(await mustKeep(host, keep)));
    const databases = changes.flatMap(({ kind: engine, name }) =>
      engine === 'mariadb' || engine === 'postgresql' ? [{ engine, name }] : [],
    );
    const backups = await backUpDatabases(on, context);
    return await writePoint(on, { ...point, backups, migrated: { node: host.name, databases, sqlite } });
  });

const failedOn = (host: string) =>
  fault('upgrade/packages-failed', {
    host,
    message: `apt could not upgrade the packages on ${host}, which serves.`,
    remedy: 'Fix the error below on that node. To continue: relais upgrade',
  });

/** Passenger and opcache keep the former code until a reload. Other programs are restarted by their packages. */
const reload = script(
  `systemctl list-units --state=active --plain --no-legend apache2.service nginx.service 'php*-fpm.service' 'site-php-*.service' |
  cut -d ' ' -f 1 | xargs -r systemctl try-reload-or-restart`,
);

const longestStartMs = 3 * 60_000;

/** A program that still starts gives 502 to 504, or no answer. One that answers with 500 has started, however slow its machine is. */
const mostErrors = 20;

/** Waits until each site answers without a server error, behind the maintenance page. @throws StepFailed */
export const startApplications = (hosts: readonly Host[], on: WorkContext, { signal }: ActionContext): Promise<void> =>
  runStep(on.report, { id: 'applications', title: 'wait until the applications answer' }, async (onLine) => {
    await Promise.all(hosts.map((host) => mustRun(host, reload)));
    const isOver = startDeadline(longestStartMs, hosts);
    // On PostgreSQL's standby, a page that writes has errors.
    const { services } = await lookAgain(on);
    const isCarried = (service: string, { name }: Host) =>
      services.some((each) => each.name === service && each.carriers.includes(name));
    for (const host of hosts)
      for (const page of on.config.services.filter(({ name }) => isCarried(name, host)).flatMap(pagesOf))
        for (let [printed, errors] = ['', 0]; ; await pause(1000)) {
          const answer = await askApplication(host, { ...page, ip: '127.0.0.1', answerMs: 60_000 });
          if (answer?.kind === 'answered' && answer.status < 500) break;
          const why = `${page.site} gives ${answer?.kind === 'answered' ? `HTTP ${answer.status}` : 'no answer'} on ${host.name}`;
          signal.throwIfAborted();
          errors = answer?.kind === 'answered' && answer.status === 500 ? errors + 1 : 0;
          if (errors >= mostErrors || isOver()) throw new StepFailed(notAnswering(host.name, why, page.site));
          if (why !== printed) onLine(why);
          printed = why;
        }
  });

/** A site with its own configuration may lead all visitors to https, whatever is wrong with its application. */
export const askApplication: typeof askAsHealthCheck = async (host, page) => {
  const plain = await askAsHealthCheck(host, page);
  if (page.port !== 80 || plain?.kind !== 'answered' || Math.floor(plain.status / 100) !== 3) return plain;
  const secured = await askAsHealthCheck(host, { ...page, port: 443, scheme: 'https' });
  return secured?.kind === 'answered' ? secured : plain;
};

const notAnswering = (host: string, why: string, site: string) =>
  fault('upgrade/application-fails', {
    host,
    message: `${why}, so visitors keep getting the maintenance page.`,
    remedy: `To see why: relais logs ${site}. Then type the same command again.`,
  });
