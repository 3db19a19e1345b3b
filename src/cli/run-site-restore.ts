/** Runs `relais backup restore-site`: shows what it replaces, asks, and prints the way back. */
import { describeNumbers } from '../actions/backup-gaps.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { visible } from '../diagnostic/text-width.ts';
import type { Wish } from '../extras/site-restore/choose-work.ts';
import { type Outcome, type Proposal, restoreSite } from '../extras/site-restore/restore-site.ts';
import { keptFolder } from '../extras/site-restore/site-nodes.ts';
import type { OneSite } from '../subjects/migrations/site-parts.ts';
import { restoreCommand, waysOut } from '../subjects/offsite/site-restores.ts';
import type { CliContext } from './cli-context.ts';
import { type ConfirmFlags, isConfirmed } from './confirm.ts';
import { loadConfig } from './load-config.ts';
import { actionContext } from './prepare-plan.ts';
import { printDiagnostics } from './print-diagnostics.ts';

export const runSiteRestore = async (
  named: string,
  file: string,
  wish: Wish,
  flags: ConfirmFlags,
  cliContext: CliContext,
): Promise<void> => {
  const config = await loadConfig(file, cliContext);
  if (config === undefined) return;
  const print = (lines: readonly string[]): void => cliContext.err(lines.map((line) => `${visible(line)}\n`).join(''));
  const outcome = await restoreSite(named, wish, config, actionContext(cliContext, 'auto'), {
    onStep: (title) => print([`${title} …`]),
    decide: (site, proposal) => {
      print(proposalLines(site, proposal));
      return isConfirmed('Continue?', 'backup/not-confirmed', flags, cliContext);
    },
  });
  const { site, record, diagnostics, isFinished } = outcome;
  printDiagnostics(diagnostics, cliContext);
  if (isFinished === false) return;
  if (isFinished && site !== undefined)
    return print(wish === 'abandon' ? ['The next apply opens the site.'] : endLines(site, outcome, config));
  if (record !== undefined && record.stage !== 'done')
    print([`The restore of ${record.site} is not finished.`, ...waysOut(record.site, config).split('\n')]);
  cliContext.exit(cliContext.signal.aborted ? 130 : diagnostics[0]?.code === 'site-restore/unknown' ? 2 : 1);
};

const proposalLines = ({ parts, database }: OneSite, proposal: Proposal): readonly string[] => {
  if (proposal.kind !== 'replace')
    return proposal.kind === 'open'
      ? [`${parts.name} opens with the data that it has. Nothing is replaced.`]
      : [`${parts.name} and its jobs start as they are. Its database, files and version may not fit together.`];
  const { time, past, present, files } = proposal.state;
  const [then, now] = [past, present].map(({ version }) => version.slice(0, 12));
  const stopped = [parts.stack ?? parts.unit ?? [], parts.jobs, parts.workers].flat();
  return [
    `${parts.name} goes back to ${time}:`,
    `  version   ${then === now ? 'stays' : `${then} replaces ${now || 'an incomplete one'}`}`,
    `  database  ${database === undefined ? 'the site names none' : `${database.name}, with only these tables`}`,
    ...(proposal.trial?.tables ?? []).map(
      ({ table, rows, rowsNow }) => `            ${table}: ${rows} rows, ${rowsNow ?? 'not there'} now`,
    ),
    `  files     ${parts.folders.join(', ') || 'no replicated folder'}`,
    ...files.map(
      ({ change, count, first }) => `            ${count} ${change}: ${first.join(', ')}${count > 3 ? ', …' : ''}`,
    ),
    ...(stopped.length === 0 ? [] : [`  pauses    ${stopped.join(', ')}`]),
    'The site loses what was written since then, such as orders. All that is replaced is kept.',
    'Its visitors get the maintenance page meanwhile.',
    'Sessions, Valkey and settings stay as they are.',
  ];
};

const endLines = (site: OneSite, { record, state, tables }: Outcome, config: ClusterConfig): readonly string[] => {
  const { name } = site.parts;
  const { kept } = record ?? {};
  return [
    state === undefined ? `${name} runs again.` : `${name} is back at ${state.time}.`,
    ...(site.site.maintenance === undefined ? [] : ['To open it, remove its maintenance:, and run relais apply.']),
    ...(tables?.numbers ?? []).map(describeNumbers),
    ...(tables?.databases ?? []).map(
      (each) =>
        `The replaced tables, with the newer rows, stay in the database ${each} until you drop it. Read them as root.`,
    ),
    ...site.roots.map((root) => `${root} is unchanged. The next apply deploys the version that is there.`),
    ...(kept === undefined
      ? []
      : [
          `The replaced files stay in ${keptFolder(site, kept.at)} on ${kept.node}, until you delete them.`,
          `To return to that state: ${restoreCommand(name, config)} --undo`,
        ]),
  ];
};
