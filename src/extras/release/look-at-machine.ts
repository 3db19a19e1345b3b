/** Asks a machine what the next release would change there. Changes only lists of apt, and downloads on request. */

import { type Command, script, withStdin, withTimeout } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import { secret } from '../../command/secret.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { causeIn } from '../../diagnostic/cause.ts';
import { fault } from '../../diagnostic/diagnostic.ts';
import type { ReleaseStep } from '../../facts/releases.ts';
import type { Host } from '../../hosts/host.ts';
import { awaitApt } from '../../plan/elements/packages.ts';
import { StepFailed } from '../../progress/run-step.ts';
import { usedEngine } from '../../subjects/database-engines.ts';
import { fencingPackages } from '../../subjects/fencing/fencing-elements.ts';
import { type NextSources, nextSources } from './apt-sources.ts';

export const ownSettings = programText(import.meta.url, './own-settings.sh');
const look = `(${awaitApt}) >&2 || exit\n${ownSettings}\n${programText(import.meta.url, './look.sh')}`;
const simulate = `${ownSettings}\n${programText(import.meta.url, './simulate.sh')}`;

/** Returns the rest of each line that begins with this word: see look.sh and simulate.sh. */
export type Lines = (word: string) => readonly string[];

export const linesOf = (text: string): Lines => {
  const byWord = Map.groupBy(text.split('\n'), (line) => line.split(' ', 1)[0]);
  return (word) => (byWord.get(word) ?? []).map((line) => line.slice(word.length + 1));
};

export interface MachineSeen {
  readonly name: string;
  readonly lines: Lines;
  readonly sources: NextSources;
  readonly changes: PackageChanges;
}

interface PackageChanges {
  /** Packages with a version in their name, and their successors. */
  readonly successors: ReadonlyMap<string, string>;
  /** Packages that have to stay, although the new release lacks them. */
  readonly kept: readonly string[];
  /** For apt-get full-upgrade. */
  readonly words: readonly string[];
}

/** @throws StepFailed when apt fails, HostError when the host is lost */
export const lookAtMachine = async (
  host: Host,
  config: ClusterConfig,
  step: ReleaseStep,
  signal: AbortSignal,
): Promise<MachineSeen> => {
  const seen = await ask(host, script(look, step.php[0], step.python[0]), step, signal);
  const lines = linesOf(seen);
  const files = lines('source').map((line) => {
    const space = line.indexOf(' ');
    return [line.slice(space + 1), Buffer.from(line.slice(0, space), 'base64').toString('latin1')] as const;
  });
  const machine = {
    ...{ name: host.name, lines, sources: nextSources(new Map(files), lines('debian'), step) },
    changes: packageChanges(lines, config.nodes.some(({ name }) => name === host.name) ? config : undefined, step),
  };
  // apt would complain about these in words that help less.
  if (!machine.sources.hasRelease || ['hold', 'unfinished'].some((word) => lines(word).length > 0)) return machine;
  return { ...machine, lines: linesOf(seen + (await ask(host, withSources('simulate', machine), step, signal))) };
};

export const download = (host: Host, machine: MachineSeen, step: ReleaseStep, signal: AbortSignal): Promise<string> =>
  ask(host, withSources('download', machine), step, signal);

/** @param config absent for the arbiter */
export const packageChanges = (lines: Lines, config: ClusterConfig | undefined, step: ReleaseStep): PackageChanges => {
  const installed = lines('installed');
  const renamed = (names: readonly string[], [from, to]: readonly [string, string]) =>
    names.map((name) => [name, name.replace(from, to)] as const);
  const php = installed.filter((name) =>
    `${name}-`.replace(/^libapache2-mod-|^lib/, '').startsWith(`php${step.php[0]}-`),
  );
  const hasPatroni = config !== undefined && usedEngine(config, 'postgresql') !== undefined;
  const kept = installed.filter(
    (name) => hasPatroni && /^postgresql-/.test(name) && name.split('-').includes(step.postgresql[0]),
  );
  const successors = new Map([...renamed(php, step.php), ...renamed(kept, step.postgresql)]);
  // The new package of that name installs all agents, some 2 GB. Agents under resources: may need it.
  const agents = config === undefined ? [] : fencingPackages(config).flatMap((name) => /^(.+)\|/.exec(name)?.[1] ?? []);
  const hasAll = installed.includes('fence-agents') && agents.length > 0;
  const words = [
    ...[...successors.values(), ...(hasAll ? agents : [])].map((name) => `${name}+`),
    ...(lines('encrypted').length > 0 ? ['systemd-cryptsetup+'] : []),
    // Names such as US/Eastern, without which PostgreSQL or a job may not start: release notes of Debian 13, 5.1.29.
    ...(installed.includes('tzdata') ? ['tzdata-legacy+'] : []),
    ...[...php, ...(hasAll ? ['fence-agents'] : [])].map((name) => `${name}-`),
  ];
  return { successors, kept, words };
};

const withSources = (verb: 'simulate' | 'download', { sources, changes }: MachineSeen): Command => {
  const lines = [...sources.files].map(
    ([path, text]) => `=${Buffer.from(text, 'latin1').toString('base64')} ${path}\n`,
  );
  return withStdin(script(simulate, verb, ...changes.words), secret(lines.join('')));
};

/** No answer is not "nothing in the way": both programs end with a word. */
const ask = async (host: Host, what: Command, { debian }: ReleaseStep, signal: AbortSignal): Promise<string> => {
  const { exitCode, stdout, stderr } = await host.run(withTimeout(what, 2 * 3_600_000), { signal });
  if (exitCode === 0 && stdout.endsWith('end\n')) return stdout;
  throw new StepFailed(
    fault('release/apt-refuses', {
      host: host.name,
      message: `apt on ${host.name} can't get the packages of Debian ${debian[1]}. Nothing was changed there.`,
      remedy: `Fix what it reports. Then: relais upgrade --release ${debian[1]}`,
      detail: causeIn(stderr, 12),
    }),
  );
};
