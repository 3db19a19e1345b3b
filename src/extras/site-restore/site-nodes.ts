/** The nodes during the restore of a site, and the calls of src/node/relais/offsite/site_restore there. */
import type { ActionContext } from '../../actions/action-context.ts';
import { lastSentence } from '../../actions/offsite.ts';
import { type Command, command, withStdin, withTimeout } from '../../command/command.ts';
import { sentProgram } from '../../command/node-package.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { answerSchema } from '../../contracts/site-restore.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import type { Host } from '../../hosts/host.ts';
import { hasAddress } from '../../subjects/migrations/application.ts';
import type { OneSite } from '../../subjects/migrations/site-parts.ts';
import { restoresFolder } from '../../subjects/offsite/site-restores.ts';

export interface SiteNodes extends OneSite {
  readonly config: ClusterConfig;
  readonly context: ActionContext;
  readonly hosts: readonly Host[];
  /** It has the address. Files are read and written there, and replicated to the others. */
  readonly active: Host;
}

/** Ends the restore at any depth. `restoreSite` returns its diagnostics. */
export class Stopped extends Error {
  readonly diagnostics: readonly Diagnostic[];
  constructor(...diagnostics: readonly Diagnostic[]) {
    super(diagnostics[0]?.message);
    this.diagnostics = diagnostics;
  }
}

export const refusal = (code: `site-restore/${string}`, message: string, remedy: string): Stopped =>
  new Stopped(fault(code, { message, remedy }));

export const homeOf = ({ parts }: OneSite): string => `${restoresFolder}/${parts.name}`;

export const keptFolder = (site: OneSite, at: number): string =>
  `${homeOf(site)}/kept-${new Date(at * 1000).toISOString().slice(0, 19).replaceAll(':', '-')}`;

export const findActive = async ({ parts }: OneSite, hosts: readonly Host[]): Promise<Host> => {
  const answers = await Promise.all(hosts.map((host) => host.run(hasAddress(parts.ip))));
  const [active, second] = hosts.filter((_, at) => answers[at]?.exitCode === 0);
  if (active !== undefined && second === undefined) return active;
  const message = `The address of ${parts.name} is on no node, or on several.`;
  throw refusal('site-restore/no-active-node', message, 'See what is wrong: relais status');
};

/** Returns its output. A first Ctrl-C ends it. */
export const runOn = async ({ context: { signal } }: SiteNodes, host: Host, work: Command): Promise<string> => {
  const answer = await host.run(withTimeout(work, 12 * 3_600_000), { signal });
  if (answer.exitCode === 0) return answer.stdout.trim();
  throw refusal('site-restore/failed', `${host.name}: ${lastSentence(answer)}`, 'Correct that first.');
};

/** The modules come with the command, so a restore continues whichever version of relais the nodes have. */
export const call = async (nodes: SiteNodes, host: Host, ...words: readonly string[]): Promise<unknown> => {
  const parts = host === nodes.active ? nodes.parts : { ...nodes.parts, folders: [] };
  const program = command(...sentProgram('offsite.site_restore.main'), ...words);
  const output = await runOn(nodes, host, withStdin(program, JSON.stringify(parts)));
  const { result, refused } = answerSchema.parse(JSON.parse(output));
  if (refused === undefined) return result;
  const [why, remedy = 'Correct that first.'] = refused.map(visible);
  throw refusal('site-restore/failed', `${host.name}: ${why}`, remedy);
};

/** Waits for all nodes, also after a failure of one. */
export const callAll = async (nodes: SiteNodes, ...words: readonly string[]): Promise<readonly unknown[]> => {
  const calls = nodes.hosts.map((host) => call(nodes, host, ...words));
  await Promise.allSettled(calls);
  return await Promise.all(calls);
};
