/** The page that keeps visitors from the data while they are changed. A mark switches it on: src/subjects/current/marks.ts */
import { script } from '../../command/command.ts';
import { runPaths } from '../../command/run-paths.ts';
import { pagesOf } from '../../config/pages.ts';
import { runsProgram } from '../../config/site-config.ts';
import { fault } from '../../diagnostic/diagnostic.ts';
import { upgradeMark } from '../../facts/packages.ts';
import type { Host } from '../../hosts/host.ts';
import { desiredState } from '../../plan/desired.ts';
import { textOf } from '../../plan/element.ts';
import { StepFailed } from '../../progress/run-step.ts';
import type { ActionContext } from '../action-context.ts';
import { checkControllerContent } from '../controller-content.ts';
import { mustRun, type WorkContext } from '../planned-work/work-step.ts';

/** tmpfiles.d(5) sets the mark again after a power cut, which may leave the data half changed. */
const atBoot = '/etc/tmpfiles.d/zz-relais-upgrade.conf';

/** Requests that are under way get some seconds. */
export const close = script(
  `printf 'd %s 0755\\nf %s 0644\\n' "$2" "$3" >"$1" && sync "$1" /etc/tmpfiles.d && systemd-tmpfiles --create "$1" && sleep 3`,
  ...[atBoot, runPaths.behind, upgradeMark],
);

export const open = script('rm -f "$1" && sync /etc/tmpfiles.d && rm -f "$2"', atBoot, upgradeMark);

/** nginx has the first part of the mark's path in a variable. */
const namesMark = (text: string): boolean => text.includes('behind/upgrade');

/** The mark does nothing for a site that an earlier version of relais has applied. @throws StepFailed */
export const mustHavePage = async (host: Host, { config }: WorkContext, context: ActionContext): Promise<void> => {
  const { content } = await checkControllerContent(config, context);
  for (const element of desiredState(config, content).nodes.get(host.name)?.values() ?? []) {
    if (element.kind !== 'file' || !namesMark(textOf(element))) continue;
    if (namesMark(Buffer.from((await host.read(element.path)) ?? []).toString())) continue;
    throw new StepFailed(
      fault('upgrade/no-maintenance-page', {
        host: host.name,
        message: `${element.path} on ${host.name} lacks the maintenance page, so visitors could write during the migration. The data were not changed.`,
        remedy: 'Type: relais apply. To continue: relais upgrade',
      }),
    );
  }
};

/**
 * Removes the mark again if a program still serves visitors. Other answers prove nothing: a web server may redirect or ask
 * for a password first, and this machine may not reach the address. @throws StepFailed
 */
export const mustShowPage = async (host: Host, { config, askPage }: WorkContext): Promise<void> => {
  const pages = config.services.flatMap((service) => {
    const sites = service.server?.sites.filter((site) => runsProgram(site) && site.maintenance === undefined) ?? [];
    return pagesOf(service).filter((page) => sites.some(({ serverName }) => serverName === page.site));
  });
  const answers = await Promise.all(pages.map((page) => askPage(page)));
  const served = pages[answers.findIndex((answer) => answer.kind === 'answered' && answer.status < 300)];
  if (served === undefined) return;
  await mustRun(host, open);
  throw new StepFailed(
    fault('upgrade/no-maintenance-page', {
      host: host.name,
      message: `${served.site} serves visitors instead of the maintenance page, so they could write during the migration. The data were not changed.`,
      remedy: `Type: relais apply. If that changes nothing, reload the web server on ${host.name}. To continue: relais upgrade`,
    }),
  );
};
