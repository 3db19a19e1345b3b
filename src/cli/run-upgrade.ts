/** Runs `relais upgrade`: shows the available upgrades, installs them node by node, and prints the result. */
import { carryOutUpgrade, predictUpgrade, type UpgradeResult } from '../actions/planned-work/upgrade.ts';
import { countOf, type Upgradable } from '../actions/planned-work/upgrade-node.ts';
import { visitorsText } from '../actions/planned-work/work-text.ts';
import { nameFile } from '../command/name-file.ts';
import type { CliContext } from './cli-context.ts';
import { loadConfig } from './load-config.ts';
import { elapsed, sayInterrupted } from './phrases.ts';
import { actionContext } from './prepare-plan.ts';
import { printDiagnostics } from './print-diagnostics.ts';
import { mayInterrupt, type WorkOptions } from './run-planned-work.ts';
import { sayLocked } from './say-locked.ts';

export interface UpgradeOptions extends WorkOptions {
  readonly plan?: true;
  readonly release?: string;
  readonly database?: true;
  readonly keepArbiter?: true;
  readonly without?: readonly string[];
}

export const runUpgrade = async (
  file: string,
  { output, plan, wait = 0, yes }: UpgradeOptions,
  cliContext: CliContext,
): Promise<void> => {
  const config = await loadConfig(file, cliContext);
  if (config === undefined) return;
  const print = (value: object): void =>
    cliContext.out(`${JSON.stringify({ format: 'relais.upgrade/1', ...value }, undefined, 2)}\n`);
  const context = actionContext(cliContext, 'auto');
  const predicted = await predictUpgrade(config, context);
  if (predicted.kind === 'interrupted') return sayInterrupted(cliContext);
  if (predicted.kind === 'refused') {
    printDiagnostics(predicted.diagnostics, cliContext);
    cliContext.exit(1);
    return;
  }
  const { nodes, interruptions } = predicted;
  if (nodes.length === 0 || plan === true) {
    if (output === 'json') print({ outcome: nodes.length === 0 ? 'unchanged' : 'planned', nodes });
    else if (nodes.length === 0) cliContext.err(`${config.cluster}: all packages are up to date.\n`);
    else cliContext.out(toUpgrade(nodes));
    return;
  }
  cliContext.err(toUpgrade(nodes));
  if (!(await mayInterrupt(yes === true ? [] : interruptions, cliContext))) return;
  const end = await carryOutUpgrade(
    config,
    { waitMs: wait * 1000, interruptions: yes === true ? 'yes' : 'as predicted' },
    context,
  );
  if (end.kind === 'locked') return sayLocked(end.by, cliContext);
  if (end.kind === 'interrupted') return sayInterrupted(cliContext);
  printDiagnostics(end.kind === 'refused' ? end.diagnostics : end.result.diagnostics, cliContext);
  if (end.kind === 'refused') {
    cliContext.exit(1);
    return;
  }
  const { result } = end;
  if (output === 'json') print(result);
  else cliContext.err(`${config.cluster}: ${nameFile(resultText(result), file)}\n`);
  cliContext.exit(result.outcome === 'done' ? 0 : result.outcome === 'interrupted' ? 130 : 1);
};

const mostNames = 6;

const toUpgrade = (nodes: readonly Upgradable[]): string =>
  [
    'nodes to upgrade, one after the other, while the others serve',
    ...nodes.map(({ node, packages, reboot, upgrade, outdated }) => {
      const more = packages.length - mostNames;
      const named = `${packages.slice(0, mostNames).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
      const parts = [
        ...(upgrade === 'begun' ? ['continues an interrupted upgrade'] : []),
        ...(packages.length === 0 ? [] : [`${countOf(packages)}: ${named}`]),
        ...(reboot === 'needed' ? ['needs a reboot'] : []),
        ...(reboot === 'needed' || outdated.length === 0
          ? []
          : [`restarts to use upgraded libraries: ${outdated.join(', ')}`]),
      ];
      return `    ${node}: ${parts.join('; ')}`;
    }),
    '',
  ].join('\n');

const resultText = (result: UpgradeResult): string => {
  const { outcome, nodes, headline, elapsedMs } = result;
  const told = nodes.map((each) => `${each.node} ${each.outcome}`).join(', ');
  const goesOn = outcome === 'done' ? '' : ' To continue: relais upgrade';
  return `${told}, in ${elapsed(elapsedMs)}. ${visitorsText(result)}${headline}${goesOn}`;
};
