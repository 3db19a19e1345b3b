/** Runs `relais status`: shows the state of the cluster, once or repeatedly. */
import { type ChecklistItem, readChecklist } from '../actions/checklist.ts';
import { readStatus, watchStatus } from '../actions/status.ts';
import { nameFile } from '../command/name-file.ts';
import type { ClusterStatus } from '../work/status/cluster-status.ts';
import { checklistHint, checklistText } from './checklist-text.ts';
import type { CliContext } from './cli-context.ts';
import { loadConfig } from './load-config.ts';
import { sayInterrupted } from './phrases.ts';
import { nagiosResult, nagiosUnknown, type PluginResult, prometheusText } from './status-for-monitoring.ts';
import { statusText } from './status-text.ts';

const everySeconds = 2;

const clearScreen = '\u001B[H\u001B[2J\u001B[3J';

export const runStatus = async (
  file: string,
  { output, watch, timeout, checklist }: StatusOptions,
  cliContext: CliContext,
): Promise<void> => {
  const config = await loadConfig(file, cliContext, 'new');
  if (config === undefined) {
    if (output === 'nagios')
      tellPlugin(nagiosUnknown(`${file} can’t be read, or has faults: relais check`), cliContext);
    return;
  }
  const limitMs = timeout === undefined ? undefined : timeout * 1000;
  const tell = (status: ClusterStatus): void => {
    if (output === 'nagios') tellPlugin(nagiosResult(status), cliContext);
    else if (output === 'prometheus') cliContext.out(prometheusText(status));
    else {
      show(status, output, watch === undefined ? 'once' : 'again', cliContext);
      cliContext.exit(status.verdict === 'green' ? 0 : 1);
    }
  };
  if (watch !== undefined) {
    const everyMs = 1000 * (watch === true ? everySeconds : watch);
    for await (const status of watchStatus(config, { everyMs, limitMs }, cliContext)) tell(status);
    return;
  }
  const status = await readStatus(config, { limitMs }, cliContext);
  if (status === undefined) return sayInterrupted(cliContext);
  const items = await readChecklist(config, status, cliContext.env);
  if (checklist === true && status.viewOf !== undefined) return showChecklist(items, output, cliContext);
  tell(status);
  if (output === 'text' && status.verdict === 'green') cliContext.out(nameFile(checklistHint(items), file));
};

const showChecklist = (
  checklist: readonly ChecklistItem[],
  output: StatusOptions['output'],
  cliContext: CliContext,
): void => {
  const json = `${JSON.stringify({ format: 'relais.checklist/1', checklist }, undefined, 2)}\n`;
  cliContext.out(output === 'json' ? json : checklistText(checklist));
  cliContext.exit(checklist.every(({ done }) => done) ? 0 : 1);
};

const tellPlugin = ({ text, exitCode }: PluginResult, cliContext: CliContext): void => {
  cliContext.out(text);
  cliContext.exit(exitCode);
};

const show = (
  status: ClusterStatus,
  output: StatusOptions['output'],
  times: 'once' | 'again',
  cliContext: CliContext,
): void => {
  if (output === 'json') {
    cliContext.out(`${times === 'once' ? JSON.stringify(status, undefined, 2) : JSON.stringify(status)}\n`);
    return;
  }
  const redraw = times === 'again' && cliContext.columns?.() !== undefined;
  const now = times === 'again' ? `${new Date().toTimeString().slice(0, 8)}  ` : '';
  const text = nameFile(
    statusText(status, cliContext.colour ? 'colour' : 'plain'),
    cliContext.about?.file ?? 'relais.yaml',
  );
  cliContext.out(`${redraw ? clearScreen : ''}${now}${text}`);
};

export interface StatusOptions {
  readonly output: 'text' | 'json' | 'nagios' | 'prometheus';
  /** Seconds between two updates; true when the option has no value. */
  readonly watch?: number | true;
  readonly checklist?: true;
  /** Seconds after which a silent node counts as not reached. Without it, a slow node gets more time. */
  readonly timeout: number | undefined;
}
