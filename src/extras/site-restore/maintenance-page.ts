/** Closes and opens the site by applies of the admin's file, with and without `maintenance:`. They deploy and migrate nothing. */
import { applyPlan } from '../../actions/apply.ts';
import { planChanges } from '../../actions/plan.ts';
import { command, script } from '../../command/command.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import type { SiteConfig } from '../../config/site-config.ts';
import { isFault } from '../../diagnostic/diagnostic.ts';
import type { Difference } from '../../plan/difference.ts';
import { isEmpty } from '../../plan/plan.ts';
import { apartFromRelais } from '../../plan/record/new-in-relais.ts';
import { migrationsOf } from '../../subjects/migrations/migration.ts';
import { sitesOf } from '../../subjects/migrations/site-parts.ts';
import { halfRestored } from '../../subjects/offsite/site-restores.ts';
import { unconfirmed } from '../../work/rollback-timer/timer-commands.ts';
import { refusal, type SiteNodes, Stopped } from './site-nodes.ts';

type Front = 'closed' | 'as in the file';

export const applyFront = async (nodes: SiteNodes, front: Front): Promise<void> => {
  await using planned = await planFront(nodes, front);
  const { plan, snapshot } = planned;
  if (isEmpty(plan) && unconfirmed(snapshot.observed).length === 0) return;
  const applied = await applyPlan({ ...snapshot, plan, doing: 'apply', waitMs: 30_000 }, nodes.context);
  if (applied.kind === 'locked') throw new Stopped(applied.by);
  if (applied.kind === 'outdated')
    throw refusal('site-restore/overtaken', 'Another apply has changed the nodes.', 'See who did that: relais history');
  if (applied.result.outcome !== 'done') throw new Stopped(...applied.result.diagnostics);
};

/** A difference that both plans have is not about the maintenance page. */
export const refuseOtherChanges = async (nodes: SiteNodes): Promise<void> => {
  const differencesOf = async (front: Front): Promise<readonly Difference[]> => {
    await using planned = await planFront(nodes, front);
    return planned.plan.differences.filter(
      ({ title }) => !/^record of the last apply|may not have read its/.test(title),
    );
  };
  const nameOf = ({ node, title }: Difference): string => `${node}: ${title}`;
  const whenOpen = (await differencesOf('as in the file')).map(nameOf);
  if (whenOpen.length === 0) return;
  const inBoth = (await differencesOf('closed')).filter((each) => whenOpen.includes(nameOf(each)));
  const [other] = apartFromRelais(inBoth).others;
  const deploys = 'An apply also deploys your folders, with their migrations.';
  if (other !== undefined)
    throw refusal(
      'site-restore/not-applied',
      `The nodes differ from ${nodes.config.file}, such as in ${nameOf(other)}.`,
      `Apply the file first, or take its changes out. To see them: relais plan\n${deploys}`,
    );
  if (inBoth.length > 0)
    throw refusal(
      'site-restore/not-applied',
      'The last apply was made by another version of relais.',
      `Restore with that version, or run relais apply first.\n${deploys}`,
    );
};

export const isClosed = async ({ hosts, parts }: SiteNodes): Promise<boolean> => {
  const ask = script('grep -qsF "/relais/$1.html" /etc/*/sites-available/"relais-$1.conf"', parts.name);
  return (await Promise.all(hosts.map((host) => host.run(ask)))).every(({ exitCode }) => exitCode === 0);
};

const planFront = async (nodes: SiteNodes, front: Front) => {
  const config = front === 'closed' ? withMaintenance(nodes.config, nodes.site) : nodes.config;
  const planned = await planChanges(config, { versions: await servedVersions(nodes) }, nodes.context);
  const { plan, snapshot } = planned;
  const faults = planned.diagnostics.filter((each) => isFault(each) && each.code !== halfRestored);
  if (plan === undefined || snapshot === undefined || faults.length > 0) {
    await planned[Symbol.asyncDispose]();
    throw new Stopped(...faults);
  }
  const migrations = migrationsOf(config);
  const differences = plan.differences.filter(({ origin }) => migrations.every(({ place }) => place !== origin));
  const steps = plan.steps.filter(({ action }) => action.kind !== 'migrate');
  return { ...planned, snapshot, plan: { ...plan, differences, steps } };
};

/** As src/config/make-site.ts makes it. */
export const withMaintenance = (config: ClusterConfig, site: SiteConfig): ClusterConfig => {
  const closed = { maintenance: {}, ...site, expect: { path: site.expect?.path ?? '/' }, drill: undefined };
  const services = config.services.map(({ server, ...service }) => ({
    ...service,
    server: server && { ...server, sites: server.sites.map((each) => (each === site ? closed : each)) },
  }));
  return { ...config, services };
};

const servedVersions = async ({ config, active }: SiteNodes): Promise<ReadonlyMap<string, string>> => {
  const sites = sitesOf(config).filter(({ roots }) => roots.length === 1);
  const links = await active.ask(sites.map(({ parts }) => command('readlink', `${parts.code}/current`)));
  return new Map(
    sites.flatMap(({ roots: [root = ''] }, at) => {
      const digest = /^versions\/(\w+)/.exec(links[at]?.stdout ?? '')?.[1];
      return digest === undefined ? [] : [[root, digest] as const];
    }),
  );
};
