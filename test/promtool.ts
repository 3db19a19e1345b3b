/** promtool(1) of Debian's package prometheus: what Prometheus itself finds wrong in metrics. */
import { spawnSync } from 'node:child_process';

export const noPromtool =
  spawnSync('promtool', ['--version']).error === undefined
    ? undefined
    : 'promtool is missing: sh scripts/install-test-programs.sh';

/** '' where it finds nothing. */
export const faultsOfMetrics = (text: string): string => {
  const { status, stdout, stderr } = spawnSync('promtool', ['check', 'metrics'], { input: text, encoding: 'utf8' });
  return status === 0 ? '' : `${status}: ${stdout}${stderr}`;
};
