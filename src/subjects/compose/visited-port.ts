/** Chooses the port of a stack at which visitors get pages. */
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
  /** Say what becomes of each port of compose.yaml. */
  readonly lines: readonly string[];
}

export const behindFront = (containers: readonly Container[], front: Front, reading: Reading): Fronted => {
  const [name, target] = chooseTarget(containers, front, reading) ?? [];
  const visited = (port: number): Port => ({ ip: '127.0.0.1', published: front.port, target: port, protocol: 'tcp' });
  const closed = containers.flatMap((each) =>
    each.ports
      .filter((port) => each.name !== name || port.target !== target || port.protocol !== 'tcp')
      .map((port) => `${each.name}: port ${portText(port)} is not published`),
  );
  return {
    containers: containers.map((each) => ({ ...each, ports: each.name === name && target ? [visited(target)] : [] })),
    lines: [`${front.site}: visitors get port ${target} of ${name}`, ...closed],
  };
};

/** It never guesses among several: the wrong one could be a page for the admin of the database. */
const chooseTarget = (
  containers: readonly Container[],
  { site, target }: Front,
  { refuse }: Reading,
): readonly [name: string, port: number] | undefined => {
  const names = containers.map(({ name }) => name);
  const published = containers.flatMap(({ name, ports }) =>
    ports.filter((port) => mayHavePage(port) && !isSecured(port)).map((port) => `${name}:${port.target}`),
  );
  const choices = target === undefined ? [...new Set(published)] : [target];
  const [name = '', port = ''] = (choices[0] ?? '').split(':');
  if (choices.length === 1 && names.includes(name) && Number(port) < 65_536) return [name, Number(port)];
  if (target !== undefined)
    refuse(
      'no-such-port',
      names.includes(name)
        ? `There is no port ${port}.`
        : `port: names ${name}, which is not a container of compose.yaml.`,
      `Write a container and its port, such as: port: ${nearest(name, names) ?? names[0] ?? 'app'}:${Number(port) < 65_536 ? port : 8080}`,
    );
  else if (choices.length === 0)
    refuse(
      'no-port',
      `No service of compose.yaml publishes a port for http, so relais does not know which one is for ${site}.`,
      `Write under compose the service and its own port, such as: port: ${names[0] ?? 'app'}:8080`,
    );
  else
    refuse(
      'several-ports',
      `compose.yaml publishes ${choices.join(', ')}, so relais does not know which one is for ${site}.`,
      `Write one of them under compose, such as: port: ${choices[0]}`,
    );
  return undefined;
};
