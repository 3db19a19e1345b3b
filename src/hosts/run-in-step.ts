/** Runs commands on several hosts that wait for each other, so that a test between them does not depend on their speed. */
import type { Command, CommandResult } from '../command/command.ts';
import type { Host, RunOptions } from './host.ts';

/**
 * Each command prints the name of a stage as a line, and gets one byte on its stdin when all others have printed it, too, or have ended.
 * @throws HostError
 */
export const runInStep = async (
  commands: ReadonlyMap<Host, Command>,
  stages: readonly string[],
  options: RunOptions,
): Promise<ReadonlyMap<Host, CommandResult>> => {
  const runs = [...commands].map(([host, command]) => {
    return { host, command, reached: new Map(stages.map((stage) => [stage, Promise.withResolvers<void>()])) };
  });
  async function* release(): AsyncGenerator<Uint8Array> {
    for (const stage of stages) {
      for (const { reached } of runs) await reached.get(stage)?.promise;
      yield new Uint8Array(1);
    }
  }
  const results = runs.map(async ({ host, command, reached }) => {
    const onLine = (line: string): void => reached.get(line)?.resolve();
    try {
      return [host, await host.run(command, { ...options, onLine, input: release() })] as const;
    } finally {
      for (const { resolve } of reached.values()) resolve();
    }
  });
  return new Map(await Promise.all(results));
};
