/** The parts of a service that move with its address, and what each needs. src/node/relais/hand_over/order.py has their order. */
import { runPaths } from '../../command/run-paths.ts';
import { addressesOf, type ServiceConfig } from '../../config/cluster-config.ts';
import type { PlannedPart, Step } from '../../contracts/move.ts';
import { waitProgram } from '../address/hold-visitors.ts';

export const elsewhere = runPaths.elsewhere;

/** A subject lists its parts in its inventory. */
export interface Part {
  readonly service: string;
  /** For people, and unique in its service: `Valkey of shop`. */
  readonly name: string;
  /** A `program` needs the `data`. Both need the `route` on which visitors reach the node. */
  readonly role: 'program' | 'data' | 'route';
  /** For a program, the stack that it is. For data, the only stack that uses them. */
  readonly stack?: string | undefined;
  /** Each has to be safe to repeat. It finds the next node in RELAIS_MOVE_TO, if that is known. */
  readonly commands: Readonly<Partial<Record<Step, readonly string[]>>>;
  /** Files that exist while a node has the address, but not this part. Whatever follows the address has to look for them. */
  readonly marks?: readonly string[];
  /** For a program, the names of its service's data that it can't reach. */
  readonly unused?: readonly string[];
  /** For a program that starts while these data still move. It holds its connections to them as long as these files exist. */
  readonly precedes?: { readonly data: string; readonly marks: readonly string[] };
  /** The name of other data of its service that are taken first, and released last. */
  readonly after?: string;
  /** A shell command that prints something as long as requests use it. */
  readonly uses?: string;
}

/** @param all those of all services */
export const planParts = (service: ServiceConfig, all: readonly Part[]): readonly PlannedPart[] => {
  const parts = all.filter((part) => part.service === service.name);
  const planned = parts.map((part): PlannedPart => {
    const needs = parts.filter((other) => other.name === part.after || isNeeded(other, part)).map(({ name }) => name);
    const { name, role, commands, precedes } = part;
    const ofPrograms = parts.flatMap((other) => (other.precedes?.data === name ? other.precedes.marks : []));
    const marks = [...new Set([...(part.marks ?? []), ...ofPrograms])];
    const kind = role === 'data' ? 'data' : 'exclusive';
    return { name, kind, needs, commands, marks, ...(precedes && { precedes: [precedes.data] }) };
  });
  return [visitorsOf(service, parts), ...planned];
};

const isNeeded = ({ name, role, stack }: Part, by: Part): boolean =>
  role === 'route'
    ? by.role !== 'route'
    : role === 'data' &&
      by.role === 'program' &&
      (stack === undefined ? !by.unused?.includes(name) : stack === by.stack);

const agent = '/usr/lib/ocf/resource.d/relais/address';

const visitorsOf = (service: ServiceConfig, parts: readonly Part[]): PlannedPart => {
  const ips = addressesOf(service).map(({ ip }) => ip);
  const step = (option: string): readonly string[] => [waitProgram, option, ips.join(',')];
  return {
    name: 'visitors',
    kind: 'gate',
    needs: parts.map(({ name }) => name),
    commands: {
      prepare: step('--end-keep-alive'),
      admit: [agent, 'admit'],
      hush: [agent, 'hush'],
      release: [...step('--hold'), parts.flatMap(({ uses }) => uses ?? []).join('; ')],
      finish: step('--release'),
    },
  };
};
