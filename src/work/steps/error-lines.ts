/** Reads the last lines of a server's log, so that an apply can show why a page is an error. */
import { command, withTimeout } from '../../command/command.ts';
import { errorLogOf } from '../../config/error-log.ts';
import { serverOf } from '../../config/servers.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { HostError } from '../../hosts/host.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import type { StepContext } from './step-context.ts';

/** Returns PHP's error without its stack, with file names as in the admin's folder. Apache prints the ends of lines as \\n. */
export const phpErrorIn = (lines: readonly string[]): string | undefined =>
  /PHP (?:Fatal|Parse) error:\s+(.+?)(?:\\n|["'] while reading|'$|$)/
    .exec(lines.join('\n').split('\nStack trace:')[0] ?? '')?.[1]
    ?.replaceAll(/\/srv\/relais\/\S+?\/versions\/\w+\//g, '')
    .trim();

/** @returns lines to print, each log after its path; none if every page answers, or its server does not log to a file */
export const errorLines = async (
  { services, findings = [] }: Pick<ClusterStatus, 'services'> & Partial<Pick<ClusterStatus, 'findings'>>,
  { config, hosts, signal }: Pick<StepContext, 'config' | 'hosts' | 'signal'>,
): Promise<readonly string[]> => {
  const logs = services.flatMap(({ name, carriers, pages }) => {
    const service = config.services.find((each) => each.name === name);
    const kind = service && serverOf(service)?.kind;
    return pages.flatMap(({ site, answer }) => {
      if (kind === undefined || answer.kind === 'failed' || answer.status < 500) return [];
      const ofFile = service?.server?.sites.find(({ serverName }) => serverName === site);
      return [{ node: answer.node ?? carriers[0] ?? '', log: errorLogOf(kind, ofFile) }];
    });
  });
  const asked = [...new Map(logs.map((each) => [`${each.node} ${each.log}`, each])).values()]
    .filter(({ log }) => log.startsWith('/'))
    .map(async ({ node, log }) => {
      const output = await lastLines(log, hosts.get(node), signal);
      return output.length === 0 ? [] : [`${node}, ${log}:`, ...output];
    });
  // The web server only knows that a container gives no answer.
  const ofContainers = findings.flatMap(({ code, message, detail = '' }) =>
    code === 'status/container-fails' ? [message, detail] : [],
  );
  return [...ofContainers, ...(await Promise.all(asked)).flat()];
};

const lastLines = async (
  log: string,
  host: ReturnType<StepContext['hosts']['get']>,
  signal: AbortSignal,
): Promise<readonly string[]> => {
  try {
    const answer = await host?.run(withTimeout(command('tail', '-n', '20', '--', log), 5_000), { signal });
    return newestEntry((answer?.stdout ?? '').split('\n').filter((line) => line.trim() !== '')).map(visible);
  } catch (error) {
    if (error instanceof HostError) return [];
    throw error;
  }
};

/** Returns the last entry, which has several lines if it contains a stack. Earlier ones say the same, because health checks run every second. */
const newestEntry = (lines: readonly string[]): readonly string[] => {
  const begin = lines.findLastIndex((line) => /^\[?(\w{3} \w{3} \d|\d{4}\/\d\d\/\d\d )/.test(line));
  return begin < 0 ? lines.slice(-3) : lines.slice(begin, begin + 6);
};
