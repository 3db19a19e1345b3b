/** Installs the packages and accounts of another node. */
import { script, withTimeout } from '../../command/command.ts';
import type { Diagnostic } from '../../diagnostic/diagnostic.ts';
import { copyAnswers } from '../twin/copy/answers.ts';
import { findPackages, installPackages, makeAccounts } from '../twin/copy/copy-commands.ts';
import { accountLines } from '../twin/copy/copy-plan.ts';
import { keyFolders } from '../twin/copy-server.ts';
import type { RunningServer } from '../twin/server.ts';
import type { Steps } from '../twin/steps.ts';
import { carry } from './carry.ts';
import { inConflict, noSuchPackages } from './left-out.ts';
import type { Levelling } from './levelling.ts';

/** Prints those for which apt would remove another package, such as the node's mail server. */
const findConflicts = (names: readonly string[]) =>
  withTimeout(
    script(
      `removes() { LC_ALL=C apt-get --simulate install --no-install-recommends "$@" | grep -q '^Remv '; }
removes "$@" || exit 0
for name; do ! removes "$name" || echo "$name"; done`,
      ...names,
    ),
    600_000,
  );

/** Prints nothing. Without it, `apt autoremove` would remove other packages on each node. */
const markAutomatic = (names: readonly string[]) => script('[ $# = 0 ] || apt-mark auto "$@" >/dev/null', ...names);

/** @returns what was not installed. @throws StepFailed */
export const bringPackages = async (
  { config, source, target, isNew, signal }: Levelling,
  server: RunningServer,
  names: readonly string[],
  { step, run }: Steps,
): Promise<readonly Diagnostic[]> => {
  const accounts = makeAccounts(accountLines(server).filter((line) => !/:(compose-|relais(-|:|$))/.test(line)));
  await run('create users and groups', accounts);
  if (names.length === 0) return [];
  const sources = server.packages.foreignSources.map(({ file }) => file);
  if (sources.length > 0)
    await step('copy the sources of packages', () =>
      carry(source, target.host, { paths: sources, whole: keyFolders, existing: 'stay' }, signal),
    );
  const found = new Set((await run('read the lists of packages', findPackages(names))).split('\n'));
  const offered = names.filter((name) => found.has(name));
  const conflicts = isNew ? [] : (await run('look for conflicts', findConflicts(offered))).split('\n').filter(Boolean);
  const known = offered.filter((name) => !conflicts.includes(name));
  if (known.length > 0) {
    const answers = await copyAnswers(source.host, known, [server.machine.name, source.address]);
    await run('copy the answers to the questions of packages', answers);
    await run(`install ${known.length > 3 ? `${known.length} packages` : known.join(', ')}`, installPackages(known));
  }
  const automatic = new Set((await source.host.run(script('apt-mark showauto'), { signal })).stdout.split('\n'));
  await target.host.run(markAutomatic(known.filter((name) => automatic.has(name))), { signal });
  // Some groups came with the packages.
  await run('complete users and groups', accounts);
  const missing = server.packages.chosen.filter((name) => names.includes(name) && !found.has(name));
  const pair = { config, source, target };
  return [
    ...(missing.length === 0 ? [] : [noSuchPackages(pair, missing)]),
    ...(conflicts.length === 0 ? [] : [inConflict(pair, conflicts)]),
  ];
};
