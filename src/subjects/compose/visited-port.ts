/** Chooses the port of a stack at which visitors get pages. */
import { type Diagnostic, note } from '../../diagnostic/diagnostic.ts';
import { nearest } from '../../diagnostic/nearest.ts';
import type { Front } from './compose-schema.ts';
import { portText } from './container-options.ts';
import type { Reading } from './reading.ts';
import type { Container, Port } from './stack.ts';

/** ssh, mail, DNS, and databases. */
const withoutPage = [22, 2222, 25, 1025, 53, 110, 143, 465, 587, 993, 3306, 5432, 6379];

const isSecured = ({ target }: Port): boolean => target % 1000 === 443;

const mayHavePage = ({ protocol, target }: Port): boolean => protocol === 'tcp' && !withoutPage.includes(target);

/** Prefers a port that visitors reach, then the usual ones of the web, then one without TLS. */
export const pageOf = (ports: readonly Port[]): string | undefined => {
  const rankOf = (port: Port): number =>
    4 * Number(port.ip !== '') + 2 * Number(![80, 443].includes(port.published)) + Number(isSecured(port));
  const [port] = ports.filter(mayHavePage).toSorted((a, b) => rankOf(a) - rankOf(b));
  return port && `${isSecured(port) ? 'https' : 'http'}://127.0.0.1:${port.published}/`;
};

export interface Fronted {
  /** They publish one port, which only the web server reaches. */
  readonly containers: readonly Container[];
  /** For the plan. */
  readonly lines: readonly string[];
  /** Name the ports of compose.yaml that are no longer published. */
  readonly notes: readonly Diagnostic[];
}

export const behindFront = (containers: readonly Container[], front: Front, reading: Reading): Fronted => {
  const chosen = chooseTarget(containers, front, reading);
  if (chosen === undefined) return { containers, lines: [], notes: [] };
  const { name, target } = chosen;
  const visited: Port = { ip: '127.0.0.1', published: front.port, target, protocol: 'tcp' };
  const notes = containers.flatMap((each) => {
    const closed = each.ports.filter(
      (port) => each.name !== name || !(isSecured(port) || (port.target === target && port.protocol === 'tcp')),
    );
    if (closed.length === 0) return [];
    return note('compose/port-closed', {
      place: reading.compose.placeOf('services', each.name, 'ports'),
      message: `Port ${closed.map(portText).join(', ')} of ${each.name} is not published: visitors reach only ${front.site}.`,
      remedy: 'If they need it, give the stack a separate service and address. Otherwise you may remove it from ports:',
    });
  });
  return {
    containers: containers.map((each) => ({ ...each, ports: each.name === name ? [visited] : [] })),
    lines: [`${front.site}: visitors get port ${target} of ${name}`],
    notes,
  };
};

interface Target {
  readonly name: string;
  /** The port inside of that container. */
  readonly target: number;
}

/** It never guesses among several: the wrong one could be a page for the admin of the database. */
const chooseTarget = (
  containers: readonly Container[],
  { site, target }: Front,
  { refuse }: Reading,
): Target | undefined => {
  const found = containers.flatMap(({ name, ports }) =>
    ports.filter((port) => mayHavePage(port) && !isSecured(port)).map((port) => ({ ...port, name })),
  );
  const choices = [...new Set(found.map((each) => `${each.name}:${each.target}`))];
  const names = containers.map(({ name }) => name);
  if (target === undefined) {
    if (choices.length === 1) return found[0];
    const [code, what] = choices.length === 0 ? ['no-port', 'no port for http'] : ['several-ports', choices.join(', ')];
    refuse(
      code,
      `compose.yaml publishes ${what}, so relais does not know which one is for ${site}.`,
      `Write under compose the service and the port on which its program listens, such as: port: ${choices[0] ?? `${names[0] ?? 'app'}:8080`}`,
    );
    return undefined;
  }
  const [name = '', port] = target.split(':');
  const meant = names.includes(name) ? name : (nearest(name, names) ?? found[0]?.name ?? names[0] ?? 'app');
  const own = found.filter((each) => each.name === meant);
  const asWritten =
    own.find((each) => each.target === Number(port)) ?? own.find((each) => each.published === Number(port));
  const isPossible = Number(port) < 65_536;
  const right = `${meant}:${asWritten?.target ?? (isPossible && name === meant ? port : (own[0]?.target ?? (isPossible ? port : 8080)))}`;
  if (right === target) return { name, target: Number(port) };
  const why =
    name !== meant
      ? `compose.yaml has no container ${name}`
      : isPossible
        ? `${port} is the port that ${name} publishes, not the one inside of it`
        : `there is no port ${port}`;
  refuse('no-such-port', `${site} can't get its pages from ${target}: ${why}.`, `Write, for example: port: ${right}`);
  return undefined;
};
