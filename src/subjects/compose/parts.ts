/** Each stack behind a site is a part of the hand-over. Pacemaker itself stops a stack that has its own address. */
import { runPaths } from '../../command/run-paths.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { stackProgram } from '../../config/stack-names.ts';
import type { Part } from '../hand-over/parts.ts';
import { stacksOf } from './compose.ts';
import { partProgram } from './compose-schema.ts';

export const stackParts = (config: ClusterConfig): readonly Part[] =>
  stacksOf(config).flatMap(({ name, front, volumes, stack }): readonly Part[] => {
    const service = config.services.find((each) => each.name === front?.service);
    if (service === undefined) return [];
    const { ip } = service.address;
    const step = (verb: string): readonly string[] => [partProgram, verb, ip, name];
    const commands = {
      expect: [stackProgram, 'expect', name],
      prepare: [stackProgram, 'stop-workers', name],
      release: step('release'),
      // An earlier move away from this node may have been cut off before its `finish`.
      take: ['rm', '-f', `${runPaths.stacks}/.leaving-${ip}`],
      start: step('start'),
      finish: step('finish'),
    };
    const marksFor = (state: string) => [`${runPaths.stacks}/.${state}-${name}`];
    const hasFolderOfNode = Object.entries(volumes).some(
      ([key, answer]) => /^\/(?!etc\/)/.test(key) && answer === 'no',
    );
    const hasPostgresql = stack?.claims.some(({ engine }) => engine === 'postgresql') ?? true;
    // That folder may have the files of the service, or the socket of a server.
    const unused = hasFolderOfNode ? [] : ['files', 'volume', 'Valkey', ...(hasPostgresql ? [] : ['PostgreSQL'])];
    const isEarly = hasPostgresql && !hasFolderOfNode && stack?.awaitsServers === false;
    return [
      {
        ...{ service: service.name, name: `stack ${name}`, role: 'program', stack: name, commands, unused },
        marks: marksFor('elsewhere'),
        ...(isEarly && { precedes: { data: 'PostgreSQL', marks: marksFor('early') } }),
      },
    ];
  });
