/** Runs `relais upgrade`: shows the available upgrades, installs them node by node, and prints the result. */

import { visitorsText } from '../actions/planned-work/work-text.ts';
import { changesText } from '../actions/upgrade/data-changes.ts';
import { predictUpgrade } from '../actions/upgrade/predict-upgrade.ts';
import { carryOutUpgrade, type UpgradeResult } from '../actions/upgrade/upgrade.ts';
import { countOf, type Upgradable } from '../actions/upgrade/upgrade-node.ts';
import { nameFile } from '../command/name-file.ts';
import { firstOf } from '../facts/setup/setup.ts';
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
  readonly undo?: true;
  readonly keepArbiter?: true;
  readonly without?: readonly string[];
}

export const runUpgrade = async (
  file: string,
  { output, plan, wait = 0, yes, ...options }: UpgradeOptions,
  cliContext: CliContext,
): Promise<void> => {
  const config = await loadConfig(file, cliContext);
  if (config === undefined) return;
  const print = (value: object): void =>
    cliContext.out(`${JSON.stringify({ format: 'relais.upgrade/1', ...value }, undefined, 2)}\n`);
  const context = actionContext(cliContext, 'auto');
  const predicted = await predictUpgrade(config, options, context);
  if (predicted.kind === 'interrupted') return sayInterrupted(cliContext);
  if (predicted.kind === 'refused') {
    printDiagnostics(predicted.diagnostics, cliContext);
    cliContext.exit(1);
    return;
  }
  const { nodes, arbiter, interruptions } = predicted;
  const isCurrent = nodes.length + arbiter.length === 0;
  if (isCurrent || plan === true) {
    if (output === 'json') print({ outcome: isCurrent ? 'unchanged' : 'planned', nodes, arbiter });
    else if (isCurrent) cliContext.err(`${config.cluster}: all packages are up to date.\n`);
    else cliContext.out(toUpgrade(nodes, arbiter));
    return;
  }
  cliContext.err(toUpgrade(nodes, arbiter));
  if (!(await mayInterrupt(yes === true ? [] : interruptions, cliContext))) return;
  const end = await carryOutUpgrade(
    config,
    { waitMs: wait * 1000, arbiter, interruptions: yes === true ? 'yes' : 'as predicted' },
    context,
  );
  if (end.kind === 'locked') return sayLocked(end.by, cliContext);
  if (end.kind === 'interrupted') return sayInterrupted(cliContext);
  const { result } = end;
  printDiagnostics(result.diagnostics, cliContext);
  if (output === 'json') print(result);
  else cliContext.err(`${config.cluster}: ${nameFile(resultText(result), file)}\n`);
  cliContext.exit(result.outcome === 'done' ? 0 : result.outcome === 'interrupted' ? 130 : 1);
};

const toUpgrade = (nodes: readonly Upgradable[], arbiter: readonly string[]): string =>
  [
    'nodes to upgrade, one after the other, while the others serve',
    ...nodes.map(({ node, packages, reboot, upgrade, outdated, changes, isClosed }) => {
      const parts = [
        ...(upgrade === 'begun' ? ['continues an interrupted upgrade'] : []),
        ...(packages.length === 0 ? [] : [`${countOf(packages)}: ${firstOf(packages, 6)}`]),
        ...(changes.length === 0 ? [] : [`its packages change ${changesText(changes)}, behind a maintenance page`]),
        ...(isClosed ? ['shows the maintenance page'] : []),
        ...(reboot === 'needed' ? ['needs a reboot'] : []),
        ...(reboot === 'needed' || outdated.length === 0
          ? []
          : [`restarts to use upgraded libraries: ${outdated.join(', ')}`]),
      ];
      return `    ${node}: ${parts.join('; ')}`;
    }),
    ...(arbiter.length === 0 ? [] : [`    the arbiter: ${countOf(arbiter)}: ${firstOf(arbiter, 6)}`]),
    '',
  ].join('\n');

const resultText = (result: UpgradeResult): string => {
  const { outcome, nodes, headline, elapsedMs, restorePoint, maintenancePageMs } = result;
  const told = nodes.map((each) => `${each.node} ${each.outcome}`).join(', ') || 'the nodes are up to date';
  const page = maintenancePageMs ? `The maintenance page was shown for ${elapsed(maintenancePageMs)}. ` : '';
  const back = restorePoint ? `\nTo go back to the restore point ${restorePoint}: relais upgrade --undo` : '';
  const goesOn = outcome === 'done' ? '' : ' To continue: relais upgrade';
  return `${told}, in ${elapsed(elapsedMs)}. ${page}${visitorsText(result)}${headline}${goesOn}${back}`;
};
