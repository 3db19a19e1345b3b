/** Each stack behind a site is a part of the hand-over. Pacemaker itself stops a stack that has its own address. */
import type { ClusterConfig } from '../../config/cluster-config.ts';
import type { Part } from '../hand-over/parts.ts';
import { stacksOf } from './compose.ts';
import { stackProgram } from './compose-schema.ts';

export const stackParts = (config: ClusterConfig): readonly Part[] =>
  stacksOf(config).flatMap(({ name, front }): readonly Part[] => {
    const service = config.services.find((each) => each.name === front?.service);
    if (service === undefined) return [];
    const { ip } = service.address;
    const step = (verb: string): readonly string[] => ['python3', '-BSP', '-m', 'relais_stacks.part', verb, ip, name];
    const commands = {
      expect: [stackProgram, 'expect', name],
      prepare: [stackProgram, 'stop-workers', name],
      release: step('release'),
      // Visitors would wait for the start of Python.
      take: ['rm', '-f', `/run/relais-stacks/.leaving-${ip}`],
      start: step('start'),
      finish: step('finish'),
    };
    return [{ service: service.name, name: `stack ${name}`, role: 'program', stack: name, commands }];
  });
