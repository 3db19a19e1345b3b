/** Asks all nodes one question, for a part of the page that does without those that are down. */
import type { ActionEnvironment } from '../../actions/action-context.ts';
import { hostsOnDemand } from '../../actions/open-hosts.ts';
import type { Command, CommandResult } from '../../command/command.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { HostError } from '../../hosts/host.ts';

/** @returns the answers by node, in the order of the file; undefined for a node that does not answer */
export const askEachNode = async <T>(
  config: ClusterConfig,
  context: ActionEnvironment,
  { ask, read }: { readonly ask: Command; readonly read: (answer: CommandResult) => T },
): Promise<ReadonlyMap<string, T | undefined>> => {
  const { signal } = context;
  await using open = hostsOnDemand(config, context);
  const answers = [...open.hosts].map(async ([node, host]): Promise<readonly [string, T | undefined]> => {
    try {
      return [node, read(await host.run(ask, { signal }))];
    } catch (error) {
      if (error instanceof HostError || signal.aborted) return [node, undefined];
      throw error;
    }
  });
  return new Map(await Promise.all(answers));
};
