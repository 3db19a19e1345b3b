/** The runs of apt in an upgrade and in its undo. Each continues when the connection is lost. */

import { type Command, script, withTimeout } from '../../command/command.ts';
import { quote } from '../../command/quote.ts';
import { runPaths } from '../../command/run-paths.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { causeOf } from '../../diagnostic/cause.ts';
import type { Diagnostic } from '../../diagnostic/diagnostic.ts';
import type { Host } from '../../hosts/host.ts';
import { apartStart, aptStart, installFiles } from '../../plan/elements/apart.ts';
import { aptScript } from '../../plan/elements/packages.ts';
import { runStep, StepFailed } from '../../progress/run-step.ts';
import type { WorkContext } from '../planned-work/work-step.ts';
import { changesFile, packagesFolder } from './restore-point.ts';

/** While a volume's copy is locked, it does not follow the volume: volume/bound/spare.py. So only the scripts change it. */
const withApart = (config: ClusterConfig, lines: string): string => {
  const inner = `${apartStart(config, changesFile)}\n${lines}`;
  return `set -- sh -c ${quote(inner)} relais "$@"
for folder in ${runPaths.volumes}/*/; do [ ! -d "$folder" ] || set -- flock --close "$folder/plain.lock" "$@"; done
exec "$@"`;
};

/** The database and the cluster come last, and outside: their scripts restart the real servers. needrestart(1) restarts the rest. */
const inStandby = `if grep -qs yes "$marker"; then apart dpkg --configure -a; else dpkg --configure -a; fi || exit
if [ $# -gt 0 ]; then
  $add --only-upgrade --download-only "$@" || exit
  echo yes >"$marker" && sync "$marker" && apart $add --only-upgrade "$@" || exit
fi
: >"$marker"
NEEDRESTART_MODE=a $apt --with-new-pkgs upgrade`;

const lasting = (inside: string, names: readonly string[], weight?: number): Command =>
  withTimeout(script(aptScript(inside, weight), ...names), 60 * 60_000);

/** The scripts of `applications` get copies of the data. */
export const upgradeAll = (config: ClusterConfig, applications: readonly string[]): Command =>
  lasting(withApart(config, inStandby), applications);

export const download = (names: readonly string[]): Command =>
  lasting(`${aptStart}\ndpkg --audit | grep -q . || $add --only-upgrade --download-only "$@"`, names);

/** Only these packages, whose scripts get the real data. Visitors wait for this, so it comes first. */
export const upgradeInPlace = (names: readonly string[]): Command =>
  lasting(`${aptStart}\n: >"$marker"\ndpkg --configure -a && $add --only-upgrade "$@"`, names, 1000);

export const downgrade = (config: ClusterConfig, files: readonly string[]): Command =>
  lasting(
    withApart(config, `echo yes >"$marker" && sync "$marker" && apart sh -c '${installFiles}' relais "$@"`),
    files.map((file) => `${packagesFolder}/${file}`),
  );

/** @param failure gets the cause as its detail */
export const runApt = (
  host: Host,
  title: string,
  what: Command,
  failure: Diagnostic,
  { report }: Pick<WorkContext, 'report'>,
): Promise<void> =>
  runStep(report, { id: `${host.name}/packages`, title }, async (onLine) => {
    const result = await host.run(what, { onLine });
    if (result.exitCode !== 0) throw new StepFailed({ ...failure, detail: causeOf(result) });
  });
