import { type Command, InvalidArgumentError, type Option } from 'commander';
import { toAsciiName } from '../config/site-names.ts';
import { isAllowWord } from '../plan/impact/impact.ts';

/** Options that several verbs share. This file imports nothing heavy, because every start of relais loads it. */

/** How much of a plan is shown. */
export interface Verbosity {
  readonly verbose?: true | undefined;
}

export const verboseHelp = 'show every line that differs on each node, and every step in order';

/** Checks required options last: commander's own check would hide the message about a misspelt option. */
export const requireOptions = (command: Command, ...options: readonly Option[]): Command => {
  for (const option of options) command.addOption(option);
  return command.hook('preAction', () => {
    const missing = options.find((option) => command.getOptionValue(option.attributeName()) === undefined);
    if (missing !== undefined) command.error(`error: required option '${missing.flags}' not specified`);
  });
};

/** Collects the values of an option that may be repeated. */
export const gather = (word: string, before: readonly string[] = []): readonly string[] => [...before, word];

export const adoptHelp =
  'let relais manage a cluster object that the file describes and somebody else created; "all" for every such object';

export const allowMissingHelp =
  'change the other nodes although one is down; that node serves nothing until a later apply has updated it';

export const missingOf = ({ allowMissing }: { readonly allowMissing?: true | undefined }): 'refuse' | 'allow' =>
  allowMissing === true ? 'allow' : 'refuse';

export const allowHelp =
  'allow what the plan refuses: stop:NAME (a service, site, resource or node), lose:quorum, lose:fencing, start:NODE; may be repeated';

export const readAllow = (word: string, before: readonly string[] = []): readonly string[] => {
  if (!isAllowWord(word)) {
    throw new InvalidArgumentError('Use a name from the plan: stop:NAME, lose:quorum, lose:fencing or start:NODE.');
  }
  return [...before, word.replace(/(?<=^stop:).+\..+/, toAsciiName)];
};

export const confirmTimeoutHelp =
  'the nodes undo every change unless relais reaches them again and finds the cluster healthy within this time (default: 90)';

export const readConfirmTimeout = (text: string): number => {
  const seconds = Number(text);
  if (!(Number.isInteger(seconds) && seconds >= 10 && seconds <= 3600)) {
    throw new InvalidArgumentError('Enter whole seconds, from 10 to 3600.');
  }
  return seconds;
};

export const confirming = (seconds: number | undefined): { readonly confirmTimeoutMs?: number } =>
  seconds === undefined ? {} : { confirmTimeoutMs: seconds * 1000 };

export const schemasHelp =
  "folder with Pacemaker's schemas (*.rng); default: those installed on this machine, or copied from a node by an earlier plan";

export const readSeconds = (text: string): number => {
  const seconds = Number(text);
  if (!(seconds >= 0 && seconds <= 86_400)) throw new InvalidArgumentError('Give seconds, from 0 to 86400.');
  return seconds;
};

export const dryRunHelp = 'only show what would happen';
