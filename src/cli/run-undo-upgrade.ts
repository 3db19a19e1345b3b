/** Runs `relais upgrade --undo`: shows what goes back, asks, and prints the result. */
import { hostFault } from '../actions/open-hosts.ts';
import { carryOutUndo, predictUndo, type Undo } from '../actions/upgrade/undo-upgrade.ts';
import { nameFile } from '../command/name-file.ts';
import { type Diagnostic, fault } from '../diagnostic/diagnostic.ts';
import { firstOf } from '../facts/setup/setup.ts';
import { HostError } from '../hosts/host.ts';
import { StepFailed } from '../progress/run-step.ts';
import type { CliContext } from './cli-context.ts';
import { isConfirmed } from './confirm.ts';
import { loadConfig } from './load-config.ts';
import { sayInterrupted } from './phrases.ts';
import { actionContext } from './prepare-plan.ts';
import { printDiagnostics } from './print-diagnostics.ts';
import type { UpgradeOptions } from './run-upgrade.ts';
import { sayLocked } from './say-locked.ts';

export const runUndoUpgrade = async (
  file: string,
  { output, plan, wait = 0, yes }: UpgradeOptions,
  cliContext: CliContext,
): Promise<void> => {
  const config = await loadConfig(file, cliContext);
  if (config === undefined) return;
  const context = actionContext(cliContext, 'auto');
  const stop = (diagnostic: Diagnostic): void => {
    printDiagnostics([diagnostic], cliContext);
    cliContext.exit(1);
  };
  try {
    const undo = await predictUndo(config, context);
    if (undo === undefined) return stop(noPoint);
    cliContext.err(undoText(undo));
    const flags = { ...(yes && { yes }), ...(plan && { dryRun: plan }) };
    if (!(await isConfirmed('Go back?', 'upgrade/not-confirmed', flags, cliContext))) return;
    const end = await carryOutUndo(undo, config, wait * 1000, context);
    if (end.kind === 'locked') return sayLocked(end.by, cliContext);
    if (end.kind === 'interrupted') return sayInterrupted(cliContext);
    const { outcome, diagnostics, kept, headline } = end.result;
    printDiagnostics(diagnostics, cliContext);
    const text = [
      outcome === 'done' ? `back at ${undo.point.name}.` : 'not undone. To continue: relais upgrade --undo\n',
      ...(kept.length === 0 ? [] : [`The replaced rows are in ${kept.join(', and in ')}.`]),
      headline,
    ].join(' ');
    if (output === 'json')
      cliContext.out(`${JSON.stringify({ format: 'relais.upgrade/1', ...end.result }, null, 2)}\n`);
    else cliContext.err(`${config.cluster}: ${nameFile(text, file)}\n`);
    cliContext.exit(outcome === 'done' ? 0 : outcome === 'interrupted' ? 130 : 1);
  } catch (error) {
    if (error instanceof StepFailed) return stop(error.diagnostic);
    if (!(error instanceof HostError)) throw error;
    stop(hostFault(error, config.nodes));
  }
};

const noPoint = fault('upgrade/nothing-to-undo', {
  message: 'No upgrade has left a restore point, or it was undone already.',
  remedy: 'To see the backups of the data: relais backup list',
});

const undoText = ({ point: { name, migrated, backups }, nodes }: Undo): string => {
  const data = [...(migrated?.databases.map((each) => `the database ${each.name}`) ?? []), ...(migrated?.sqlite ?? [])];
  const [backup] = Object.values(backups);
  return [
    `back to the restore point ${name}`,
    ...nodes.flatMap(({ node, packages }) => {
      const names = packages.map((each) => each.name);
      return names.length === 0 ? [] : `    ${node}: the former ${firstOf(names, 6)}`;
    }),
    data.length > 0
      ? `    ${data.join(', ')}: as before the upgrade. What visitors have entered there since is set aside`
      : `    The data stay as they are.${backup ? ` If a program has migrated them itself: relais backup restore DATABASE --from ${backup}` : ''}`,
    'While a node that serves is changed, visitors get a maintenance page.',
    '',
  ].join('\n');
};
